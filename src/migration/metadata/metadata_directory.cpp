// Reads the newest snapshot of a metadata directory, and the log after it.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "jackdaw/controller/features.hpp"
#include "jackdaw/migration/kafka_metadata.hpp"
#include "jackdaw/migration/log_scan.hpp"
#include "jackdaw/migration/metadata_export.hpp"
#include "jackdaw/protocol/messages/k_raft_version_record.hpp"
#include "jackdaw/protocol/messages/voters_record.hpp"
#include "metadata/conversion.hpp"
#include "metadata/kafka_format.hpp"

namespace jackdaw::migration {
namespace kraft {
namespace {

constexpr problem unknown_record{
    severity::blocker, "unknown_record", "The metadata log has a record that Jackdaw does not support",
    "Use a newer Jackdaw release. This one imports the metadata of Apache Kafka 3.3 to 4.4."};

std::string snapshot_name(const log_end& id) {
  return fmt::format("{:020}-{:010}.checkpoint", id.end_offset.value(), id.epoch.value());
}

// The default log_end if there is none, or only the bootstrap snapshot.
result<log_end> newest_snapshot(log::disk& disk, const std::string& directory) {
  const auto entries = disk.list(directory);
  if (!entries) return entries.error();
  log_end newest;
  for (const auto& entry : *entries) {
    if (entry.name.size() != bootstrap_snapshot_name.size()) continue;
    std::int64_t end = 0;
    std::int32_t epoch = 0;
    const char* name = entry.name.data();
    std::from_chars(name, name + 20, end);
    std::from_chars(name + 21, name + 31, epoch);
    const log_end id{leader_epoch{epoch}, offset{end}};
    if (end > 0 && entry.name == snapshot_name(id)) newest = std::max(newest, id);
  }
  return newest;
}

class directory_reader {
 public:
  directory_reader(log::disk& disk, const std::string& directory, std::string_view listener)
      : disk_(disk), directory_(directory), listener_(listener) {}

  result<kafka_metadata> read(const std::string& cluster_id) {
    finding_tally found;
    const auto replayed = replay_all();
    if (!unsupported_.empty()) {
      unknown_record.report(found, unsupported_);
    } else if (!replayed) {
      return replayed.error();
    } else {
      auto& state = replayer_.state();
      state.rest.apply(metadata::feature_level_set{std::string(controller::voters_feature), out_.kraft_version})
          .value();
      auto image = import_image(state, cluster_id, found);
      if (!image) return fail(errc::corrupt, "Corrupt Kafka metadata in " + directory_ + ": " + image.error().detail);
      out_.image = std::move(*image);
    }
    out_.found = found.summary();
    return std::move(out_);
  }

 private:
  enum class records { all, control_only, data_only };

  result<void> replay_all() {
    const auto snapshot = newest_snapshot(disk_, directory_);
    if (!snapshot) return snapshot.error();
    const auto end = find_metadata_end(disk_, directory_);
    if (!end) return end.error();
    out_.end = *end;
    const auto bootstrap = directory_ + "/" + std::string(bootstrap_snapshot_name);
    result<void> outcome;
    if (*snapshot != log_end{}) {
      outcome = read_snapshot(directory_ + "/" + snapshot_name(*snapshot), records::all);
    } else if (disk_.exists(bootstrap)) {
      outcome = read_snapshot(bootstrap, records::control_only);
    }
    if (outcome && *end > *snapshot) outcome = read_log(snapshot->end_offset);
    // Nodes can be formatted with different users and features. Only those that the first controller copied into the
    // log apply, unless the cluster has never started.
    for (const auto& path : {bootstrap, directory_.substr(0, directory_.rfind('/')) + "/bootstrap.checkpoint"}) {
      const auto& state = replayer_.state();
      const bool is_empty = state.rest.current().features().empty() && state.brokers.empty() && state.topics.empty();
      if (outcome && is_empty && disk_.exists(path)) outcome = read_snapshot(path, records::data_only);
    }
    return outcome;
  }

