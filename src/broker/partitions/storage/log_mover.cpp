#include "log_mover.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/node_pools.hpp"
#include "discarding.hpp"
#include "jackdaw/log/handover.hpp"
#include "jackdaw/log/tiered.hpp"
#include "jackdaw/metadata/replica_places.hpp"

namespace jackdaw::broker {
namespace {

// How much a worker copies at a time, and how little may be left for the last step, which appends wait for.
constexpr std::uint32_t piece_bytes_max = 1 << 20;
constexpr std::uint32_t last_piece_bytes_max = 256 << 10;
constexpr auto retry_pause = std::chrono::seconds(1);

// Reports the log's directory in place of `moving_directory`. A report replaces any pending one, so a damaged replica
// reports its directory only after the controller has recorded the damage (lost_replicas::follow).
void end_move_announcement(shard_context& shard, partition_events& events, partition& p) {
  if (!p.health().is_move_announced()) return;
  p.report(health_event::move_ended);
  if (!p.health().has_unreported_fault()) events.replica_in(p.key(), shard.storage().directory_id(p.directory()));
}

struct suspended_move final : partition_attachment {
  std::optional<std::size_t> directory;
};

// A closed segment can lack its last batches, which only the next read shows.
bool is_last_piece(const log::partition_log& log, offset from, const log::read_outcome& piece) {
  if (piece.cold || piece.slice.more || piece.slice.size_bytes > last_piece_bytes_max) return false;
  return piece.slice.empty() || std::ranges::any_of(log::local_segments(log, from), &log::local_segment::is_active);
}

}  // namespace

// ---- beginning and ending

log_mover::log_mover(shard_context& shard, partition_events& events, topic_configs& configs)
    : shard_(shard),
      events_(events),
      configs_(configs),
      slots_(shard.pools().moves, shard.pools().waker(shard.id(), [this] { start_next(); })) {}

void log_mover::move(partition& p, std::size_t directory, std::string resumed) {
  if (is_closed_) return;
  if (p.find_attachment<suspended_move>() != nullptr) p.attachment<suspended_move>().directory.reset();
  if (const auto running = find(p); running && running->directory == directory) return;
  cancel(p.key());
  if (p.directory() == directory) return;
  const auto& path = shard_.storage().directory_path(directory);
  log::open_options how;
  how.directory = resumed.empty() ? path + '/' + log::future_directory_name(p.name(), random_uuid(shard_.random))
                                  : std::move(resumed);
  how.topic_id = p.topic_id();
  how.partition = p.name().partition;
  how.config = configs_.of_logs(*shard_.image->find_topic(p.topic_id()));
  how.now = shard_.now.wall;
  how.log_start_offset = p.log().local_log_start_offset();
  auto copy =
      std::make_unique<log_copy>(std::move(how), path + '/' + log::directory_name(p.name()), log::prefix_copy(p.log()));
  shard_.log(log_level::info, fmt::format("Moving log (partition={} to={})", log::directory_name(p.name()), path));
  waiting_.push_back(std::make_shared<log_move>(log_move{p.key(), p.name(), log_lease(p, operation::move), directory,
                                                         std::move(copy), p.log().local_log_start_offset()}));
  moves_[p.key()] = waiting_.back();
  start_next();
}

void log_mover::start_next() {
  while (!waiting_.empty()) {
    auto slot = slots_.acquire(1);
    if (!slot) return;
    auto m = std::move(waiting_.front());
    waiting_.pop_front();
    m->slot = std::move(slot);
    tasks_.spawn(run(std::move(m)));
  }
  slots_.cancel();
}

void log_mover::cancel(const partition_key& key) {
  const auto found = moves_.extract(key);
  if (!found) return;
  const auto& m = found.mapped();
  m->is_cancelled = true;
  if (m->source) end_move_announcement(shard_, events_, *m->source);
  if (m->slot) return m->news.wake_all();
  std::erase(waiting_, m);
  tasks_.spawn(run(m));  // an earlier run may have left a copy
}

void log_mover::suspend(partition& p, const std::string& why) {
  const auto running = moves_.find(p.key());
  if (running == moves_.end()) return;
  shard_.log(
      log_level::warning,
      fmt::format("Log move suspended until the log is repaired (partition={}): {}. If the broker restarts before "
                  "then, request the move again",
                  log::directory_name(p.name()), why));
  p.attachment<suspended_move>().directory = running->second->to;
  cancel(p.key());
}

void log_mover::resume(partition& p) {
  const auto* suspended = p.find_attachment<suspended_move>();
  if (suspended != nullptr && suspended->directory) move(p, *suspended->directory);
}

void log_mover::state_changed(const partition& p) {
  const auto found = p.health().is_move_announced() ? moves_.find(p.key()) : moves_.end();
  if (found != moves_.end()) move_ptr(found->second)->news.wake_all();
}

void log_mover::close() {
  is_closed_ = true;
  slots_.cancel();
  for (const auto& m : std::exchange(waiting_, {})) moves_.erase(m->key);
  const auto active = moves_;
  for (const auto& [key, m] : active) m->news.wake_all();
  closing_.wake_all();
}

std::optional<log_mover::progress> log_mover::find(const partition& p) const {
  const auto found = moves_.find(p.key());
  if (found != moves_.end())
    return progress{found->second->to, found->second->size_bytes, p.log().log_end_offset() - found->second->next};
  const auto* suspended = p.find_attachment<suspended_move>();
  if (suspended == nullptr || !suspended->directory) return std::nullopt;
  return progress{*suspended->directory, 0, p.log().log_end_offset() - p.log().log_start_offset()};
}

task<> log_mover::run(move_ptr m) {
  const auto is_copying = [&] { return !m->is_cancelled && !is_closed_ && !m->copy->is_finished(); };
  while (is_copying()) {
    const auto delay = co_await copy_piece(m.get());
    if (delay != duration::zero() && is_copying()) co_await m->news.wait_until(shard_, shard_.now.steady + delay);
  }
  if (m->is_cancelled) {
    // The next start would take a copy under its final name for the newer log, so the source takes no more records.
    const bool is_undone = co_await undo(m.get());
    if (!is_undone && m->switching) m->switching->keep_forever();
    if (!is_undone) co_return;
  } else if (m->copy->is_finished()) {
    switch_over(*m);
  } else {
    moves_.erase(m->key);  // the shard closes
  }
  m->slot.reset();
  m->switching.reset();
  m->source.give_back();
  start_next();
}

// ---- copying

// Gives the time until the next piece.
task<duration> log_mover::copy_piece(log_move* m) {
  auto& p = *m->source;
  if (!p.may_start(operation::directory_switch)) co_return retry_pause;  // any piece can be the last
  if (is_stale(*m)) {
    begin_anew(*m);
    co_return duration::zero();
  }
  auto& rate = shard_.pools().directory_moves;
  const auto reserved = rate.reserve(piece_bytes_max, shard_.now.steady);
  // The pause is short because the limit may be raised.
  if (reserved.wait > duration::zero()) co_return std::min<duration>(reserved.wait, retry_pause);
  const auto max_bytes =
      std::min<std::uint32_t>(piece_bytes_max, static_cast<std::uint32_t>(p.log().config().segment_bytes));
  auto piece = p.read(m->next, max_bytes, p.log().log_end_offset(), true);
  const bool is_last = piece && is_last_piece(p.log(), m->next, *piece);
  // The copy inherits the producer state and the log start offset, so neither may wait for a repair.
  const bool awaits_repair = p.active_operations().contains(operation::partial_replay);
  if (is_last && (!is_announced(p) || awaits_repair)) co_return retry_pause;
  if (is_last) m->switching.emplace(p, operation::directory_switch);
  std::optional<log::log_handover> handover;
  if (is_last) handover.emplace(p.log(), p.high_watermark());
  const std::string source_directory = p.log().directory();
  const auto storage = shard_.server().storage;
  const auto outcome = co_await on_worker(shard_, work_class::bulk, [&] {
    auto done = piece ? storage->check_new_log(m->to, m->name) : result<void>(piece.error());
    if (done) done = m->copy->add(storage->disk(), std::move(*piece));
    if (done && handover) done = handover->put_into(storage->disk(), m->copy->directory());
    if (done && handover) done = m->copy->sync_and_rename(storage->disk(), source_directory);
    return done;
  });
  m->next = m->copy->end();
  const auto size_before = std::exchange(m->size_bytes, m->copy->size_bytes());
  if (m->size_bytes > size_before)
    rate.charge(static_cast<std::int64_t>(m->size_bytes - size_before), shard_.now.steady);
  co_return m->is_cancelled ? duration::zero() : after_piece(*m, outcome);
}

duration log_mover::after_piece(log_move& m, const result<void>& outcome) {
  // The last piece holds appends back, so it cannot wait for one.
  if (!outcome && outcome.error().code == errc::corrupt) {
    const auto corrupt = m.source->health().missing().all(missing_range::cause::corrupt);
    if (corrupt.empty()) m.source->report_corrupt(m.next);
    const auto lacks_copy = [](const auto& range) { return range.copy == missing_range::copy_state::missing; };
    if (!m.switching && std::ranges::none_of(corrupt, lacks_copy)) return retry_pause;
    suspend(*m.source, outcome.error().detail);
  } else if (!outcome) {
    shard_.log(log_level::error, fmt::format("Failed to move log (partition={} to={}): {}", log::directory_name(m.name),
                                             shard_.storage().directory_path(m.to), to_string(outcome.error())));
    cancel(m.key);
  } else if (m.copy->is_finished() && (is_stale(m) || !m.switching->is_undisturbed())) {
    begin_anew(m);  // while the worker copied, the log was cut, or a flush of it failed
  }
  return duration::zero();
}

// The copied records aren't the log's beginning any more.
bool log_mover::is_stale(const log_move& m) {
  return !m.source.is_uncut() || m.next < m.source->log().local_log_start_offset();
}

void log_mover::begin_anew(log_move& m) {
  cancel(m.key);
  move(*m.source, m.to);
}

// Before the log takes records in another directory, the cluster's state has to say that it may be in either. A start
// without one of them then knows that it may lack the log.
bool log_mover::is_announced(partition& p) {
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  const auto* self = shard_.image->find_broker(shard_.node_id());
  if (state == nullptr || self == nullptr || !metadata::has_to_name(*state, *self, metadata::moving_directory))
    return true;
  // The announcement must not replace a pending report of damage or of the log's directory. If the broker lacks a
  // directory, the controller rejects the announcement until the replica is assigned to a directory that is present.
  if (p.health().has_unreported_fault() || !metadata::has_its_directory(*state, *self)) {
    end_move_announcement(shard_, events_, p);
    return false;
  }
  p.report(health_event::move_announced);
  events_.replica_in(p.key(), metadata::moving_directory);
  return false;
}

// Puts the copy away. False: the shard closes, and the copy still has its final name.
task<bool> log_mover::undo(log_move* m) {
  do {
    const auto trash = discarded_path(shard_, m->to, m->name);
    const auto outcome = co_await on_worker(shard_, work_class::bulk,
                                            [m, &trash, &disk = shard_.disk()] { return m->copy->undo(disk, trash); });
    if (outcome || !m->copy->is_finished()) {
      remove_unused(shard_, std::vector<std::string>(1, trash));
      co_return true;
    }
    // The deletion of the topic waits for this move's lease, and a later try could hit the log of a new topic of that
    // name. A start doesn't use a copy whose topic id is gone.
    if (shard_.image->find_topic(m->key.topic_id) == nullptr) {
      shard_.log(
          log_level::error,
          fmt::format("Failed to remove a deleted topic's log copy; it remains until the next restart (path={}): {}",
                      m->copy->directory(), to_string(outcome.error())));
      co_return true;
    }
    if (is_closed_) break;
    shard_.log(log_level::error, fmt::format("Failed to discard log copy (path={}): {}", m->copy->directory(),
                                             to_string(outcome.error())));
    co_await closing_.wait_until(shard_, shard_.now.steady + retry_pause);
  } while (!is_closed_);
  co_return false;
}

// ---- switching

void log_mover::switch_over(log_move& m) {
  auto& p = *m.source;
  m.source.give_back();
  const auto from = p.directory();
  auto copy = m.copy->take();
  copy->set_config(configs_.of_logs(*shard_.image->find_topic(p.topic_id())));
  auto old_leases = p.replace_log(std::move(copy), m.to);
  end_move_announcement(shard_, events_, p);
  shard_.log(log_level::info, fmt::format("Log moved (partition={} to={})", log::directory_name(p.name()),
                                          shard_.storage().directory_path(m.to)));
  shard_.storage().partition_came(m.to);
  events_.checkpoints_forgotten(from, p.name(), p.topic_id());
  tasks_.spawn(put_away(&p, from, std::move(old_leases)));
  moves_.erase(m.key);
  p.announce_stored();
}

// Removes the directory that the partition left. The marker in its new directory says which of the two counts, so it
// may go only when the old one is gone for sure.
task<> log_mover::put_away(partition* p, std::size_t old_directory, awaited_leases old_leases) {
  // Through this lease on the new log, a deletion waits for the old directory and its leases, too.
  const log_lease lease(*p, operation::directory_cleanup);
  const std::string parent = shard_.storage().directory_path(old_directory);
  const auto old = parent + '/' + log::directory_name(p->name());
  const auto trash = discarded_path(shard_, old_directory, p->name());
  const auto marker = p->log().directory() + log::moved_here_marker;
  co_await old_leases.returned(shard_);
  co_await on_worker(shard_, work_class::bulk, [&, &disk = shard_.disk()] {
    if (!disk.rename(old, trash) || !disk.sync_directory(parent)) return;
    // Synced, since after the next move there would be a second marker.
    if (disk.remove(marker)) static_cast<void>(disk.sync_directory(log::parent_directory(marker)));
  });
  remove_unused(shard_, std::vector<std::string>(1, trash));
}

}  // namespace jackdaw::broker
