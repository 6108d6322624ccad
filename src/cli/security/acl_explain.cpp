// jackdaw acl explain: which entries decide, and what to add so that a client can do its work.
#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>

#include "acl.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/finding.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/security/acl_words.hpp"
#include "jackdaw/security/needed_rights.hpp"

namespace jackdaw::cli {
namespace {

using metadata::acl_operation;
using security::needed_right;
using security::used_resource;
using resource_kind = metadata::resource_type;

struct explain_options {
  std::string user;
  std::string operation;
  std::vector<std::string> resource;  // [TYPE] NAME
  resource_options with;
  std::string host;
};

// The settings of one broker: all have the same, or an administrator has something to mend.
struct access_settings {
  security::access_policy policy;
  bool makes_topics = true;  // when a client writes to one that isn't there
};

access_settings fetch_settings(context& ctx) {
  auto& client = ctx.client();
  auto cluster = need(client.call<protocol::describe_cluster_response>(protocol::describe_cluster_request()));
  if (cluster.body.brokers.empty()) throw failure(exit_status::unreachable, "no broker is available");
  const resource broker{resource_type::broker, std::to_string(cluster.body.brokers.front().broker_id.value())};
  auto response = describe_configs(ctx.client(), broker, false);
  access_settings out;
  for (const auto& c : response.body.results.front().configs) {
    const auto value = c.value.value_or("");
    if (c.name == "authorizer.class.name") out.policy.is_enforced = !value.empty();
    if (c.name == "super.users") out.policy.super_users = security::parse_super_users(value);
    if (c.name == "allow.everyone.if.no.acl.found") out.policy.is_open_without_acls = value == "true";
    if (c.name == "auto.create.topics.enable") out.makes_topics = value != "false";
  }
  return out;
}

acl_operation operation_of(const std::string& word) {
  if (word == "produce") return acl_operation::write;
  if (word == "consume") return acl_operation::read;
  const auto named = security::operation_named(word);
  if (!named || *named == acl_operation::any || *named == acl_operation::all)
    throw usage("'" + word +
                "' is not a valid operation; expected one such as read or write, or the role produce or consume");
  return *named;
}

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

std::string sentence_of(const security::ruling& r, const std::string& principal) {
  using enum security::ruling::reason;
  switch (r.why) {
    case not_enforced: return "ACLs are not enforced: authorizer.class.name is not set";
    case super_user: return principal + " is a super user";
    case allowed: return "allowed by this ACL:";
    case denied: return "denied by this ACL, which overrides any allow ACL; remove it if unintended:";
    case no_entries:
      if (r.is_allowed) return "the resource has no ACLs, and allow.everyone.if.no.acl.found is true";
      [[fallthrough]];
    case no_entry: break;
  }
  return "no ACL allows it";
}

// "read orders", "read group billing", "write any topic"
std::string deed_of(const needed_right& right) {
  const auto type = boost::algorithm::to_lower_copy(std::string(security::word_of(right.on)));
  const auto deed = boost::algorithm::to_lower_copy(std::string(security::word_of(right.what))) + ' ';
  if (right.name.empty()) return deed + "any " + type + ", which this client also requires";
  return deed + (right.on == resource_kind::topic ? right.name : type + ' ' + right.name);
}

struct judged_right {
  needed_right right;
  security::ruling ruling;
};

void tell_rights(const context& ctx, const explain_options& o, const std::vector<judged_right>& all) {
  const auto principal = principal_named(o.user);
  std::vector<needed_right> missing;
  for (const auto& [right, ruling] : all) {
    if (!ruling.is_allowed && ruling.entry == nullptr) missing.push_back(right);
  }
  const auto advice = missing.empty() ? std::string() : "to allow it: " + command_for(o.user, missing);
  table rows({{"principal"}, {"operation"}, {"type"}, {"name"}, {"is_allowed"}, {"why"}});
  for (const auto& [right, ruling] : all) {
    // People get one way out for all findings, at the end.
    const finding found{
        principal + (ruling.is_allowed ? " is authorized to " : " is not authorized to ") + deed_of(right),
        sentence_of(ruling, principal), ""};
    if (ctx.is_json()) {
      const auto why = !ruling.is_allowed && ruling.entry == nullptr ? found.why + "; " + advice : found.why;
      rows.add({principal, std::string(security::word_of(right.what)), std::string(security::word_of(right.on)),
                right.name, ruling.is_allowed, why});
      continue;
    }
    ctx.print(found.paragraph());
    if (ruling.entry != nullptr) print_acls(ctx, {*ruling.entry});
  }
  if (ctx.is_json()) return ctx.print(rows);
  if (!advice.empty()) ctx.print(advice + '\n');
}

void explain(context& ctx, const explain_options& o) {
  const auto what = operation_of(o.operation);
  auto with = resources_in(o);
  const auto settings = fetch_settings(ctx);
  std::vector<metadata::acl> entries;
  if (settings.policy.is_enforced) {
    entries = fetch_acls(ctx);
  }
  for (auto& r : with) {
    if (r.type != resource_kind::topic || !settings.makes_topics || what != acl_operation::write) continue;
    const auto topic = attempt([&] { return find_topic(ctx.client(), r.name); });
    r.is_to_be_made = !topic && topic.error().status == exit_status::not_found;
  }
  const auto needed = security::rights_needed(what, with);
  if (needed.empty()) throw usage("operation " + o.operation + " does not apply to the specified resources");
  const auto image = security::image_with(entries);
  const auto principal = principal_named(o.user);
  std::vector<judged_right> all;
  for (const auto& right : needed) {
    const auto ruling = security::decide(*image, settings.policy, {principal, o.host}, right);
    // What comes along is only worth a word where it is missing.
    const bool is_asked_for = right.what == what && !right.name.empty();
    if (is_asked_for || !ruling.is_allowed || needed.size() == 1) all.push_back({right, ruling});
  }
  tell_rights(ctx, o, all);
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
      },
      explain);
}

}  // namespace jackdaw::cli
