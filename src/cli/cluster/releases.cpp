#include "releases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "kit/failure.hpp"

namespace jackdaw::cli {
namespace {

constexpr std::int16_t first_release_level = 7;
constexpr std::string_view release_names[] = {
    "3.3-IV3", "3.4-IV0", "3.5-IV0", "3.5-IV1", "3.5-IV2", "3.6-IV0", "3.6-IV1", "3.6-IV2", "3.7-IV0",
    "3.7-IV1", "3.7-IV2", "3.7-IV3", "3.7-IV4", "3.8-IV0", "3.9-IV0", "4.0-IV0", "4.0-IV1", "4.0-IV2",
    "4.0-IV3", "4.1-IV0", "4.1-IV1", "4.2-IV0", "4.2-IV1", "4.3-IV0", "4.4-IV0", "4.4-IV1", "4.4-IV2"};
static_assert(first_release_level + std::size(release_names) - 1 == latest_release_level);

struct released_level {
  std::string_view feature;
  std::int16_t level;
  std::int16_t since;  // the metadata.version from which a new cluster has it
  std::int16_t needs = 0;
};
constexpr released_level released_levels[] = {{"kraft.version", 1, 21},
                                              {"transaction.version", 1, 24},
                                              {"transaction.version", 2, 24},
                                              {"group.version", 1, 22},
                                              {"eligible.leader.replicas.version", 1, 26, 23},
                                              {"share.version", 1, 28},
                                              {"share.version", 2, 31},
                                              {"streams.version", 1, 29}};

bool is_of_a_release(std::int16_t level) { return level >= first_release_level && level <= latest_release_level; }

}  // namespace

std::string release_of_level(std::int16_t level) {
  return is_of_a_release(level) ? std::string(release_names[level - first_release_level])
                                : fmt::format("UNKNOWN {}", level);
}

std::int16_t level_of_release(std::string_view release) {
  const auto wanted = release.substr(0, release.find('.', release.find('.') + 1));
  for (auto level = latest_release_level; level >= first_release_level; --level) {
    const auto name = release_names[level - first_release_level];
    if (name == wanted || name.substr(0, name.find('-')) == wanted) return level;
  }
  throw usage(fmt::format("unknown release '{}'; expected one of: {}", release, fmt::join(release_names, ", ")));
}

std::vector<std::pair<std::string, std::int16_t>> levels_with_release(std::int16_t level) {
  std::vector<std::pair<std::string, std::int16_t>> all;
  for (const auto& r : released_levels) {
    if (all.empty() || all.back().first != r.feature) all.emplace_back(r.feature, 0);
    if (r.since <= level) all.back().second = r.level;
  }
  return all;
}

std::int16_t release_needed_by(std::string_view feature, std::int16_t level) {
  if (feature == metadata_version_name && is_of_a_release(level)) return 0;
  for (const auto& r : released_levels) {
    if (r.feature == feature && (level == 0 || level == r.level)) return level == 0 ? 0 : r.needs;
  }
  throw usage(fmt::format("unknown feature or level: {}={}; see: kafka-features version-mapping", feature, level));
}

}  // namespace jackdaw::cli
