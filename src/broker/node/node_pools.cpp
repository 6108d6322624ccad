#include "context/node_pools.hpp"

#include <algorithm>

#include "clients/quota_meters.hpp"
#include "context/journal_queue.hpp"
#include "disk_jobs.hpp"
#include "features.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "jackdaw/broker/shard_options.hpp"
#include "jackdaw/broker/sync_workers.hpp"
#include "jackdaw/security/login_history.hpp"
#include "jackdaw/storage/data_directories.hpp"

namespace jackdaw::broker {
namespace {

shared_rate replication_rate_of(const broker_config& config) {
  const duration sample = std::chrono::seconds(std::min(config.replication_quota_window_size_seconds, 86400));
  return shared_rate(sample, sample * std::min(config.replication_quota_window_num, 3600));
}

}  // namespace

node_pools::node_pools(const server_info& server, post_function post)
    : run_at(std::move(post)),
      fetch_sessions(static_cast<std::size_t>(server.config.max_incremental_fetch_session_cache_slots),
                     static_cast<std::size_t>(server.config.memory_fetch_sessions_bytes),
                     static_cast<std::size_t>(server.config.memory_requests_bytes / 2)),
      overdue_commits(static_cast<std::size_t>(server.config.memory_requests_bytes / 8)),
      leader_replication(replication_rate_of(server.config)),
      follower_replication(replication_rate_of(server.config)),
      balancing(replication_rate_of(server.config)),
      replica_responses(static_cast<std::size_t>(server.config.memory_replica_fetch_bytes / 2)),
      syncs(server.storage->directory_count()),
      devices(syncs.size() + 1, std::make_shared<writeback::device>()) {
  for (auto& disk : syncs) disk.set_limit(syncs_of_a_disk(server.config));
  const auto movers = server.config.num_replica_alter_log_dirs_threads;
  moves.set_limit(movers ? static_cast<std::size_t>(std::max(*movers, 1))
                         : std::max(syncs.size(), default_disk_jobs(server)));
  gap_repairs.set_limit(
      std::max<std::size_t>(gap_repairs.limit() * server.task_memory_bytes / task_memory_bytes_default, 1));
  log_creations.set_limit(std::max(log_creations.limit(), default_disk_jobs(server)));
  log_openings.set_limit(log_opening_limit(server, {.static_broker = &server.config.settings}));
  // A log in use has a segment and two indexes open, which leaves a quarter of the descriptors for other files.
  logs_with_files.set_limit(std::max<std::size_t>(2, server.open_files_max / 4));
  quotas = std::make_shared<quota_meters>(quota_window_of(server.config));
  passwords = std::make_shared<guarded<security::checked_passwords>>(security::checked_passwords(server.login_secret));
  for (const auto* feature : linked_features()) {
    if (feature->add_pools != nullptr) feature->add_pools(server, *this);
  }
  set_limits(server.config.dynamic, {});
  append_allowances = std::vector<append_allowance>(syncs.size());
  const auto journal_bytes = setting<std::int64_t>(server.config, "jackdaw.log.journal.max.bytes");
  const auto salt = server.journals.salt ^ static_cast<std::uint32_t>(server.incarnation.low);
  for (std::size_t i = 0; i < syncs.size(); ++i) {
    journals.push_back(std::make_shared<journal_queue>(
        std::make_unique<log::journal>(server.storage->disk(), server.storage->directory_path(i), salt,
                                       static_cast<std::uint64_t>(journal_bytes)),
        server.journals.wait_until));
  }
}

void node_pools::set_limits(const dynamic_config& settings, time_point now) {
  leader_replication.set_limit(settings.leader_replication_throttled_rate, now);
  follower_replication.set_limit(settings.follower_replication_throttled_rate, now);
  balancing.set_limit(settings.auto_balance_throttle, now);
  directory_moves.set_limit(settings.alter_log_dirs_max_bytes_per_second, now);
  for (const auto& pools : features) pools->set_limits(settings, now);
  const double cleaner_rate = std::max(1.0, settings.cleaner.io_max_bytes_per_second);
  cleaning.set_limit(cleaner_rate < 1e18 ? static_cast<std::int64_t>(cleaner_rate) : shared_rate::no_limit, now);
}

void node_pools::revoke_grants() {
  for (auto& disk : syncs) disk.revoke_grants();
  for (auto* pool : {&moves, &log_creations, &log_openings}) pool->revoke_grants();
  for (const auto& pools : features) pools->revoke_grants();
}

}  // namespace jackdaw::broker
