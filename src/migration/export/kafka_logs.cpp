#include "kafka_logs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/migration/log_scan.hpp"

namespace jackdaw::migration::exporting {
namespace {

using batch_sink = std::function<result<void>(bytes_view)>;

// A replica stays in its directory, and new ones are spread over log.dirs.
std::size_t directory_for(const locked_node& node, const broker_config& config, const log::topic_partition& tp) {
  const auto count = std::min(config.log_dirs.size(), node.directories().size());
  for (std::size_t i = 0; i < count; ++i) {
    if (node.disk().exists(node.directories()[i] + '/' + log::directory_name(tp))) return i;
  }
  return static_cast<std::size_t>(tp.partition.value()) % count;
}

// partition_log also writes the indexes, leader epochs and producer state, which Kafka trusts after a clean shutdown.
result<void> write_log(log::disk& d, const std::string& path, const uuid& topic, timestamp_ms now,
                       const std::function<result<offset>(const batch_sink&)>& produce) {
  log::open_options how;
  how.directory = path;
  how.topic_id = topic;
  how.config = std::make_shared<const log::log_config>();
  how.now = now;
  const auto opened = log::partition_log::open(d, how);
  if (!opened) return opened.error();
  log::append_scratch scratch;
  const auto end = produce([&](bytes_view batch) -> result<void> {
    std::vector<std::byte> bytes(batch.begin(), batch.end());
    const auto outcome = (*opened)->append(bytes, {leader_epoch{}, now, log::append_origin::replication}, scratch);
    if (outcome.ok()) return {};
    return fail(outcome.storage, fmt::format("Failed to write {}: {}", path, outcome.message));
  });
  return end ? (*opened)->close(true) : result<void>(end.error());
}

// Kafka reads this version with either kind of quorum.
std::string quorum_state(leader_epoch epoch) {
  return fmt::format(R"({{"leaderId":-1,"leaderEpoch":{},"votedId":-1,"votedDirectoryId":"{}","data_version":1}})",
                     epoch.value(), to_string(uuid{}));
}

result<void> stage_metadata(const locked_node& node, const kafka_logs& logs, const export_plan& plan,
                            timestamp_ms now) {
  auto& d = node.disk();
  const auto path = staging_directory(node.metadata_directory()) + '/' + metadata_log_name;
  auto written = write_log(d, path, uuid{0, 1}, now, [&](const batch_sink& write) -> result<offset> {
    if (!plan.metadata_epoch) return offset{0};
    return write_metadata_batches(logs.metadata, logs.quorum, *plan.metadata_epoch, now, write);
  });
  if (written && plan.metadata_epoch && logs.quorum.is_dynamic)
    written = log::replace_file(d, fmt::format("{}/{}", path, bootstrap_snapshot_name),
                                bootstrap_snapshot(logs.quorum, now), false);
  if (!written) return written;
  return log::replace_file(d, path + "/quorum-state", as_bytes(quorum_state(plan.quorum_epoch)), false);
}

void add_checkpoint_entries(directory_changes& changes, const std::string& name,
                            const log::offset_checkpoint::table& entries) {
  if (entries.empty()) return;
  auto added = log::offset_checkpoint::file_content(entries);
  const auto file = std::ranges::find(changes.written, name, &directory_changes::new_file::name);
  if (file == changes.written.end()) return changes.written.push_back({name, std::move(added)});
  const auto lines_of = [](const std::string& content) { return content.substr(content.find('\n', 2) + 1); };
  const auto lines = lines_of(file->content) + lines_of(added);
  file->content = fmt::format("0\n{}\n{}", std::ranges::count(lines, '\n'), lines);
}

result<void> replace_internal_logs(log::disk& d, const log::offset_checkpoint::table& ends,
                                   directory_changes& changes) {
  const auto entries = d.list(changes.directory);
  if (!entries) return entries.error();
  for (const auto& entry : *entries) {
    const auto tp = log::parse_directory_name(entry.name);
    if (tp && coordinator::find_state_topic(tp->topic) && !ends.contains(*tp)) changes.retired.push_back(entry.name);
  }
  changes.retired.emplace_back(initial_controllers_file.substr(1));
  add_checkpoint_entries(changes, "recovery-point-offset-checkpoint", ends);
  // A coordinator serves the state at the high watermark, which does not advance until the followers are in sync.
  add_checkpoint_entries(changes, "replication-offset-checkpoint", ends);
  return {};
}

}  // namespace

kafka_logs convert_logs(const locked_node& node, const export_source& from, const export_plan& plan,
                        std::optional<std::int16_t> metadata_version) {
  const auto& config = from.config;
  kafka_logs out;
  metadata_export_options options;
  options.metadata_version = metadata_version;
  out.metadata = export_metadata(*plan.image, options);
  out.found = out.metadata.found;
  if (!plan.metadata_epoch) out.metadata.values.clear();
  out.quorum.voters = from.copy().voters;
  out.quorum.is_dynamic = config.controller_quorum_voters.empty();
  if (!config.controller_listeners.empty()) out.quorum.listener = config.controller_listeners.front().name;
  for (const auto which : coordinator::state_topics) {
    const auto* topic = plan.image->find_topic(name_of(which));
    if (topic == nullptr) continue;
    auto state = export_state(which, {from.copy().groups, *plan.image});
    out.found.insert(out.found.end(), state.found.begin(), state.found.end());
    for (std::size_t i = 0; config.is_broker && i < state.partitions.size(); ++i) {
      const log::topic_partition tp{topic->name(), partition_id{static_cast<std::int32_t>(i)}};
      if (topic->partition(tp.partition).replicas.contains(config.node_id))
        out.internal.push_back({tp, topic->id(), directory_for(node, config, tp), std::move(state.partitions[i])});
    }
  }
  return out;
}

std::vector<std::uint64_t> space_needed(const locked_node& node, const kafka_logs& logs) {
  constexpr std::uint64_t per_directory = 1U << 20U;
  constexpr std::uint64_t per_log = 32U << 10U;
  constexpr std::uint64_t per_record = 16;
  const auto& paths = node.directories();
  std::vector<std::uint64_t> bytes(paths.size(), per_directory);
  const auto of_metadata =
      static_cast<std::size_t>(std::ranges::find(paths, node.metadata_directory()) - paths.begin());
  for (const auto& value : logs.metadata.values) bytes.at(of_metadata) += value.size() + per_record;
  for (const auto& one : logs.internal) {
    bytes[one.directory] += per_log;
    for (const auto& r : one.records) bytes[one.directory] += r.key.size() + r.value.size() + per_record;
  }
  return bytes;
}

result<void> stage_logs(const locked_node& node, const kafka_logs& logs, const export_plan& plan, timestamp_ms now,
                        std::vector<directory_changes>& changes) {
  if (auto staged = stage_metadata(node, logs, plan, now); !staged) return staged;
  std::vector<result<void>> outcomes(logs.internal.size());
  node.disk().do_together(outcomes.size(), [&](std::size_t i) {
    const auto& one = logs.internal[i];
    const auto path = staging_directory(node.directories()[one.directory]) + '/' + log::directory_name(one.tp);
    outcomes[i] = write_log(node.disk(), path, one.topic_id, now, [&](const batch_sink& write) {
      return write_state_batches(one.records, plan.state_epoch, now, write);
    });
  });
  for (const auto& outcome : outcomes) {
    if (!outcome) return outcome;
  }
  std::vector<log::offset_checkpoint::table> ends(changes.size());
  for (const auto& one : logs.internal) ends[one.directory][one.tp] = {offset{std::ssize(one.records)}};
  for (std::size_t i = 0; i < changes.size(); ++i) {
    if (auto replaced = replace_internal_logs(node.disk(), ends[i], changes[i]); !replaced) return replaced;
  }
  return {};
}

result<bool> has_kafka_run(const locked_node& node) {
  const auto entries = node.disk().list(node.metadata_log());
  if (!entries) return entries.error();
  for (const auto& entry : *entries) {
    if (entry.name.ends_with(".checkpoint") && entry.name != bootstrap_snapshot_name) return true;
  }
  const auto end = find_log_end(node.disk(), node.metadata_log());
  if (!end) return end.error();
  return is_elected_epoch(end->epoch);
}

}  // namespace jackdaw::migration::exporting
