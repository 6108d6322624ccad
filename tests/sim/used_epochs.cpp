#include "used_epochs.hpp"

#include "coordinator/active_coordinator.hpp"
#include "entry/shard_state.hpp"

namespace jackdaw::sim {
namespace {

using coordinator::producer_answer;

std::vector<metadata::record> worn(const coordinator::group_table& groups, const transactional_producer& who,
                                   producer_epoch until) {
  const auto* t = groups.transactions().find(who.id);
  const bool is_current = t != nullptr && t->state == metadata::transaction_state::empty &&
                          t->producer_id == who.producer_id && t->producer_epoch == who.epoch;
  if (!is_current) return {};
  auto next = *t;
  next.producer_epoch = until;
  return {std::move(next)};
}

}  // namespace

void use_up_epochs(world& w, const transactional_producer& who, producer_epoch until) {
  for (auto& n : w.nodes()) {
    if (!n->is_serving()) continue;
    n->environment_at(shard_id{0}).put([who, until](broker::shard& s) {
      auto* host = s.state().groups();
      if (host == nullptr) return;
      host->decide<producer_answer>(
          &coordinator::group_coordinator::groups,
          [&](coordinator::group_runtime& groups, coordinator::waiter waits, now_t,
              coordinator::coordinator_effects& out) {
            groups.propose(worn(groups.newest(), who, until), waits, producer_answer{}, out);
          },
          [](const producer_answer&) {});
    });
  }
}

}  // namespace jackdaw::sim
