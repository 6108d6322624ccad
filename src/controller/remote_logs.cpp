#include "jackdaw/controller/remote_logs.hpp"

#include <set>

#include "broker_epochs.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "partition_change.hpp"

namespace jackdaw::controller {
namespace {

using remote_entry = protocol::alter_remote_logs_request::log_update;

enum class remote_action : std::int8_t {
  append = 0,
  advance_start = 1,
  spill = 2,
  mark_deleted = 3,
  mark_searched = 4,
  transfer_leader = 5
};

void set_action(remote_entry& item, remote_action action, const metadata::remote_range& range) {
  item.action = static_cast<std::int8_t>(action);
  item.base_offset = range.base;
  item.end_offset = range.end;
  item.level = range.level;
  item.root = range.root.value();
  item.upload_epoch = range.upload_epoch;
  item.last_epoch = range.last_epoch;
  item.upload_id = range.id.value();
  item.size_bytes = range.size_bytes;
  item.segment_count = range.segment_count;
  item.index_bytes = range.index_bytes;
  item.max_timestamp = range.max_timestamp.value;
  item.retention_timestamp = range.retention_timestamp.value;
}

std::optional<metadata::remote_change> change_in(const remote_entry& item) {
  const metadata::remote_range range{.base = item.base_offset,
                                     .end = item.end_offset,
                                     .level = item.level,
                                     .root = metadata::root_index{item.root},
                                     .upload_epoch = item.upload_epoch,
                                     .last_epoch = item.last_epoch,
                                     .id = metadata::upload_id{item.upload_id},
                                     .size_bytes = item.size_bytes,
                                     .segment_count = item.segment_count,
                                     .index_bytes = item.index_bytes,
                                     .max_timestamp = timestamp_ms{item.max_timestamp},
                                     .retention_timestamp = timestamp_ms{item.retention_timestamp}};
  switch (static_cast<remote_action>(item.action)) {
    case remote_action::append: return metadata::append_range{range};
    case remote_action::advance_start:
      return metadata::advance_start{range.end, range.id, range.size_bytes, range.segment_count};
    case remote_action::spill: return metadata::spill_ranges{range};
    case remote_action::mark_deleted: return metadata::mark_deleted{range.end};
    case remote_action::mark_searched: return metadata::mark_searched{item.searched_generation};
    case remote_action::transfer_leader: break;
  }
  return std::nullopt;
}

std::optional<metadata::remote_log_changed> decide_remote_entry(const metadata::image& image, broker_id sender,
                                                                const remote_entry& item) {
  const auto* state = image.find_partition(item.topic_id, item.partition_index);
  const auto change = change_in(item);
  if (state == nullptr || state->leader != sender || !change) return std::nullopt;
  const metadata::remote_generation generation{item.generation};
  return metadata::evaluate(image, {item.topic_id, item.partition_index, generation, item.leader_epoch, *change})
      .record;
}

// One component of a key, and of a path in the directory store.
bool is_valid_root(std::string_view root) {
  const auto is_allowed = [](char c) { return c > ' ' && c <= '~' && c != '/'; };
  return !root.empty() && root.size() <= 255 && root != "." && root != ".." && std::ranges::all_of(root, is_allowed);
}

std::vector<metadata::record> decide_root(const metadata::image& image,
                                          const protocol::alter_remote_logs_request& request) {
  if (!image.remote_roots().empty() && image.remote_roots().back() != request.current_root) return {};
  if (is_valid_root(request.proposed_root)) {
    const auto generation = image.remote_roots().empty() ? 0 : recovery_generation(image.position().term);
    std::vector<metadata::record> records{metadata::remote_root_added{std::string(request.proposed_root), generation}};
    // The permission was given for other roots than the one that is now inherited.
    const std::string key = "jackdaw.remote.storage.delete.inherited";
    for (const auto& [resource, configs] : image.all_configs()) {
      if (!image.remote_roots().empty() && resource.type == metadata::config_resource::broker && configs->contains(key))
        records.emplace_back(metadata::config_changed{resource.type, resource.name, key, std::nullopt});
    }
    return records;
  }
  if (request.claim_sequence != image.claim().sequence + 1) return {};
  metadata::remote_claim claim{request.claim_sequence, request.claim_token, request.broker_id,
                               request.claim_interval_ms, request.owns_inherited};
  claim.restarted_from = request.restarted_from;
  claim.since_restart_ms = request.since_restart_ms;
  claim.restart_token = request.restart_token;
  for (const auto& [id, broker] : image.brokers())
    std::ranges::copy(metadata::address_digests(*broker), std::back_inserter(claim.addresses));
  return {std::move(claim)};
}

}  // namespace

remote_entry to_request_entry(const metadata::remote_update& update) {
  remote_entry item;
  item.topic_id = update.topic;
  item.partition_index = update.partition;
  item.generation = update.generation.value();
  item.leader_epoch = update.epoch;
  if (const auto* append = std::get_if<metadata::append_range>(&update.change)) {
    set_action(item, remote_action::append, append->range);
  } else if (const auto* advance = std::get_if<metadata::advance_start>(&update.change)) {
    set_action(item, remote_action::advance_start,
               {.base = offset{0},
                .end = advance->start,
                .id = advance->counted_manifest,
                .size_bytes = advance->expired_bytes,
                .segment_count = advance->expired_segments});
  } else if (const auto* spill = std::get_if<metadata::spill_ranges>(&update.change)) {
    set_action(item, remote_action::spill, spill->manifest);
  } else if (const auto* searched = std::get_if<metadata::mark_searched>(&update.change)) {
    item.action = static_cast<std::int8_t>(remote_action::mark_searched);
    item.searched_generation = searched->recovery_generation;
  } else {
    set_action(item, remote_action::mark_deleted,
               {offset{0}, std::get<metadata::mark_deleted>(update.change).deleted_to});
  }
  return item;
}

remote_entry to_transfer_entry(const leader_transfer& transfer) {
  remote_entry item;
  item.topic_id = transfer.topic;
  item.partition_index = transfer.partition;
  item.leader_epoch = transfer.epoch;
  item.action = static_cast<std::int8_t>(remote_action::transfer_leader);
  item.successor_id = transfer.successor;
  return item;
}

std::vector<metadata::record> transfer_leaders(const metadata::image& image,
                                               const protocol::alter_remote_logs_request& request,
                                               const broker_config& config) {
  std::vector<metadata::record> records;
  std::optional<cluster_rules> rules;
  std::set<std::pair<uuid, partition_id>> seen;
  for (const auto& item : request.updates) {
    if (static_cast<remote_action>(item.action) != remote_action::transfer_leader) continue;
    if (!image.is_tiered(item.topic_id)) continue;
    const auto* state = image.find_partition(item.topic_id, item.partition_index);
    if (state == nullptr || state->is_unallocated || state->leader != request.broker_id ||
        state->leader_epoch != item.leader_epoch || !seen.emplace(item.topic_id, item.partition_index).second)
      continue;
    if (!rules) rules.emplace(image, config);
    auto wanted = *state;
    wanted.leader = item.successor_id;
    if (!state->isr.contains(wanted.leader) || !rules->can_serve(*state, wanted.leader) ||
        rules->must_keep_leader(item.topic_id, *state))
      continue;
    if (auto next = next_state(*rules, *image.find_topic(item.topic_id), *state, std::move(wanted)))
      records.emplace_back(metadata::partition_changed{item.topic_id, item.partition_index, std::move(*next)});
  }
  return records;
}

decision<altered_remote_logs> alter_remote_logs(const metadata::image& image,
                                                const protocol::alter_remote_logs_request& request) {
  decision<altered_remote_logs> out;
  out.reply.outcome = check_epoch(image.find_broker(request.broker_id), request.broker_id, request.broker_epoch);
  if (!out.reply.outcome.ok()) return out;
  // Later entries can depend on earlier ones. A record that failed to apply would stop every node.
  metadata::image_builder trial(std::make_shared<const metadata::image>(image));
  const auto add = [&](metadata::record r) {
    if (trial.apply(r)) out.records.push_back(std::move(r));
  };
  for (auto& r : decide_root(image, request)) add(std::move(r));
  for (const auto& item : request.completed_tails) {
    if (image.restored_tails().find(std::pair(item.topic_id, item.partition_index)) != nullptr)
      add(metadata::restored_tail_changed{item.topic_id, item.partition_index});
  }
  for (const auto& item : request.updates) {
    if (auto change = decide_remote_entry(trial.current(), request.broker_id, item)) add(std::move(*change));
  }
  for (const auto& item : request.completed_deletions) {
    const metadata::remote_deletion deletion{item.topic_id, metadata::remote_generation{item.generation}};
    if (const auto* name = trial.current().remote_deletions().find(deletion))
      add(metadata::remote_deletion_changed{deletion.topic, deletion.generation, *name, false});
  }
  return out;
}

}  // namespace jackdaw::controller
