// ACLs, and the explanation of authorization decisions.

#include "jackdaw/admin/acl_plans.hpp"
#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/base/text.hpp"
#include "routes.hpp"

namespace jackdaw::console {

struct acl_list_filter {
  std::optional<std::string> principal;
  std::optional<metadata::resource_type> resource_type;
  std::optional<std::string> resource_name;
};

struct acl_page : page<metadata::acl> {
  bool has_authorizer = true;
};

struct acl_list {
  std::vector<metadata::acl> acls;
};

struct acl_change {
  std::vector<metadata::acl> acls;
  std::vector<std::string> warnings;
};

struct access_query {
  std::string principal;
  std::string operation;
  metadata::resource_type resource_type = metadata::resource_type::topic;
  std::string resource_name;
  std::string group;
  std::string transactional_id;
  std::string host;
  std::string member_of;
};

struct access_explanation {
  bool is_allowed = true;
  std::vector<admin::access_decision> decisions;
  bool depends_on_host = false;
};

namespace {

// Every range excludes ANY and MATCH, so that no request can express a filter for several ACLs.
template <class Enum>
json_type acl_enum_type(Enum first, Enum last) {
  auto type = enum_type<Enum>({});
  for (auto n = static_cast<std::int64_t>(first); n <= static_cast<std::int64_t>(last); ++n)
    type.choices.emplace_back(security::word_of(static_cast<Enum>(n)), n);
  return type;
}

}  // namespace

inline json_type describe(tag<metadata::resource_type>) {
  return acl_enum_type(metadata::resource_type::topic, metadata::resource_type::user);
}
inline json_type describe(tag<metadata::pattern_type>) {
  return acl_enum_type(metadata::pattern_type::literal, metadata::pattern_type::prefixed);
}
inline json_type describe(tag<metadata::acl_operation>) {
  return acl_enum_type(metadata::acl_operation::all, metadata::acl_operation::two_phase_commit);
}
inline json_type describe(tag<metadata::acl_permission>) {
  return acl_enum_type(metadata::acl_permission::deny, metadata::acl_permission::allow);
}

inline json_type describe(tag<metadata::acl>) {
  using T = metadata::acl;
  return object_type("Acl", {field("principal", &T::principal).required().searchable().example("User:billing-service"),
                             field("permission", &T::permission).required().example("ALLOW"),
                             field("operation", &T::operation).required().example("READ"),
                             field("resource_type", &T::type).required().example("TOPIC"),
                             field("pattern_type", &T::pattern).required().example("LITERAL"),
                             field("resource_name", &T::name).required().searchable().example("orders"),
                             field("host", &T::host).required().searchable().example("*")});
}

inline json_type describe(tag<acl_list_filter>) {
  using T = acl_list_filter;
  return object_type({}, {field("principal", &T::principal), field("resource_type", &T::resource_type),
                          field("resource_name", &T::resource_name,
                                "Also matches the wildcard and prefixed ACLs that apply to this name")});
}

inline json_type describe(tag<acl_page>) {
  // The base class is at the start of the object.
  auto type = type_of<page<metadata::acl>>();
  type.fields.push_back(field("authorizer_enabled", &acl_page::has_authorizer, "If false, all requests are allowed"));
  return type;
}

inline json_type describe(tag<admin::resource_pattern>) {
  using T = admin::resource_pattern;
  return object_type("ResourcePattern", {field("resource_type", &T::type).required().example("TOPIC"),
                                         field("resource_name", &T::name, "* for all; kafka-cluster for the cluster")
                                             .required()
                                             .range(1, 1024)
                                             .example("orders"),
                                         field("pattern_type", &T::pattern, "Default: LITERAL")});
}

inline json_type describe(tag<admin::acl_grant>) {
  using T = admin::acl_grant;
  return object_type("NewAcls",
                     {field("principal", &T::user, "The default type is User")
                          .required()
                          .range(1, 4096)
                          .example("User:billing-service"),
                      field("operations", &T::operations, "Kafka operations, or the roles PRODUCE and CONSUME")
                          .required()
                          .range(1, 16)
                          .example(R"(["READ"])"),
                      field("resources", &T::resources)
                          .required()
                          .range(1, 16)
                          .example(R"([{"resource_type": "TOPIC", "resource_name": "orders"}])"),
                      field("host", &T::host, "An IP address or a CIDR range. Default: *").range(1, 64),
                      field("permission", &T::permission, "Default: ALLOW")});
}

inline json_type describe(tag<acl_list>) { return object_type("AclList", {field("acls", &acl_list::acls)}); }

inline json_type describe(tag<acl_change>) {
  return object_type("AclChange", {field("acls", &acl_change::acls),
                                   field("warnings", &acl_change::warnings,
                                         "Side effects, such as permissions that the caller loses")});
}

inline json_type describe(tag<access_query>) {
  using T = access_query;
  return object_type(
      {},
      {field("principal", &T::principal).required().range(1, default_string_bytes_max).example("User:billing-service"),
       field("operation", &T::operation, "A Kafka operation, PRODUCE or CONSUME. Default: each operation")
           .example("READ"),
       field("resource_type", &T::resource_type, "Default: TOPIC"),
       field("resource_name", &T::resource_name, "Required except for the cluster").example("orders"),
       field("group", &T::group, "The consumer's group"),
       field("transactional_id", &T::transactional_id, "The producer's transactional ID"),
       field("member_of", &T::member_of, "The groups in the user's token, separated by commas"),
       field("host", &T::host, "The client's IP address. Without it, ACLs for specific hosts are ignored")});
}

inline json_type describe(tag<security::ruling::reason>) {
  using T = security::ruling::reason;
  return enum_type<T>({{"no_authorizer", T::not_enforced},
                       {"super_user", T::super_user},
                       {"allow_acl", T::allowed},
                       {"deny_acl", T::denied},
                       {"no_matching_acl", T::no_entry},
                       {"resource_without_acls", T::no_entries}});
}

inline json_type describe(tag<admin::access_decision>) {
  using T = admin::access_decision;
  const auto operation = +[](const T& d) { return d.permission.what; };
  const auto type = +[](const T& d) { return d.permission.on; };
  const auto name =
      +[](const T& d) { return d.permission.name.empty() ? std::nullopt : std::optional(d.permission.name); };
  const auto missing = +[](const T& d) { return d.is_missing(); };
  return object_type("AccessDecision", {computed("operation", operation), computed("resource_type", type),
                                        computed("resource_name", name, "Null: any resource of this type"),
                                        field("allowed", &T::is_allowed), field("reason", &T::reason),
                                        field("acl", &T::deciding_acl, "The ACL that decides"),
                                        computed("missing", missing, "An ALLOW ACL is missing")});
}

inline json_type describe(tag<access_explanation>) {
  using T = access_explanation;
  return object_type(
      "AccessExplanation",
      {field("allowed", &T::is_allowed, "True if all decisions allow"), field("decisions", &T::decisions),
       field("depends_on_host", &T::depends_on_host, "The principal has ACLs for specific hosts")});
}

namespace {

constexpr std::size_t indexed_acl_bytes = 512;

acl_page get_acls(api_call& call, const acl_list_filter& given) {
  admin::acl_filter filter{given.resource_type.value_or(metadata::resource_type::any), metadata::pattern_type::match,
                           given.resource_name};
  if (given.principal) filter.principal = admin::principal_named(*given.principal);
  auto found = admin::attempt([&] { return admin::fetch_acls(call.client, filter); });
  if (found) return {paginate(call.list, std::move(*found))};
  if (found.error().code != protocol::error_code::security_disabled) throw admin::failure(found.error());
  return {paginate<metadata::acl>(call.list, {}), false};
}

acl_change plan_acl_change(api_call& call, std::vector<metadata::acl> acls, bool is_removal) {
  auto rules = admin::attempt([&] { return admin::fetch_access_rules(call.client); });
  if (!rules) {
    if (rules.error().code != protocol::error_code::cluster_authorization_failed) throw admin::failure(rules.error());
    // Managing ACLs does not require DESCRIBE_CONFIGS, and a caller without it is not a super user.
    rules = admin::access_rules{{true, {}, false}, true, admin::fetch_acls(call.client)};
  }
  call.reserve(rules->acls.size() * indexed_acl_bytes);
  auto warnings = admin::acl_change_warnings(*rules, {call.principal, call.address, call.groups}, acls, is_removal);
  return {std::move(acls), std::move(warnings)};
}

// CreateAcls is not atomic, so everything is validated first.
std::vector<metadata::acl> validated_acls(admin::acl_grant grant) {
  admin::check_acl_host(grant.host);
  for (auto& operation : grant.operations) operation = to_lower(operation);
  for (const auto& r : grant.resources) {
    if (r.type == metadata::resource_type::cluster && r.name != metadata::cluster_resource)
      throw api_error(400, "Invalid resource_name for the cluster: expected kafka-cluster");
  }
  auto acls = admin::acls_of(grant);
  for (const auto& entry : acls) admin::check_acl_names(entry.principal, entry.name);
  return acls;
}

acl_change preview_new_acls(api_call& call, const nothing&, const admin::acl_grant& grant) {
  auto plan = plan_acl_change(call, validated_acls(grant), false);
  for (const auto& r : grant.resources) {
    if (r.has_literal_star())
      plan.warnings.push_back("* is not a wildcard in " + quoted_input(r.name) +
                              ". Use a prefix without it, or the literal name * for all resources.");
  }
  if (grant.user.starts_with(security::group_prefix)) {
    const auto group = grant.user.substr(security::group_prefix.size());
    if (group == metadata::any_name) plan.warnings.emplace_back("* is not a wildcard in Group:*. Use User:* instead.");
    // A session knows only the groups that existing ACLs refer to.
    if (grant.permission == metadata::acl_permission::deny && !std::ranges::binary_search(call.groups, group))
      plan.warnings.push_back("If you are a member of " + quoted_input(group) + ", this DENY applies to you too.");
    if (auto warning = admin::check_groups_claim(call.client)) plan.warnings.push_back(std::move(*warning));
  }
  return plan;
}

acl_list post_acls(api_call& call, const nothing&, const admin::acl_grant& grant) {
  auto acls = validated_acls(grant);
  admin::create_acls(call.client, acls);
  return {std::move(acls)};
}

acl_change preview_acl_deletion(api_call& call, const nothing&, const metadata::acl& entry) {
  return plan_acl_change(call, {entry}, true);
}

nothing delete_acl(api_call& call, const metadata::acl& entry) {
  if (admin::delete_acls(call.client, {admin::filter_for(entry)}).empty())
    throw api_error(404, "The ACL does not exist");
  return {};
}

access_explanation get_access_explanation(api_call& call, const access_query& query) {
  using kind = metadata::resource_type;
  if (!query.host.empty() && (!security::is_host(query.host) || query.host.find_first_of("*/") != std::string::npos))
    throw api_error(400, "Invalid value " + quoted_input(query.host) + " for host: expected an IP address");
  std::vector<security::used_resource> resources{{query.resource_type, query.resource_name}};
  if (query.resource_type == kind::cluster) resources.front().name = metadata::cluster_resource;
  if (!query.group.empty()) resources.push_back({kind::group, query.group});
  if (!query.transactional_id.empty()) resources.push_back({kind::transactional_id, query.transactional_id});
  const auto rules = admin::fetch_access_rules(call.client);
  if (resources.front().name.empty()) throw api_error(400, "Missing required parameter: resource_name");
  call.reserve(rules.acls.size() * indexed_acl_bytes);
  const auto principal = admin::principal_named(query.principal);
  const auto groups = admin::groups_named(list_items(query.member_of));
  const security::asker user{principal, query.host, groups};
  access_explanation out;
  out.decisions = admin::explain_access(call.client, rules, user, to_lower(query.operation), std::move(resources));
  out.is_allowed = std::ranges::all_of(out.decisions, &admin::access_decision::is_allowed);
  out.depends_on_host = std::ranges::any_of(rules.acls, [&](const metadata::acl& entry) {
    return entry.host != metadata::any_name && user.is_subject_of(entry);
  });
  return out;
}

}  // namespace

void add_acl_routes(route_table& routes) {
  routes.get("/acls", {"listAcls", "List ACLs"}, get_acls);
  routes.query("/acls/preview", {"previewAcls", "Preview adding ACLs"}, preview_new_acls);
  routes
      .change("POST", "/acls",
              {"createAcls", "Add ACLs", "Adds an ACL for each operation and each resource to which it applies."},
              post_acls)
      .status = 201;
  routes.query("/acls/deletion-preview", {"previewAclDeletion", "Preview deleting an ACL"}, preview_acl_deletion);
  routes.change(
      "DELETE", "/acls",
      {"deleteAcl", "Delete one ACL", "All fields must match exactly: * matches only an ACL that specifies *."},
      delete_acl);
  routes.get("/acls/explain",
             {"explainAccess", "Explain why an operation is allowed or denied",
              "Requires DESCRIBE and DESCRIBE_CONFIGS on the cluster."},
             get_access_explanation);
}

}  // namespace jackdaw::console
