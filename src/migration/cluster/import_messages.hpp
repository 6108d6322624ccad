// The payloads of ImportMetadata, and the manifest.
#pragma once

#include "jackdaw/migration/import_session.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/import_directive.hpp"
#include "jackdaw/protocol/messages/import_manifest.hpp"
#include "jackdaw/protocol/messages/import_report.hpp"

namespace jackdaw::migration {

inline constexpr std::int16_t import_message_version = 0;

// import_directive::role
enum class responder_role : std::int8_t {
  controller,   // in import mode
  coordinator,  // the same; a manifest offers a snapshot
  started,      // has started normally; a manifest is committed
  rejecting,    // did not accept the report
  leaderless,   // as `started`, but it knows no quorum leader
};

inline metadata::log_position snapshot_of(const protocol::import_manifest& manifest) {
  return {raft_index{manifest.snapshot_index}, raft_term{manifest.snapshot_term}};
}

std::int64_t inventory_checksum(const node_inventory& inventory);

// Whether the coordinator compared exactly these logs with those of the other nodes.
bool is_participant(const protocol::import_manifest& manifest, const node_inventory& inventory);
// The node's logs that the coordinator has not seen, and that continue beyond the imported ones.
std::vector<std::string> logs_ahead_of(const protocol::import_manifest& manifest, const node_inventory& inventory);

// The result refers to both arguments.
protocol::import_report to_report(const import_member& member, bytes_view encoded_inventory);
result<import_member> to_member(const protocol::import_report& report);

}  // namespace jackdaw::migration
