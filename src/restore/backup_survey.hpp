// The parts of a survey that find records outside of remote logs.
#pragma once

#include "jackdaw/restore/survey.hpp"

namespace jackdaw::restore {

struct listed_backup {
  partition_key key;
  std::uint64_t size_bytes = 0;
  leader_epoch highest_epoch{};
  std::vector<tier::backup_chain> chains{};
  std::vector<kept_backup_range> kept{};
};

// Those in the last root.
result<std::vector<listed_backup>> load_own_backups(tier::object_store& store, const metadata::image& image,
                                                    const job_runner& run);

// Adds `own` and the backups in earlier roots to a survey of the tiered partitions.
result<void> add_backups(tier::object_store& store, const metadata::image& image, std::vector<listed_backup> own,
                         const job_runner& run, survey& out);

// Adds the image's restored tails, unless the cluster's own uploads have passed them.
result<void> inherit_tails(tier::object_store& store, const metadata::image& image, const job_runner& run, survey& out);

}  // namespace jackdaw::restore
