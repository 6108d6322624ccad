// What the data directories contained at startup, without opening any log.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "jackdaw/log/offset_checkpoint.hpp"
#include "jackdaw/log/orphans.hpp"

namespace jackdaw::storage {

struct found_log {
  std::size_t directory = 0;  // index into log.dirs
  bool clean = false;
  // Found by the partition's name. Each has the ID of its topic.
  log::checkpointed recovery_point{};
  log::checkpointed log_start_offset{};
  log::checkpointed high_watermark{};
  log::checkpointed cleaned_to{};

  // Without trusting partition.metadata, which has no checksum.
  bool may_have_records_of(const uuid& topic) const noexcept {
    const bool had_records = high_watermark.value > offset{0} || recovery_point.of(topic) > offset{0};
    return high_watermark.speaks_of(topic) && (had_records || !clean);
  }
};

// The copy of a partition that was moving to another data directory.
struct found_future {
  std::optional<log::topic_partition> tp;  // empty if the name is truncated
  std::size_t directory = 0;
  std::string path;
};

struct found_orphan {
  log::orphan_name name;
  std::string path;
  found_log log;
};

}  // namespace jackdaw::storage
