#include "quarantine_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "files_of_logs.hpp"
#include "jackdaw/log/orphans.hpp"
#include "numbered_records.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

void add_quarantined(sim_node& n, const std::string& directory, std::set<std::uint64_t>& to) {
  protocol::record_reader reader;
  for (const auto& entry : n.disk().list(directory).value()) {
    const auto name = log::parse_orphan_directory_name(entry.name);
    if (!name || name->reason != log::name_of(log::orphan_reason::failback)) continue;
    for_each_number(bytes_of_log(n.disk(), directory + '/' + entry.name), reader,
                    [&to](const auto&, offset, std::optional<std::uint64_t> record) {
                      if (record) to.insert(*record);
                    });
  }
}

bool is_compacted(const topic_plan& topic) {
  return std::ranges::count(topic.configs, std::pair<std::string, std::string>("cleanup.policy", "compact")) != 0;
}

}  // namespace

void check_quarantine(world& old_primary, const std::vector<records_acknowledged>& acknowledged,
                      const std::vector<offset>& forks) {
  std::set<std::uint64_t> found;
  for (const auto& n : old_primary.brokers()) {
    for (const auto& directory : n->log_directories()) add_quarantined(*n, directory, found);
  }
  if (!found.empty()) old_primary.struck("link: failback with a quarantined tail");
  for (const auto& batch : acknowledged) {
    if (is_compacted(old_primary.topic_of(batch.log))) continue;
    const bool is_diverged = batch.base >= forks[batch.log];
    if (batch.base == no_offset || is_diverged == found.contains(batch.first)) continue;
    return old_primary.violated(
        "a failback quarantines exactly the diverged records",
        fmt::format("offset {} of log {} is {}in quarantine, and the fork point is {}", batch.base.value(), batch.log,
                    is_diverged ? "not " : "", forks[batch.log].value()));
  }
}

}  // namespace jackdaw::sim
