#include "jackdaw/broker/offline_metadata.hpp"

#include <fmt/format.h>

#include <limits>
#include <set>

#include "commit_mark.hpp"
#include "jackdaw/coordinator/views/state_records.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/metadata/format_version.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/migration/log_scan.hpp"
#include "jackdaw/raft/wire.hpp"
#include "jackdaw/registry/topic_view.hpp"
#include "raft_snapshot.hpp"
#include "synced_mark.hpp"
#include "vote_file.hpp"

namespace jackdaw::broker {
namespace {

constexpr raft_index whole_log{std::numeric_limits<std::int64_t>::max()};

// Applies the entries after a snapshot, up to a limit.
class offline_replay {
 public:
  offline_replay(loaded_snapshot start, raft_index limit)
      : builder_(start.image),
        parts_(std::move(start.parts)),
        info_(std::move(start.info)),
        limit_(limit),
        end_(info_.position.index) {}

  result<void> add(const protocol::batch_view& batch, const protocol::record_view& record) {
    const raft::log_position at{raft_index{batch.base_offset().value() + 1}, raft_term{batch.leader_epoch().value()}};
    // A node that stops while it installs a snapshot still has the log that the snapshot replaces.
    if (at.index == info_.position.index && at != info_.position) is_replaced_ = true;
    if (is_replaced_ || at.index <= end_) return {};
    if (at.index != end_ + 1) return fail(errc::corrupt, fmt::format("entry {} is missing", end_.value() + 1));
    end_ = at.index;
    if (at.index > limit_) return {};
    if (!record.key || record.key->size() != 1 || !record.value) return fail(errc::corrupt, "not a Raft entry");
    info_.position = at;
    switch (static_cast<raft::entry_kind>(record.key->front())) {
      case raft::entry_kind::no_op: return {};
      case raft::entry_kind::data: return add_payload(*record.value);
      case raft::entry_kind::voters: {
        auto decoded = raft::decode_voters(*record.value);
        if (!decoded) return decoded.error();
        info_.voters = std::move(*decoded);
        return {};
      }
    }
    return fail(errc::unsupported, "unknown entry type; use the version of Jackdaw that wrote it");
  }

  bool reaches(raft_index index) const noexcept { return is_replaced_ || end_ >= index; }

  migration::stored_cluster finish() {
    migration::stored_cluster out;
    out.copy.image = builder_.finish({info_.position.index, info_.position.term}).after;
    out.copy.groups = std::move(parts_.groups);
    out.copy.has_schemas = registry::has_records(parts_.schemas);
    out.copy.log_id = info_.voters.log;
    for (const auto& v : info_.voters.voters) out.copy.voters.push_back({v.id, {v.host, v.port}, v.directory});
    out.settled_brokers.assign(settled_.begin(), settled_.end());
    out.ineligible_brokers.assign(ineligible_.begin(), ineligible_.end());
    return out;
  }

 private:
  result<void> add_payload(bytes_view payload) {
    if (payload.empty()) return {};
    const auto records = metadata::decode(payload);
    if (!records) return records.error();
    const auto before = settled_.empty() ? std::nullopt : std::optional(internal_assignments());
    for (const auto& r : *records) {
      track_settled(r);
      if (parts_.replay_committed(r)) continue;
      if (auto applied = builder_.apply(r); !applied) return applied;
    }
    if (before && *before != internal_assignments()) settled_.clear();
    return {};
  }

  // Record types that are not listed here count as changes, so that a new type is safe by default.
  void track_settled(const metadata::record& r) {
    const auto& image = builder_.current();
    if (const auto* change = std::get_if<metadata::broker_changed>(&r)) {
      const auto* before = image.find_broker(change->id);
      if (!change->shutting_down || change->unreachable) {
        settled_.erase(change->id);
      } else if (before != nullptr && (!before->shutting_down || before->unreachable)) {
        // The last broker's own export succeeds without this record, so it proves nothing about that broker.
        const bool is_eligible = (change->has_full_copy || metadata::is_below_level_4(image)) &&
                                 !migration::is_last_active_broker(image, change->id);
        (is_eligible ? settled_ : ineligible_).insert(change->id);
        (is_eligible ? ineligible_ : settled_).erase(change->id);
      }
    } else if (!std::holds_alternative<metadata::partition_changed>(r) &&
               !std::holds_alternative<metadata::partitions_stored>(r) &&
               !std::holds_alternative<metadata::cluster_created>(r) &&
               !std::holds_alternative<metadata::remote_log_changed>(r)) {
      settled_.clear();
    }
  }

