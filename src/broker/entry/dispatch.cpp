#include "dispatch.hpp"

#include "admission.hpp"
#include "forwarding.hpp"

namespace jackdaw::broker {

void dispatch(request_ptr r, const api_entry& entry) {
  const auto* from = r->client();
  if (from == nullptr) return;
  // Envelope's handler does this itself.
  const bool is_relayed =
      r->client_id() == relay_client_id && r->came_directly() && entry.key != protocol::api_key::envelope;
  if (is_relayed && why_no_node(r->home(), *from, r->home().now.steady).empty()) r->let_others_pass();
  // On a controller's listener no request is forwarded: a controller that isn't the active one says so, as Kafka's do.
  const bool is_ours = entry.by == answerer::this_broker || from->is_for_controller ||
                       (entry.stays_here != nullptr && entry.stays_here(*r));
  if (is_ours) return entry.handle(std::move(r));
  auto& forwarding = *r->home().forwarding;
  forwarding.pass_on(std::move(r), entry);
}

}  // namespace jackdaw::broker
