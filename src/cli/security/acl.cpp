// jackdaw acl list|add|remove
#include "acl.hpp"

#include <algorithm>

#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/security/acl_words.hpp"

namespace jackdaw::cli {

using metadata::acl;
using metadata::acl_permission;
using metadata::pattern_type;

void add_names(command verb, resource_options& o) {
  verb.add_option("-t,--topic", o.topic, "Topic name, or * for all");
  verb.add_option("-g,--group", o.group, "Group ID, or * for all");
  verb.add_option("--transactional-id", o.transactional_id, "Transactional ID, or * for all");
}

std::vector<resource_pattern> resources_of(const resource_options& o) {
  std::vector<resource_pattern> all;
  if (!o.topic.empty()) all.push_back({metadata::resource_type::topic, o.topic});
  if (!o.group.empty()) all.push_back({metadata::resource_type::group, o.group});
  if (!o.transactional_id.empty()) all.push_back({metadata::resource_type::transactional_id, o.transactional_id});
  if (o.cluster) all.push_back({metadata::resource_type::cluster, std::string(metadata::cluster_resource)});
  for (auto& r : all) r.pattern = o.is_prefix ? pattern_type::prefixed : pattern_type::literal;
  return all;
}

void print_acls(const context& ctx, const std::vector<acl>& entries) {
  table rows({{"principal"}, {"permission"}, {"operation"}, {"type"}, {"pattern"}, {"name"}, {"host"}});
  for (const auto& e : entries) {
    rows.add({e.principal, std::string(security::word_of(e.permission)), std::string(security::word_of(e.operation)),
              std::string(security::word_of(e.type)), std::string(security::word_of(e.pattern)), e.name, e.host});
  }
  ctx.print(rows);
}

namespace {

void add_resource(command verb, resource_options& o) {
  add_names(verb, o);
  verb.add_flag("--cluster", o.cluster, "The cluster resource");
  verb.add_flag("--prefix", o.is_prefix, "Treat resource names as prefixes");
}

// ---- list

struct list_options {
  std::string user;
  resource_options of;
};

void list(context& ctx, const list_options& o) {
  auto found = fetch_acls(ctx.client());
  const auto wanted = resources_of(o.of);
  std::erase_if(found, [&](const acl& e) {
    const bool is_theirs = o.user.empty() || e.principal == principal_named(o.user);
    const bool is_of_it =
        wanted.empty() || std::any_of(wanted.begin(), wanted.end(), [&e](const auto& r) {
          return r.type == e.type && (r.name == e.name || e.name == metadata::any_name ||
                                      (e.pattern == pattern_type::prefixed && r.name.starts_with(e.name)));
        });
    return !is_theirs || !is_of_it;
  });
  if (found.empty()) ctx.note("no matching ACLs");
  if (!found.empty() || ctx.is_json()) print_acls(ctx, found);
}

// ---- adding and removing

struct change_options {
  std::string user;
  std::vector<std::string> operations;
  resource_options of;
  std::string host = std::string(metadata::any_name);
  bool is_denied = false;
};

std::vector<acl> entries_of(const change_options& o) {
  const auto on = resources_of(o.of);
  if (on.empty()) throw usage("specify a resource: --topic, --group, --transactional-id or --cluster");
  return acls_of({o.user, o.operations, on, o.host, o.is_denied ? acl_permission::deny : acl_permission::allow});
}

void add_change(command verb, change_options& o) {
  verb.add_option("user", o.user, "User name, * for all users, or Group:NAME").required();
  verb.add_option("operations", o.operations, "Operations (read, write, ...) or client roles (produce, consume)")
      .required();
  add_resource(verb, o.of);
  verb.add_option("--host", o.host, "Client IP address or CIDR range").show_default();
  verb.add_flag("--deny", o.is_denied, "Deny instead of allow; deny ACLs take precedence");
}

// The entry is added all the same, as by Kafka's tool: scripts go on, and a group may have a star in its name.
void warn_of_stars(const context& ctx, const resource_options& o) {
  for (const auto& r : resources_of(o)) {
    if (!r.has_literal_star()) continue;
    const auto star = r.name.find('*');
    const bool is_topic = r.type == metadata::resource_type::topic;
    const std::string option = is_topic                                   ? "--topic "
                               : r.type == metadata::resource_type::group ? "--group "
                                                                          : "--transactional-id ";
    const std::string way_out =
        star == 0 ? "to match all names, use " + option + "'*' without --prefix"
                  : "to match a prefix, use " + option + word_for_shell(r.name.substr(0, star)) + " --prefix";
    ctx.warn("warning: " + option + word_for_shell(r.name) +
             (is_topic ? " matches nothing" : " matches only that literal name") + ": * is not a wildcard here; " +
             way_out);
  }
}

void add(context& ctx, const change_options& o) {
  auto entries = entries_of(o);
  check_acl_host(o.host);
  for (const auto& entry : entries) check_acl_names(entry.principal, entry.name);
  warn_of_stars(ctx, o.of);
  create_acls(ctx.client(), entries);
  if (o.user == "Group:*") ctx.warn("warning: Group:* matches only a group named *; for all users, use '*'");
  if (o.user.starts_with(security::group_prefix)) {
    if (const auto warning = check_groups_claim(ctx.client())) ctx.warn("warning: " + *warning);
  }
  if (!ctx.is_json()) ctx.note("added:");
  print_acls(ctx, entries);
}

void remove(context& ctx, const change_options& o) {
  std::vector<acl_filter> filters;
  for (const auto& e : entries_of(o)) filters.push_back(filter_for(e));
  const auto removed = delete_acls(ctx.client(), filters);
  if (removed.empty()) throw failure(exit_status::not_found, "no matching ACLs; see: jackdaw acl list");
  if (!ctx.is_json()) ctx.note("removed:");
  print_acls(ctx, removed);
}

}  // namespace

void add_acl(command app, context& ctx) {
  const command noun = add_noun(app, "acl", "Manage access control lists (ACLs)");
  add_verb<list_options>(
      noun, ctx, "list", "List ACLs, optionally filtered by user or resource",
      [](command verb, list_options& o) {
        verb.add_option("-u,--user", o.user, "Filter by user");
        add_resource(verb, o.of);
      },
      list);
  add_verb<change_options>(noun, ctx, "add", "Add ACLs: acl add alice read --topic orders", add_change, add);
  add_verb<change_options>(noun, ctx, "remove", "Remove ACLs; takes the same arguments as acl add", add_change, remove);
  add_acl_explain(noun, ctx);
}

}  // namespace jackdaw::cli