  std::vector<metadata::broker_list> internal_assignments() const {
    std::vector<metadata::broker_list> all;
    for (const auto which : coordinator::state_topics) {
      const auto* topic = builder_.current().find_topic(coordinator::name_of(which));
      for (std::int32_t p = 0; topic != nullptr && p < topic->partition_count(); ++p)
        all.push_back(topic->partition(partition_id{p}).replicas);
    }
    return all;
  }

  metadata::image_builder builder_;
  state_parts parts_;
  raft::snapshot_info info_;
  raft_index limit_;
  raft_index end_;
  bool is_replaced_ = false;
  std::set<broker_id> settled_;
  std::set<broker_id> ineligible_;
};

result<migration::stored_cluster> replay_offline(log::disk& d, const std::string& directory, raft_index limit,
                                                 bool is_partial) {
  auto snapshot = load_newest_snapshot(d, directory);
  if (!snapshot) return snapshot.error();
  if (!*snapshot) snapshot->emplace().image = metadata::image::empty();
  if (is_partial) (*snapshot)->parts.groups = (*snapshot)->parts.groups.partial_copy();
  const auto first = (*snapshot)->info.position.index;
  offline_replay replay(std::move(**snapshot), limit);
  const auto scanned = migration::scan_log(
      d, directory, offset{std::max<std::int64_t>(first.value() - 1, 0)},
      [&replay](const protocol::batch_view& b, const protocol::record_view& r) { return replay.add(b, r); });
  if (!scanned) return scanned.error();
  synced_mark synced(d, directory);
  synced.load();
  if (!replay.reaches(synced.at()))
    return fail(errc::corrupt, fmt::format("{} has lost entries: {} were durable", directory, synced.at().value()));
  auto out = replay.finish();
  out.committed = first;
  return out;
}

// A node with a replaced disk has a voter's ID, but not the entries that the voter acknowledged.
result<bool> holds_voter_log(log::disk& d, const broker_config& config, const result<stored_vote>& vote,
                             const std::vector<initial_controller>& voters) {
  const auto self = std::ranges::find(voters, config.node_id, &initial_controller::id);
  if (self == voters.end()) return false;
  if (voters.size() == 1) return true;
  if (!vote) return vote.error();
  if (!vote->own_directory.is_zero()) return vote->own_directory == self->directory;
  const auto text = log::read_whole(d, config.metadata_log_dir + "/meta.properties");
  if (!text) return text.error();
  const auto meta = log::meta_properties::decode(as_text(*text));
  if (!meta) return meta.error();
  return self->directory.is_zero() || self->directory == meta->directory_id;
}

}  // namespace

result<migration::stored_cluster> read_stored_cluster(log::disk& d, const broker_config& config,
                                                      const std::string& log_directory) {
  const auto committed = commit_mark(d, log_directory).load(whole_log);
  if (!committed) return committed.error();
  const auto vote = read_vote(d, log_directory);
  const bool is_partial = vote && vote->state.is_partial;
  const bool may_be_voter = config.is_controller && !is_partial;
  auto stored = replay_offline(d, log_directory, may_be_voter ? whole_log : *committed, is_partial);
  if (stored && may_be_voter) {
    const auto is_voter = holds_voter_log(d, config, vote, stored->copy.voters);
    if (!is_voter) return is_voter.error();
    stored->is_voter = *is_voter;
    if (!*is_voter) stored = replay_offline(d, log_directory, *committed, is_partial);
  }
  if (!stored) return stored;
  // Without the file, only a sole voter is known to have a full copy.
  if (!vote && !stored->is_voter) return vote.error();
  stored->committed = std::max(stored->committed, *committed);
  return stored;
}

}  // namespace jackdaw::broker
