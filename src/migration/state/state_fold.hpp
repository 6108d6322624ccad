// Reduces the log of an internal topic to its live records, as a coordinator does when it loads the partition. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "jackdaw/protocol/record_reader.hpp"
#include "state_part.hpp"

namespace jackdaw::migration {

class state_fold {
 public:
  explicit state_fold(coordinator::state_topic topic) : topic_(topic) {}

  result<void> apply(const protocol::batch_view& batch, const protocol::record_view& record);
  // In log order. The views are valid until the next apply().
  std::vector<folded_record> records() const;

 private:
  struct entry {
    std::vector<std::byte> value;
    offset at = no_offset;
    timestamp_ms timestamp;
    producer_epoch epoch;
  };
  using entry_map = std::unordered_map<std::string, entry>;

  void set_key_type(std::int16_t type);
  bool merge_share_record(std::int16_t type, const protocol::record_view& record);
  result<void> apply_marker(producer_id producer, const protocol::record_view& record);

  coordinator::state_topic topic_;
  std::string key_;  // of the current record; a member, so that lookups don't allocate
  entry_map committed_;
  std::map<producer_id, entry_map> pending_;
};

}  // namespace jackdaw::migration
