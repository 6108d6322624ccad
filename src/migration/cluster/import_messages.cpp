#include "import_messages.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/crc32c.hpp"
#include "selection.hpp"

namespace jackdaw::migration {

// Covers only the log ends, so that a repeated conversion of the same logs has the same checksum.
std::int64_t inventory_checksum(const node_inventory& inventory) {
  std::string text = to_string(inventory.metadata_directory);
  for (std::int32_t i = 0; const auto* part = part_at(inventory, i); ++i) {
    text += fmt::format(" {} {} {} {}", to_string(part->topic_id), part->partition.value(), part->end.epoch.value(),
                        part->end.end_offset.value());
  }
  return crc32c(as_bytes(text));
}

bool is_participant(const protocol::import_manifest& manifest, const node_inventory& inventory) {
  return std::ranges::any_of(manifest.participants, [&inventory](const auto& p) {
    return p.node_id == inventory.node && p.inventory_crc == inventory_checksum(inventory);
  });
}

std::vector<std::string> logs_ahead_of(const protocol::import_manifest& manifest, const node_inventory& inventory) {
  std::vector<std::string> ahead;
  if (is_participant(manifest, inventory)) return ahead;
  for (std::int32_t i = 0; const auto* part = part_at(inventory, i); ++i) {
    const bool is_ahead = std::ranges::any_of(manifest.sources, [part](const auto& s) {
      return s.topic_id == part->topic_id && s.partition_index == part->partition &&
             part->end > log_end{s.epoch, s.end_offset};
    });
    if (is_ahead) ahead.push_back(fmt::format("{}-{}", part->topic, part->partition.value()));
  }
  return ahead;
}

protocol::import_report to_report(const import_member& member, bytes_view encoded_inventory) {
  protocol::import_report report;
  report.inventory = encoded_inventory;
  report.host = member.controller_address.host;
  report.port = member.controller_address.port;
  for (const auto& v : member.voters) report.voters.push_back({v.id, v.directory, v.at.host, v.at.port, {}});
  report.replica_hosts.assign(member.replica_hosts.begin(), member.replica_hosts.end());
  return report;
}

result<import_member> to_member(const protocol::import_report& report) {
  auto inventory = decode_inventory(report.inventory);
  if (!inventory) return inventory.error();
  import_member member{std::move(*inventory), {std::string(report.host), report.port}, {}, {}};
  for (const auto& v : report.voters)
    member.voters.push_back({v.node_id, {std::string(v.host), v.port}, v.directory_id});
  member.replica_hosts.assign(report.replica_hosts.begin(), report.replica_hosts.end());
  return member;
}

result<std::vector<std::byte>> describe_completed_import(broker_id self, bool has_leader, staged_log& log) {
  const auto manifest = log.read_manifest();
  if (!manifest) return manifest.error();
  protocol::import_directive directive;
  directive.node_id = self;
  directive.role = static_cast<std::int8_t>(has_leader ? responder_role::started : responder_role::leaderless);
  directive.manifest = *manifest;
  return protocol::encode_message(directive, import_message_version);
}

}  // namespace jackdaw::migration
