#include "jackdaw/admin/statistics.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "jackdaw/admin/activity.hpp"
#include "jackdaw/protocol/messages/describe_statistics.hpp"
#include "jackdaw/protocol/statistics_parts.hpp"
#include "stuck_consumers.hpp"

namespace jackdaw::admin {
namespace {

using statistics_message = protocol::describe_statistics_response;

protocol::describe_statistics_request statistics_request_for(const statistics_query& query,
                                                             protocol::statistics_part part) {
  protocol::describe_statistics_request request;
  request.part = static_cast<std::int8_t>(part);
  request.include_topics = query.topics;
  request.include_groups = query.groups;
  request.include_health = query.health;
  request.include_loads = query.brokers && part == protocol::statistics_part::catalog;
  request.topic = query.topic;
  request.group = query.group;
  request.stuck_after_ms = std::chrono::milliseconds(query.stuck_after).count();
  return request;
}

double seconds_from_ms(std::int64_t ms) { return static_cast<double>(ms) / 1000; }

template <class Row>
consumer_lag lag_with(const consumer_lag& sum, const Row& row) {
  return {sum.records + row.lag, std::max(sum.seconds, seconds_from_ms(row.lag_ms)), sum.stuck_partitions + row.stuck};
}

void add_topic_usage(topic_usage& sum, const statistics_message::topic_usage& row, bool lacks_offsets) {
  sum.size_bytes += row.size_bytes;
  if (row.remote_bytes >= 0) sum.remote_bytes = sum.remote_bytes.value_or(0) + row.remote_bytes;
  sum.records += row.records;
  sum.rates.add(row);
  if (lacks_offsets) sum.lag.reset();
  if (sum.lag) sum.lag = lag_with(*sum.lag, row);
  sum.open_transaction_seconds = std::max(sum.open_transaction_seconds, seconds_from_ms(row.open_transaction_ms));
}

// Adds the responses of the brokers and the coordinator to the catalog.
class statistics_merger {
 public:
  explicit statistics_merger(const statistics_message& catalog) : lacks_offsets_(catalog.lacks_offsets) {
    out_.cluster = {std::string(catalog.cluster_id),
                    catalog.controller_id,
                    {catalog.live_brokers.begin(), catalog.live_brokers.end()},
                    {catalog.fenced_brokers.begin(), catalog.fenced_brokers.end()},
                    {},
                    catalog.may_describe_cluster};
    out_.cluster.has_hidden_resources = catalog.may_describe_cluster && !catalog.is_complete_catalog;
    for (const auto& load : catalog.loads) out_.cluster.loads[load.broker] = {load.leaders, load.replicas};
    out_.topics.reserve(catalog.topics.size());
    for (const auto& t : catalog.topics) {
      out_.topics.push_back({std::string(t.name), t.topic_id, t.is_internal, t.partitions, t.replication_factor,
                             t.under_replicated, t.offline, t.groups, topic_usage{}});
      unmeasured_logs_.push_back(t.allocated);
    }
    out_.groups.reserve(catalog.groups.size());
    for (const auto& g : catalog.groups) {
      out_.groups.push_back(group_from(g));
      unmeasured_offsets_.push_back(g.allocated);
    }
    for (const auto& d : catalog.degraded) {
      partition_state example{std::string(d.topic), d.partition,           d.leader, d.replicas,   d.in_sync, d.offline,
                              d.eligible,           d.last_known_eligible, d.adding, d.min_in_sync};
      out_.degraded.push_back({std::move(example), d.count, {d.other_topics.begin(), d.other_topics.end()}});
    }
  }

  cluster_summary& cluster() noexcept { return out_.cluster; }
  bool catalog_lacks_offsets() const noexcept { return lacks_offsets_; }

  void add_usage(const statistics_message& broker) {
    for (const auto& row : broker.topic_usages) {
      const auto index = index_of(out_.topics, row.name);
      if (!index) continue;
      unmeasured_logs_[*index] -= row.measured;
      if (auto& usage = out_.topics[*index].usage) add_topic_usage(*usage, row, broker.lacks_offsets);
    }
    for (const auto& row : broker.group_lags) {
      const auto index = index_of(out_.groups, row.name);
      if (!index) continue;
      unmeasured_offsets_[*index] -= row.measured;
      auto& group = out_.groups[*index];
      if (group.lag) group.lag = lag_with(*group.lag, row);
      group.backlog_seconds = std::max(group.backlog_seconds, seconds_from_ms(row.backlog_ms));
    }
    for (const auto& p : broker.partitions)
      out_.partitions.push_back({p.partition, p.size_bytes, p.log_start, p.high_watermark, lag_with({}, p),
                                 p.remote_bytes < 0 ? std::nullopt : std::optional(p.remote_bytes)});
    for (const auto& o : broker.offsets) {
      out_.offsets.push_back({std::string(o.topic), o.partition, o.committed, o.high_watermark, lag_with({}, o),
                              seconds_from_ms(o.stalled_ms), seconds_from_ms(o.backlog_ms)});
    }
  }

