// What the verbs of `group`, and `top`, ask about groups.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/net/client_assignor.hpp"

namespace jackdaw::admin {

// Which broker coordinates which group, or transactional id, as far as it was asked.
class coordinators {
 public:
  enum class coordinated : std::int8_t { groups = 0, transactions = 1 };  // Kafka's numbers
  // So often a coordinator is looked for or asked again while the cluster moves or makes one.
  static constexpr int tries_max = 100;

  explicit coordinators(net::client& client, coordinated what = coordinated::groups) : client_(client), what_(what) {}
  // For a client inside a node, which routes coordinator requests itself: `of` returns client::any_broker. Retries only
  // briefly, so that a quorum outage does not hold the thread.
  static coordinators in_node(net::client& client, coordinated what = coordinated::groups);

  // One request for all of them where the broker can.
  void find(const std::vector<std::string>& groups);
  broker_id of(const std::string& group);
  void forget(const std::string& group) { known_.erase(group); }
  net::client& client() noexcept { return client_; }
  // "group 'billing'", "transactional id 'billing'"
  std::string named(std::string_view name) const;
  // Between two tries.
  void pause();
  int attempts_max() const noexcept { return is_in_node_ ? 10 : tries_max; }

 private:
  net::client& client_;
  coordinated what_;
  bool is_in_node_ = false;
  std::map<std::string, broker_id> known_;
};

// The coordinator moved, or isn't ready: to be asked for again.
bool is_moving(protocol::error_code code) noexcept;
std::string group_named(std::string_view name);
failure no_such_group(std::string_view name);

// Asks the group's coordinator for what `make(version)` gives, and again when `code_of(body)` says that it moved. Other
// codes are the caller's.
template <class Response, class Make, class Code>
net::answer<Response> ask_coordinator(coordinators& directory, const std::string& group, const Make& make,
                                      const Code& code_of,
                                      std::int16_t version_max = std::numeric_limits<std::int16_t>::max()) {
  for (int tries = 1;; ++tries) {
    auto at = directory.of(group);
    auto answered = directory.client().call_as<Response>(make, at, version_max);
    const bool is_gone = !answered && answered.error().code == errc::closed;
    if (!is_gone && !answered) throw failure(answered.error());
    if (!is_gone && !is_moving(code_of(answered->body))) return std::move(*answered);
    if (tries == directory.attempts_max()) {
      throw is_gone ? failure(answered.error()) : refused(directory.named(group), code_of(answered->body));
    }
    directory.forget(group);
    directory.pause();
  }
}

struct group_listing {
  std::string name;
  std::string type;   // "classic", "consumer", "share", "streams"; empty: the broker is too old to say
  std::string state;  // empty: the same
  std::string protocol_type;
  broker_id coordinator;
};
// Of every broker, by name. Filters are names of states and types, in any case; empty: all.
std::vector<group_listing> list_groups(net::client& client, const std::vector<std::string>& states,
                                       const std::vector<std::string>& types);

// Of a member of a streams group: partitions by the id of their subtopology.
struct streams_tasks {
  net::assigned_partitions active;
  net::assigned_partitions standby;
  net::assigned_partitions warmup;
};
struct group_member_description {
  std::string id;
  std::string instance_id;  // empty: none
  std::string client_id;
  std::string host;
  net::assigned_partitions assigned;
  // The fields below are known only where the coordinator assigns.
  std::optional<std::int32_t> epoch = {};
  net::assigned_partitions target = {};
  bool is_classic = false;  // the member speaks the older protocol
  std::string process_id = {};
  streams_tasks tasks = {};
  streams_tasks target_tasks = {};
};
struct group_description {
  std::string name;
  std::string type;
  std::string state;
  std::string protocol_type;
  std::string assignor;
  std::optional<std::int32_t> epoch;  // of the newer protocol's groups
  std::optional<std::int32_t> target_epoch;
  broker_id coordinator;
  std::vector<group_member_description> members;
  // From the topology of a streams group.
  std::optional<std::int32_t> topology_epoch;
  std::set<std::string> input_topics;
  std::set<std::string> internal_topics;  // changelogs and repartition topics

  // Nobody is in it, so that its offsets can be changed.
  bool is_inactive() const { return state == "Empty" || state == "Dead"; }
};
// "Not found" for a group that the cluster doesn't know.
group_description describe_group(coordinators& directory, const std::string& name);
// The same, with a group that doesn't exist as one in state Dead.
group_description describe_group_or_none(coordinators& directory, const std::string& name);
// The same for many groups. Classic and consumer groups share their requests. Throws if a coordinator is unreachable.
std::map<std::string, outcome<group_description>> describe_groups_or_none(coordinators& directory,
                                                                          const std::vector<std::string>& names);

using topic_partition = std::pair<std::string, partition_id>;
using committed_offsets = std::map<topic_partition, offset>;
struct partition_failure {
  topic_partition partition;
  failure cause;
};
// All that the group has committed.
committed_offsets fetch_committed(coordinators& directory, const std::string& group);
struct commit_with_epoch {
  offset at;
  leader_epoch epoch;  // -1: the consumer named none
};
using commits_with_epochs = std::map<topic_partition, commit_with_epoch>;
commits_with_epochs fetch_commits_with_epochs(coordinators& directory, const std::string& group);

// The same of many groups; those that can't be asked now are left out.
std::map<std::string, committed_offsets> fetch_committed(coordinators& directory,
                                                         const std::vector<std::string>& groups);
std::map<std::string, commits_with_epochs> fetch_commits_with_epochs(coordinators& directory,
                                                                     const std::vector<std::string>& groups);

// Partitions of topics: nothing for all of them.
using partition_selection = std::map<std::string, std::optional<std::vector<partition_id>>>;
// "topic" or "topic:0,2-4"; a topic named again adds to the first. Names of topics have no colon.
partition_selection parse_selection(const std::vector<std::string>& texts);
bool is_selected(const partition_selection& selection, const topic_partition& tp);

// Fetches the metadata of the selected topics that the client does not know yet, with one request.
void load_topics(net::client& client, const partition_selection& selection);
// The same, but throws the error code of a topic that is missing or not authorized.
void require_topics(net::client& client, const partition_selection& selection);

// Sends one ListOffsets request to each leader of these loaded partitions. Partitions with an error are left out. A
// leader that does not respond is a failure unless `omitted` is set.
committed_offsets leader_offsets(net::client& client, const std::set<topic_partition>& partitions,
                                 std::int64_t timestamp, omissions* omitted);
// By partition: the end of its log. Partitions that can't be asked now, or are gone, are left out.
committed_offsets log_ends(net::client& client, const std::set<topic_partition>& partitions,
                           omissions* omitted = nullptr);
// The same where the client's metadata are new.
committed_offsets log_ends_of_known(net::client& client, const std::set<topic_partition>& partitions);

}  // namespace jackdaw::admin
