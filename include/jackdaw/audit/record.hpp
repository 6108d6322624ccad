// An entry of the audit log. Strings may hold any bytes from a client: the encoder escapes and truncates them. They
// must never hold secrets or the contents of Kafka records.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"

namespace jackdaw::audit {

enum class record_kind : std::uint8_t {
  authentication,  // OCSF class 3002
  sign_out,        // 3002
  api_activity,    // 6003: one request
  data_access,     // 6003: requests that the aggregator counted
  lifecycle,       // 6002: only the writer creates these
};

// The interface that the client used. `http` is any of the HTTP interfaces, which share their password check.
enum class access_path : std::uint8_t { kafka, console, registry, metrics, link, http };

// OCSF's classification of an API activity. Produce is `create` and Fetch is `read`.
enum class activity : std::uint8_t { other, create, read, update, remove };

enum class outcome : std::uint8_t {
  success,
  denied,  // authentication or authorization failed
  failed,  // the request was authorized and returned an error
};

// How an identity provider describes a user, whose principal may be an opaque ID.
struct person {
  std::string full_name{};
  std::string email{};
  std::string user_name{};
  std::string directory_id{};
  bool operator==(const person&) const = default;
};

struct actor {
  std::string principal{};  // "User:alice". After a failed authentication: the name that the client sent, if any.
  std::vector<std::string> groups{};
  std::string token_id{};  // of a delegation token
  std::string host{};      // without a port
  std::string listener{};
  std::string client_id{};
  std::string mechanism{};  // of authentication: "SCRAM-SHA-512", "SSL"
  access_path path = access_path::kafka;
  person identity{};  // only in the record of a single sign-on

  bool is_identified() const noexcept { return identity != person{}; }
};

inline constexpr std::string_view prefixed_pattern = "prefixed";
inline constexpr std::string_view wildcard_pattern = "wildcard";

// A request with mixed results needs a record for each outcome, because only successes are exempt from the rate limit.
struct resource {
  std::string type{};  // in lower case: "topic", "group", "cluster", "transactional_id", "user", "subject"
  std::string name{};
  std::string error{};    // if the request failed for this resource: "TOPIC_AUTHORIZATION_FAILED"
  std::string pattern{};  // one of the above, if an ACL applies to several resources
};

// Both ends are inclusive.
struct offset_range {
  partition_id partition{};
  offset first{};
  offset last{};
  bool operator==(const offset_range&) const = default;
};

struct record {
  record_kind kind = record_kind::api_activity;
  timestamp_ms time{};  // of the first request, if `count` is above 1
  actor who{};
  std::string operation{};  // the Kafka API ("Fetch", "CreateTopics") or the HTTP method and route
  activity action = activity::other;
  std::vector<resource> resources{};
  outcome result = outcome::success;
  std::string error{};   // a Kafka error name, or the reason for a failed authentication
  std::string detail{};  // free text, such as the ACL operation or a description of a change
  std::uint64_t count = 1;
  timestamp_ms last_time{};            // of the last request; may be unset if `count` is 1
  std::vector<offset_range> ranges{};  // of the topic in `resources`
  bool is_validation = false;          // an admin request with validate_only; not stored
  bool has_widened_ranges = false;     // they include offsets of other requests
};

// An estimate of the memory that the record uses.
std::size_t memory_size(const record& entry) noexcept;
// Adds a range to sorted ranges, and joins it with those that it overlaps or touches. If the partition already has
// `max_per_partition` ranges, the nearest one is widened and the result is false. An empty range is ignored.
bool merge_range(std::vector<offset_range>& ranges, offset_range added, std::size_t max_per_partition);

}  // namespace jackdaw::audit
