// What kafka-consumer-groups, kafka-share-groups and kafka-streams-groups have in common.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "given_flags.hpp"
#include "jackdaw/admin/groups.hpp"
#include "padded_rows.hpp"

namespace jackdaw::cli::group_tools {

// The groups that one tool is for.
struct group_kind {
  std::string_view name;   // in sentences
  std::string_view title;  // at the beginning of a sentence
  std::string_view states;
  std::string_view topic_flag = "--topic";
  std::string_view all_topics_flag = "--all-topics";

  bool has_type(std::string_view type) const { return type == name || (name == "consumer" && type == "classic"); }
};
inline constexpr group_kind consumer_kind{
    "consumer", "Consumer", "PreparingRebalance CompletingRebalance Stable Dead Empty Assigning Reconciling"};
inline constexpr group_kind share_kind{"share", "Share", "Stable Dead Empty"};
inline constexpr group_kind streams_kind{"streams", "Streams", "Empty NotReady Stable Assigning Reconciling Dead",
                                         "--input-topic", "--all-input-topics"};

// The flags of all three tools, and `own`.
std::vector<flag> common_flags(std::vector<flag> own);
// With --timeout in force.
net::client& connect(context& ctx, const given_flags& given);

// Of the kind's groups, those that --state and --type select.
std::vector<group_listing> listed(context& ctx, const given_flags& given, const group_kind& kind);
// Those of --group or --all-groups, sorted, each once.
std::vector<std::string> named_groups(context& ctx, const given_flags& given, const group_kind& kind);
// Throws if the group exists and is of another kind.
void require_kind(const group_description& group, const group_kind& kind);
// A group that doesn't exist is in state Dead; one of another kind is a failure.
group_description described_or_dead(coordinators& directory, const std::string& name, const group_kind& kind);
// All of the named groups, or a failure.
std::vector<group_description> described_groups(context& ctx, const given_flags& given, coordinators& directory,
                                                const group_kind& kind);
// --list of share and streams groups.
void list_with_states(context& ctx, const given_flags& given, const group_kind& kind);
// The one of `views` that is given, else --offsets.
std::string_view chosen_view(const given_flags& given, std::string_view views);
// On standard error, if the group is empty or rebalances.
void warn_of_state(const group_description& group, const group_kind& kind);

// Returns the names of the groups that were deleted.
std::vector<std::string> delete_groups(context& ctx, const given_flags& given, const group_kind& kind);
// --delete-offsets of consumer and streams groups.
void delete_committed(context& ctx, const given_flags& given, const group_kind& kind);
// Returns the names of the groups whose offsets were really moved.
std::vector<std::string> reset_offsets(context& ctx, const given_flags& given, const group_kind& kind);
// Names of topics, each with all of its partitions or with "topic:0,1".
partition_selection selected_topics(const given_flags& given, const group_kind& kind);
// The offsets that the tool's flag for all topics means.
committed_offsets input_offsets(committed_offsets positions, const group_description& group);

// As Kafka's tools word a refusal; other failures in jackdaw's words.
std::string sentence_of(const failure& why);
// On standard output, where scripts look for it.
void print_error(std::string_view text);
// Of Kafka's group tools, only kafka-streams-groups exits with 1 after a failed request.
int report(const failure& why, const group_kind& kind);

std::string capitalized(std::string text);
std::string or_dash(const std::string& text);
// A negative number stands for none.
std::string or_dash(std::optional<std::int64_t> number);
// -1 when `offsets` has none.
std::int64_t offset_in(const committed_offsets& offsets, const topic_partition& tp);
std::string host_text(const group_member_description& member);
std::string coordinator_text(const net::client& client, const group_description& group, std::string_view between);
// "orders:0,1;payments:0"
std::string assignment_text(const net::assigned_partitions& assigned);
std::int64_t partition_count(const net::assigned_partitions& assigned);

}  // namespace jackdaw::cli::group_tools
