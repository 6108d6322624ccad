// jackdaw acl explain: which entries decide, and what to add so that a client can do its work.
#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>

#include "acl.hpp"
#include "jackdaw/admin/finding.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/security/acl_words.hpp"
#include "jackdaw/security/needed_rights.hpp"

namespace jackdaw::cli {
namespace {

using security::needed_right;
using security::used_resource;
using resource_kind = metadata::resource_type;

struct explain_options {
  std::string user;
  std::string operation;
  std::vector<std::string> resource;  // [TYPE] NAME
  resource_options with;
  std::string host;
  std::vector<std::string> groups;
};

std::vector<used_resource> resources_in(const explain_options& o) {
  std::vector<used_resource> all;
  if (!o.resource.empty()) {
    const auto type = o.resource.size() == 2 ? security::resource_type_named(o.resource.front())
                                             : std::optional(resource_kind::topic);
    if (!type || o.resource.size() > 2)
      throw usage("specify a resource: TOPIC, or a type and a name such as group billing");
    all.push_back({*type, o.resource.back()});
  }
  for (auto& r : resources_of(o.with)) all.push_back({r.type, std::move(r.name)});
  if (all.empty()) throw usage("specify a resource: a topic, --group or --transactional-id");
  return all;
}

// As `acl add` has it; empty: it has none for this type.
std::string option_for(const needed_right& right) {
  const auto name = [&](const char* otherwise) { return right.name.empty() ? otherwise : word_for_shell(right.name); };
  switch (right.on) {
    case resource_kind::topic: return " --topic " + name("TOPIC");
    case resource_kind::group: return " --group " + name("GROUP");
    case resource_kind::transactional_id: return " --transactional-id " + name("ID");
    case resource_kind::cluster: return " --cluster";
    default: return {};
  }
}

// One command for all that is missing.
std::string command_for(const std::string& user, const std::vector<needed_right>& missing) {
  std::string operations;
  std::string options;
  const auto add = [](std::string& to, const std::string& one) {
    if ((to + ' ').find(one + ' ') == std::string::npos) to += one;
  };
  for (const auto& right : missing) {
    const auto option = option_for(right);
    if (option.empty()) return "use kafka-acls.sh for this resource type";
    add(operations, ' ' + boost::algorithm::to_lower_copy(std::string(security::word_of(right.what))));
    add(options, option);
  }
  return "jackdaw acl add " + word_for_shell(user) + operations + options;
}

void tell_rights(const context& ctx, const explain_options& o, const std::vector<access_decision>& all) {
  const auto principal = principal_named(o.user);
  std::vector<needed_right> missing;
  for (const auto& d : all) {
    if (d.is_missing()) missing.push_back(d.permission);
  }
  const auto advice = missing.empty() ? std::string() : "to allow it: " + command_for(o.user, missing);
  table rows({{"principal"}, {"operation"}, {"type"}, {"name"}, {"is_allowed"}, {"why"}});
  for (const auto& d : all) {
    // People get one way out for all findings, at the end.
    const finding found{d.summary, d.why, ""};
    const auto& right = d.permission;
    if (ctx.is_json()) {
      const auto why = d.is_missing() ? found.why + "; " + advice : found.why;
      rows.add({principal, std::string(security::word_of(right.what)), std::string(security::word_of(right.on)),
                right.name, d.is_allowed, why});
      continue;
    }
    ctx.print(found.paragraph());
    if (d.deciding_acl) print_acls(ctx, {*d.deciding_acl});
  }
  if (ctx.is_json()) return ctx.print(rows);
  if (!advice.empty()) ctx.print(advice + '\n');
}

void explain(context& ctx, const explain_options& o) {
  parse_client_operation(o.operation);  // reports a usage error without connecting
  auto resources = resources_in(o);
  const auto rules = fetch_access_rules(ctx.client());
  const auto groups = groups_named(o.groups);
  if (!groups.empty()) {
    if (const auto warning = check_groups_claim(ctx.client())) ctx.warn("warning: " + *warning);
  }
  tell_rights(ctx, o,
              explain_access(ctx.client(), rules, {principal_named(o.user), o.host, groups}, o.operation,
                             std::move(resources)));
}

}  // namespace

void add_acl_explain(command noun, context& ctx) {
  add_verb<explain_options>(
      noun, ctx, "explain", "Explain an authorization decision: acl explain alice read orders --group billing",
      [](command verb, explain_options& o) {
        verb.add_option("user", o.user, "User name").required();
        verb.add_option("operation", o.operation, "Operation (read, write, ...) or client role (produce, consume)")
            .required();
        verb.add_option("resource", o.resource, "Topic, or a resource type and name such as group billing");
        add_names(verb, o.with);
        verb.add_option("--host", o.host, "Client IP address");
        verb.add_option("--member-of", o.groups, "A group in the user's token, for Group: ACLs").repeatable();
      },
      explain);
}

}  // namespace jackdaw::cli
