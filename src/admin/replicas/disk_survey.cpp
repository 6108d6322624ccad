#include "jackdaw/admin/disk_survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/placement/volumes.hpp"

namespace jackdaw::admin {
namespace {

using placement::plan_directory;
using placement::plan_log;

void add_surveyed_directory(disk_survey& out, broker_id broker, const data_directory& reported) {
  plan_directory directory{reported.path};
  directory.is_offline = reported.error != protocol::error_code::none;
  directory.is_cordoned = reported.is_cordoned;
  if (reported.total_bytes > 0 && reported.usable_bytes >= 0) {
    // Some file systems report a practically unlimited capacity, and sums must not overflow.
    directory.capacity_bytes = std::min(reported.total_bytes, std::int64_t{1} << 52);
    directory.free_bytes = std::min(reported.usable_bytes, *directory.capacity_bytes);
  } else {
    out.warnings.push_back(fmt::format("free space is unknown for log directory {} of broker {}: {}", reported.path,
                                       broker.value(),
                                       directory.is_offline ? "it is offline" : "the broker does not report it"));
  }
  auto& known = out.directories[broker];
  directory.volume = placement::infer_volume(broker, known, directory, reported.block_device);
  known.push_back(std::move(directory));
}

plan_log& surveyed_log(std::vector<plan_log>& logs, broker_id broker) {
  const auto found = std::ranges::find(logs, broker, &plan_log::broker);
  return found != logs.end() ? *found : logs.emplace_back(plan_log{broker});
}

void reserve_running_copies(disk_survey& out, const std::vector<ongoing_move>& ongoing) {
  for (const auto& move : ongoing) {
    const auto size = out.size_of(move.partition);
    if (!size) continue;
    for (const broker_id id : move.adding) {
      auto& log = surveyed_log(out.logs[move.partition], id);
      out.reserve(id, log.directory, *size - log.bytes.value_or(0));
      log.bytes = size;
    }
  }
  for (auto& [partition, logs] : out.logs) {
    for (auto& log : logs) {
      if (log.future_directory.empty() || log.bytes.value_or(0) <= log.future_bytes) continue;
      out.reserve(log.broker, log.future_directory, *log.bytes - log.future_bytes);
      log.future_bytes = *log.bytes;
    }
  }
}

// Empty if the broker chooses the directory.
std::string requested_directory(const partition_move& move, std::size_t index) {
  return move.directories.empty() || move.directories[index] == "any" ? "" : move.directories[index];
}

// The bytes that the move writes to the broker at this index of `to`.
std::int64_t bytes_to_write(const disk_survey& disks, const partition_move& move, std::size_t index) {
  const topic_partition partition{move.topic, move.id};
  const auto size = disks.size_of(partition);
  if (!size || !contains(move.from, move.to[index])) return size.value_or(0);
  const auto directory = requested_directory(move, index);
  const bool stays =
      directory.empty() || std::ranges::any_of(disks.logs.at(partition), [&](const plan_log& log) {
        return log.broker == move.to[index] && (log.directory == directory || log.future_directory == directory);
      });
  return stays ? 0 : *size;
}

}  // namespace

std::optional<std::int64_t> disk_survey::size_of(const topic_partition& partition) const {
  std::optional<std::int64_t> largest;
  if (const auto found = logs.find(partition); found != logs.end()) {
    for (const auto& log : found->second) largest = std::max(largest, log.bytes);
  }
  return largest;
}

void disk_survey::add_to(std::vector<plan_broker>& brokers, std::vector<plan_partition>& partitions) const {
  for (auto& b : brokers) {
    if (const auto found = directories.find(b.id); found != directories.end()) b.directories = found->second;
  }
  for (auto& p : partitions) {
    if (const auto found = logs.find({p.topic, p.id}); found != logs.end()) p.logs = found->second;
    std::erase_if(p.logs, [&p](const plan_log& log) { return !contains(p.replicas, log.broker); });
    // A reassignment that replaces all replicas can be redirected, because the replicas that it removes are the source.
    if (!p.logs.empty() && !p.in_sync.empty() && std::ranges::find_first_of(p.replicas, p.in_sync) == p.replicas.end())
      p.in_sync = p.replicas;
  }
}

void disk_survey::reserve(broker_id broker, const std::string& directory, std::int64_t bytes) {
  const auto found = directories.find(broker);
  if (found == directories.end()) return;
  const auto named = std::ranges::find(found->second, directory, &plan_directory::path);
  for (auto& d : found->second) {
    if (d.free_bytes && (named == found->second.end() || d.volume == named->volume))
      d.free_bytes = std::max<std::int64_t>(*d.free_bytes - bytes, 0);
  }
}

disk_survey make_disk_survey(const directories_by_broker& reported, const std::vector<ongoing_move>& ongoing) {
  disk_survey out;
  for (const auto& [broker, directories] : reported) {
    if (!directories) {
      out.warnings.push_back(fmt::format("replica sizes and free space are unknown for broker {}: {}", broker.value(),
                                         directories.error().reason()));
      continue;
    }
    for (const auto& d : *directories) {
      add_surveyed_directory(out, broker, d);
      for (const auto& r : d.replicas) {
        auto& log = surveyed_log(out.logs[{r.topic, partition_id{r.partition}}], broker);
        (r.is_future ? log.future_directory : log.directory) = d.path;
        if (r.is_future) log.future_bytes = r.size_bytes;
        if (!r.is_future && r.size_bytes >= 0) log.bytes = r.size_bytes;
      }
    }
  }
  reserve_running_copies(out, ongoing);
  return out;
}

disk_survey survey_disks(net::client& client, std::optional<std::set<topic_partition>> partitions) {
  auto listed = attempt([&] { return list_moves(client); });
  // Without this permission, DescribeLogDirs is denied too, which causes the warning.
  if (!listed && listed.error().code != protocol::error_code::cluster_authorization_failed)
    throw failure(listed.error());
  const auto ongoing = listed ? std::move(*listed) : std::vector<ongoing_move>();
  if (partitions) {
    for (const auto& move : ongoing) partitions->insert(move.partition);
  }
  return make_disk_survey(read_directories(client, brokers_up(client), partitions), ongoing);
}

std::set<topic_partition> partitions_of(const std::vector<partition_move>& moves) {
  std::set<topic_partition> out;
  for (const auto& m : moves) out.emplace(m.topic, m.id);
  return out;
}

void choose_directories(disk_survey disks, std::vector<partition_move>& moves) {
  const auto usable_bytes = [](const plan_directory& d) { return d.is_cordoned ? 0 : d.free_bytes.value_or(0); };
  for (auto& m : moves) {
    for (std::size_t i = 0; i < m.to.size(); ++i) {
      const auto& all = disks.directories[m.to[i]];
      if (all.size() > 1 && !contains(m.from, m.to[i]) && requested_directory(m, i).empty()) {
        const auto best = std::ranges::max_element(all, {}, usable_bytes);
        const bool is_one_volume = std::ranges::all_of(all, [&](const auto& d) { return d.volume == best->volume; });
        if (usable_bytes(*best) > 0 && !is_one_volume) {
          m.directories.resize(m.to.size(), "any");
          m.directories[i] = best->path;
        }
      }
      disks.reserve(m.to[i], requested_directory(m, i), bytes_to_write(disks, m, i));
    }
  }
}

std::optional<std::string> find_space_problem(disk_survey disks, const std::vector<partition_move>& moves,
                                              std::int32_t limit_percent) {
  auto at_start = disks.directories;
  for (const auto& m : moves) {
    for (std::size_t i = 0; i < m.to.size(); ++i) {
      const auto bytes = bytes_to_write(disks, m, i);
      if (bytes == 0) continue;
      const auto directory = requested_directory(m, i);
      for (const auto& d : disks.directories[m.to[i]]) {
        if (!d.capacity_bytes || (directory.empty() ? d.is_cordoned : d.path != directory)) continue;
        const auto capacity = static_cast<double>(*d.capacity_bytes);
        const auto used = capacity - static_cast<double>(*d.free_bytes - bytes);
        // The survey lacks most partitions, so everything except these copies counts as other files.
        const auto free = *std::ranges::find(at_start[m.to[i]], d.path, &plan_directory::path)->free_bytes;
        if (used <= placement::usage_limit(capacity, capacity - static_cast<double>(free), limit_percent)) continue;
        return fmt::format(
            "not enough disk space: copying {}:{} ({}) would take log directory {} of broker {} to {:.0f} % of {}, "
            "above the limit of {} %",
            m.topic, m.id.value(), format_bytes(static_cast<double>(bytes)), d.path, m.to[i].value(),
            used * 100 / capacity, format_bytes(capacity), limit_percent);
      }
      disks.reserve(m.to[i], directory, bytes);
    }
  }
  return std::nullopt;
}

produce_rates measure_produce_rates(net::client& client, const std::optional<std::set<topic_partition>>& partitions) {
  using clock = net::client::clock;
  auto brokers = brokers_up(client);
  const auto first = make_disk_survey(read_directories(client, brokers, partitions), {});
  if (first.logs.empty()) return {};
  const auto start = clock::now();
  while (clock::now() < start + std::chrono::seconds(1)) client.poll(retry_pause);
  // A broker that did not respond would only delay the second sample.
  std::erase_if(brokers, [&](broker_id id) { return !first.directories.contains(id); });
  const auto second = make_disk_survey(read_directories(client, brokers, partitions), {});
  const std::chrono::duration<double> elapsed = clock::now() - start;
  produce_rates out;
  for (const auto& [partition, logs] : first.logs) {
    const auto before = first.size_of(partition);
    const auto after = second.size_of(partition);
    if (before && after && *after > *before)
      out[partition] = static_cast<std::int64_t>(static_cast<double>(*after - *before) / elapsed.count());
  }
  return out;
}

std::vector<std::string> throttle_warnings(net::client& client, const std::vector<partition_move>& moves,
                                           std::uint64_t bytes_per_second) {
  auto copies = moves;
  std::erase_if(copies, [](const auto& m) { return m.added().empty(); });
  if (bytes_per_second == 0 || copies.empty()) return {};
  std::vector<std::string> out;
  for (const auto& [partition, rate] : measure_produce_rates(client, partitions_of(copies))) {
    if (std::cmp_less(rate, bytes_per_second)) continue;
    out.push_back(fmt::format("the produce rate of {}:{} ({}/s) exceeds the throttle, so its move may never complete",
                              partition.first, partition.second.value(), format_bytes(static_cast<double>(rate))));
  }
  return out;
}

}  // namespace jackdaw::admin
