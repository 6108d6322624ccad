#include "state_publication.hpp"

#include <fmt/format.h>

#include <memory>

#include "jackdaw/base/random.hpp"
#include "jackdaw/log/log_directory.hpp"

namespace jackdaw::broker {

void state_publication::publish(cluster_state& state, cluster_state::delta_ptr change,
                                unique_function<void()> applied) {
  if (is_comparing_) return void(behind_.emplace_back(std::move(change), std::move(applied)));
  if (are_logs_compared_ || !shard_.is_let_in(*change->after)) return to_shards_(std::move(change), std::move(applied));
  are_logs_compared_ = is_comparing_ = true;
  auto outcome = std::make_shared<storage::reconciliation>();
  const auto after = change->after;  // the arguments below are made in any order, and one of them moves `change`
  shard_.env.run_on_worker(
      work_class::bulk,
      [outcome, storage = shard_.options.server->storage, image = after, deleted = state.take_deleted_topics(),
       self = shard_.node_id(), now = shard_.now.wall,
       unique = random_uuid(shard_.random)] { *outcome = storage->reconcile(*image, deleted, self, now, unique); },
      [this, outcome, change = std::move(change), applied = std::move(applied)]() mutable {
        tell(*outcome);
        shard_.storage().forget_checkpoints(*change->after, shard_.node_id(), *outcome);
        to_shards_(std::move(change), std::move(applied));
        is_comparing_ = false;
        for (auto& [next, done] : std::exchange(behind_, {})) to_shards_(std::move(next), std::move(done));
      });
}

void state_publication::tell(const storage::reconciliation& outcome) const {
  for (const auto& o : outcome.set_aside)
    shard_.log(log_level::warning, sentence_of_orphan(o.from, o.to, o.size_bytes));
  for (const auto& o : outcome.came_back)
    shard_.log(log_level::warning,
               fmt::format("the cluster knows the partition of {} again: it is back as {}", o.from, o.to));
  for (const auto& tp : outcome.removed) {
    shard_.log(log_level::info,
               fmt::format("{} was deleted, or moved to other brokers, while this broker was away: its log goes",
                           log::directory_name(tp)));
  }
  for (const auto& why : outcome.failures) shard_.log(log_level::error, why);
}

}  // namespace jackdaw::broker
