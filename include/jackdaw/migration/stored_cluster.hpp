// A stopped node's copy of Jackdaw's metadata log, as the export reads it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "jackdaw/base/initial_controllers.hpp"
#include "jackdaw/coordinator/group_table.hpp"
#include "jackdaw/log/disk.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::migration {

// The replicated state at image->position().
struct cluster_copy {
  metadata::image_ptr image = metadata::image::empty();
  coordinator::group_table groups;  // is_partial() if the node has a partial copy of the log
  bool has_schemas = false;
  std::vector<initial_controller> voters;  // in ID order; a directory ID is zero if it is unknown
  uuid log_id;
};

struct stored_cluster {
  // A voter's copy includes its whole log, since any entry may be committed. Other nodes' copies end at `committed`.
  cluster_copy copy;
  bool is_voter = false;
  raft_index committed;  // a lower bound
  // The brokers that had a full copy of the log at their controlled shutdown, if that follows the last change to the
  // contents or placement of the internal topics.
  std::vector<broker_id> settled_brokers;
  // The brokers whose last controlled shutdown is in this log, and does not make them settled on any controller.
  std::vector<broker_id> ineligible_brokers;
};

// Such a broker has no leaderships to hand over, so it skips the controlled shutdown.
bool is_last_active_broker(const metadata::image& image, broker_id id);

// Changes no file. errc::corrupt if the log has lost entries. Implemented by the broker, which knows the formats.
using stored_cluster_reader =
    std::function<result<stored_cluster>(log::disk&, const broker_config&, const std::string& log_directory)>;

}  // namespace jackdaw::migration
