// Logs that were there at start, and that no request has needed yet: those that must be checked, that this broker
// follows, or that hold records and get older.
#include <utility>

#include "jackdaw/metadata/partition_visits.hpp"
#include "partition_opener.hpp"

namespace jackdaw::broker {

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
      if (!p->is_moving && !p->is_damaged) lost_.is_in(key, state, p->directory);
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

}  // namespace jackdaw::broker
