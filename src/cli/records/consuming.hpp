// Which partitions to read from where to where: what consume and bench share.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/net/client_fetcher.hpp"
#include "kit/record_format.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

// How long one look for records takes at most.
inline constexpr std::chrono::milliseconds poll_interval{250};

struct reading_plan {
  std::vector<std::string> topics;
  std::optional<std::vector<partition_id>> partitions;  // nothing: all
  position_spec from;
  std::optional<position_spec> until;   // nothing: never ends
  bool stops_at_stable_offset = false;  // replaces the position in `until`
};

// Looks the offsets up and tells the fetcher what to read. Returns the offsets of `plan.until`.
offsets_by_topic add_sources(net::client& client, const reading_plan& plan, net::client_fetcher& fetcher);

// Throws if an open transaction hides existing records from a read_committed fetcher, other than those after `until`.
void reject_hidden_records(net::client& client, const net::client_fetcher& fetcher, const offsets_by_topic& until = {});

// Where `at` is in each of the partitions. The client must know the topics.
offsets_by_topic resolve(net::client& client, const partitions_by_topic& partitions, const position_spec& at);

class registered_reader;

// Gathers records as text, or as JSON lines, and writes them in large pieces.
class record_printer {
 public:
  // `registered`: shows keys and values that have a registered schema, and outlives the printer; null: nobody does.
  record_printer(record_format format, bool is_json, registered_reader* registered = nullptr)
      : format_(std::move(format)), is_json_(is_json), registered_(registered) {}

  void add(std::string_view topic, partition_id partition, const protocol::record_view& record);
  // Formats the record without writing it.
  void append(std::string& text, std::string_view topic, partition_id partition, const protocol::record_view& record);
  // Fails when the output takes no more, on a full disk for one.
  void flush();

 private:
  record_format format_;
  bool is_json_;
  registered_reader* registered_;
  std::string text_;
};

struct reading_limits {
  std::uint64_t count = 0;    // 0: no end
  std::int64_t idle_ms = -1;  // -1: no end
  bool is_read_committed = true;
};

struct group_options {
  std::string name;  // empty: without a group
  std::string instance;
  std::string session_timeout = "45s";
  std::string commit_interval = "5s";
  bool is_verbose = false;
};
void declare_group(command verb, group_options& o);
// Reads as a member of a group until a limit or ^C, then commits and leaves. `start` is nothing without --from.
void consume_as_member(context& ctx, const std::vector<std::string>& topics, const group_options& o,
                       const std::optional<position_spec>& start, const reading_limits& limits, record_printer& out);

}  // namespace jackdaw::cli
