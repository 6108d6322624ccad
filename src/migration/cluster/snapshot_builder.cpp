#include "snapshot_builder.hpp"

#include <fmt/format.h>

#include <set>

#include "jackdaw/base/crc32c.hpp"

namespace jackdaw::migration {

result<bool> snapshot_builder::collect(const part_source& source, const member_map& present) {
  const auto [at, is_new] = collected_.try_emplace(source);
  auto& part = at->second;
  if (is_new) part.info = *part_at(present.at(source.node)->inventory, source.index);
  if (is_new && source.node == options_.self.inventory.node) {
    auto content = parts_.read_local(part.info);
    if (!content) return content.error();
    part.content = std::move(*content);
  }
  if (part.content.size() >= part.info.size_bytes) return true;
  requested_.push_back(source);
  return false;
}

void snapshot_builder::receive(broker_id from, const protocol::import_report& report) {
  for (const auto& chunk : report.chunks) {
    const auto found = collected_.find({from, chunk.part_index});
    if (found == collected_.end()) continue;
    auto& [info, content] = found->second;
    if (chunk.position != std::ssize(content) || content.size() + chunk.content.size() > info.size_bytes) continue;
    content.insert(content.end(), chunk.content.begin(), chunk.content.end());
    if (content.size() == info.size_bytes && crc32c(content) != info.crc) content.clear();
  }
}

void snapshot_builder::add_requests(broker_id to, protocol::import_directive& directive) const {
  for (const auto& source : requested_) {
    if (source.node == to) directive.requested.push_back({source.index, std::ssize(collected_.at(source).content), {}});
  }
}

std::vector<broker_id> snapshot_builder::pending_nodes() const {
  std::set<broker_id> nodes;
  for (const auto& source : requested_) nodes.insert(source.node);
  return {nodes.begin(), nodes.end()};
}

result<void> snapshot_builder::advance(const import_roster& roster, const member_map& present) {
  if (manifest() != nullptr) return {};
  requested_.clear();
  const part_source metadata_part{roster.metadata_source, 0};
  const auto has_metadata = collect(metadata_part, present);
  if (!has_metadata) return has_metadata.error();
  if (!*has_metadata) return {};
  if (std::exchange(partitions_source_, roster.metadata_source) != roster.metadata_source) {
    auto listed = parts_.internal_partitions(collected_.at(metadata_part).content);
    if (!listed) return listed.error();
    partitions_ = std::move(*listed);
  }
  const auto selection = select_state(partitions_, present, options_.self.inventory.node);
  if (!selection.unavailable.empty()) {
    return fail(
        errc::not_found,
        fmt::format("No converted node has an in-sync copy of {}. Convert and start the brokers that do. If "
                    "they are lost, start Kafka, make sure that these partitions have leaders, and repeat the import",
                    describe_logs(selection.unavailable)));
  }
  for (const auto& source : selection.sources) {
    if (const auto collected = collect(source, present); !collected) return collected.error();
  }
  return requested_.empty() ? build(roster, present, selection) : result<void>();
}

result<void> snapshot_builder::build(const import_roster& roster, const member_map& present,
                                     const state_selection& selection) {
  const auto take = [this](const part_source& source) {
    auto part = std::move(collected_.at(source));
    const auto& info = part.info;
    manifest_.sources.push_back({info.topic_id, info.partition, info.end.epoch, info.end.end_offset, {}});
    return part;
  };
  const auto metadata_part = take({roster.metadata_source, 0});
  std::vector<collected_part> state;
  for (const auto& source : selection.sources) state.push_back(take(source));
  collected_.clear();
  std::vector<node_inventory> nodes;
  for (const auto& [id, member] : present) {
    nodes.push_back(member->inventory);
    manifest_.participants.push_back({id, inventory_checksum(member->inventory), {}});
  }
  auto cluster = parts_.assemble(metadata_part.content, std::move(state), nodes);
  if (!cluster) return cluster.error();

  std::string blockers;
  for (const auto& f : cluster->found) {
    if (f.level == severity::blocker) blockers += (blockers.empty() ? "" : " ") + describe_finding(f);
  }
  if (!blockers.empty()) return fail(errc::unsupported, blockers);

  if (auto cleared = log_.clear(); !cleared) return cleared;
  const auto position = log_.write_snapshot(log_id_, roster.voters, std::move(cluster->records));
  if (!position) return position.error();
  manifest_.cluster_id = options_.self.inventory.cluster_id;
  manifest_.log_id = log_id_;
  manifest_.snapshot_index = position->index.value();
  manifest_.snapshot_term = position->term.value();
  encoded_ = protocol::encode_message(manifest_, import_message_version);
  for (const auto& f : cluster->found) options_.warn(describe_finding(f));

  return log_.write_manifest(encoded_);
}

}  // namespace jackdaw::migration
