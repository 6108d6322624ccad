#include "node_survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "../partitions/directory_listing.hpp"
#include "../switch/switch_files.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/migration/kafka_metadata.hpp"
#include "jackdaw/migration/settings_check.hpp"
#include "kafka_logs.hpp"

namespace jackdaw::migration::importing {
namespace {

constexpr std::uint64_t mebibyte = 1U << 20U;
// The first start writes checkpoints, and creates the metadata log and the internal topics.
constexpr std::uint64_t startup_bytes = 16 * mebibyte;
// Each log that the first start recovers can need a new index, producer snapshot and leader epoch checkpoint.
constexpr std::uint64_t recovery_bytes = 16U << 10U;

class node_surveyor {
 public:
  node_surveyor(const locked_node& node, const broker_config& config, node_survey& out)
      : node_(node), disk_(node.disk()), config_(config), out_(out), report_(out.report) {}

  result<void> run() {
    describe_node();
    add(check_static_settings(config_));
    if (auto read = read_metadata(); !read) return read;
    check_roles();
    check_directories();
    if (auto folded = fold_internal_logs(); !folded) return folded;
    const auto plan = plan_partition_import(disk_, node_.directories());
    if (!plan) return plan.error();
    add(plan->found);
    report_.local_partitions = plan->partitions;
    if (auto inspected = inspect_logs(); !inspected) return inspected;
    auto legacy = partitions::plan_legacy_conversion(disk_, node_.directories());
    if (!legacy) return legacy.error();
    add(legacy->found);
    out_.legacy = std::move(*legacy);
    check_empty_metadata();
    return check_space();
  }

 private:
  void add(const findings& more) {
    for (const auto& one : more) {
      const auto is_same = [&one](const finding& f) { return f.code == one.code && f.message == one.message; };
      if (std::ranges::none_of(report_.found, is_same)) report_.found.push_back(one);
    }
  }

  void block(const char* code, std::string message, std::string fix) {
    report_.found.push_back({severity::blocker, code, std::move(message), std::move(fix)});
  }

  part_info keep(part_info info, std::vector<std::byte> content) {
    info.size_bytes = content.size();
    info.crc = crc32c(content);
    out_.parts.push_back(std::move(content));
    return info;
  }

  void describe_node() {
    auto& inventory = report_.inventory;
    inventory.cluster_id = node_.meta().cluster_id;
    inventory.node = config_.node_id;
    // Kafka has assigned directory IDs since 3.7. A repeated conversion must choose the same one.
    random_source random((std::uint64_t{crc32c(as_bytes(out_.fingerprint))} << 32U) |
                         static_cast<std::uint32_t>(config_.node_id.value()));
    inventory.metadata_directory =
        node_.meta().directory_id.is_zero() ? random_uuid(random) : node_.meta().directory_id;
    inventory.is_broker = config_.is_broker;
    inventory.is_controller = config_.is_controller;
    inventory.was_clean_shutdown =
        std::ranges::all_of(config_.log_dirs, [this](const auto& path) { return is_clean(path); });
  }

  bool is_clean(const std::string& directory) const { return disk_.exists(directory + "/.kafka_cleanshutdown"); }

  // Every node needs its own copy, because it authenticates its peers with the users and ACLs in it.
  result<void> read_metadata() {
    const auto listener =
        config_.controller_listeners.empty() ? std::string() : config_.controller_listeners.front().name;
    auto read = read_kafka_metadata(disk_, node_.metadata_log(), node_.meta().cluster_id, listener);
    if (!read && read.error().code != errc::corrupt) return read.error();
    if (!read) {
      block("corrupt_metadata", read.error().detail,
            "If the other controllers have a quorum, move " + node_.metadata_log() +
                " out of the data directory and start Kafka, which copies the log again. Otherwise, restore it from a "
                "copy of the data directory");
      return {};
    }
    kafka_ = std::move(*read);
    add(kafka_.found);
    add(check_dynamic_settings(config_, *kafka_.image));
    report_.topics = static_cast<std::int64_t>(kafka_.image->topic_count());
    report_.partitions = static_cast<std::int64_t>(kafka_.image->partition_count());
    report_.acls = static_cast<std::int64_t>(kafka_.image->acls().size());
    report_.scram_credentials = static_cast<std::int64_t>(kafka_.image->credentials().size());
    report_.inventory.metadata =
        keep({"__cluster_metadata", uuid{0, 1}, partition_id{0}, kafka_.end}, encode_metadata_part(kafka_));
    return {};
  }

