#include "jackdaw/admin/acl_requests.hpp"

#include "jackdaw/protocol/messages/create_acls.hpp"
#include "jackdaw/protocol/messages/delete_acls.hpp"
#include "jackdaw/protocol/messages/describe_acls.hpp"

namespace jackdaw::admin {

using protocol::error_code;

using metadata::acl;

namespace {

// An entry to create and both kinds of filter have the same fields.
template <class Row, class Entry>
Row acl_row_of(const Entry& e) {
  return {static_cast<std::int8_t>(e.type),
          e.name,
          static_cast<std::int8_t>(e.pattern),
          e.principal,
          e.host,
          static_cast<std::int8_t>(e.operation),
          static_cast<std::int8_t>(e.permission),
          {}};
}

template <class Resource, class Entry>
acl acl_of(const Resource& r, const Entry& e) {
  return {static_cast<metadata::resource_type>(r.resource_type),
          static_cast<metadata::pattern_type>(r.pattern_type),
          std::string(r.resource_name),
          std::string(e.principal),
          static_cast<metadata::acl_permission>(e.permission_type),
          static_cast<metadata::acl_operation>(e.operation),
          std::string(e.host)};
}

template <class Result>
void check_acl_result(const Result& r) {
  if (r.error_code != error_code::none) throw refused("ACL request failed", r.error_code, r.error_message);
}

}  // namespace

acl_filter filter_for(const acl& e) {
  return {e.type, e.pattern, e.name, e.principal, e.permission, e.operation, e.host};
}

std::vector<acl> fetch_acls(net::client& client, const acl_filter& filter) {
  const auto answered =
      need(client.call<protocol::describe_acls_response>(acl_row_of<protocol::describe_acls_request>(filter)));
  check_acl_result(answered.body);
  std::vector<acl> found;
  for (const auto& r : answered.body.resources) {
    for (const auto& e : r.acls) found.push_back(acl_of(r, e));
  }
  return found;
}

void create_acls(net::client& client, const std::vector<acl>& entries) {
  protocol::create_acls_request request;
  for (const auto& e : entries) request.creations.push_back(acl_row_of<protocol::create_acls_request::acl_creation>(e));
  const auto answered = need(client.call<protocol::create_acls_response>(request));
  for (const auto& r : answered.body.results) check_acl_result(r);
}

std::vector<acl> delete_acls(net::client& client, const std::vector<acl_filter>& filters) {
  protocol::delete_acls_request request;
  for (const auto& f : filters)
    request.filters.push_back(acl_row_of<protocol::delete_acls_request::delete_acls_filter>(f));
  const auto answered = need(client.call<protocol::delete_acls_response>(request));
  std::vector<acl> deleted;
  for (const auto& r : answered.body.filter_results) {
    check_acl_result(r);
    for (const auto& e : r.matching_acls) {
      check_acl_result(e);
      deleted.push_back(acl_of(e, e));
    }
  }
  return deleted;
}

std::vector<operation_on> operations_of_role(std::string_view role) {
  using enum metadata::acl_operation;
  constexpr auto topic = metadata::resource_type::topic;
  constexpr auto group = metadata::resource_type::group;
  constexpr auto transactional_id = metadata::resource_type::transactional_id;
  if (role == "produce") {
    return {
        {write, topic}, {describe, topic}, {create, topic}, {write, transactional_id}, {describe, transactional_id}};
  }
  if (role == "consume") return {{read, topic}, {describe, topic}, {read, group}};
  return {};
}

}  // namespace jackdaw::admin
