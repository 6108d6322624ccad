// Audit records as lines of JSON in the Open Cybersecurity Schema Framework (OCSF), version 1.3.0.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/audit/record.hpp"

namespace jackdaw::audit {

// Longer strings are truncated and end with "...".
inline constexpr std::size_t max_text_bytes = 1024;

// Operations of the records that the writer creates.
inline constexpr std::string_view start_operation = "Start";
inline constexpr std::string_view stop_operation = "Stop";
inline constexpr std::string_view unclean_stop_operation = "UncleanStop";
inline constexpr std::string_view dropped_operation = "RecordsDropped";
inline constexpr std::string_view suppressed_operation = "RecordsSuppressed";

inline constexpr std::string_view changes_log_name = "changes";

// Identifies a series of files that has its own sequence numbers.
struct origin {
  std::string cluster_id{};
  broker_id node{};
  std::string log_name{};
};

struct stored_record {
  origin source{};
  std::int64_t sequence = 0;
  record entry{};  // its `last_time` is always set

  // Starts and stops are repeated among the changes, whose gaps must be known after the activity files are deleted.
  bool is_repetition() const noexcept {
    return entry.kind == record_kind::lifecycle && entry.operation != dropped_operation &&
           source.log_name == changes_log_name;
  }
};

std::string_view outcome_name(outcome value) noexcept;
std::string_view path_name(access_path value) noexcept;

// Appends one line with its line feed.
void append_line(std::string& out, const record& entry, const origin& source, std::int64_t sequence);
// Returns nothing if the line is incomplete or is not an audit record.
std::optional<stored_record> parse_line(std::string_view line);

}  // namespace jackdaw::audit
