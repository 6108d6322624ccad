#include "tiering_pools.hpp"

#include "remote_cache.hpp"

namespace jackdaw::broker {

tiering_pools::tiering_pools(const server_info& server, node_pools& node)
    : backup_pins(node.logs_with_files.limit() / 4) {
  const std::size_t chunks = server.task_memory_bytes / tier::chunk_target_bytes;
  remote_restarts.set_limit(restore_headroom + chunks);
  archive_copies.set_limit(chunks);
  if (server.remote_store) remote_objects = std::make_shared<remote_cache>(server);
}

void tiering_pools::set_limits(const dynamic_config& settings, time_point now) {
  if (remote_objects) remote_objects->quota.set_limit(settings.remote.fetch_max_bytes_per_second, now);
  remote_copies.set_limit(settings.remote.copy_max_bytes_per_second, now);
  remote_uploads.set_limit(static_cast<std::size_t>(settings.remote.copier_threads));
  remote_priority_uploads.set_limit(remote_uploads.limit() + tier::copy_quota::overdue * upload_slots_per_priority);
}

void tiering_pools::revoke_grants() {
  for (auto* pool : {&remote_priority_uploads, &remote_uploads, &remote_indexes, &remote_restarts, &remote_cleanups,
                     &remote_deletions, &remote_log_openings, &remote_verifications, &archive_copies})
    pool->revoke_grants();
}

}  // namespace jackdaw::broker
