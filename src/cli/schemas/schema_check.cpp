// jackdaw schema check|diff
#include "jackdaw/admin/schema_text.hpp"
#include "registry_client.hpp"
#include "schema.hpp"
#include "schema_files.hpp"

namespace jackdaw::cli {

namespace {

struct check_schema_options {
  std::string subject;
  std::string version;
  schema_file file;
};

void print_verdict(const schema_verdict& verdict) {
  protocol::json_printer out;
  out.begin_object();
  out.key("compatible");
  out.value(verdict.is_compatible);
  if (!verdict.is_compatible) {
    out.key("version");
    out.value(verdict.why.version);
    out.key("level");
    out.value(std::string_view(verdict.why.level));
  }
  out.key("reasons");
  out.begin_array();
  for (const auto& reason : verdict.why.reasons) out.value(std::string_view(reason));
  out.end_array();
  out.end_object();
  context::print(out);
}

void check(context& ctx, const check_schema_options& o) {
  const auto candidate = read_schema(o.file);
  auto registry = connect_registry(ctx);
  const auto verdict = check_schema(registry, o.subject, o.version, candidate);
  if (ctx.is_json()) {
    print_verdict(verdict);
  } else {
    for (const auto& reason : verdict.why.reasons) context::print("- " + reason + '\n');
  }
  if (!verdict.is_compatible) throw unfit(o.subject, verdict.why);
  ctx.note(o.subject + ": the schema is compatible");
}

struct diff_options {
  std::string subject;
  std::string from;
  std::string to;
};

// Those that are named, or the last two.
std::pair<std::string, std::string> versions_to_compare(registry_client& registry, const diff_options& o) {
  if (!o.to.empty()) return std::pair(o.from, o.to);
  if (!o.from.empty()) return std::pair(o.from, std::string("latest"));
  const auto known = list_version_numbers(registry, o.subject);
  if (known.size() < 2) throw failure{exit_status::failed, o.subject + " has only one version"};
  return std::pair(std::to_string(known[known.size() - 2]), std::to_string(known.back()));
}

void diff(context& ctx, const diff_options& o) {
  auto registry = connect_registry(ctx);
  const auto versions = versions_to_compare(registry, o);
  std::string texts[2];
  std::string names[2];
  const std::string wanted[2] = {versions.first, versions.second};
  for (std::size_t i = 0; i < 2; ++i) {
    const auto version = fetch_version(registry, o.subject, wanted[i]);
    texts[i] = laid_out(version.schema);
    names[i] = o.subject + " version " + std::to_string(version.version);
  }
  const auto text = differences(texts[0], texts[1], names[0], names[1]);
  if (ctx.is_json()) {
    protocol::json_printer out;
    out.begin_object();
    out.key("from");
    out.value(std::string_view(texts[0]));
    out.key("to");
    out.value(std::string_view(texts[1]));
    out.key("diff");
    out.value(std::string_view(text));
    out.end_object();
    context::print(out);
    return;
  }
  context::print(text);
  if (text.empty()) ctx.note(names[0] + " and " + names[1] + " have the same schema");
}

}  // namespace

void add_schema_check(command noun, context& ctx) {
  add_verb<check_schema_options>(
      noun, ctx, "check", "Check whether a schema is compatible with a subject",
      [](command verb, check_schema_options& o) {
        verb.add_option("subject", o.subject, "Subject, such as orders-value for the values of topic orders")
            .required();
        declare_schema_file(verb, o.file);
        verb.add_option("--version", o.version, "Version to check against (default: set by the compatibility level)");
      },
      check);
}

void add_schema_diff(command noun, context& ctx) {
  add_verb<diff_options>(
      noun, ctx, "diff", "Show the differences between two schema versions",
      [](command verb, diff_options& o) {
        verb.add_option("subject", o.subject, "Subject name").required();
        verb.add_option("from", o.from, "Old version (default: the one before the latest)");
        verb.add_option("to", o.to, "New version (default: the latest)");
      },
      diff);
}

}  // namespace jackdaw::cli
