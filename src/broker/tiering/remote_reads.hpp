// Serves a shard's fetches and timestamp lookups below the local log start offset from the node's cache.
#pragma once

#include <map>
#include <memory>

#include "jackdaw/tier/remote_reader.hpp"
#include "jackdaw/tier/skipped_chunks.hpp"
#include "jackdaw/tier/timestamp_search.hpp"
#include "partitions/read_sources.hpp"
#include "remote_downloads.hpp"

namespace jackdaw::broker {

class remote_reads {
 public:
  remote_reads(shard_context& shard, partition_store& partitions);

  // As in remote_source.
  remote_records read(const partition& p, const remote_query& query, const read_terms& terms);
  task<result<timestamp_match>> search(timestamp_query query, timestamp_match local);
  void stop() { downloads_.stop(); }

 private:
  struct partition_readers {
    tier::remote_reader reader;
    tier::skipped_chunks skipped{};
    time_point used_at{};
    bool is_reloading = false;
    std::weak_ptr<const tier::cached_object> reloaded{};
  };

  remote_records serve(partition_readers& readers, const tier::located_chunk& found, const remote_query& query,
                       const read_terms& terms);
  remote_records miss(const partition_key& key, remote_status status);
  void report_gap(const partition& p, offset from);
  task<> reload(tier::object_ref ref, tier::cached_ptr content);
  void forget_idle_readers();

  task<result<void>> search_step(tier::timestamp_search* state, tier::object_ref ref, time_point deadline);

  shard_context& shard_;
  partition_store& partitions_;
  guarded<tier::read_cache>& cache_;
  remote_downloads downloads_;
  std::map<partition_key, partition_readers> readers_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
