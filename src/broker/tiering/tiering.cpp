#include "tiering.hpp"

#include "backup_leaders.hpp"
#include "backup_sweeper.hpp"
#include "final_uploader.hpp"
#include "partitions/partition_store.hpp"
#include "remote_commits.hpp"
#include "remote_leaders.hpp"
#include "remote_reads.hpp"
#include "root_owner.hpp"
#include "store_maintenance.hpp"

namespace jackdaw::broker {

tiering::tiering(shard_context& shard, partition_store& partitions, std::unique_ptr<remote_commits> controller)
    : commits(std::move(controller)), leaders(std::make_unique<remote_leaders>(shard, partitions, *commits)) {
  backups = std::make_unique<backup_leaders>(shard, partitions, *commits);
  reads = std::make_unique<remote_reads>(shard, partitions);
  if (shard.id() != shard_id{0}) return;
  backup_sweeps = std::make_unique<backup_sweeper>(shard, partitions);
  final_uploads = std::make_unique<final_uploader>(shard);
  owner = std::make_unique<root_owner>(shard, *commits);
  maintenance = std::make_unique<store_maintenance>(shard, partitions, *commits, *backup_sweeps);
}

tiering::~tiering() = default;

void tiering::apply(const metadata::delta& change) {
  if (owner) owner->apply(change);
  leaders->apply(change);
  backups->apply(change);
  if (backup_sweeps) backup_sweeps->apply(change);
  if (final_uploads) final_uploads->apply(change);
  if (maintenance) maintenance->apply(change);
}

void tiering::stop() {
  if (owner) owner->stop();
  leaders->stop();
  backups->stop();
  if (backup_sweeps) backup_sweeps->stop();
  if (final_uploads) final_uploads->stop();
  reads->stop();
  if (maintenance) maintenance->stop();
}

}  // namespace jackdaw::broker
