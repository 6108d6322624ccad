// The resources and results of one request, collected for the audit log while it runs (request_observer.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/audit/record.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/metadata/acl_records.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "jackdaw/protocol/error_fields.hpp"

namespace jackdaw::protocol {
struct call_schema_registry_request;
struct call_schema_registry_response;
struct fetch_request;
struct produce_request;
struct produce_response;
struct share_fetch_response;
}  // namespace jackdaw::protocol

namespace jackdaw::broker {

class request;

audit::outcome audit_outcome_of(protocol::error_code error) noexcept;

// The observer reuses these objects with their buffers, so that a repeated request allocates no memory for auditing.
struct audit_notes {
  struct entry {
    std::string_view type;  // a literal
    std::size_t name_at = 0;
    std::size_t name_size = 0;
    protocol::error_code error = protocol::error_code::none;
    bool is_result = false;  // false: the resource was authorized, but the response has no entry for it
    audit::offset_range range{partition_id{-1}, offset{-1}, offset{-1}};
  };
  struct summary {
    bool is_change = false;    // an admin change, which gets its own record
    bool is_follower = false;  // a Fetch of a registered follower: only the records that it gets are noted
    bool is_validation = false;
    bool is_recorded_elsewhere = false;
    bool has_denial = false;
    bool is_closed = false;                                   // the broker closed the connection instead of responding
    protocol::error_code error = protocol::error_code::none;  // of the whole request
    std::int32_t http_status = 0;                             // of a schema registry call
  };

  entry& add(std::string_view type, std::string_view name, protocol::error_code error, bool is_result);
  std::string_view name_of(const entry& e) const noexcept { return {names.data() + e.name_at, e.name_size}; }
  // Keeps the first error.
  void fail(protocol::error_code error) noexcept;
  // For an error of a response entry that names no resource.
  void fail_entry(protocol::error_code error) noexcept;
  void clear() noexcept;
  std::size_t capacity_bytes() const noexcept;

  summary about;
  std::vector<entry> entries;
  std::string names;                             // of all entries; the request's frame may be released before the end
  std::string forwarder;                         // the principal and host that sent the Envelope of this request
  std::string route;                             // of a schema registry call
  std::vector<std::int32_t> last_offset_deltas;  // of a Produce request's batches, in order
};

// The functions below require r.notes().

// `outer` is the Envelope that contains `r`. Its sender can choose any principal for `r`.
void note_forwarder(const request& r, const request& outer);
// `id` is used if `name` is empty.
void note_topic_result(const request& r, std::string_view name, const uuid& id, protocol::error_code error);
void note_config_result(const request& r, std::int8_t type, std::string_view name, protocol::error_code error);
void note_result(const request& r, std::string_view type, std::string_view name, protocol::error_code error);
// For the records of a Fetch response, whose offsets only the read path knows.
void note_offsets(const request& r, const uuid& topic, audit::offset_range range);

// After authorization has removed the denied entries.
void note_request(const request& r, audit_notes& notes, const protocol::produce_request& message);
void note_request(const request& r, audit_notes& notes, const protocol::fetch_request& message);
void note_request(const request& r, audit_notes& notes, const protocol::call_schema_registry_request& message);
template <class Request>
void note_request(const request&, [[maybe_unused]] audit_notes& notes, [[maybe_unused]] const Request& message) {
  if constexpr (requires { message.validate_only; }) notes.about.is_validation = message.validate_only;
}

template <class Entry>
protocol::error_code first_error_of_entry([[maybe_unused]] const Entry& entry) noexcept {
  if constexpr (requires { entry.error_code; }) {
    return entry.error_code;
  } else if constexpr (requires { entry.partitions.front().error_code; }) {
    for (const auto& partition : entry.partitions)
      if (partition.error_code != protocol::error_code::none) return partition.error_code;
  }
  return protocol::error_code::none;
}

// Kafka's responses use the same few field names for the resource of an entry. Returns false if there is no such field.
template <class Entries>
bool note_results([[maybe_unused]] const request& r, const audit_notes& notes, const Entries& entries) {
  for (const auto& e : entries) {
    const auto error = first_error_of_entry(e);
    // A listing must not cause a record for each of its entries.
    if (error == protocol::error_code::none && !notes.about.is_change) continue;
    [[maybe_unused]] uuid id{};
    if constexpr (requires { e.topic_id; }) id = e.topic_id;
    if constexpr (requires { e.resource_name; }) {
      note_config_result(r, e.resource_type, e.resource_name, error);
    } else if constexpr (requires { e.group_id; }) {
      note_result(r, "group", e.group_id, error);
    } else if constexpr (requires { e.user; }) {
      note_result(r, "user", e.user, error);
    } else if constexpr (requires { e.name.value_or(""); }) {
      note_topic_result(r, e.name.value_or(""), id, error);
    } else if constexpr (requires { e.name; }) {
      note_topic_result(r, e.name, id, error);
    } else if constexpr (requires { e.topic_name; }) {
      note_topic_result(r, e.topic_name, id, error);
    } else if constexpr (requires { e.topic; }) {
      note_topic_result(r, e.topic, id, error);
    } else if constexpr (requires { e.topic_id; }) {
      note_topic_result(r, {}, id, error);
    } else {
      return false;
    }
  }
  return !entries.empty();
}

void note_response(const request& r, audit_notes& notes, const protocol::produce_response& message);
void note_response(const request& r, audit_notes& notes, const protocol::share_fetch_response& message);
void note_response(const request& r, audit_notes& notes, const protocol::call_schema_registry_response& message);
template <class Response>
void note_response([[maybe_unused]] const request& r, audit_notes& notes, const Response& message) {
  if constexpr (requires { message.error_code; }) notes.fail(message.error_code);
  bool has_resources = false;
  if constexpr (requires { message.topics.front(); }) {
    has_resources = note_results(r, notes, message.topics);
  } else if constexpr (requires { message.responses.front(); }) {
    has_resources = note_results(r, notes, message.responses);
  } else if constexpr (requires { message.results.front(); }) {
    has_resources = note_results(r, notes, message.results);
  } else if constexpr (requires { message.groups.front().error_code; }) {
    has_resources = note_results(r, notes, message.groups);
  }
  if (has_resources) return;
  protocol::error_fields<Response>::visit(message, [&notes](protocol::error_code e) { notes.fail_entry(e); });
}

}  // namespace jackdaw::broker
