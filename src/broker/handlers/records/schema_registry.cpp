// Calls of the schema registry's REST interface, which the HTTP server hands to this broker: rights, and the way to
// shard 0.
#include <algorithm>
#include <optional>

#include "entry/request_checks.hpp"
#include "handlers/handler_waits.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/protocol/messages/call_schema_registry.hpp"
#include "jackdaw/protocol/registry_inquiry.hpp"
#include "jackdaw/registry/rest_interface.hpp"
#include "jackdaw/security/access.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

using protocol::call_schema_registry_request;
using protocol::call_schema_registry_response;
using protocol::error_code;
using registry::needed_right;

registry::rest_call call_of(const call_schema_registry_request& asked) {
  registry::rest_call call;
  call.method = asked.method;
  call.segments.assign(asked.segments.begin(), asked.segments.end());
  for (const auto& p : asked.query) call.query.emplace_back(p.name, p.value);
  call.body = as_text(asked.body);
  return call;
}

// A principal's writes to different subjects are usually from different clients, and must not reject each other.
void fence_by_subject(request& r, const registry::rest_call& call) {
  const auto precedes_subject = [](const std::string& s) { return s == "subjects" || s == "config" || s == "mode"; };
  const auto found = std::ranges::find_if(call.segments, precedes_subject);
  if (call.segments.end() - found > 1) fence_by(r, fence_rule::shared, fence_key_of(r, "subject", *std::next(found)));
}

acl_operation operation_on(resource_type on, needed_right right) noexcept {
  switch (right) {
    case needed_right::write: return on == resource_type::topic ? acl_operation::write : acl_operation::alter;
    case needed_right::remove: return on == resource_type::topic ? acl_operation::remove : acl_operation::alter;
    case needed_right::read_settings: return acl_operation::describe_configs;
    case needed_right::change_settings: return acl_operation::alter_configs;
    case needed_right::none:
    case needed_right::read: break;
  }
  return acl_operation::describe;
}

// The last right that was refused, for the log; the worker thread writes it before the answer comes back.
struct refused_right {
  acl_operation what = acl_operation::any;
  resource_type on = resource_type::cluster;
  std::string name;
};

// The check runs on a worker thread, so it owns all that it needs.
registry::right_check check_for(const request& r, const std::shared_ptr<refused_right>& refused) {
  if (r.from().may_do_everything) return {};
  const auto& shard = r.home();
  return [image = shard.image, policy = shard.access, requester = r.shared_from(), refused](needed_right right,
                                                                                            std::string_view topic) {
    const auto on = topic.empty() ? resource_type::cluster : resource_type::topic;
    const auto what = operation_on(on, right);
    const auto name = topic.empty() ? std::string_view(metadata::cluster_resource) : topic;
    if (security::decide(*image, policy, asker_of(*requester), what, {on, name}).is_allowed) return true;
    *refused = {what, on, std::string(name)};
    return false;
  };
}

// The registry's listener can require credentials that a Kafka listener does not, so a client only lists subjects.
bool is_subject_listing(const call_schema_registry_request& asked) {
  return asked.method == "GET" && !asked.is_for_newest && asked.segments.size() == 1 && asked.segments[0] == "subjects";
}

void respond(request& r, const registry_answer& given, bool is_newest) {
  call_schema_registry_response answer;
  answer.error_code = given.error;
  if (given.error != error_code::none) answer.error_message = given.why;
  answer.status = given.answer.status;
  answer.content_type = given.answer.content_type;
  answer.body = as_bytes(given.answer.body);
  answer.is_newest = is_newest;
  r.respond(answer);
}

}  // namespace

bool may_be_answered_anywhere(const request& r) {
  if (r.came_directly()) return true;  // in an Envelope, it would pass for a call of the registry's listener
  call_schema_registry_request asked;
  if (!r.peek(asked) || asked.is_for_newest) return false;
  asked.body = {};  // only the method and the path count
  return !registry::may_change(call_of(asked));
}

task<> handle_schema_registry(request_ptr r) {
  call_schema_registry_request asked;
  if (!r->decode(asked)) co_return;
  if (r->came_directly() && !is_subject_listing(asked))
    co_return respond(*r, {error_code::invalid_request, "a Kafka listener only lists subjects"}, false);
  if (r->is_refused())
    co_return respond(*r, {error_code::not_controller, "no active controller responded; try again"}, false);
  const auto refused = std::make_shared<refused_right>();
  auto may = check_for(*r, refused);
  auto& shard = r->home();
  auto call = call_of(asked);
  if (registry::may_change(call)) fence_by_subject(*r, call);
  // An active controller answers other calls like any broker, by the state that it knows: another controller may have
  // followed it.
  const bool is_newest = asked.is_for_newest || registry::may_change(call);
  const auto given = co_await wait_on_control_shard<registry_answer>(shard, [&](shard_state& there, auto done) {
    if (registry::may_change(call) && !passes_fence(there, *r))
      return done(registry_answer{error_code::not_controller, {}});
    there.metadata->call_registry(std::move(call), asked.is_for_newest, std::move(may), std::move(done), origin_of(*r));
  });
  const bool can_retry = !given.may_be_done || protocol::is_idempotent(asked);
  if (given.error == error_code::not_controller && can_retry && r->can_requeue())
    co_return request::requeue(std::move(r));
  constexpr int forbidden = 403;
  if (given.answer.status == forbidden && refused->what != acl_operation::any)
    report_denial(*r, refused->what, refused->on, refused->name);
  respond(*r, given, is_newest);
}

}  // namespace jackdaw::broker