  // A log that was restored from another cluster has that cluster's leader epochs.
  result<void> inspect_logs() {
    auto epochs = inspect_partition_logs(disk_, node_.directories(), report_.found);
    if (!epochs) return epochs.error();
    std::erase_if(*epochs, [this](const logged_epoch& one) {
      const auto* topic = kafka_.image->find_topic(one.topic);
      return topic == nullptr || !topic->has(one.partition) ||
             one.epoch <= topic->partition(one.partition).leader_epoch;
    });
    report_.inventory.high_epochs = std::move(*epochs);
    return {};
  }

  // If this were the cluster's only copy, every partition would become an orphan.
  void check_empty_metadata() {
    const auto& part = report_.inventory.metadata;
    if (part.size_bytes == 0 || part.end.end_offset > offset{0} || report_.local_partitions == 0) return;
    block("empty_metadata", "This node has partitions, but Kafka's metadata log is empty",
          "Check metadata.log.dir. If it is correct, run Kafka on this node until it has joined its cluster");
  }

  void check_roles() {
    const char* fix = "Set process.roles as it was for Kafka";
    if (!config_.is_controller && std::ranges::count(kafka_.voters, config_.node_id, &initial_controller::id) > 0)
      block("role_mismatch", "This node is a voter, but lacks the controller role", fix);
    if (!config_.is_broker && std::ranges::binary_search(replica_hosts(*kafka_.image), config_.node_id))
      block("role_mismatch", "This node has replicas, but lacks the broker role", fix);
  }

  void check_directories() {
    const auto* registration = kafka_.image->find_broker(config_.node_id);
    if (registration == nullptr || !config_.is_broker) return;
    std::vector<std::string> missing;
    for (const auto& id : registration->directories) {
      if (std::ranges::count(node_.directory_ids(), id) == 0) missing.push_back(to_string(id));
    }
    partitions::report_paths(
        report_.found,
        {severity::blocker, "missing_directory", "Kafka used directory IDs that no entry of log.dirs has",
         "List all of this broker's directories in log.dirs. If a disk is lost, first run Kafka without it"},
        missing);
  }

  result<void> fold_internal_logs() {
    const auto logs = list_internal_logs(node_);
    if (!logs) return logs.error();
    for (const auto& directory : node_.directories()) {
      // The partition plan reports an unreadable checkpoint.
      auto loaded = log::offset_checkpoint::load(disk_, directory + "/recovery-point-offset-checkpoint", true);
      recovery_points_.push_back(loaded ? std::move(*loaded) : log::offset_checkpoint());
    }
    std::map<log::topic_partition, std::vector<internal_log>> by_partition;
    for (const auto& one : *logs) by_partition[one.tp].push_back(one);
    for (const auto& [tp, copies] : by_partition) {
      if (auto folded = fold_partition(tp, copies); !folded) return folded;
    }
    const std::string repair =
        "run Kafka until another replica leads each partition. Then stop this broker, move these "
        "partition directories out of log.dirs, and start it to replicate them again";
    partitions::report_paths(
        report_.found,
        {severity::warning, "corrupt_replica", "Replicas of internal topics are unusable",
         "The cluster imports other brokers' replicas. If none is in sync, it waits; in that case, " + repair},
        replaceable_);
    partitions::report_paths(
        report_.found,
        {severity::blocker, "corrupt_internal_topic", "The only in-sync replicas of internal topics are unusable",
         "Restore them from a copy of the data directory, or " + repair},
        irreplaceable_);
    return {};
  }

