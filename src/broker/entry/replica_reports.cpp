#include "replica_reports.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "context/calls.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/metadata/replica_places.hpp"
#include "own_epoch.hpp"
#include "partitions/topic_settings.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr duration report_again_after = std::chrono::milliseconds(50);
constexpr duration note_again_after = std::chrono::seconds(5);
// The most replicas that one request names.
constexpr std::size_t reported_max = 10'000;

// An unclean election has replaced a missing data directory by one that this broker has. Repeating the report would
// take the new leader offline. A log in a failed directory must be reported, whichever directory is assigned.
bool is_superseded_report(shard_state& shard, const metadata::partition_state& state, const uuid& where) {
  const auto assigned = state.directories.of(shard.node_id());
  return where == metadata::lost_directory && metadata::is_a_directory(assigned) &&
         shard.storage().has_directory(assigned) && shard.storage().failed_count() == 0;
}

}  // namespace

replica_reports::replica_reports(shard_state& shard) : shard_(shard), rounds_(shard, [this] { return ask(); }) {}

void replica_reports::report(const partition_key& key, const uuid& where) {
  open_.insert_or_assign(key, where);
  rounds_.note_news();
  rounds_.end_pause();  // the pause was for earlier reports
}

bool replica_reports::is_in_image(const metadata::partition_state& state, const uuid& where) const {
  const auto self = shard_.node_id();
  // Only a log with records is of interest in an unallocated partition (lost_replicas::claim).
  if (state.is_unallocated) return !metadata::is_a_directory(where);
  if (metadata::is_no_directory(where)) return metadata::has_heard(state, self, where);
  const auto* broker = shard_.image->find_broker(self);
  return !state.lost_replicas.contains(self) && (broker == nullptr || !metadata::has_to_name(state, *broker, where));
}

// Drops reports that the cluster's state has already, or doesn't need. False if none is left.
bool replica_reports::gather(protocol::assign_replicas_to_dirs_request& request) {
  request.broker_id = shard_.node_id();
  request.broker_epoch = epoch_of_this_process(shard_);
  std::size_t named = 0;
  for (auto at = open_.begin(); at != open_.end() && named < reported_max;) {
    const auto& [key, where] = *at;
    const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
    const bool is_held = state != nullptr && state->replicas.contains(shard_.node_id());
    if (!is_held || is_in_image(*state, where) || is_superseded_report(shard_, *state, where)) {
      at = open_.erase(at);
      continue;
    }
    auto directory = std::find_if(request.directories.begin(), request.directories.end(),
                                  [&where](const auto& d) { return d.id == where; });
    if (directory == request.directories.end()) {
      directory = request.directories.emplace(directory);
      directory->id = where;
    }
    auto& topics = directory->topics;
    if (topics.empty() || topics.back().topic_id != key.topic_id) topics.emplace_back().topic_id = key.topic_id;
    topics.back().partitions.emplace_back().partition_index = key.partition;
    ++named;
    ++at;
  }
  return named != 0;
}

bool replica_reports::is_any_lost() const {
  return std::any_of(open_.begin(), open_.end(), [](const auto& r) { return metadata::is_no_directory(r.second); });
}

task<request_rounds::next_round> replica_reports::ask() {
  protocol::assign_replicas_to_dirs_request request;
  if (!gather(request)) co_return std::nullopt;
  if (request.broker_epoch == broker_epoch{}) co_return report_again_after;
  const auto response = co_await call(shard_, to_this_node(), request);
  if (!response || response->body.error_code != error_code::none) co_return report_again_after;
  // Only the cluster's state ends a report, whatever the answer says. This shard has that state before the answer
  // comes.
  if (open_.empty()) co_return std::nullopt;
  // A partition may have to wait for a log.
  co_return is_any_lost() || rounds_.has_news() ? report_again_after : note_again_after;
}

void replica_reports::limit() {
  const auto limit_ms = setting<std::int64_t>(*shard_.image, shard_.config(), "log.dir.failure.timeout.ms");
  shard_.timers.schedule(shard_.now.steady + duration_of_ms(limit_ms), [this] {
    protocol::assign_replicas_to_dirs_request unheard;
    if (!gather(unheard)) return;
    rounds_.note_news();
    if (is_any_lost()) {
      shard_.env.fail(fail(errc::io,
                           "a data directory failed, and its replicas could not be reported to a controller within "
                           "log.dir.failure.timeout.ms"));
    }
  });
}

}  // namespace jackdaw::broker
