#include "partition_opener.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include <utility>
#include <vector>
#include "context/node_pools.hpp"
#include "discarding.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/log/jobs.hpp"
#include "jackdaw/log/lost_start.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "partitions/replication/stale_replicas.hpp"
#include "partitions/replication/unverified_batch.hpp"

namespace jackdaw::broker {

using protocol::error_code;

partition_opener::partition_opener(
    partition_host& host, partition_events& events, partition_table& table, topic_configs& configs,
    partition_roles& roles, partition_progress& progress, flush_rounds& flushes, lost_replicas& lost,
    unique_function<void(std::size_t, const log::topic_partition&, const uuid&)> discard_directory)
    : host_(host),
      shard_(host.shard),
      events_(events),
      table_(table),
      configs_(configs),
      roles_(roles),
      progress_(progress),
      flushes_(flushes),
      lost_(lost),
      discard_directory_(std::move(discard_directory)),
      opening_slots_(shard_.pools().log_openings, shard_.pools().waker(shard_.id(), [this] { start(); })),
      creation_slots_(shard_.pools().log_creations, shard_.pools().waker(shard_.id(), [this] { begin_making(); })),
      allocations_(shard_, roles,
                   [this](const partition_key& key, opened_function then) { with_led(key, std::move(then)); }) {
  const auto& found = shard_.storage().found();
  all_trusted_ = std::all_of(found.begin(), found.end(), [](const auto& f) { return f.second.clean; });
}

// ---- which logs may be opened

partition_opener::topic_or_problem partition_opener::held_here(const partition_key& key) const {
  if (!shard_.is_in_service)
    return partition_problem{error_code::not_leader_or_follower, "this broker has not joined the cluster yet"};
  const auto* topic = shard_.image->find_topic(key.topic_id);
  if (topic == nullptr || !topic->has(key.partition))
    return partition_problem{error_code::unknown_topic_or_partition, "no such partition"};
  if (!topic->partition(key.partition).replicas.contains(shard_.node_id()))
    return partition_problem{error_code::not_leader_or_follower, "this broker has no replica of this partition"};
  if (is_closed_) return partition_problem{error_code::not_leader_or_follower, "the broker is shutting down"};
  if (is_lost(key, *topic))
    return partition_problem{error_code::kafka_storage_error,
                             "the data directory of this replica has failed or is missing"};
  return topic;
}

bool partition_opener::is_lost(const partition_key& key, const metadata::topic& topic) const {
  if (lost_.contains(key)) return true;
  const auto& state = topic.partition(key.partition);
  if (state.is_unallocated) return false;
  const log::topic_partition name{topic.name(), key.partition};
  // Only a replica that has never had a log has a preferred directory.
  return !found_in(name) && !preferred_.contains(name) && lost_.is_away(key, state);
}

void partition_opener::with_led(const partition_key& key, opened_function then) {
  const partition_problem elsewhere{error_code::not_leader_or_follower, "another broker leads this partition"};
  if (is_stale_replica(shard_, key, table_.find(key))) return then(elsewhere);
  if (table_.find(key) == nullptr) {
    if (allocations_.contains(key)) return allocations_.wait(key, std::move(then));
    const auto topic = held_here(key);
    if (topic && (*topic)->partition(key.partition).leader != shard_.node_id()) return then(elsewhere);
    if (is_unallocated(key)) return allocations_.wait(key, std::move(then));
  }
  with_held(key, [then = std::move(then), elsewhere](open_outcome found) mutable {
    if (found && (*found)->as_leading() == nullptr) found = elsewhere;
    then(std::move(found));
  });
}

void partition_opener::with_held(const partition_key& key, opened_function then) {
  if (auto* p = table_.find(key)) return then(p);
  if (auto* p = placeholder(key)) return then(p);
  const auto topic = held_here(key);
  if (!topic) return then(topic.error());
  make(key, **topic);
  openings_.ask(key, std::move(then));
  begin_making();
  start();
}

// A log that was there at start isn't made, but opened when it is first used.
void partition_opener::make(const partition_key& key, const metadata::topic& topic) {
  JD_ASSERT(topic.has(key.partition), topic.name(), key.partition.value());
  // After the close no log is in the table, though all of them are there.
  if (is_closed_ || topic.partition(key.partition).is_unallocated) return;
  if (is_lost(key, topic)) return wake_unopened(key);
  if (table_.find(key) != nullptr || openings_.contains(key) || found_in({topic.name(), key.partition})) return;
  openings_.begin_making(key);
  to_make_.push_back({key, prepare(key, topic)});
}

namespace {

// So many logs are made by one job: few jobs for a hundred thousand partitions, and no shard waits long for its first
// log. All of them take half a minute, so other jobs of that class come in between.
constexpr std::size_t made_at_a_time = 256;

}  // namespace

void partition_opener::begin_making() {
  while (!to_make_.empty()) {
    auto slot = creation_slots_.acquire(1);
    if (!slot) return;
    std::vector<made_log> next;
    while (!to_make_.empty() && next.size() < made_at_a_time) {
      auto m = std::move(to_make_.front());
      to_make_.pop_front();  // before on_opened() calls back, which may end here again
      if (openings_.is_dropped(m.key)) {
        on_opened(m);
      } else {
        next.push_back(std::move(m));
      }
    }
    if (!next.empty()) opening_tasks_.spawn(make_logs(std::move(next), std::move(slot)));
  }
  creation_slots_.cancel();
}

task<> partition_opener::make_logs(std::vector<made_log> logs, budget_lease slot) {
  const auto storage = shard_.server().storage;
  co_await on_worker(shard_, work_class::bulk, [&] {
    std::vector<log::open_options> wanted;
    std::vector<storage::opened_log*> created;
    for (auto& m : logs) {
      // A directory that is left of a topic that couldn't be deleted is looked at, and put aside.
      if (storage->disk().exists(m.plan.options.directory) || !storage->check_new_log(m.plan.directory, m.plan.name)) {
        m.opened = storage::open_log(*storage, m.plan);
        storage::sync_log(*storage, m.plan, m.opened);
        continue;
      }
      wanted.push_back(m.plan.options);
      created.push_back(&m.opened);
    }
    auto opened = log::create_logs(storage->disk(), std::move(wanted));
    JD_ASSERT(opened.size() == created.size(), opened.size(), created.size());
    for (std::size_t i = 0; i < opened.size(); ++i) created[i]->log = std::move(opened[i]);
    slot.reset();
  });
  for (auto& m : logs) on_opened(m);
  begin_making();
}

// ---- where it is

std::optional<std::size_t> partition_opener::found_in(const log::topic_partition& name) const {
  const auto* found = shard_.storage().find(name);
  if (found == nullptr || gone_.contains(name)) return std::nullopt;
  return found->directory;
}

void partition_opener::forget_directory(const log::topic_partition& name) {
  if (shard_.storage().had(name)) gone_.insert(name);
  placed_.erase(name);
}

std::optional<std::size_t> partition_opener::directory_of(const log::topic_partition& name) const {
  if (const auto found = found_in(name)) return found;
  const auto placed = placed_.find(name);
  return placed == placed_.end() ? std::nullopt : std::optional(placed->second);
}

namespace {

// A limit, so that requests for partitions that don't exist can't fill the memory.
constexpr std::size_t preferred_max = 10'000;

}  // namespace

void partition_opener::prefer_directory(const log::topic_partition& name, std::size_t directory) {
  if (preferred_.size() < preferred_max || preferred_.contains(name)) preferred_[name] = directory;
}

// The directory for a log that isn't there yet. It stays the same until the log is made, unless it fails.
std::size_t partition_opener::place(const log::topic_partition& name, const metadata::partition_state& state) {
  const auto& storage = shard_.storage();
  const auto [at, is_new] = placed_.try_emplace(name);
  if (!is_new && !storage.is_failed(at->second)) return at->second;
  auto chosen = storage.find_directory(state.directories.of(shard_.node_id()));
  const auto preferred = preferred_.find(name);
  if (preferred != preferred_.end() && !storage.is_failed(preferred->second)) chosen = preferred->second;
  at->second = chosen ? *chosen : storage.place_partition();
  if (chosen) storage.partition_came(*chosen);
  return at->second;
}

// ---- opening

storage::log_plan partition_opener::prepare(const partition_key& key, const metadata::topic& topic) {
  const auto& directories = shard_.storage();
  const auto& state = topic.partition(key.partition);
  const auto* remote = shard_.image->find_remote_log(topic.id(), key.partition);
  storage::replica_facts facts{{topic.name(), key.partition}, key.topic_id};
  if (found_in(facts.name)) facts.found = *directories.find(facts.name);
  facts.directory = facts.found ? facts.found->directory : place(facts.name, state);
  facts.path = directories.directory_path(facts.directory) + '/' + log::directory_name(facts.name);
  facts.config = configs_.of_logs(topic);
  facts.now = shard_.now.wall;
  facts.has_remote_records = remote != nullptr && !remote->ranges.empty();
  facts.may_have_copies = state.replicas.size() > 1 || !shard_.image->remote_roots().empty();
  facts.journal = &directories.earlier_journal(facts.directory);
  facts.is_checkpointed = directories.has_vanished(facts.name, key.topic_id);
  facts.may_be_away = directories.may_be_away(key.topic_id, key.partition);
  facts.has_assigned_directory = !state.directories.of(shard_.node_id()).is_zero();
  facts.was_removed = gone_.contains(facts.name);
  return storage::plan_log(std::move(facts));
}

void partition_opener::start() {
  while (openings_.has_next()) {
    const bool is_urgent = openings_.has_urgent();
    if (std::exchange(is_urgent_, is_urgent) != is_urgent) opening_slots_.cancel();
    auto slot = opening_slots_.acquire(node_pools::opening_units, is_urgent ? 0 : 1);
    if (!slot) return;
    opening_tasks_.spawn(open_logs(std::move(slot)));
  }
  opening_slots_.cancel();
}

void partition_opener::on_opened(made_log& m) {
  auto& [key, plan, o] = m;
  auto ended = openings_.finished(key);
  const auto topic = held_here(key);
  open_outcome outcome = partition_problem{error_code::unknown_topic_or_partition, "the topic was deleted"};
  if (ended.dropped) {
    o.log = fail(errc::closed, "the log is no longer needed");
    // The plan is empty if the metadata lacked the replica already when its turn came.
    discard_directory_(ended.dropped->directory.value_or(plan.directory), ended.dropped->name, key.topic_id);
  } else if (!topic) {
    outcome = topic.error();  // the log stays as it was found: the broker is closing, or has no replica any more
  } else {
    outcome = host(key, plan, o);
  }
  if (!outcome) wake_unopened(key);
  if (ended.was_in_background)
    background_ended(outcome.has_value() || ended.dropped != nullptr, o.report.bytes_checked);
  for (auto& then : ended.waiting) then(outcome);
}

namespace {

std::string recovery_warning(const storage::log_plan& plan, const storage::opened_log& o) {
  return fmt::format("Log recovered (partition={}): {}", log::directory_name(plan.name), o.report.detail);
}

std::string unexpected_log_warning(const log::topic_partition& name) {
  return fmt::format(
      "Found records in an unallocated partition (partition={}): the cluster metadata is older than this log. "
      "Requesting leadership to preserve them",
      log::directory_name(name));
}

void report_losses(shard_context& shard, lost_replicas& lost, partition& p, const storage::log_losses& losses,
                   bool is_only_replica) {
  const bool was_clean = shard.storage().epochs().clean_shutdown.has_value();
  // The registration reports an unclean shutdown, but not that nothing is left of a log.
  if (losses.has_vanished && !was_clean) lost.lost_records(p);
  if (losses.may_have_lost_records) lost.lost_while_closed(p, losses.has_lost_synced_records);
  if (!was_clean) p.report(health_event::unclean_shutdown);
  if (losses.has_lost_tail) p.report(health_event::tail_lost);
  if (is_only_replica && losses.has_lost_synced_records) p.report(health_event::only_copy_truncated);
}

void start_repairs(partition& p, const log::recovery_report& report) {
  for (const offset at : report.corrupt_batches) p.report_corrupt(std::max(at, log::required_start_offset(p.log())));
  if (log::has_lost_start(p.log())) p.report_corrupt(p.log().log_start_offset());
}

}  // namespace

open_outcome partition_opener::host(const partition_key& key, const storage::log_plan& plan, storage::opened_log& o) {
  if (!o.orphan.empty())
    shard_.log(log_level::warning, storage::sentence_of_orphan(plan.options.directory, o.orphan, o.orphan_bytes));
  if (shard_.storage().is_failed(plan.directory)) {
    lost_.add(key);
    return partition_problem{error_code::kafka_storage_error, "the data directory of this replica has failed"};
  }
  if (!o.log) {
    progress_.write_failed(key, plan.directory, o.log.error().code);
    shard_.log(log_level::error, fmt::format("Failed to open log (partition={}): {}", log::directory_name(plan.name),
                                             to_string(o.log.error())));
    return partition_problem{error_code::kafka_storage_error, o.log.error().detail};
  }
  if (o.report.notable()) shard_.log(log_level::warning, recovery_warning(plan, o));
  placed_.erase(plan.name);
  preferred_.erase(plan.name);
  const auto& topic = *shard_.image->find_topic(key.topic_id);
  if (topic.partition(key.partition).is_unallocated) shard_.log(log_level::warning, unexpected_log_warning(plan.name));
  auto& opened = **o.log;
  opened.set_config(configs_.of_logs(topic));  // the settings may have changed while a worker opened the log
  const bool has_start_moved =
      opened.log_start_offset() > std::max(plan.options.log_start_offset, plan.uncertain_log_start);
  auto& p = table_.add(std::make_unique<partition>(
      host_, partition::opened_log{plan.name, key.topic_id, plan.directory, std::move(*o.log), o.high_watermark,
                                   table_.activity().topics.of(key.topic_id)}));
  if (o.unverified) unverified_batch::set(p, o.unverified);
  p.update_log_start();
  progress_.recovery_point_moved(p);
  // The next start could take these segments for lost ones.
  if (has_start_moved) host_.on_offsets_changed(p);
  const auto losses = storage::decide_losses(plan, o.findings(p.log().log_end_offset()));
  report_losses(shard_, lost_, p, losses, topic.partition(key.partition).replicas.size() == 1);
  if (!o.report.corrupt_batches.empty() || log::has_lost_start(p.log())) p.report(health_event::records_missing);
  roles_.follow(p, topic);
  roles_.check_latest_epoch(p);
  // Fetches that found the partition unallocated continue to wait for its first record.
  p.readers().cursors = table_.take_unopened_cursors(key);
  if (p.role() < replica::role::following || p.log().log_end_offset() > offset{0}) progress_.cursors().wake(p);
  if (p.log().needs_repair()) flushes_.recover(key);
  start_repairs(p, o.report);
  return &p;
}

bool partition_opener::abandon(const partition_key& key, const log::topic_partition& name,
                               const partition_problem& why) {
  if (!openings_.contains(key)) return false;
  for (auto& then : openings_.drop(key, {name, directory_of(name)})) then(why);
  return openings_.contains(key);
}

void partition_opener::close() {
  is_closed_ = true;
  opening_slots_.cancel();
  creation_slots_.cancel();
  allocations_.close();
  for (auto& m : std::exchange(to_make_, {})) on_opened(m);
  for (auto& then : openings_.give_up()) {
    then(partition_problem{error_code::not_leader_or_follower, "the broker is shutting down"});
  }
}

// ---- the jobs that open existing logs. Recovering a small log is mostly waiting for fsync, so a background job reads
// several logs in turn and then syncs them concurrently.

namespace {

// A job opens no further log once it has checked this many bytes: requests may be waiting for the earlier ones.
constexpr std::uint64_t opening_job_bytes = 4 << 20;

std::size_t opening_job_size(std::size_t queued, std::size_t open_files_max) {
  constexpr std::size_t logs_max = 16;
  constexpr std::size_t jobs_min = 32;        // so that a few large logs are spread over all workers
  constexpr std::size_t files_per_log = 512;  // a log keeps its files open until the sync, outside the file budget
  return std::min({logs_max, queued / jobs_min + 1, open_files_max / files_per_log + 1});
}

}  // namespace

task<> partition_opener::open_logs(budget_lease slot) {
  const auto size =
      openings_.has_urgent() ? 1 : opening_job_size(openings_.background_size(), shard_.server().open_files_max);
  std::vector<made_log> logs;
  while (logs.size() < size) {
    const auto key = openings_.next();
    if (!key) break;
    const auto topic = held_here(*key);
    logs.push_back({*key, topic ? prepare(*key, **topic) : storage::log_plan{}});
  }
  const auto storage = shard_.server().storage;
  std::size_t opened = 0;
  co_await on_worker(shard_, work_class::bulk, [&] {
    std::vector<made_log*> unsynced;
    const auto sync = [&](made_log& m) { storage::sync_log(*storage, m.plan, m.opened); };
    for (std::uint64_t bytes = 0; opened < logs.size() && bytes < opening_job_bytes; ++opened) {
      auto& m = logs[opened];
      if (m.plan.options.directory.empty()) continue;
      m.opened = storage::open_log(*storage, m.plan);
      bytes += m.opened.report.bytes_checked;
      m.opened.needs_sync() ? unsynced.push_back(&m) : sync(m);
    }
    storage->disk().do_together(unsynced.size(), [&](std::size_t i) { sync(*unsynced[i]); });
    slot.reset();  // on the worker, so that a stalled shard can't keep it
  });
  for (std::size_t i = 0; i < logs.size(); ++i) {
    const auto& key = logs[i].key;
    if (i >= opened && held_here(key) && !openings_.is_dropped(key)) {
      openings_.postpone(key);
    } else {
      on_opened(logs[i]);
    }
  }
  start();
}

// ---- logs that were there at startup, and that no request has needed yet

// A replica that is lost in the cluster's state is opened to report that it can be used again.
void partition_opener::open_if_followed(const partition_key& key, const metadata::topic& topic) {
  const auto& state = topic.partition(key.partition);
  const bool has_other_leader = state.leader != shard_.node_id() && state.leader.value() >= 0;
  const bool must_report = state.is_unallocated || state.lost_replicas.contains(shard_.node_id());
  if (is_closed_ || (!has_other_leader && !must_report)) return;
  if (table_.find(key) != nullptr || lost_.contains(key) || !found_in({topic.name(), key.partition})) return;
  openings_.ask_quietly(key);
  start();
}

void partition_opener::open_followed() {
  for (const auto& [id, i] : shard_.storage().unexpected_logs()) {
    const auto topic = held_here({id, i});
    if (topic && shard_.owner_of(id, i) == shard_.id()) open_if_followed({id, i}, **topic);
  }
  visit_allocated_partitions(*shard_.image, [this](const metadata::topic& topic, partition_id i, const auto& state) {
    const partition_key key{topic.id(), i};

    if (shard_.owner_of(topic.id(), i) != shard_.id()) return;
    const auto found = found_in({topic.name(), i});
    if (!found && state.replicas.contains(shard_.node_id()) && lost_.is_away(key, state)) lost_.report_away(key, state);
    if (!held_here(key)) return;
    if (const auto* p = table_.find(key)) {
      if (!p->health().is_move_announced() && !p->health().has_unreported_fault())
        lost_.is_in(key, state, p->directory());
    } else if (found && !state.lost_replicas.contains(shard_.node_id())) {
      // A lost replica is reported back when its log is open, and has shown what it has.
      lost_.is_in(key, state, *found);
    }
    make(key, topic);
    open_if_followed(key, topic);
  });
  begin_making();
}

std::vector<partition_key> partition_opener::unopened_in(std::size_t directory) const {
  std::vector<partition_key> there;
  for (const auto& [name, found] : shard_.storage().found()) {
    if (found.directory != directory || gone_.contains(name)) continue;
    const auto* topic = shard_.image->find_topic(name.topic);
    if (topic == nullptr || !topic->has(name.partition)) continue;
    const partition_key key{topic->id(), name.partition};
    if (shard_.owner_of(key.topic_id, key.partition) != shard_.id() || table_.find(key) != nullptr) continue;
    if (topic->partition(key.partition).replicas.contains(shard_.node_id())) there.push_back(key);
  }
  return there;
}

std::vector<log_search::candidate> partition_opener::found_here(bool unclean_only) const {
  std::vector<log_search::candidate> here;
  const auto& storage = shard_.storage();
  for (const auto& [name, found] : storage.found()) {
    if ((unclean_only && found.clean) || gone_.contains(name)) continue;
    const auto* topic = shard_.image->find_topic(name.topic);
    if (topic == nullptr || !topic->has(name.partition)) continue;
    const partition_key key{topic->id(), name.partition};
    if (shard_.owner_of(key.topic_id, key.partition) != shard_.id()) continue;
    if (table_.find(key) != nullptr || !held_here(key)) continue;
    here.emplace_back(key, storage.directory_path(found.directory) + '/' + log::directory_name(name));
  }
  return here;
}

task<> partition_opener::open_found(bool unclean_only) {
  log_search search(found_here(unclean_only));
  do {
    co_await on_worker(shard_, work_class::bulk, [&search, &disk = shard_.disk()] { search.look_at_some(disk); });
  } while (!search.is_over() && !is_closed_);
  open_in_background(search.found(), unclean_only);
}

void partition_opener::open_in_background(const std::vector<partition_key>& logs, bool unclean_only) {
  std::size_t count = 0;
  for (const auto& key : logs) {
    if (table_.find(key) != nullptr || !held_here(key) || openings_.is_held_back(key)) continue;
    openings_.ask_in_background(key);
    ++count;
  }
  if (unclean_only) {
    to_check_ = count;
    all_trusted_ = all_trusted_ || (count == 0 && !is_closed_);
    events_.recovery_begins(count);
  }
  start();
}

void partition_opener::recover_found() {
  if (!all_trusted_) shard_.tasks.spawn(open_found(true));
}

void partition_opener::open_all_found() { shard_.tasks.spawn(open_found(false)); }

void partition_opener::background_ended(bool succeeded, std::uint64_t bytes_checked) {
  if (to_check_ == 0) return;
  events_.log_recovered(bytes_checked);
  // A log that could not be opened must be checked again: this run leaves no mark of a clean shutdown.
  recovery_failed_ = recovery_failed_ || !succeeded;
  if (--to_check_ == 0) all_trusted_ = !recovery_failed_;
}

// ---- partitions that have no log on any broker. Requests see a placeholder that is built from the metadata.

bool partition_opener::is_unallocated(const partition_key& key) const {
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  return state != nullptr && state->is_unallocated && held_here(key) &&
         !shard_.storage().unexpected_logs().contains({key.topic_id, key.partition});
}

partition* partition_opener::placeholder(const partition_key& key) {
  if (!is_unallocated(key)) return nullptr;
  const auto& topic = *shard_.image->find_topic(key.topic_id);
  log::topic_partition name{topic.name(), key.partition};
  const auto directory = nominal_directory(key, name);
  log::open_options options;
  options.config = configs_.of_logs(topic);
  options.is_placeholder = true;
  auto empty = log::partition_log::open(shard_.disk(), options);
  auto& p = placeholder_.emplace(host_, partition::opened_log{.name = std::move(name),
                                                              .topic_id = key.topic_id,
                                                              .directory = directory,
                                                              .log = std::move(*empty),
                                                              .is_placeholder = true});
  roles_.assign_placeholder(p, topic);
  return &p;
}

// DescribeLogDirs must list every replica somewhere. place() makes the real choice.
std::size_t partition_opener::nominal_directory(const partition_key& key, const log::topic_partition& name) const {
  const auto& storage = shard_.storage();
  const auto count = storage.directory_count();
  const auto preferred = preferred_.find(name);
  const auto first = preferred != preferred_.end() ? preferred->second : partition_key_hash{}(key) % count;
  for (std::size_t i = 0; i < count; ++i) {
    if (!storage.is_failed((first + i) % count)) return (first + i) % count;
  }
  return first;
}

void partition_opener::forget_preferences(const std::string& topic) {
  preferred_.erase(preferred_.lower_bound({topic, partition_id{0}}),
                   preferred_.upper_bound({topic, partition_id{INT32_MAX}}));
}

bool partition_opener::leads(const partition_key& key, leader_epoch epoch) const {
  if (const auto* p = table_.find(key)) return p->as_leading() != nullptr && p->epoch() == epoch;
  const auto topic = held_here(key);
  if (!topic) return false;
  const auto& state = (*topic)->partition(key.partition);
  return state.leader == shard_.node_id() && state.leader_epoch == epoch;
}

void partition_opener::wake_unopened(const partition_key& key) {
  auto cursors = table_.take_unopened_cursors(key);
  progress_.cursors().wake(cursors);
}

}  // namespace jackdaw::broker
