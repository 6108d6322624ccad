#include "manifest_commands.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <span>

#include "jackdaw/admin/manifest_requests.hpp"
#include "kit/terminal.hpp"
#include "manifest_files.hpp"
#include "schemas/registry_client.hpp"

namespace jackdaw::cli {
namespace {

// Only `apply` has this status, so it is not a failure_kind of the admin library.
constexpr auto drift_status = static_cast<exit_status>(6);

// Empty if there is nothing to read or register. The built-in registry lists its subjects without a listener.
std::optional<registry_client> registry_for_manifest(context& ctx, const manifest& desired) {
  if (!desired.has(manifest_section::schemas)) return std::nullopt;
  const bool is_configured = !ctx.registry.empty() || ctx.client_properties().contains("schema.registry.url");
  if (desired.resources.subjects.empty() && !is_configured) {
    auto built_in = cluster_registry(ctx.client());
    const auto subjects = attempt([&] { return list_subjects(built_in, false); });
    if (subjects && subjects->empty()) return std::nullopt;
  }
  return connect_registry(ctx);
}

struct manifest_export_options {
  std::string directory;
  std::vector<std::string> sections;
};

// At most a screenful, because one cause can affect thousands of resources.
std::string manifest_message_lines(const std::vector<std::string>& lines) {
  constexpr std::size_t lines_max = 30;
  const auto shown = std::span(lines).first(std::min(lines.size(), lines_max));
  return fmt::format("{}{}", fmt::join(shown, "\n"),
                     lines.size() > lines_max ? fmt::format("\n... and {} more", lines.size() - lines_max) : "");
}

void note_export_omissions(const context& ctx, const manifest& scope, const cluster_snapshot& snapshot) {
  std::vector<std::string> reserved;
  for (const auto& name : snapshot.reserved_topics) {
    if (!name.starts_with("__")) reserved.push_back("  topic " + name);
  }
  for (const auto& [name, subject] : snapshot.resources.subjects) {
    if (is_reserved_subject(name)) reserved.push_back("  subject " + name);
  }
  if (!reserved.empty())
    ctx.warn("Not exported, because Kafka Streams, Connect or a schema registry uses such names:\n" +
             manifest_message_lines(reserved));
  if (scope.has(manifest_section::topics) || scope.has(manifest_section::schemas))
    ctx.warn("The export has only the topics and subjects on which you have the DESCRIBE permission.");
}

void export_manifest(context& ctx, const manifest_export_options& o) {
  using enum manifest_section;
  constexpr std::pair<std::string_view, manifest_section> names[] = {{"cluster", cluster}, {"topics", topics},
                                                                     {"users", users},     {"acls", acls},
                                                                     {"quotas", quotas},   {"schemas", schemas}};
  manifest scope;
  for (const auto& [name, section] : names) {
    if (o.sections.empty() || std::ranges::count(o.sections, name) != 0) scope.sections.insert(section);
    scope.prefixes[section].insert("");
  }
  if (o.directory.empty() && scope.sections.erase(schemas) != 0) {
    if (!o.sections.empty()) throw usage("schemas are exported as files; specify a directory");
    ctx.note("Schemas are not included. To export them, specify a directory.");
  }
  auto registry = attempt([&] {
    auto connected = registry_for_manifest(ctx, scope);
    if (connected) list_subjects(*connected, false);
    return connected;
  });
  if (!registry)
    throw failure(registry.error().status,
                  registry.error().text + "\nTo export without schemas, add --only cluster,topics,users,acls,quotas");
  auto snapshot = read_cluster_snapshot(ctx.client(), *registry ? &**registry : nullptr, scope);
  note_export_omissions(ctx, scope, snapshot);
  const auto printed = print_manifest(exportable_resources(std::move(snapshot.resources)), scope.sections);
  if (o.directory.empty()) return context::print(printed.yaml);
  save_manifest(o.directory, printed);
  ctx.note("Exported the cluster to " + o.directory);
}

struct manifest_apply_options {
  std::vector<std::string> paths;
  apply_options plan;
  bool execute = false;
  bool yes = false;
};

// Certificates, Kerberos and OAuth map to a principal by rules that only the broker has.
apply_options with_caller(apply_options options, const net::client_security& login) {
  options.is_token_caller = login.identity.is_delegated;
  const bool has_user_name = login.mechanism == "PLAIN" || login.mechanism.starts_with("SCRAM-");
  if (has_user_name && !options.is_token_caller) {
    options.caller = "User:" + login.identity.user;
  } else if (options.caller) {
    options.caller = principal_named(*options.caller);
  } else if (login.mechanism.empty() && !login.tls) {
    options.caller = "User:ANONYMOUS";
  }
  return options;
}

void print_manifest_plan(const context& ctx, const manifest_plan& plan) {
  if (ctx.is_json()) {
    table rows({{"action"}, {"resource"}, {"details"}, {"risks"}});
    for (const auto& entry : plan.diff) {
      const std::string action = entry.action == diff_action::add      ? "add"
                                 : entry.action == diff_action::change ? "change"
                                                                       : "delete";
      rows.add({action, entry.label, fmt::format("{}", fmt::join(entry.details, "\n")),
                fmt::format("{}", fmt::join(entry.risks, "\n"))});
    }
    if (!plan.acl_risks.empty())
      rows.add({std::string("change"), std::string("acls"), std::string(),
                fmt::format("{}", fmt::join(plan.acl_risks, "\n"))});
    ctx.print(rows);
  } else if (!plan.empty() || plan.errors.empty()) {
    context::print(format_plan(plan));
  }
  static_cast<void>(std::fflush(stdout));
  if (!plan.notes.empty()) ctx.note(manifest_message_lines(plan.notes));
}

void confirm_manifest_plan() {
  const auto is_confirmed = confirm("Apply the changes that are marked with '!'?");
  if (!is_confirmed)
    throw usage("the changes that are marked with '!' require confirmation; add --yes. Nothing was changed");
  if (!*is_confirmed) throw failure(exit_status::failed, "cancelled; nothing was changed");
}

void apply_manifest(context& ctx, const manifest_apply_options& o) {
  const auto desired = load_manifest(o.paths);
  auto& client = ctx.client();
  auto connected = registry_for_manifest(ctx, desired);
  auto* const registry = connected ? &*connected : nullptr;
  auto plan = plan_manifest(desired, read_cluster_snapshot(client, registry, desired),
                            with_caller(o.plan, client.options().security));
  if (plan.errors.empty()) validate_plan(client, registry, desired, plan);
  print_manifest_plan(ctx, plan);
  auto problems = plan.errors;
  problems.insert(problems.end(), plan.blockers.begin(), plan.blockers.end());
  if (!plan.errors.empty() || (o.execute && !problems.empty()))
    throw failure(exit_status::failed,
                  "the manifest cannot be applied; nothing was changed\n" + manifest_message_lines(problems));
  if (!problems.empty())
    throw failure(drift_status, "the cluster differs from the manifest, and --execute would fail:\n" +
                                    manifest_message_lines(problems));
  if (plan.empty()) return;
  if (!o.execute) throw failure(drift_status, "the cluster differs from the manifest; add --execute to apply the plan");
  std::map<std::string, std::string> passwords;
  for (const auto& [user, mechanisms] : plan.passwords) passwords[user] = load_manifest_password(desired, user);
  if (plan.needs_confirmation() && !o.yes) confirm_manifest_plan();
  if (const auto done = attempt([&] { execute_plan(client, registry, plan, passwords); }); !done) {
    auto why = done.error();
    why.text += "\nThe plan may be partly applied. Fix the cause, and run the command again.";
    throw why;
  }
  ctx.note(plan.replication_factors.empty() ? "Applied."
                                            : "Applied. Reassignments continue; see: jackdaw reassign status");
}

}  // namespace

void add_manifest_commands(command app, context& ctx) {
  add_verb<manifest_export_options>(
      app, ctx, "export", "Write topics, configs, users, ACLs, quotas and schemas as a YAML manifest",
      [](command verb, manifest_export_options& o) {
        verb.add_option("directory", o.directory,
                        "Directory for cluster.yaml and the schemas (default: print the YAML)");
        verb.add_option("--only", o.sections, "Sections to export, separated by commas")
            .delimiter(',')
            .repeatable()
            .one_of({"cluster", "topics", "users", "acls", "quotas", "schemas"});
      },
      export_manifest);
  add_verb<manifest_apply_options>(
      app, ctx, "apply", "Compare the cluster with a YAML manifest, and apply the differences",
      [](command verb, manifest_apply_options& o) {
        verb.add_option("paths", o.paths, "YAML files or directories, or - for standard input").required();
        verb.add_flag("--execute", o.execute, "Apply the plan (default: print it, and exit with 6 if it has changes)");
        verb.add_flag("--prune", o.plan.prune, "Delete what the manifest claims but does not declare");
        verb.add_flag("--yes", o.yes, "Skip the confirmation prompt");
        verb.add_flag("--update-passwords", o.plan.update_passwords, "Also set the passwords of existing users");
        verb.add_flag("--keep-layout", o.plan.keep_layout,
                      "Ignore the partition count and replication factor of existing topics");
        verb.add_option("--principal", o.plan.caller,
                        "The caller's principal with mTLS, Kerberos, OAuth or a delegation token");
      },
      apply_manifest);
}

}  // namespace jackdaw::cli