  result<void> read_snapshot(const std::string& path, records which) {
    bool ends_with_footer = false;
    auto scanned =
        scan_file(disk_, path, [&](const protocol::batch_view& batch, const protocol::record_view& r) -> result<void> {
          ends_with_footer = batch.is_control() && is_footer(r);
          if (which == (batch.is_control() ? records::data_only : records::control_only)) return {};
          return visit(batch, r);
        });
    if (!scanned || ends_with_footer) return scanned;
    return fail(errc::corrupt, "Truncated Kafka metadata snapshot " + path + ". Restore it from another node.");
  }

  static bool is_footer(const protocol::record_view& r) {
    const auto key = protocol::parse_control_key(r);
    return key && static_cast<protocol::control_type>(key->type) == protocol::control_type::snapshot_footer;
  }

  result<void> read_log(offset from) {
    auto next = from;
    const auto missing = [&] {
      return fail(errc::corrupt,
                  fmt::format("No snapshot or segment in {} has offset {}. Restore the metadata log from another node.",
                              directory_, next.value()));
    };
    const auto scanned =
        scan_log(disk_, directory_, from,
                 [&](const protocol::batch_view& batch, const protocol::record_view& r) -> result<void> {
                   if (r.offset != next) return missing();
                   ++next;
                   return visit(batch, r);
                 });
    if (!scanned) return scanned.error();
    if (next != scanned->end.end_offset) return missing();
    return {};
  }

  result<void> visit(const protocol::batch_view& batch, const protocol::record_view& r) {
    if (!r.value || r.key.has_value() != batch.is_control()) return fail(errc::corrupt, "not a Kafka metadata record");
    auto applied = batch.is_control() ? apply_control(r, *r.value) : replayer_.apply(*r.value);
    if (!applied && applied.error().code == errc::unsupported) unsupported_ = applied.error().detail;
    return applied;
  }

  result<void> apply_control(const protocol::record_view& r, bytes_view value) {
    using enum protocol::control_type;
    const auto key = protocol::parse_control_key(r);
    if (!key) return key.error();
    const auto type = static_cast<protocol::control_type>(key->type);
    if (type == leader_change || type == snapshot_header || type == snapshot_footer) return {};
    if (type == kraft_voters) return set_voters(value);
    if (type != kraft_version) return fail(errc::unsupported, fmt::format("control record type {}", key->type));
    const auto message = decode_versioned<protocol::k_raft_version_record>(value);
    if (!message) return message.error();
    out_.kraft_version = message->k_raft_version;
    return {};
  }

  result<void> set_voters(bytes_view value) {
    const auto message = decode_versioned<protocol::voters_record>(value);
    if (!message) return message.error();
    out_.voters.clear();
    for (const auto& v : message->voters) {
      if (v.endpoints.empty()) return fail(errc::corrupt, fmt::format("voter {} has no endpoint", v.voter_id.value()));
      auto at = std::ranges::find(v.endpoints, listener_, &protocol::voters_record::endpoint::name);
      if (at == v.endpoints.end()) at = v.endpoints.begin();
      out_.voters.push_back({v.voter_id, {std::string(at->host), at->port}, v.voter_directory_id});
    }
    return {};
  }

  log::disk& disk_;
  const std::string& directory_;
  std::string_view listener_;
  replayer replayer_;
  std::string unsupported_;  // the record at which the replay stopped
  kafka_metadata out_;
};

}  // namespace
}  // namespace kraft

result<log_end> find_metadata_end(log::disk& disk, const std::string& directory) {
  const auto snapshot = kraft::newest_snapshot(disk, directory);
  if (!snapshot) return snapshot.error();
  const auto end = find_log_end(disk, directory);
  if (!end) return end.error();
  // A follower that has fetched a snapshot can stop before it truncates its older log.
  return std::max(*snapshot, *end);
}

result<kafka_metadata> read_kafka_metadata(log::disk& disk, const std::string& directory, const std::string& cluster_id,
                                           std::string_view controller_listener) {
  return kraft::directory_reader(disk, directory, controller_listener).read(cluster_id);
}

}  // namespace jackdaw::migration
