// Kafka's names for the levels of metadata.version, and the levels of other features that go with each. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace jackdaw::cli {

inline constexpr std::string_view metadata_version_name = "metadata.version";
inline constexpr std::int16_t latest_release_level = 33;

// "4.0-IV3"; "UNKNOWN 99" for a level of no release.
std::string release_of_level(std::int16_t level);
// Of "4.0-IV1"; "4.0" and "4.0.1" stand for the last level of 4.0. Throws a failure for other texts.
std::int16_t level_of_release(std::string_view release);
// All features but metadata.version, as a new cluster of that release has them, in the order of Kafka's tools.
std::vector<std::pair<std::string, std::int16_t>> levels_with_release(std::int16_t level);
// The lowest metadata.version that a feature needs at this level; 0: any. Throws a failure for what Kafka doesn't have.
std::int16_t release_needed_by(std::string_view feature, std::int16_t level);

}  // namespace jackdaw::cli
