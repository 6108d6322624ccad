#include "jackdaw/controller/disk_samples.hpp"

#include <algorithm>

#include "jackdaw/metadata/partition_visits.hpp"
#include "jackdaw/placement/volumes.hpp"
#include "jackdaw/protocol/block_device_tag.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"
#include "partition_steps.hpp"

namespace jackdaw::controller {
namespace {

// Some file systems report a practically unlimited capacity, and sums of sizes must not overflow.
std::int64_t bounded_size(std::int64_t bytes) { return std::clamp<std::int64_t>(bytes, 0, std::int64_t{1} << 52); }

std::int64_t replica_bytes_on_volume(const broker_sample& sample, const jackdaw::placement::plan_directory& d) {
  std::int64_t bytes = 0;
  for (const auto& other : sample.directories) {
    if (&other != &d && (d.volume.empty() || other.volume != d.volume)) continue;
    for (const auto& [name, log] : sample.logs) {
      if (log.directory == other.path) bytes = bounded_size(bytes + log.bytes.value_or(0));
    }
  }
  return bytes;
}

}  // namespace

broker_epoch_map active_broker_epochs(const metadata::image& image) {
  broker_epoch_map epochs;
  for (const auto& [id, broker] : image.brokers()) {
    if (is_active(image, id)) epochs.emplace(id, image.find_broker(id)->epoch);
  }
  return epochs;
}

broker_sample sample_of(broker_id broker, const protocol::describe_log_dirs_response& response) {
  broker_sample sample;
  for (const auto& reported : response.results) {
    jackdaw::placement::plan_directory directory{std::string(reported.log_dir)};
    directory.is_offline = reported.error_code != protocol::error_code::none;
    if (!directory.is_offline && reported.total_bytes > 0 && reported.usable_bytes >= 0) {
      directory.capacity_bytes = bounded_size(reported.total_bytes);
      directory.free_bytes = bounded_size(std::min(reported.usable_bytes, reported.total_bytes));
      directory.volume = jackdaw::placement::infer_volume(broker, sample.directories, directory,
                                                          protocol::block_device_in(reported.unknown_tags));
    }
    for (const auto& topic : reported.topics) {
      for (const auto& p : topic.partitions) {
        auto& entry = sample.logs[{std::string(topic.name), p.partition_index}];
        entry.broker = broker;
        (p.is_future_key ? entry.future_directory : entry.directory) = directory.path;
        if (p.is_future_key) entry.future_bytes = bounded_size(p.partition_size);
        if (!p.is_future_key && p.partition_size >= 0) entry.bytes = bounded_size(p.partition_size);
      }
    }
    sample.directories.push_back(std::move(directory));
  }
  return sample;
}

bool is_usage_above(const jackdaw::placement::plan_directory& directory, std::int32_t percent) {
  if (!directory.capacity_bytes || !directory.free_bytes) return false;
  return (*directory.capacity_bytes - *directory.free_bytes) * 100 > *directory.capacity_bytes * percent;
}

const jackdaw::placement::plan_log* disk_samples::find_log(broker_id broker, const partition_name& name) const {
  const auto sample = brokers.find(broker);
  if (sample == brokers.end()) return nullptr;
  const auto found = sample->second.logs.find(name);
  return found == sample->second.logs.end() ? nullptr : &found->second;
}

const jackdaw::placement::plan_directory* disk_samples::find_directory(broker_id broker,
                                                                       const std::string& path) const {
  const auto sample = brokers.find(broker);
  if (sample == brokers.end()) return nullptr;
  const auto found = std::ranges::find(sample->second.directories, path, &jackdaw::placement::plan_directory::path);
  return found == sample->second.directories.end() ? nullptr : &*found;
}

std::int64_t disk_samples::largest_replica(const partition_name& name, const metadata::broker_list& replicas) const {
  std::int64_t largest = 0;
  for (const broker_id id : replicas) {
    if (const auto* found = find_log(id, name)) largest = std::max(largest, found->bytes.value_or(0));
  }
  return largest;
}

std::optional<std::int64_t> spare_bytes(const metadata::image& image, const disk_samples& samples, broker_id broker,
                                        std::int32_t percent) {
  const auto sample = samples.brokers.find(broker);
  if (sample == samples.brokers.end()) return std::nullopt;
  std::optional<std::int64_t> spare;
  for (const auto& d : sample->second.directories) {
    if (!d.capacity_bytes || !d.free_bytes) continue;
    const std::int64_t used = *d.capacity_bytes - *d.free_bytes;
    const auto other_files = static_cast<double>(used - replica_bytes_on_volume(sample->second, d));
    const auto limit = jackdaw::placement::usage_limit(static_cast<double>(*d.capacity_bytes), other_files, percent);
    const std::int64_t bytes = static_cast<std::int64_t>(limit) - used;
    spare = std::min(spare.value_or(bytes), bytes);
  }
  if (!spare) return spare;
  metadata::visit_partitions(image, [&](const metadata::topic& topic, partition_id p, const auto& state) {
    if (!state.replicas.contains(broker)) return;
    const partition_name name{topic.name(), p};
    *spare -= samples.largest_replica(name, state.replicas) - samples.largest_replica(name, {broker});
  });
  return spare;
}

}  // namespace jackdaw::controller