  // The coordinator leaves out Empty groups. It also knows groups in their first rebalance, which have no offsets.
  void add_states(const statistics_message& coordinator, bool include_new) {
    for (auto& group : out_.groups) {
      group.state = "Empty";
      group.members = 0;
    }
    for (const auto& row : coordinator.groups) {
      const auto index = index_of(out_.groups, row.name);
      if (!index && !include_new) continue;
      auto& group = index ? out_.groups[*index] : new_groups_.emplace_back(group_from(row));
      group.type = row.type;
      group.protocol_type = row.protocol_type;
      group.state = row.state;
      group.members = row.members;
    }
  }

  statistics take(omissions& omitted) {
    const bool lacks_usage = clear_incomplete(out_.topics, &topic_statistics::usage, unmeasured_logs_);
    const bool lacks_lag = clear_incomplete(out_.groups, &group_statistics::lag, unmeasured_offsets_);
    if ((lacks_usage || lacks_lag) && omitted.empty())
      omitted.push_back({broker_id{}, "some partitions are offline, loading or changing their leader"});
    out_.groups.insert(out_.groups.end(), new_groups_.begin(), new_groups_.end());
    if (!new_groups_.empty()) std::ranges::sort(out_.groups, {}, &group_statistics::name);
    sort_unique(out_.partitions, [](const auto& p) { return p.id; });
    sort_unique(out_.offsets, [](const auto& o) { return std::tie(o.topic, o.partition); });
    return std::move(out_);
  }

 private:
  static group_statistics group_from(const statistics_message::group_entry& g) {
    return {std::string(g.name),
            std::string(g.type),
            std::string(g.protocol_type),
            {},
            g.members,
            g.topics,
            g.topics > 0 ? std::optional(consumer_lag{}) : std::nullopt};
  }
  template <class Row>
  static std::optional<std::size_t> index_of(const std::vector<Row>& rows, std::string_view name) {
    const auto found = std::ranges::lower_bound(rows, name, {}, &Row::name);
    if (found == rows.end() || found->name != name) return std::nullopt;
    return static_cast<std::size_t>(found - rows.begin());
  }
  template <class Row, class Value>
  static bool clear_incomplete(std::vector<Row>& rows, Value Row::*value, const std::vector<std::int64_t>& unmeasured) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (unmeasured[i] > 0) (rows[i].*value).reset();
    }
    return std::ranges::any_of(unmeasured, [](std::int64_t count) { return count > 0; });
  }
  // During a leader change, two brokers can report the same partition.
  template <class Row, class Key>
  static void sort_unique(std::vector<Row>& rows, const Key& key) {
    std::ranges::sort(rows, {}, key);
    rows.erase(std::ranges::unique(rows, {}, key).begin(), rows.end());
  }

  statistics out_;
  bool lacks_offsets_;
  std::vector<std::int64_t> unmeasured_logs_;     // by topic
  std::vector<std::int64_t> unmeasured_offsets_;  // by group
  std::vector<group_statistics> new_groups_;
};

statistics_merger read_catalog(net::client& client, const statistics_query& query) {
  const auto catalog =
      need(client.call<statistics_message>(statistics_request_for(query, protocol::statistics_part::catalog)));
  if (catalog.body.error_code != protocol::error_code::none) throw refused("statistics", catalog.body.error_code);
  return statistics_merger(catalog.body);
}

// This node forwards the request for the group states to the active controller.
constexpr broker_id statistics_coordinator = net::client::any_broker;

// Returns the reason if the response is unusable or incomplete.
std::optional<std::string> merge_statistics(statistics_merger& merged, const statistics_query& query, broker_id from,
                                            result<net::raw_reply> frame) {
  if (!frame && from == statistics_coordinator) return "the active controller did not respond";
  if (!frame) return frame.error().detail;
  const auto response = net::decode_answer<statistics_message>(std::move(*frame));
  if (!response) return response.error().detail;
  const auto& body = response->body;
  if (body.error_code != protocol::error_code::none)
    return std::string(refused("statistics", body.error_code).reason());
  if (from == statistics_coordinator) {
    merged.add_states(body, !query.topic);
  } else {
    merged.add_usage(body);
    merged.cluster().unresponsive.erase(from);
    merged.cluster().versions[from] = body.release;
    if (body.lacks_offsets)
      return "broker " + std::to_string(from.value()) + " could not get the committed offsets, so lag is incomplete";
  }
  return std::nullopt;
}

