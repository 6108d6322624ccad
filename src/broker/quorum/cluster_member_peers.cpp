// What this node knows of others: which are there, and what follows when one isn't.
#include <fmt/format.h>

#include <chrono>

#include "cluster_member.hpp"

namespace jackdaw::broker {

void cluster_member::peer_up(broker_id id) {
  heard_of(id);
  silence_.heard(id);
  quorum_.peer_changed(id, true);
  lifecycle_.peer_up(id);
}

void cluster_member::peer_down(broker_id id) {
  silence_.heard(id);  // its host refuses connections, and so is there
  down_.insert(id);
  quorum_.peer_changed(id, false);
  if (roles_) roles_->watch.peer_down(id);
}

void cluster_member::peer_stopping(broker_id id, const uuid& incarnation) {
  const auto* registered = state_.committed()->find_broker(id);
  const bool is_current = id == shard_.node_id() ? incarnation == shard_.server().incarnation
                                                 : registered != nullptr && registered->incarnation == incarnation;
  if (is_current) stopping_[id] = incarnation;
  // Dedicated controllers have no registration.
  if (is_current || registered == nullptr) shard_.env.expect_shutdown(id);
}

void cluster_member::fell_silent(broker_id id) {
  neighbours_.is_there(id, false);
  quorum_.peer_changed(id, false);
  if (roles_) roles_->watch.leave_out(id);
}

void cluster_member::came_back(broker_id id) {
  neighbours_.is_there(id, true);
  quorum_.peer_changed(id, true);
  if (roles_) roles_->watch.take_back(id);
}

void cluster_member::stood_still(duration pause) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(pause).count();
  pause_.begin(fmt::format("Process paused for {} ms", ms));
}

// Both ends of the cut count: a node that has served again without a controller, because it waited in vain, must learn
// at the end what was decided without it.
void cluster_member::cut_off(bool is_cut_off) {
  const bool may_be_replaced = shard_.is_in_service && shard_.image->brokers().size() > 1;
  if (!may_be_replaced || (!is_cut_off && !pause_.was_in_vain())) return;
  pause_.begin("Lost contact with a majority of the controllers");
  neighbours_.hold_requests();
}

// An entry that is committed now shows that no other node leads: a leader that stood still may have been replaced.
void cluster_member::confirm_lead(unique_function<void(result<void>)> done) {
  submit(
      [id = shard_.node_id()](const metadata::image& image, random_source&) {
        std::vector<metadata::record> same;
        const auto* self = image.find_broker(id);
        if (self != nullptr)
          same.push_back(metadata::broker_changed{id, self->epoch, self->fenced, self->shutting_down});
        return same;
      },
      std::move(done));
}

}  // namespace jackdaw::broker
