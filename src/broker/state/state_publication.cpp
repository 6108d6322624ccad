#include "state_publication.hpp"

#include <fmt/format.h>

#include "context/deleted_logs.hpp"
#include "context/waits.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/log/log_directory.hpp"

namespace jackdaw::broker {
namespace {

// data_directories::reconcile() keeps a marked log. Returns the failures.
std::vector<std::string> mark_found_logs(const storage::data_directories& found,
                                         const std::vector<tier::deleted_log>& logs) {
  std::vector<std::string> failures;
  for (const auto& deleted : logs) {
    const log::topic_partition name{deleted.topic.name, deleted.partition};
    const auto path = found.directory_path(found.find(name)->directory) + '/' + log::directory_name(name);
    if (log::topic_id_of(found.disk(), path) != deleted.topic.id || storage::is_marked_deleted_log(found.disk(), path))
      continue;
    if (const auto marked = mark_deleted_log(found.disk(), path, deleted); !marked) {
      failures.push_back(fmt::format("Deleted topic's log removed without its final upload (partition={}): {}",
                                     log::directory_name(name), to_string(marked.error())));
    }
  }
  return failures;
}

}  // namespace

void state_publication::note_deletion(const metadata::image& before, const metadata::topic& topic) {
  if (!shard_.config().is_broker || !keeps_deleted_logs(shard_, before)) return;
  const auto definition = tier::topic_definition::of(before, topic, shard_.now.wall);
  for (std::int32_t p = 0; p < topic.partition_count(); ++p) {
    if (shard_.storage().find({topic.name(), partition_id{p}}) == nullptr) continue;
    if (auto deleted = describe_deleted_log(shard_, before, definition, partition_id{p}))
      to_upload_.push_back(std::move(*deleted));
  }
}

void state_publication::publish(cluster_state& state, cluster_state::delta_ptr change,
                                unique_function<void()> applied) {
  if (!held_.empty()) return void(held_.emplace_back(std::move(change), std::move(applied)));
  if (are_logs_compared_ || !shard_.is_let_in(*change->after)) return to_shards_(std::move(change), std::move(applied));
  are_logs_compared_ = true;
  held_.emplace_back(change, std::move(applied));
  tasks_.spawn(compare_logs(&state, change->after));
}

task<> state_publication::compare_logs(cluster_state* state, metadata::image_ptr image) {
  const auto directories = shard_.options.server->storage;
  const auto deleted = state->take_deleted_topics();
  const auto self = shard_.node_id();
  const auto now = shard_.now.wall;
  const auto unique = random_uuid(shard_.random);
  const auto to_upload = std::exchange(to_upload_, {});
  const auto outcome = co_await on_worker(shard_, work_class::bulk, [&] {
    const auto unmarked = mark_found_logs(*directories, to_upload);
    auto reconciled = directories->reconcile(*image, deleted, self, now, unique);
    reconciled.failures.insert(reconciled.failures.end(), unmarked.begin(), unmarked.end());
    return reconciled;
  });
  log_outcome(outcome);
  directories->forget_checkpoints(*image, self, outcome);
  for (auto& [change, applied] : std::exchange(held_, {})) to_shards_(std::move(change), std::move(applied));
}

void state_publication::log_outcome(const storage::reconciliation& outcome) const {
  for (const auto& o : outcome.set_aside)
    shard_.log(log_level::warning, storage::sentence_of_orphan(o.from, o.to, o.size_bytes));
  for (const auto& o : outcome.came_back)
    shard_.log(log_level::warning,
               fmt::format("Orphaned log restored: its partition is in the cluster metadata again (from={} to={})",
                           o.from, o.to));
  for (const auto& tp : outcome.removed) {
    shard_.log(log_level::info,
               fmt::format(
                   "Deleting log: the partition was deleted or reassigned while this broker was offline (partition={})",
                   log::directory_name(tp)));
  }
  for (const auto& why : outcome.failures) shard_.log(log_level::error, why);
}

}  // namespace jackdaw::broker
