// Users' partitions in a migration. Their segments stay in place, but the checkpoints and side files around them must
// be adapted to the program that starts next. Plans never include the metadata log, the directories of Kafka's three
// internal topics, the migration directory, meta.properties or the clean-shutdown marker. They do drop the checkpoint
// entries of those logs.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/migration/findings.hpp"
#include "jackdaw/migration/inventory.hpp"

namespace jackdaw::metadata {
class image;
}

namespace jackdaw::migration {

// Names are relative to `directory`, and can be nested: "orders-0/tiered".
struct directory_changes {
  struct new_file {
    std::string name;
    std::string content;
  };

  std::string directory;
  std::vector<std::string> retired;  // files and directories to move into the backup
  std::vector<new_file> written;     // files to create or replace
};

struct partition_plan {
  std::vector<directory_changes> changes;  // in the order of `directories`
  findings found;
  std::int64_t partitions = 0;
};

// `directories` is always log.dirs plus metadata.log.dir, without duplicates.

// Read-only. Lists each partition directory.
result<partition_plan> plan_partition_import(log::disk& d, const std::vector<std::string>& directories);
// The same changes without the findings, for the cutover.
result<std::vector<directory_changes>> partition_cutover_changes(log::disk& d,
                                                                 const std::vector<std::string>& directories);
// Read-only. Returns each log's highest leader epoch, and adds a blocker for the logs with a corrupt end.
result<std::vector<logged_epoch>> inspect_partition_logs(log::disk& d, const std::vector<std::string>& directories,
                                                         findings& found);
// Adds a log::imported_end file for each log of the directory, for the cutover.
result<void> add_imported_ends(log::disk& d, directory_changes& changes);
// Empties the .lock files in place, so that the locks stay held. After an earlier export, they have broker epochs of
// the former Jackdaw cluster. Call it before the cutover.
result<void> clear_lock_notes(log::disk& d, const std::vector<std::string>& directories);

// Read-only. The image selects one of two copies of a partition.
result<partition_plan> plan_partition_export(log::disk& d, const std::vector<std::string>& directories,
                                             const metadata::image& image, broker_id self);
// Recovers and closes the logs that were not closed cleanly, as a Jackdaw restart would, because Kafka lacks some of
// Jackdaw's recovery rules. Afterward, all partition files are as after a clean shutdown. It can remove side files, so
// apply only a plan that was made after it.
result<findings> recover_partitions(log::disk& d, const std::vector<std::string>& directories,
                                    const metadata::image& image, timestamp_ms now);

}  // namespace jackdaw::migration
