// jackdaw schema import: takes over another registry.
#include <algorithm>
#include <set>

#include "jackdaw/admin/schema_references.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "kit/terminal.hpp"
#include "registry_client.hpp"
#include "registry_import.hpp"
#include "schema.hpp"
#include "schemas_topic_reader.hpp"

namespace jackdaw::cli {

namespace {

struct import_options {
  std::string from;
  std::string from_config;
  std::string from_topic;
  bool is_dry_run = false;
};

struct compared_counts {
  std::size_t contexts = 0;
  std::size_t subjects = 0;
  std::size_t versions = 0;
  std::size_t deleted = 0;
  std::size_t references = 0;
  std::size_t levels = 0;
  std::size_t modes = 0;
};

compared_counts count(const registry_contents& contents) {
  compared_counts out{
      .versions = contents.versions.size(), .levels = contents.settings.size(), .modes = contents.modes.size()};
  std::set<std::string> subjects;
  std::set<std::string> contexts{""};
  for (const auto& scope : contents.scopes) contexts.insert(context_scope_of(scope));
  for (const auto& [key, version] : contents.versions) {
    subjects.insert(key.first);
    out.deleted += version.is_deleted ? 1 : 0;
    out.references += references_in(version.body).size();
  }
  out.subjects = subjects.size();
  contexts.erase(scope_of_all_contexts);
  out.contexts = contexts.size();
  return out;
}

std::string in_words(const compared_counts& c) {
  return counted(c.contexts, "context") + ", " + counted(c.subjects, "subject") + ", " +
         counted(c.versions, "version") + " (" + std::to_string(c.deleted) + " deleted), " +
         counted(c.references, "reference") + ", " + counted(c.levels, "level") + ", " + counted(c.modes, "mode");
}

void print_comparison(const compared_counts& c, const std::vector<contents_difference>& found) {
  protocol::json_printer out;
  out.begin_object();
  const std::pair<const char*, std::size_t> counts[] = {
      {"contexts", c.contexts},     {"subjects", c.subjects}, {"versions", c.versions}, {"deleted", c.deleted},
      {"references", c.references}, {"levels", c.levels},     {"modes", c.modes}};
  for (const auto& [name, number] : counts) {
    out.key(name);
    out.value(static_cast<std::int64_t>(number));
  }
  out.key("different");
  out.begin_array();
  for (const auto& difference : found) {
    out.begin_object();
    out.key("subject");
    out.value(std::string_view(difference.subject));
    out.key("version");
    out.value(difference.version);
    out.key("what");
    out.value(std::string_view(difference.what));
    out.end_object();
  }
  out.end_array();
  out.end_object();
  context::print(out);
}

void print_comparison(context& ctx, const registry_contents& from, const std::vector<contents_difference>& found) {
  const auto counts = count(from);
  if (ctx.is_json()) return print_comparison(counts, found);
  table rows({{"subject"}, {"version"}, {"here_it"}});
  for (const auto& d : found) {
    rows.add(
        {d.subject.empty() ? cell("(all)") : d.subject, d.version == 0 ? cell() : std::int64_t{d.version}, d.what});
  }
  if (!rows.empty()) ctx.print(rows);
  context::print("compared " + in_words(counts) + ": " +
                 (found.empty() ? "no differences" : counted(found.size(), "difference")) + '\n');
}

// A registry that is only read is often the reason for an import, and a surprise after it.
void note_closed_scopes(const context& ctx, const registry_contents& contents) {
  for (const auto& [scope, mode] : contents.modes) {
    const bool is_of_subject = !scope.empty() && !scope.ends_with(':');
    if (is_of_subject || mode == "READWRITE") continue;
    ctx.note((scope.empty() ? "the registry" : "context " + scope) + " is in mode " + mode +
             "; to register schemas, run: jackdaw schema mode " + (scope.empty() ? "" : word_for_shell(scope) + ' ') +
             "--set READWRITE");
  }
}

// The external registry's default level is in its configuration file, which the topic does not show.
void keep_default_level(const context& ctx, registry_contents& from, const registry_contents& to) {
  const auto current = to.settings.find("");
  if (current == to.settings.end() || !from.settings.insert(*current).second) return;
  ctx.note("the topic has no global compatibility level, so it stays " + text_at(current->second, "compatibility") +
           "; compare it with schema.compatibility.level of the source registry");
}

void import_registry(context& ctx, const import_options& o) {
  if (o.from.empty() == o.from_topic.empty()) throw usage("specify either --from or --from-topic");
  if (o.from.empty() && !o.from_config.empty()) throw usage("--from-config requires --from");
  auto target = connect_registry(ctx);
  progress shown;
  const import_progress on_progress = [&shown](const std::string& what) {
    if (shown.is_due()) shown.show(what);
  };
  registry_contents from;
  std::vector<contents_difference> unreadable;
  std::string source_name = "topic " + o.from_topic;
  if (o.from.empty()) {
    const auto replay = read_schemas_topic(ctx, o.from_topic);
    from = replay.contents();
    unreadable = replay.invalid_values();
  } else {
    auto source = connect_registry(ctx, o.from, o.from_config);
    source_name = source.url();
    from = read_contents(source, on_progress);
  }
  auto to = read_contents(target, on_progress, from.scopes);
  if (o.from.empty()) keep_default_level(ctx, from, to);
  if (!unreadable.empty() && to.modes[""] == "READONLY") from.modes[""] = "READONLY";
  refusals refused_parts;
  if (!o.is_dry_run) {
    catch_interrupts();  // or the registry would stay in the mode for imports
    refused_parts = import_contents(target, from, to, on_progress);
    to = read_contents(target, on_progress, from.scopes);
  }
  shown.clear();
  auto found = compare(from, to);
  for (auto& difference : found) {
    const auto why = refused_parts.find({difference.subject, difference.version});
    if (why != refused_parts.end()) difference.what += ": " + why->second;
  }
  found.insert(found.end(), unreadable.begin(), unreadable.end());
  print_comparison(ctx, from, found);
  if (o.is_dry_run) return;
  note_closed_scopes(ctx, to);
  if (found.empty()) return;
  throw failure{exit_status::failed, "registries differ: not all of " + source_name + " is in " + target.url()};
}

}  // namespace

void add_schema_import(command noun, context& ctx) {
  add_verb<import_options>(
      noun, ctx, "import", "Import another registry, preserving schema IDs, versions and settings",
      [](command verb, import_options& o) {
        verb.add_option("--from", o.from, "Source registry URL: http://old:8081 or https://user:password@old");
        verb.add_option("--from-topic", o.from_topic,
                        "Read the source registry's storage topic in this cluster instead")
            .implicit_value("_schemas");
        verb.add_option("--from-config", o.from_config,
                        "Client properties file (TLS, credentials) for the source registry")
            .existing_file();
        verb.add_flag("--dry-run", o.is_dry_run, "Compare the registries without importing");
        verb.footer("Safe to rerun: existing schemas are kept and missing ones are added.");
      },
      import_registry);
}

}  // namespace jackdaw::cli
