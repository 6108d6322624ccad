// Decodes a group's records in __consumer_offsets.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string_view>

#include "group_state.hpp"
#include "jackdaw/coordinator/views/record_format.hpp"
#include "jackdaw/metadata/group_changes.hpp"
#include "state_part.hpp"

namespace jackdaw::migration {

// Null if the topic was deleted or re-created. `id` is zero if the commit recorded none.
const metadata::topic* topic_of_offset(const metadata::image& image, std::string_view name, const uuid& id);

// A group's records other than offsets. An invalid record is treated as missing: the early access releases of both
// protocols wrote other fields under the same version.
class membership_index {
 public:
  // By member ID or regular expression. Records of the whole group have an empty ID.
  using by_id = std::map<std::string_view, const live_record*>;

  // The record's version is supported.
  void add(const live_record& record, bool has_id);
  const by_id& all(coordinator::record_kind type) { return records_[type]; }
  bool has_invalid_records() const noexcept { return has_invalid_records_; }

  template <class Value>
  std::optional<Value> find(coordinator::record_kind type, std::string_view id = {}) {
    const auto found = all(type).find(id);
    if (found == all(type).end()) return std::nullopt;
    if (Value value; decode_state_value(*found->second, value)) return value;
    has_invalid_records_ = true;
    return std::nullopt;
  }

 private:
  std::map<coordinator::record_kind, by_id> records_;
  bool has_invalid_records_ = false;
};

// The results are repaired (coordinator/group_repair.hpp), so members may be missing.
metadata::consumer_group_change import_consumer_group(membership_index& records);
metadata::streams_group_change import_streams_group(membership_index& records);

}  // namespace jackdaw::migration
