#include "unwritable_logs.hpp"

namespace jackdaw::broker {

// An only replica has no other to give way to.
bool unwritable_logs::is_replicated(const partition_key& key) const {
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  return state != nullptr && state->replicas.size() > 1;
}

void unwritable_logs::end_of_batch() {
  for (const auto& [key, directory] : std::exchange(failed_, {})) {
    if (!is_closed_ && is_replicated(key)) mark(key, directory);
  }
}

void unwritable_logs::mark(const partition_key& key, std::size_t directory) {
  auto* p = table_.find(key);
  if (p != nullptr && p->log().needs_repair()) return;  // it gives way when the repair fails (flush_rounds)
  auto& disk = disks_.at(directory);
  disk.next = {shard_.storage().directory_path(directory), {}, 0, shard_.id()};
  if (p != nullptr) {
    disk.next.log = p->log().directory();
    disk.next.segment_bytes = static_cast<std::uint64_t>(p->log().config().segment_bytes);
  }
  if (disk.is == disk_verdict::takes_writes) {
    disk.is = disk_verdict::refuses_some;
    disk.pauses.refused(shard_.now.steady);
    shard_.log(log_level::error, "Data directory is not writable (path=" + disk.next.directory +
                                     "). Other replicas take over where possible until it recovers");
    tasks_.spawn(try_until_writable(directory));
  }
  p != nullptr ? change_.give_way(*p) : change_.give_way_unopened(key);
}

template <class F>
void unwritable_logs::for_each_in(std::size_t directory, F&& f) {
  std::vector<partition_key> there;  // a change of role may open or close logs
  table_.for_each([&](const partition& p) {
    if (p.directory() == directory) there.push_back(p.key());
  });
  for (const auto& key : there) {
    if (auto* p = table_.find(key)) f(*p);
  }
}

task<> unwritable_logs::try_until_writable(std::size_t directory) {
  auto& disk = disks_[directory];
  while (!is_closed_) {
    const auto trial = disk.next;
    const auto verdict =
        co_await on_worker(shard_, work_class::bulk, [&trial, &d = shard_.disk()] { return trial.run(d); });
    if (is_closed_ || shard_.storage().is_failed(directory)) co_return;
    const auto before = std::exchange(disk.is, verdict);
    if (verdict == disk_verdict::takes_writes) {
      disk.pauses.took(shard_.now.steady);
      shard_.log(log_level::info, "Data directory is writable again (path=" + disk.next.directory + ")");
      for_each_in(directory, [this](partition& p) {
        if (p.health().is_unwritable() && !p.log().needs_repair()) change_.come_back(p);
      });
      // A log that cannot be opened on a writable disk would otherwise be retried without a pause.
      if (disk.pauses.pause() > trial_pauses::shortest) co_await pause(shard_, disk.pauses.pause());
      if (!is_closed_) change_.open_again();
      co_return;
    }
    if (verdict == disk_verdict::refuses_all && before != verdict) {
      for_each_in(directory, [this](partition& p) {
        if (!p.health().is_unwritable() && is_replicated(p.key())) change_.give_way(p);
      });
    }
    co_await pause(shard_, disk.pauses.pause());
  }
}

}  // namespace jackdaw::broker
