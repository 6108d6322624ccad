// DescribeAcls, CreateAcls, DeleteAcls.
#include "jackdaw/controller/acls.hpp"

#include <string>

#include "handlers/decisions.hpp"
#include "jackdaw/protocol/messages/describe_acls.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using acl_creation = change<protocol::create_acls_request, std::vector<controller::created_acl>>;
using acl_removal = change<protocol::delete_acls_request, std::vector<controller::deleted_acls>>;

// The sentence that Kafka answers with.
constexpr const char* no_authorizer = "No Authorizer is configured.";

template <class Row>
void fill_entry(Row& row, const metadata::acl& entry) {
  row.principal = entry.principal;
  row.host = entry.host;
  row.operation = static_cast<std::int8_t>(entry.operation);
  row.permission_type = static_cast<std::int8_t>(entry.permission);
}

template <class Row>
void fill_resource(Row& row, const metadata::acl& entry) {
  row.resource_type = static_cast<std::int8_t>(entry.type);
  row.resource_name = entry.name;
  row.pattern_type = static_cast<std::int8_t>(entry.pattern);
}

void answer_created_acls(acl_creation& c) {
  protocol::create_acls_response message;
  for (const auto& created : c.reply) {
    auto& row = message.results.emplace_back();
    row.error_code = created.outcome.code;
    row.error_message = sentence_of(*c.r, created.outcome);
  }
  c.r->respond(message);
}

void answer_deleted_acls(acl_removal& c) {
  protocol::delete_acls_response message;
  for (const auto& deleted : c.reply) {
    auto& row = message.filter_results.emplace_back();
    row.error_code = deleted.outcome.code;
    row.error_message = sentence_of(*c.r, deleted.outcome);
    if (!deleted.outcome.ok()) continue;
    for (const auto& entry : deleted.entries) {
      auto& match = row.matching_acls.emplace_back();
      match.error_message.reset();
      fill_resource(match, entry);
      fill_entry(match, entry);
    }
  }
  c.r->respond(message);
}

// Without an authorizer ACLs have no effect, which an administrator couldn't see if they were stored.
template <class Request>
bool is_answered_without_authorizer(request& r, const Request& asked) {
  if (r.home().access.is_enforced || r.home().has_authorizer()) return false;
  typename Request::response message;
  message.refuse(asked, error_code::security_disabled);
  if constexpr (requires { message.results; }) {
    for (auto& row : message.results) row.error_message = no_authorizer;
  } else {
    for (auto& row : message.filter_results) row.error_message = no_authorizer;
  }
  r.respond(message);
  return true;
}

}  // namespace

void handle_describe_acls(request_ptr r) {
  protocol::describe_acls_request asked;
  if (!r->decode(asked)) return;
  protocol::describe_acls_response message;
  message.error_message.reset();
  const auto filter = controller::filter_of(asked);
  if (!r->home().access.is_enforced) {
    message.error_code = error_code::security_disabled;
    message.error_message = no_authorizer;
    return r->respond(message);
  }
  if (!filter) {
    message.error_code = error_code::invalid_request;
    message.error_message = "The ACL filter contains an unknown enum value";
    return r->respond(message);
  }
  const auto found = controller::find_acls(*r->home().image, *filter);
  for (const auto& entry : found) {  // entries of one resource follow each other
    auto& rows = message.resources;
    const bool is_same = !rows.empty() && rows.back().resource_type == static_cast<std::int8_t>(entry.type) &&
                         rows.back().pattern_type == static_cast<std::int8_t>(entry.pattern) &&
                         rows.back().resource_name == entry.name;
    if (!is_same) fill_resource(rows.emplace_back(), entry);
    fill_entry(rows.back().acls.emplace_back(), entry);
  }
  r->respond(message);
}

void handle_create_acls(request_ptr r) {
  auto c = decode_change<acl_creation>(std::move(r));
  if (!c || is_answered_without_authorizer(*c->r, c->asked)) return;
  run_change(
      std::move(c),
      [](acl_creation& it, const metadata::image& image, random_source&) {
        return controller::create_acls(image, it.asked);
      },
      answer_created_acls);
}

void handle_delete_acls(request_ptr r) {
  auto c = decode_change<acl_removal>(std::move(r));
  if (!c || is_answered_without_authorizer(*c->r, c->asked)) return;
  run_change(
      std::move(c),
      [](acl_removal& it, const metadata::image& image, random_source&) {
        return controller::delete_acls(image, it.asked);
      },
      answer_deleted_acls);
}

}  // namespace jackdaw::broker