  // A future replica is complete only after the controller has assigned the partition to its directory.
  result<folded_partition> fold_current(std::vector<internal_log>& copies,
                                        const metadata::partition_state* state) const {
    const auto assigned = state != nullptr ? state->directories.of(config_.node_id) : uuid{};
    std::ranges::stable_sort(copies, {}, &internal_log::is_future);
    const auto& first = copies.front();
    if (copies.size() > 1 && !copies[1].is_future)
      return fail(errc::corrupt, first.path + " also exists as " + copies[1].path);
    if (first.is_future && (assigned.is_zero() || node_.directory_ids()[first.directory] != assigned))
      return fail(errc::corrupt, first.path + " is an incomplete future replica");
    auto folded = fold(disk_, first.tp.topic, first.path);
    const auto synced = recovery_points_[first.directory].find(first.tp);
    if (!folded || !synced || folded->end.end_offset >= synced->value) return folded;
    return fail(errc::corrupt, fmt::format("{} ends at offset {}, below its recovery point {}", first.path,
                                           folded->end.end_offset.value(), synced->value.value()));
  }

  result<void> fold_partition(const log::topic_partition& tp, std::vector<internal_log> copies) {
    const auto* topic = kafka_.image->find_topic(tp.topic);
    const auto* state = topic != nullptr && topic->has(tp.partition) ? &topic->partition(tp.partition) : nullptr;
    auto folded = fold_current(copies, state);
    const auto id = log::topic_id_of(disk_, copies.front().path).value_or(topic != nullptr ? topic->id() : uuid{});
    if (folded) {
      add(folded->found);
      report_.state += folded->counts;
      report_.inventory.state.push_back(keep({tp.topic, id, tp.partition, folded->end}, std::move(folded->part)));
      return {};
    }
    if (folded.error().code != errc::corrupt) return folded.error();
    const bool is_needed = state != nullptr && eligible_leaders(*state) == std::vector{config_.node_id};
    (is_needed ? irreplaceable_ : replaceable_).push_back(folded.error().detail);
    return {};
  }

  // Every node stores the whole cluster's state. This extrapolates it from the partitions that the node has.
  std::uint64_t cluster_state_bytes() const {
    const auto& parts = report_.inventory.state;
    auto total = report_.inventory.metadata.size_bytes;
    for (const auto& part : parts) {
      const auto* topic = kafka_.image->find_topic(part.topic);
      const auto local = std::ranges::count(parts, part.topic, &part_info::topic);
      const auto all = std::max<std::int64_t>(topic != nullptr ? topic->partition_count() : 0, local);
      total += part.size_bytes * static_cast<std::uint64_t>(all) / static_cast<std::uint64_t>(local);
    }
    return total;
  }

  result<void> check_space() {
    for (const auto& directory : node_.directories()) {
      const auto entries = disk_.list(directory);
      if (!entries) return entries.error();
      const auto legacy_bytes = partitions::legacy_bytes_on_device(disk_, out_.legacy, directory);
      if (!legacy_bytes) return legacy_bytes.error();
      auto required = startup_bytes + *legacy_bytes + (is_clean(directory) ? 0 : entries->size() * recovery_bytes);
      if (directory == node_.metadata_directory()) {
        required += 3 * cluster_state_bytes();  // the conversion, the first snapshot and its successor
        report_.required_bytes = required;
      }
      const auto available = disk_.free_bytes(directory);
      if (!available) return available.error();
      const auto reused = disk_.file_size(directory + '/' + switching::conversion_name());
      if (*available + (reused ? *reused : 0) >= required) continue;
      block("disk_space",
            fmt::format("Not enough disk space: {} has {} MiB free, but the import and the first start need {} MiB",
                        directory, *available / mebibyte, (required + mebibyte - 1) / mebibyte),
            "Free disk space, then repeat the command");
    }
    return {};
  }

  const locked_node& node_;
  log::disk& disk_;
  const broker_config& config_;
  node_survey& out_;
  import_report& report_;
  kafka_metadata kafka_;
  std::vector<log::offset_checkpoint> recovery_points_;  // by data directory
  std::vector<std::string> replaceable_;
  std::vector<std::string> irreplaceable_;
};

}  // namespace

result<node_survey> survey_node(const locked_node& node, const broker_config& config) {
  // Taken first, so that a write during the survey makes the conversion stale.
  auto fingerprint = kafka_fingerprint(node, config);
  if (!fingerprint) return fingerprint.error();
  node_survey survey{{}, std::move(*fingerprint), {}};
  if (auto surveyed = node_surveyor(node, config, survey).run(); !surveyed) return surveyed.error();
  return survey;
}

}  // namespace jackdaw::migration::importing
