#include "dispatch.hpp"

#include "admission.hpp"
#include "forwarding.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::broker {
namespace {

// Any client can choose the client ID, so it applies only to what brokers send on that lane.
bool is_from_relay_lane(const request& r, const connection& from) {
  if (r.client_id() != relay_client_id || !r.came_directly()) return false;
  const auto& shard = r.home();
  if (shard.image->brokers().size() < 2 || !why_no_node(shard, from, shard.now.steady).empty()) return false;
  using protocol::api_key;
  const auto key = r.api().key;
  if (key == api_key::fetch) {
    protocol::fetch_request comparison;
    return r.peek(comparison) && (comparison.max_wait_ms <= 0 || comparison.min_bytes <= 0);
  }
  return key == api_key::produce || key == api_key::list_offsets || key == api_key::write_txn_markers ||
         key == api_key::get_replica_log_info || key == api_key::describe_producers || key == api_key::sample_logs;
}

}  // namespace

void dispatch(request_ptr r, const api_entry& entry) {
  const auto* from = r->client();
  if (from == nullptr) return;
  if (is_from_relay_lane(*r, *from)) {
    r->let_others_pass();
    // A throttled lane would delay transaction markers. The relaying broker has charged a producer's quota.
    r->skip_quotas();
  }
  // On a controller's listener no request is forwarded: a controller that isn't the active one says so, as Kafka's do.
  const bool is_ours = entry.by == answerer::this_broker || from->is_for_controller ||
                       (entry.stays_here != nullptr && entry.stays_here(*r));
  if (is_ours) return entry.handle(std::move(r));
  auto& forwarding = *r->home().forwarding;
  forwarding.pass_on(std::move(r), entry);
}

}  // namespace jackdaw::broker