// Unlike fan_out, this frees each response as it arrives. The console's transport relies on that to charge for only
// one.
void collect_statistics(net::client& client, const statistics_query& query, const std::set<broker_id>& targets,
                        statistics_merger& merged, omissions& omitted) {
  std::map<broker_id, std::optional<std::string>> outcomes;
  for (const broker_id to : targets) {
    const auto part =
        to == statistics_coordinator ? protocol::statistics_part::group_states : protocol::statistics_part::usage;
    net::raw_request request;
    request.key = static_cast<protocol::api_key>(statistics_message::api_key);
    request.encode = [&, part](std::int16_t version, correlation_id id) {
      return client.encode_frame(statistics_request_for(query, part), version, id);
    };
    request.done = [&, to](result<net::raw_reply> frame) {
      outcomes[to] = merge_statistics(merged, query, to, std::move(frame));
    };
    client.send(std::move(request), to);
  }
  while (outcomes.size() < targets.size()) client.poll(retry_pause);
  for (const auto& [from, reason] : outcomes) {
    if (reason) omitted.push_back({from, *reason});
  }
}

statistics measure_statistics(net::client& client, const statistics_query& query, omissions& omitted) {
  auto merged = read_catalog(client, query);
  auto& cluster = merged.cluster();
  for (const broker_id id : cluster.down)
    omitted.push_back({id, "broker " + std::to_string(id.value()) + " is fenced"});
  if (!query.topics && !query.groups && !query.brokers) return merged.take(omitted);

  auto targets = cluster.up;
  if (cluster.controller == broker_id{}) {
    omitted.push_back({broker_id{}, "there is no active controller, so the metadata may be stale"});
  } else if (query.groups && !merged.catalog_lacks_offsets()) {
    // A group with a state and no offsets would be reported as one that has never committed.
    targets.insert(statistics_coordinator);
  }
  if (merged.catalog_lacks_offsets())
    omitted.push_back({broker_id{}, "the committed offsets are unavailable, so groups and lag are incomplete"});
  cluster.unresponsive = cluster.up;
  collect_statistics(client, query, targets, merged, omitted);
  return merged.take(omitted);
}

// Returns the number of partitions that remain stuck.
std::int32_t check_stuck_members(net::client& client, const std::string& group,
                                 std::vector<offset_statistics>& offsets) {
  auto directory = coordinators::in_node(client);
  return clear_waiting_partitions(offsets, describe_group(directory, group));
}

// Only a group's assignment shows whether the member that makes progress also owns the stalled partitions. Each such
// group costs requests, so the check is bounded. An unchecked group that makes progress is not reported as stuck.
void confirm_stuck_groups(net::client& client, const statistics_query& query, statistics& measured) {
  constexpr std::size_t checked_max = 20;
  const auto deadline = net::client::clock::now() + std::chrono::milliseconds(500);
  const auto stuck_after = static_cast<double>(query.stuck_after.count());
  std::size_t checked = 0;
  for (auto& group : measured.groups) {
    const bool has_stuck = group.lag ? group.lag->stuck_partitions > 0 : !measured.offsets.empty();
    const bool is_busy = backlog_explains_stall(group.backlog_seconds, stuck_after);
    // A query for one topic does not show the progress in other topics.
    if (!has_stuck || (group.state && group.members == 0) || (!is_busy && !query.topic)) continue;
    const auto stuck = attempt([&]() -> std::optional<std::int32_t> {
      if (!group.state || ++checked > checked_max || net::client::clock::now() > deadline) return std::nullopt;
      if (query.group) return check_stuck_members(client, group.name, measured.offsets);
      omissions ignored;
      const statistics_query one{.groups = true, .group = group.name, .stuck_after = query.stuck_after};
      auto offsets = measure_statistics(client, one, ignored).offsets;
      const auto in_all_topics = check_stuck_members(client, group.name, offsets);
      if (!query.topic) return in_all_topics;
      return static_cast<std::int32_t>(std::ranges::count_if(
          offsets, [&query](const auto& o) { return o.topic == *query.topic && o.lag.stuck_partitions != 0; }));
    });
    if (stuck && *stuck) {
      if (group.lag) group.lag->stuck_partitions = **stuck;
    } else if (is_busy) {
      if (group.lag) group.lag->stuck_partitions = 0;
      for (auto& o : measured.offsets) o.lag.stuck_partitions = 0;
    }
  }
}

}  // namespace

statistics read_statistics(net::client& client, const statistics_query& query, omissions& omitted) {
  auto measured = measure_statistics(client, query, omitted);
  if (query.health) measured.cluster.sick = read_sick_brokers(client, measured.cluster, omitted);
  confirm_stuck_groups(client, query, measured);
  return measured;
}

sick_brokers read_sick_brokers(net::client& client, const cluster_summary& cluster, omissions& omitted) {
  // Each refresh would otherwise log authorization failures.
  if (!cluster.may_describe) return {};
  std::vector<broker_id> responding;
  std::ranges::set_difference(cluster.up, cluster.unresponsive, std::back_inserter(responding));
  return sick_brokers_in(read_activity(client, responding, omitted));
}

}  // namespace jackdaw::admin
