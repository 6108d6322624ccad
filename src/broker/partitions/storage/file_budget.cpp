#include "file_budget.hpp"

#include <algorithm>
#include "context/node_pools.hpp"

namespace jackdaw::broker {

file_budget::file_budget(const shard_context& shard, partition_table& table) : shard_(shard), table_(table) {}

void file_budget::use(partition& p) {
  p.notes().files.was_used = true;
  if (p.notes().files.slot) return;
  if (with_files_.size() > 2 * table_.size()) remove_closed();
  p.notes().files.slot = shard_.pools().logs_with_files.force_lease(1);
  with_files_.push_back(p.key());
}

void file_budget::remove_closed() {
  std::erase_if(with_files_, [this](const partition_key& key) {
    const auto* p = table_.find(key);
    return p == nullptr || !p->notes().files.slot;
  });
}

// Idle shards may hold most of the files, so the shard that finds the limit exceeded wakes the others. Each of them
// then releases files once.
bool file_budget::must_release() {
  constexpr duration reclaim_interval = std::chrono::milliseconds(100);
  auto& pools = shard_.pools();
  auto reclaim = pools.files_reclaimed_at.load();
  if (std::exchange(last_reclaim_, reclaim) != reclaim) return true;
  if (with_files_.empty() || pools.logs_with_files.used() <= pools.logs_with_files.limit()) return false;
  const auto now = shard_.now.steady;
  if (now < reclaim + reclaim_interval || !pools.files_reclaimed_at.compare_exchange_strong(reclaim, now)) return true;
  last_reclaim_ = now;
  for (std::uint32_t i = 0; i < shard_.shard_count(); ++i) {
    if (shard_id{i} != shard_.id() && !shard_.is_stalled(shard_id{i})) shard_.env.post(shard_id{i}, [](shard&) {});
  }
  return true;
}

std::size_t file_budget::release_target() const noexcept {
  const auto& pool = shard_.pools().logs_with_files;
  const auto excess = std::max(pool.used(), pool.limit()) - pool.limit();
  return (with_files_.size() - std::min(with_files_.size(), excess)) / 2;
}

// False: the log must be synced before its files can be closed.
bool file_budget::release_one(partition& p) {
  p.maintain([](log::partition_log& log) { log.release_files(); });
  if (p.log().has_unsynced_files() && !p.log().needs_repair()) return false;
  p.notes().files.slot.reset();
  return true;
}

}  // namespace jackdaw::broker
