// The search that the subcommands of `jackdaw record` share.
#pragma once

#include <set>

#include "format_options.hpp"

namespace jackdaw::cli {

inline constexpr std::string_view readable_style_help = "JSON style of decimals, dates and similar (default: readable)";

struct search_filter_options {
  std::vector<std::string> where;
  bool matches_any = false;
  bool ignores_case = false;
  std::string text;
  bool is_malformed = false;
  std::string from;
  std::string until;
  std::string partitions;

  bool operator==(const search_filter_options&) const = default;
};

struct record_search_options {
  std::string topic;
  search_filter_options filter;
  bool is_uncommitted = false;
  format_options formats;
};

void declare_record_search(command verb, record_search_options& o);
// The same without the topic.
void declare_search_filter(command verb, record_search_options& o);
// `registry` must outlive the result.
scan_request scan_request_of(const record_search_options& o, const registry_client& registry,
                             record_order order = record_order::oldest_first);
void declare_record_columns(command verb, std::vector<std::string>& columns, std::string_view help);
std::vector<record_field> parse_record_columns(const std::vector<std::string>& columns);

// Escapes control characters, so that a record cannot break a line or control the terminal.
std::string single_line(std::string_view text);
// Goes to standard error also with -o json.
void warn_about_records(std::string_view text);
// "partition 0 offsets 3 to 5"
std::string offset_range_text(partition_id partition, offset first, offset last);

// Reports the records that a scan could not search.
class scan_gaps {
 public:
  scan_gaps() = default;
  // Each warning starts with `prefix`.
  explicit scan_gaps(std::string prefix) : prefix_(std::move(prefix)) {}

  // Call it before the scan. Waits up to --timeout for the transactions that hide existing records.
  void await_transactions(context& ctx, const record_search_options& o);
  void add(const scan_request& request, const scan_page& page, const omissions& omitted);
  // Prints the remaining warnings. True if the result can lack records.
  bool finish() const;
  // A condition with != or not_contains that matched only because no record had a comparable field.
  std::optional<std::string> vacuous_negation(const record_filter& filter) const;

 private:
  void warn(const std::string& text) const { warn_about_records(prefix_ + text); }

  std::string prefix_;
  bool has_skipped_ = false;
  bool ignores_unstable_ = false;  // the offsets after the last stable offsets are unwanted, or newer than the command
  std::int64_t unstable_ = 0;
  std::set<std::string> omitted_;
  std::vector<partition_id> unavailable_;  // of the last page, because every page retries them
  std::string unavailable_reason_;
  std::int64_t undecoded_ = 0;
  std::string undecoded_reason_;
  bool expects_undecoded_ = false;
  std::vector<tested_condition> tested_conditions_;
};

void add_record_search(command noun, context& ctx);
void add_record_export(command noun, context& ctx);
void add_record_import(command noun, context& ctx);
void add_record_resend(command noun, context& ctx);

}  // namespace jackdaw::cli
