#include "log_mover.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "discarding.hpp"
#include "jackdaw/log/handover.hpp"
#include "jackdaw/metadata/older_programs.hpp"
#include "log_housekeeping.hpp"

namespace jackdaw::broker {
namespace {

// How much a worker copies at a time, and how little may be left for the last step, which appends wait for.
constexpr std::uint32_t piece_bytes_max = 1 << 20;
constexpr std::uint32_t last_piece_bytes_max = 256 << 10;
constexpr auto retry_pause = std::chrono::seconds(1);

}  // namespace

// ---- beginning and ending

// num.replica.alter.log.dirs.threads is for the whole process; its shards share it.
std::size_t log_mover::active_max() const {
  const auto& server = *shard_.options.server;
  const auto threads = server.config.num_replica_alter_log_dirs_threads.value_or(
      static_cast<std::int32_t>(server.storage->directory_count()));
  return std::max<std::size_t>(1, static_cast<std::size_t>(threads) / server.shard_count);
}

void log_mover::move(hosted_partition& p, std::size_t directory, std::string resumed) {
  if (closed_) return;
  const auto running = moves_.find(p.key());
  if (running != moves_.end()) {
    if (running->second->to == directory) return;
    cancel(move_ptr(running->second));
  }
  if (p.directory == directory) return;
  auto m = std::make_shared<log_move>();
  m->key = p.key();
  m->name = p.name;
  m->to = directory;
  begin(m, p, std::move(resumed));
}

void log_mover::begin(const move_ptr& m, hosted_partition& p, std::string resumed) {
  const auto& path = shard_.options.server->storage->directory_path(m->to);
  const auto* topic = shard_.image->find_topic(m->key.topic_id);
  log::open_options how;
  how.directory = resumed.empty() ? path + '/' + log::future_directory_name(m->name, random_uuid(shard_.random))
                                  : std::move(resumed);
  how.topic_id = m->key.topic_id;
  how.partition = m->key.partition;
  how.config = configs_.of_logs(*topic);
  how.now = shard_.now.wall;
  how.log_start_offset = m->next = p.log->log_start_offset();
  m->truncations = p.log->truncations();
  m->copy = std::make_unique<log_copy>(std::move(how), path + '/' + log::directory_name(m->name));
  shard_.log(log_level::info, fmt::format("{} moves to {}", log::directory_name(m->name), path));
  moves_[m->key] = m;
  waiting_.push_back(m);
  start_next();
}

void log_mover::start_next() {
  while (!closed_ && active_ < active_max() && !waiting_.empty()) {
    auto m = std::move(waiting_.front());
    waiting_.pop_front();
    m->is_active = true;
    ++active_;
    step(m);
  }
}

void log_mover::cancel(const move_ptr& m) {
  moves_.erase(m->key);
  std::erase(waiting_, m);
  shard_.timers.cancel(m->timer);
  m->is_cancelled = true;
  if (auto* p = table_.find(m->key); p != nullptr && std::exchange(p->is_moving, false))
    events_.replica_in(p->key(), shard_.storage().directory_id(p->directory));
  if (!m->is_running) undo(m);
}

// Puts the copy away before appends go on: a copy under its final name must not be taken for a newer log.
void log_mover::undo(const move_ptr& m) {
  m->is_running = true;
  ++running_;
  const auto trash = discarded_path(shard_, m->to, m->name);
  auto outcome = std::make_shared<result<void>>();
  shard_.env.run_on_worker(
      work_class::bulk,
      [m, outcome, trash, storage = shard_.options.server->storage] {
        *outcome = m->copy->undo(storage->disk(), trash);
      },
      [this, m, outcome, trash]() {
        m->is_running = false;
        --running_;
        if (!*outcome && m->copy->is_finished() && !closed_) {
          shard_.log(log_level::error,
                     fmt::format("cannot put {} away: {}", m->copy->directory(), to_string(outcome->error())));
          shard_.timers.schedule(shard_.now.steady + retry_pause, [this, m] { undo(m); });
          return;
        }
        remove_unused(shard_, {trash});
        ended(m);
      });
}

void log_mover::ended(const move_ptr& m) {
  if (std::exchange(m->is_active, false)) --active_;
  if (std::exchange(m->is_switching, false)) release_held(m->key);
  if (m->dropped) std::exchange(m->dropped, nullptr)();
  start_next();
  ended_();
}

bool log_mover::drop(const partition_key& key, unique_function<void()> dropped) {
  if (const auto left = leaving_.find(key); left != leaving_.end()) {
    // The partition may be moving again already.
    if (const auto next = moves_.find(key); next != moves_.end()) cancel(move_ptr(next->second));
    left->second.push_back(std::move(dropped));
    return true;
  }
  const auto found = moves_.find(key);
  if (found == moves_.end()) return false;
  const move_ptr m = found->second;
  m->dropped = std::move(dropped);
  cancel(m);
  return true;
}

void log_mover::close() {
  closed_ = true;
  waiting_.clear();
  std::erase_if(moves_, [this](const auto& entry) {
    shard_.timers.cancel(entry.second->timer);
    return !entry.second->is_running;
  });
}

void log_mover::release_held(const partition_key& key) {
  auto* p = table_.find(key);
  if (p == nullptr) return;
  for (auto& go_on : p->resume_appends()) go_on();
}

std::optional<log_mover::progress> log_mover::find(const hosted_partition& p) const {
  const auto found = moves_.find(p.key());
  if (found == moves_.end()) return std::nullopt;
  const auto& m = *found->second;
  return progress{m.to, m.size_bytes, p.log->log_end_offset() - m.next};
}

// ---- copying

bool log_mover::is_stale(const log_move& m, const hosted_partition& p) const {
  return p.log->truncations() != m.truncations || m.next < p.log->log_start_offset();
}

duration log_mover::pause_after(std::uint64_t bytes) const {
  const auto limit = shard_.dynamic.alter_log_dirs_max_bytes_per_second;
  if (limit == INT64_MAX || bytes == 0) return duration::zero();
  const double seconds =
      static_cast<double>(bytes) * shard_.shard_count() / static_cast<double>(std::max<std::int64_t>(1, limit));
  return std::chrono::milliseconds(static_cast<std::int64_t>(std::min(seconds, 3600.0) * 1000));
}

void log_mover::step_after(const move_ptr& m, duration pause) {
  if (pause == duration::zero()) return step(m);
  m->timer = shard_.timers.schedule(shard_.now.steady + pause, [this, m] { step(m); });
}

// Before the log takes records in another directory, the cluster's state has to say that it may be in either. A start
// without one of them then knows that it may lack the log.
bool log_mover::is_announced(hosted_partition& p) {
  const auto* state = shard_.image->find_partition(p.topic_id, p.name.partition);
  if (state == nullptr || !metadata::has_to_name(*shard_.image, *state, shard_.node_id(), metadata::moving_directory))
    return true;
  p.is_moving = true;
  events_.replica_in(p.key(), metadata::moving_directory);
  return false;
}

void log_mover::state_changed(const hosted_partition& p) {
  const auto found = p.is_moving ? moves_.find(p.key()) : moves_.end();
  if (found == moves_.end() || found->second->is_running) return;
  const move_ptr m = found->second;
  shard_.timers.cancel(m->timer);
  step(m);
}

void log_mover::step(const move_ptr& m) {
  auto* p = table_.find(m->key);
  if (p == nullptr || m->is_cancelled || closed_) return;
  if (p->is_held || leaving_.contains(m->key) || p->is_repairing || p->log->needs_repair() || p->log->is_truncating() ||
      housekeeping_.is_busy())
    return step_after(m, retry_pause);
  if (is_stale(*m, *p)) {
    // The copied records aren't the log's beginning any more.
    const auto to = m->to;
    cancel(m);
    return move(*p, to);
  }
  files_.use(*p);
  const auto max_bytes =
      std::min<std::uint32_t>(piece_bytes_max, static_cast<std::uint32_t>(p->log->config().segment_bytes));
  auto piece = p->log->read(m->next, max_bytes, p->log->log_end_offset(), true);
  const bool is_last = piece && !piece->cold && !piece->slice.more && piece->slice.size_bytes <= last_piece_bytes_max;
  if (is_last && !is_announced(*p)) return step_after(m, retry_pause);
  m->is_switching = is_last;
  p->is_held = m->is_switching;
  m->is_running = true;
  ++running_;
  struct worker_state {
    result<log::read_outcome> piece;
    std::optional<log::log_handover> handover{};  // after the last piece
    result<void> outcome{};
  };
  auto w = std::make_shared<worker_state>(worker_state{std::move(piece)});
  if (m->is_switching) w->handover.emplace(*p->log, p->high_watermark());
  shard_.env.run_on_worker(
      work_class::bulk,
      [m, w, source = p->log->directory(), storage = shard_.options.server->storage] {
        auto& d = storage->disk();
        w->outcome = w->piece ? storage->check_place(m->to) : result<void>(w->piece.error());
        if (w->outcome) w->outcome = m->copy->add(d, std::move(*w->piece));
        if (w->outcome && w->handover) w->outcome = w->handover->put_into(d, m->copy->directory());
        if (w->outcome && w->handover) w->outcome = m->copy->finish(d, source);
      },
      [this, m, w, before = m->size_bytes]() { stepped(m, w->outcome, before); });
}

void log_mover::stepped(const move_ptr& m, const result<void>& outcome, std::uint64_t size_before) {
  m->is_running = false;
  --running_;
  m->next = m->copy->end();
  m->size_bytes = m->copy->size_bytes();
  auto* p = table_.find(m->key);
  if (m->is_cancelled || p == nullptr) return undo(m);
  if (!outcome) {
    shard_.log(log_level::error,
               fmt::format("{} can't move to {}: {}", log::directory_name(m->name),
                           shard_.options.server->storage->directory_path(m->to), to_string(outcome.error())));
    return cancel(m);
  }
  if (m->copy->is_finished()) {
    // While the worker copied, the log may have been cut, or a flush of it may have failed.
    if (is_stale(*m, *p) || p->is_repairing || p->log->needs_repair()) {
      const auto to = m->to;
      cancel(m);
      return move(*p, to);
    }
    return switch_over(m, *p);
  }
  if (closed_) {
    moves_.erase(m->key);
    return ended_();
  }
  step_after(m, pause_after(m->size_bytes - size_before));
}

// ---- switching

void log_mover::switch_over(const move_ptr& m, hosted_partition& p) {
  p.leases.recall();
  const auto old = std::exchange(p.log, m->copy->take());
  const auto from = std::exchange(p.directory, m->to);
  if (std::exchange(p.is_moving, false)) events_.replica_in(p.key(), shard_.storage().directory_id(p.directory));
  p.log->set_config(configs_.of_logs(*shard_.image->find_topic(m->key.topic_id)));
  log::inherit(*p.log, *old);
  p.unflushed = {0, shard_.now.wall};
  p.must_sync_to = offset{0};  // the whole copy is on the disk
  // A sync that is under way is of the old log, and so is the flush that waits for its end.
  if (std::exchange(p.is_syncing, false)) p.is_flush_wanted = false;
  progress_.note_checkpoints(p);
  shard_.log(log_level::info, fmt::format("{} has moved to {}", log::directory_name(m->name),
                                          shard_.options.server->storage->directory_path(m->to)));
  shard_.storage().partition_came(m->to);
  events_.checkpoints_forgotten(from, m->name, m->key.topic_id);
  put_away(from, *m, p.log->directory() + log::moved_here_marker);
  moves_.erase(m->key);
  progress_.holds(p, p.log->log_end_offset());
  ended(m);
}

// Removes the directory that the partition left. The marker in its new directory says which of the two counts, so it
// may go only when the old one is gone for sure.
void log_mover::put_away(std::size_t directory, const log_move& m, std::string marker) {
  const auto& path = shard_.options.server->storage->directory_path(directory);
  ++running_;
  leaving_[m.key];
  const auto trash = discarded_path(shard_, directory, m.name);
  shard_.env.run_on_worker(
      work_class::bulk,
      [path, old = path + '/' + log::directory_name(m.name), trash, marker = std::move(marker),
       storage = shard_.options.server->storage] {
        auto& d = storage->disk();
        if (!d.rename(old, trash) || !d.sync_directory(path)) return;
        // Synced, since after the next move there would be a second marker.
        if (d.remove(marker)) static_cast<void>(d.sync_directory(log::parent_directory(marker)));
      },
      [this, trash, key = m.key]() {
        remove_unused(shard_, {trash});
        --running_;
        auto left = leaving_.extract(key);
        for (auto& then : left.mapped()) then();
        ended_();
      });
}

}  // namespace jackdaw::broker
