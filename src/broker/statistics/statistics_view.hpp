// The topics and groups that one statistics request covers, in a snapshot of the replicated state.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "entry/shard_state.hpp"
#include "jackdaw/base/guarded.hpp"
#include "jackdaw/protocol/messages/describe_statistics.hpp"
#include "stall_tracker.hpp"

namespace jackdaw::broker {

using statistics_request = protocol::describe_statistics_request;
using statistics_response = protocol::describe_statistics_response;

// These workers have a low priority and never wait for a disk.
inline constexpr work_class statistics_workers = work_class::schemas;

struct node_statistics {
  static const std::shared_ptr<node_statistics>& on(shard_state& control_shard);

  guarded<stall_tracker> stalls;                    // only workers lock it
  std::deque<statistics_response::sample> history;  // only for shard 0
  bool is_sampling = false;
};

// Used by one thread at a time. Responses that are built from it refer to its strings.
class statistics_view {
 public:
  // Whether the caller may describe a resource. Must be thread-safe.
  using authorizer = std::function<bool(const metadata::image&, metadata::resource_type, std::string_view)>;

  // Takes constant time on shard 0, but can wait for the active controller. Without an authorizer, everything is
  // visible.
  static task<std::unique_ptr<statistics_view>> create(shard_state& control_shard, statistics_request request,
                                                       authorizer may_describe);
  statistics_view(shard_state& control_shard, statistics_request request, authorizer may_describe,
                  std::shared_ptr<const coordinator::group_table> table);

  // Whether the query needs committed offsets, and this node could not get them.
  bool lacks_offsets() const noexcept { return table_->is_partial(); }

  // Fills `topics` and `groups`. Takes linear time, so it belongs on a worker.
  void select();

  struct group {
    std::string_view name;
    const coordinator::group_entry* entry = nullptr;
  };
  // for_each_progress() for the selected topics, with an index into `topics`.
  template <class F>
  void for_each_offset(const group& g, const F& f) const {
    for_each_progress(*g.entry, *image, [&](const metadata::topic& topic, partition_id id, const read_progress& at) {
      // Clients commit -1 to clear an offset.
      if (const auto index = index_of(topic.id()); index && at.next.value() >= 0) f(*index, id, at);
    });
  }
  std::optional<std::size_t> index_of(const uuid& topic) const;

  statistics_request query;
  metadata::image_ptr image;
  std::shared_ptr<const server_info> server;
  std::shared_ptr<node_statistics> node;
  // Sorted by name.
  std::vector<const metadata::topic*> topics;
  std::vector<group> groups;
  bool has_hidden_resources = false;  // the authorizer has excluded a topic or a group
  duration work_time{};               // of workers and shards, for the caller's request quota

 private:
  void add_topic(const metadata::topic* topic);
  void add_group(std::string_view name, const coordinator::group_entry* entry);

  std::shared_ptr<const coordinator::group_table> table_;
  authorizer may_describe_;
  std::unordered_map<uuid, std::size_t> indexes_;
};

}  // namespace jackdaw::broker
