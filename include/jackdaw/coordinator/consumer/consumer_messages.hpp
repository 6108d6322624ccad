// Requests of members of a consumer group, and the answers (KIP-848), independent of the wire format and its versions.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/coordinator/group_messages.hpp"
#include "jackdaw/metadata/group_members.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/protocol/error_codes.hpp"

namespace jackdaw::coordinator {

// In the order of topic ids, each once.
using partition_list = std::vector<metadata::topic_partitions>;

// The rights of a client to see topics.
struct topic_visibility {
  std::string principal;
  std::string host;
  struct ruling {
    bool is_visible = false;
    bool depends_on_host = false;  // the same principal may have another right at another host
  };
  std::function<ruling(const metadata::image&, const std::string& topic)> look;
};

// A field that isn't given hasn't changed since the member last sent it.
struct consumer_heartbeat {
  std::string group;
  std::string member_id;
  std::int32_t epoch = joining_epoch;
  std::optional<std::string> instance_id{};
  std::optional<std::string> rack{};
  std::int32_t rebalance_timeout_ms = -1;
  std::optional<std::vector<std::string>> topics{};
  std::optional<std::string> topic_regex{};  // empty: no pattern any more
  std::optional<std::string> assignor{};
  std::optional<partition_list> owned{};  // the partitions that the member has
  std::string client_id{};
  std::string client_host{};
  std::shared_ptr<const topic_visibility> visible_topics{};  // topics that its pattern may match; null: all
  duration latency{};  // that a response to this member may take, including the wait behind an offset commit
};

struct consumer_answer {
  protocol::error_code error = protocol::error_code::none;
  std::string message{};  // why, if there is an error and more to say
  std::string member_id{};
  std::int32_t epoch = 0;
  std::int32_t heartbeat_interval_ms = 0;
  std::optional<partition_list> assigned{};  // nothing: as in the last answer
};

}  // namespace jackdaw::coordinator
