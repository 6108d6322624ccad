// The tiered storage components of one shard. A broker without an object store has none.
#pragma once

#include <memory>

#include "context/shard_context.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::broker {

class backup_leaders;
class backup_sweeper;
class final_uploader;
class partition_store;
class remote_commits;
class remote_leaders;
class remote_reads;
class root_owner;
class store_maintenance;

class tiering {
 public:
  tiering(shard_context& shard, partition_store& partitions, std::unique_ptr<remote_commits> controller);
  ~tiering();

  // Called after the partition store has applied the change, once the broker is in service.
  void apply(const metadata::delta& change);
  // Cancels all work without waiting for the store.
  void stop();

  std::unique_ptr<remote_commits> commits;
  std::unique_ptr<remote_leaders> leaders;        // uploads, retention and deletion for the partitions led here
  std::unique_ptr<backup_leaders> backups;        // the same for partitions that are backed up
  std::unique_ptr<backup_sweeper> backup_sweeps;  // on shard 0
  std::unique_ptr<final_uploader> final_uploads;  // on shard 0
  std::unique_ptr<remote_reads> reads;
  std::unique_ptr<root_owner> owner;               // on shard 0
  std::unique_ptr<store_maintenance> maintenance;  // on shard 0: the marker, and deleted topics
};

}  // namespace jackdaw::broker
