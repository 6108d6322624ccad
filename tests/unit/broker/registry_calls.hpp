// Calls of the schema registry as tests make them: what goes in by shard::ask, and what came back.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/broker/shard.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/registry_inquiry.hpp"
#include "jackdaw/registry/rest.hpp"

namespace jackdaw::testing {

// Of the Avro schema that is a type's name.
inline registry::rest_call registration(std::string subject, const std::string& type) {
  return {"POST", {"subjects", std::move(subject), "versions"}, {}, R"({"schema":"\")" + type + R"(\""})"};
}
inline registry::rest_call look(std::vector<std::string> segments) { return {"GET", std::move(segments), {}, {}}; }
inline registry::rest_call deletion(std::vector<std::string> segments) {
  return {"DELETE", std::move(segments), {}, {}};
}

struct registry_outcome {
  protocol::error_code error = protocol::error_code::none;
  std::string why;
  int status = 0;
  std::string body;
  bool is_newest = false;
};
using outcome_ptr = std::shared_ptr<std::optional<registry_outcome>>;

// One question and its answer. What is returned gets it, now or later.
inline outcome_ptr ask_registry(broker::shard& at, const protocol::registry_inquiry& inquiry,
                                const registry::rest_call& asked, now_t now) {
  auto outcome = std::make_shared<std::optional<registry_outcome>>();
  const auto message = inquiry.message_of(asked);
  const auto take = [outcome](const broker::reply& came) {
    ASSERT_EQ(came.what, broker::reply::action::send) << came.reason;
    using response = protocol::call_schema_registry_response;
    const auto decoded = protocol::decode_response<response>(came.bytes.view().subspan(sizeof(std::int32_t)), 0);
    ASSERT_TRUE(decoded) << to_string(decoded.error());
    const auto& b = decoded->body;
    *outcome = {b.error_code, std::string(b.error_message.value_or("")), b.status, std::string(as_text(b.body)),
                b.is_newest};
  };
  at.ask({}, 0, protocol::message_ref::of(message), take, now);
  return outcome;
}

}  // namespace jackdaw::testing
