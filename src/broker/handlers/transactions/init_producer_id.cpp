// InitProducerId: an id for an idempotent producer (KIP-98), which any broker gives; a transactional producer gets its
// id and epoch from the coordinator (KIP-360).
#include "jackdaw/protocol/messages/init_producer_id.hpp"

#include "handlers/ask_coordinator.hpp"
#include "producer_fencing.hpp"
#include "producer_ids.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::producer_answer;
using protocol::error_code;
using protocol::init_producer_id_request;

constexpr std::int16_t version_fenced = 4;

void answer_ids(request& r, const producer_answer& a) {
  protocol::init_producer_id_response message;
  message.error_code = fenced_as_of(version_fenced, r.version(), a.error);
  message.producer_id = a.id;
  message.producer_epoch = a.epoch;
  r.respond(message);
}

void ask_for(request_ptr r, const init_producer_id_request& asked, producer_id new_id) {
  coordinator::init_producer_request core;
  core.claim = {std::string(*asked.transactional_id), asked.producer_id, asked.producer_epoch};
  core.timeout_ms = asked.transaction_timeout_ms;
  core.new_id = new_id;
  fence_by(*r, fence_rule::exclusive, fence_key_of(*r, "producer", *asked.transactional_id));
  ask_of<&coordinator::group_coordinator::transactions, producer_answer>(
      std::move(r),
      [core = std::move(core)](coordinator::transaction_requests& decider, coordinator::waiter w, now_t now,
                               coordinator::coordinator_effects& out) mutable {
        decider.init(std::move(core), w, now, out);
      },
      answer_ids);
}

}  // namespace

bool has_no_transactional_id(const request& r) {
  init_producer_id_request asked;
  return r.peek(asked) && !asked.transactional_id;
}

// One id is taken for each request, though most transactional producers have one already: there are enough.
void handle_init_producer_id(request_ptr r) {
  init_producer_id_request asked;
  if (!r->decode(asked)) return;
  const bool has_half = (asked.producer_id == producer_id{}) != (asked.producer_epoch == producer_epoch{});
  if (has_half || (asked.transactional_id && asked.transactional_id->empty()))
    return answer_ids(*r, {error_code::invalid_request});
  // A client that may write to any topic may also do so idempotently (KIP-679).
  if (!asked.transactional_id && !is_allowed_anywhere(*r, acl_operation::write, resource_type::topic) &&
      !authorize(*r, acl_operation::idempotent_write, resource_type::cluster, metadata::cluster_resource))
    return answer_ids(*r, {error_code::cluster_authorization_failed});
  if (r->is_refused()) return answer_ids(*r, {error_code::not_coordinator});
  auto& shard = r->home();
  take_producer_id(shard, [r = std::move(r), asked](std::optional<producer_id> id) mutable {
    if (!id) {
      // Another node became the active controller meanwhile.
      if (r->can_requeue() && !r->home().controller.is_here) return request::requeue(std::move(r));
      return answer_ids(*r, {error_code::coordinator_load_in_progress});
    }
    if (!asked.transactional_id) return answer_ids(*r, {error_code::none, *id, producer_epoch{0}});
    // The client may have retried while this request waited for an id. Executing it now would fence that producer.
    if (r->connection() != connection_id{} && r->home().find_connection(r->connection()) == nullptr)
      return answer_ids(*r, {error_code::not_coordinator});
    ask_for(std::move(r), asked, *id);
  });
}

}  // namespace jackdaw::broker
