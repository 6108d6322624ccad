// Jackdaw's tagged field in the partition entries of a Fetch response (docs/development/formats/log.md). The leader
// sends it to followers and cluster links that fetch below a tombstone or transaction marker that compaction removed.
#pragma once

#include <array>
#include <cstdint>

#include "jackdaw/base/endian.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/protocol/tagged_fields.hpp"

namespace jackdaw::protocol {

inline constexpr std::uint32_t removal_mark_tag = 10'000;

struct removal_mark {
  offset end{0};        // the log lacks no tombstone or marker at or above this offset
  std::int64_t id = 0;  // changes with every removal

  using encoded = std::array<std::byte, 16>;
  encoded encode() const noexcept {
    encoded out{};
    store_be(out.data(), end.value());
    store_be(out.data() + 8, id);
    return out;
  }
  // The default value if the field is absent.
  static removal_mark from(const tagged_fields& tags) noexcept {
    const auto* tag = tags.find(removal_mark_tag);
    if (tag == nullptr || tag->value.size() < encoded{}.size()) return {};
    return {offset{load_be<std::int64_t>(tag->value.data())}, load_be<std::int64_t>(tag->value.data() + 8)};
  }
  bool operator==(const removal_mark&) const noexcept = default;
};

}  // namespace jackdaw::protocol
