// A source cluster's brokers and topics, from its Metadata responses.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "jackdaw/link/settings.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"

namespace jackdaw::link {

struct source_partition {
  broker_id leader;
  leader_epoch epoch;
};

struct source_topic {
  protocol::error_code error = protocol::error_code::none;
  uuid id;  // zero if the source has no topic IDs
  std::int16_t replication_factor = -1;
  std::vector<source_partition> partitions;
  bool mirrors_this_cluster = false;  // a read-only mirror of a local topic; Metadata does not report this
  leader_epoch promoted_epoch{};      // likewise, of such a mirror that was promoted

  bool is_usable() const noexcept { return error == protocol::error_code::none && !partitions.empty(); }
  // False only if both IDs are known.
  bool may_be(const uuid& other) const noexcept { return id.is_zero() || other.is_zero() || id == other; }
  leader_epoch highest_epoch() const noexcept;
};

struct source_metadata {
  std::map<broker_id, source_endpoint> brokers;
  std::map<std::string, source_topic, std::less<>> topics;

  const source_topic* find(std::string_view name) const noexcept;
};

// Leaves out brokers with an invalid address. A topic with invalid partitions gets an error.
source_metadata read_metadata(const protocol::metadata_response& response);

// The topics whose authorized operations lack READ or DESCRIBE_CONFIGS.
std::vector<std::string> unreadable_topics(const protocol::metadata_response& response);

// Text from the source, made safe for a message: short, and printable ASCII.
std::string sanitized(std::string_view text);
// "Fetch failed with TOPIC_AUTHORIZATION_FAILED", and the ACL that is missing if the code tells.
std::string source_error(std::string_view api, protocol::error_code code);

}  // namespace jackdaw::link
