#include "replica_reports.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "jackdaw/base/time.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/metadata/older_programs.hpp"
#include "jackdaw/metadata/replica_places.hpp"
#include "own_epoch.hpp"
#include "own_requests.hpp"
#include "partitions/topic_settings.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::int16_t assign_version = 0;
constexpr duration report_again_after = std::chrono::milliseconds(50);
// While brokers of an older version are in the cluster, the controller can't note a lost replica that it was told of.
constexpr duration note_again_after = std::chrono::seconds(5);
// The most replicas that one request names.
constexpr std::size_t reported_max = 10'000;

}  // namespace

void replica_reports::report(const partition_key& key, const uuid& where) {
  open_.insert_or_assign(key, where);
  has_news_ = true;
  shard_.timers.cancel(std::exchange(pause_, {}));  // the pause was for earlier reports
}

void replica_reports::end_of_batch() {
  if (has_news_ && !is_asking_ && pause_ == timer_queue::handle{}) ask();
}

bool replica_reports::is_heard(const metadata::partition_state& state, const uuid& where) const {
  const auto self = shard_.node_id();
  if (metadata::is_no_directory(where)) {
    return metadata::all_know_directories(*shard_.image) ? metadata::has_heard(state, self, where)
                                                         : state.lost_replicas.contains(self);
  }
  return !state.lost_replicas.contains(self) && !metadata::has_to_name(*shard_.image, state, self, where);
}

// Drops reports that the cluster's state has already, or doesn't need. False if none is left.
bool replica_reports::gather(protocol::assign_replicas_to_dirs_request& request) {
  has_news_ = false;
  request.broker_id = shard_.node_id();
  request.broker_epoch = epoch_of_this_process(shard_);
  const bool can_note = metadata::all_know_lost_replicas(*shard_.image);
  const bool knows_directories = metadata::all_know_directories(*shard_.image);
  std::size_t named = 0;
  for (auto at = open_.begin(); at != open_.end() && named < reported_max;) {
    const auto& [key, where] = *at;
    const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
    const bool is_held = state != nullptr && state->replicas.contains(shard_.node_id());
    if (!is_held || is_heard(*state, where)) {
      at = open_.erase(at);
      continue;
    }
    if (metadata::is_no_directory(where) && !can_note && !state->isr.contains(shard_.node_id())) {
      ++at;
      continue;
    }
    const auto& id = metadata::is_no_directory(where) && !knows_directories ? metadata::lost_directory : where;
    auto directory = std::find_if(request.directories.begin(), request.directories.end(),
                                  [&id](const auto& d) { return d.id == id; });
    if (directory == request.directories.end()) {
      directory = request.directories.emplace(directory);
      directory->id = id;
    }
    auto& topics = directory->topics;
    if (topics.empty() || topics.back().topic_id != key.topic_id) topics.emplace_back().topic_id = key.topic_id;
    topics.back().partitions.emplace_back().partition_index = key.partition;
    ++named;
    ++at;
  }
  return named != 0;
}

void replica_reports::ask() {
  protocol::assign_replicas_to_dirs_request request;
  if (!gather(request)) {
    if (!open_.empty()) ask_again_after(note_again_after);
    return;
  }
  if (request.broker_epoch == broker_epoch{}) return ask_again_later();
  is_asking_ = true;
  ask_here(shard_, {}, assign_version, protocol::message_ref::of(request),
           [this](bytes_view frame) { answered(frame); });
}

// Only the cluster's state ends a report, whatever the answer says. This shard has that state before the answer comes.
void replica_reports::answered(bytes_view frame) {
  is_asking_ = false;
  const auto answer = protocol::decode_response<protocol::assign_replicas_to_dirs_response>(frame, assign_version);
  if (!answer || answer->body.error_code != error_code::none) return ask_again_later();
  if (open_.empty()) return;
  // A controller of an older release doesn't keep the ids of directories; and a partition may have to wait for a log.
  const bool is_any_lost =
      std::any_of(open_.begin(), open_.end(), [](const auto& r) { return metadata::is_no_directory(r.second); });
  ask_again_after(is_any_lost || has_news_ ? report_again_after : note_again_after);
}

void replica_reports::ask_again_later() { ask_again_after(report_again_after); }

void replica_reports::ask_again_after(duration pause) {
  has_news_ = true;
  if (pause_ != timer_queue::handle{}) return;
  pause_ = shard_.timers.schedule(shard_.now.steady + pause, [this] { pause_ = {}; });
}

void replica_reports::limit() {
  const auto limit_ms = setting<std::int64_t>(*shard_.image, shard_.config(), "log.dir.failure.timeout.ms");
  shard_.timers.schedule(shard_.now.steady + duration_of_ms(limit_ms), [this] {
    protocol::assign_replicas_to_dirs_request unheard;
    if (!gather(unheard)) return;
    has_news_ = true;
    const bool is_any_lost =
        std::any_of(open_.begin(), open_.end(), [](const auto& r) { return metadata::is_no_directory(r.second); });
    if (is_any_lost) {
      shard_.env.fail(fail(errc::io,
                           "a data directory has failed, and no controller could be told of its replicas within "
                           "log.dir.failure.timeout.ms"));
    }
  });
}

}  // namespace jackdaw::broker
