// The schemas of a topic's keys and values, for a person who is about to produce a record.
#pragma once

#include "jackdaw/admin/records.hpp"
#include "jackdaw/protocol/schema_id.hpp"

namespace jackdaw::admin {

struct schema_choice {
  std::optional<std::int32_t> schema_id{};  // default: the latest version of the subject
  std::string message{};                    // default: the message of the topic's newest record, or else the first
  std::string proto_file{};                 // replaces the registry
};

// `unknown`: the registry did not respond, denied access, or has a schema that cannot be used.
enum class schema_presence { absent, present, unknown };

struct part_schema {
  std::string subject;  // TOPIC-key or TOPIC-value
  schema_presence presence = schema_presence::absent;
  std::optional<std::string> error{};
  std::optional<std::int32_t> schema_id{};
  std::optional<std::string> type{};  // AVRO, PROTOBUF or JSON
  std::vector<std::string> messages{};
  std::optional<std::string> message{};
  std::optional<std::string> json_template{};  // in the readable style
};

// A broker responds to this request itself, so it does not wait for the active controller.
bool has_subject(registry_client& registry, const std::string& subject);

// Throws if the topic cannot be described, or if `choice` is invalid.
part_schema describe_part_schema(net::client& client, registry_client& registry, const std::string& topic,
                                 protocol::record_part part, const schema_choice& choice, record_memory& memory);

}  // namespace jackdaw::admin
