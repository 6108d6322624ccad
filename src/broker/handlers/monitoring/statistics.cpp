// DescribeStatistics (docs/development/formats/statistics.md). Resources that the caller may not describe are left out.
#include <algorithm>
#include <memory>

#include "entry/shard_calls.hpp"
#include "handlers/ask_coordinator.hpp"
#include "jackdaw/audit/sink.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/statistics_parts.hpp"
#include "metrics/walk_stretch.hpp"
#include "query_limit.hpp"
#include "statistics/catalog.hpp"
#include "statistics/history.hpp"
#include "statistics/usage.hpp"

namespace jackdaw::broker {
namespace {

using protocol::statistics_part;

statistics_view::authorizer statistics_authorizer(const request& r) {
  if (r.from().may_do_everything) return nullptr;
  return [from = r.shared_from(), policy = policy_for(r)](const metadata::image& image, resource_type type,
                                                          std::string_view name) {
    return security::decide(image, policy, asker_of(*from), acl_operation::describe, {type, name}).is_allowed;
  };
}

// A client connection gets only what Metadata, DescribeGroups, OffsetFetch and ListOffsets also return to its
// principal. In Kafka's APIs, sizes and min.insync.replicas require more than DESCRIBE on the topic.
bool is_console_only_query(const statistics_request& query) {
  const statistics_part part{query.part};
  if (part == statistics_part::catalog) return query.include_health;
  if (part == statistics_part::usage) return query.include_topics;
  return part != statistics_part::group_states;
}

// The catalog or the usage. A worker builds, encodes and frees everything that grows with the cluster.
task<> respond_with_statistics(request_ptr r, statistics_request query) {
  auto& home = r->home();
  const auto may_describe = statistics_authorizer(*r);
  statistics_response response;
  response.may_describe_cluster =
      is_allowed(*r, acl_operation::describe, resource_type::cluster, metadata::cluster_resource);
  const bool hides_nodes = r->came_directly() && !response.may_describe_cluster;
  const broker_id self = home.node_id();
  auto view = co_await on_shard(home, control_shard_id, [&](shard_state& there) {
    // As in Metadata, any broker stands in for the active controller.
    response.controller_id = hides_nodes && there.controller.id != broker_id{} ? self : there.controller.id;
    return statistics_view::create(there, query, may_describe);
  });
  const bool is_usage = statistics_part{query.part} == statistics_part::usage;
  node_measurement measured;
  if (is_usage) measured = co_await measure_logs(home, view.get(), closed_logs::open);
  const auto now = home.now.wall;
  duration work_time = view->work_time;
  auto frame = co_await on_worker(home, statistics_workers, [&] {
    const auto begun = home.env.read_clock();
    if (is_usage) {
      response = sum_usage(*view, std::exchange(measured, {}), now);
    } else {
      view->select();
      add_catalog(*view, response);
      // For a query by name, the flag would reveal whether that resource exists.
      response.is_complete_catalog =
          !view->has_hidden_resources && response.may_describe_cluster && !view->query.topic && !view->query.group;
    }
    response.lacks_offsets = view->lacks_offsets();
    if (!hides_nodes) response.release = view->server->version;
    const auto bytes =
        protocol::encode_response_frame(r->correlation(), std::exchange(response, {}), r->version()).bytes;
    view.reset();
    buffer copy(bytes.size());
    std::copy(bytes.begin(), bytes.end(), copy.data());
    work_time += home.env.read_clock() - begun;
    return copy;
  });
  if (r->came_directly()) {
    if (const auto payer = r->payer()) home.quotas.charge_time(payer, work_time);
    r->wait_for_time();
  }
  r->respond_frame(std::move(frame));
}

task<> respond_with_history(request_ptr r, std::int64_t since_ms) {
  statistics_response response;
  if (authorize(*r, acl_operation::describe, resource_type::cluster, metadata::cluster_resource)) {
    co_await on_shard(r->home(), control_shard_id, [&](shard_state& there) {
      // A broker without a console listener would otherwise always be missing from the cluster's totals.
      start_history(there);
      for (const auto& sample : there.statistics->history) {
        if (sample.time_ms > since_ms) response.samples.push_back(sample);
      }
    });
  } else {
    response.error_code = protocol::error_code::cluster_authorization_failed;
  }
  r->respond(response);
}

void respond_with_audit_extents(request& r) {
  statistics_response response;
  response.controller_id = r.home().node_id();
  if (!authorize(r, acl_operation::describe, resource_type::cluster, metadata::cluster_resource)) {
    response.error_code = protocol::error_code::cluster_authorization_failed;
  } else if (const auto& sink = r.home().server().audit) {
    for (const auto& extent : sink->extents()) {
      auto& row = response.audit_series.emplace_back();
      row.name = extent.name;
      if (extent.oldest) row.oldest_ms = extent.oldest->value;
      row.has_deleted = extent.has_deleted;
      row.size_bytes = static_cast<std::int64_t>(extent.size_bytes);
    }
  }
  r.respond(response);
}

// The groups that are not Empty, with their member counts.
struct active_groups {
  protocol::error_code error = protocol::error_code::none;
  std::vector<std::pair<coordinator::group_listing, std::size_t>> groups;
  std::optional<std::string> cursor;

  // False after the last group.
  bool add_some(const active_coordinator& host, std::optional<std::string_view> only) {
    constexpr std::size_t groups_per_step = 8;
    if (only) {
      add(host, *only);
      return false;
    }
    std::vector<coordinator::group_listing> some;
    const bool has_more = host.groups().list_some(cursor, groups_per_step, some);
    for (const auto& group : some) {
      if (group.state != "Empty") add(host, group.group);
    }
    return has_more;
  }
  void add(const active_coordinator& host, std::string_view name) {
    const auto d = host.groups().describe(name);
    if (!d.is_dead)
      groups.emplace_back(coordinator::group_listing{std::string(name), d.protocol_type, d.state, d.type},
                          d.members.size());
  }
};

task<> respond_with_group_states(request_ptr r, active_groups found) {
  statistics_response response;
  response.error_code = found.error;
  walk_stretch stretch(r->home());
  for (const auto& entry : found.groups) {
    if (stretch.is_over()) co_await stretch.begin_next();
    const auto& group = entry.first;
    if (!is_allowed(*r, acl_operation::describe, resource_type::group, group.group)) continue;
    auto& row = response.groups.emplace_back();
    row.name = group.group;
    row.type = group.type;
    row.protocol_type = group.protocol_type;
    row.state = group.state;
    row.members = static_cast<std::int32_t>(entry.second);
  }
  r->respond(response);
}

void list_group_states(request_ptr r, std::optional<std::string_view> only) {
  ask_coordinator<active_groups>(
      std::move(r),
      [only](active_coordinator& host, request&, auto done) {
        auto found = std::make_shared<active_groups>();
        host.in_turns([&host, found, only] { return found->add_some(host, only); },
                      [found, done = std::move(done)](bool is_complete) mutable {
                        done(is_complete ? std::move(*found) : no_coordinator<active_groups>());
                      });
      },
      [](request_ptr it, active_groups& found) {
        auto& home = it->home();
        home.tasks.spawn(respond_with_group_states(std::move(it), std::move(found)));
      });
}

void reject_statistics_query(request& r, protocol::error_code error = protocol::error_code::invalid_request) {
  statistics_response response;
  response.error_code = error;
  r.respond(response);
}

}  // namespace

bool asks_for_local_statistics(const request& r) {
  if (has_too_many_requests_in_flight(r)) return true;
  statistics_request query;
  if (!r.peek(query) || (r.came_directly() && is_console_only_query(query))) return true;
  const statistics_part part{query.part};
  return part != statistics_part::group_states && part != statistics_part::controller_audit;
}

void handle_describe_statistics(request_ptr r) {
  statistics_request query;
  if (!r->decode(query)) return;
  if (query.stuck_after_ms < 0 || (r->came_directly() && is_console_only_query(query)))
    return reject_statistics_query(*r);
  if (has_too_many_requests_in_flight(*r))
    return reject_statistics_query(*r, protocol::error_code::throttling_quota_exceeded);
  auto& home = r->home();
  switch (statistics_part{query.part}) {
    case statistics_part::catalog:
    case statistics_part::usage: return home.tasks.spawn(respond_with_statistics(std::move(r), query));
    case statistics_part::group_states: return list_group_states(std::move(r), query.group);
    case statistics_part::history: return home.tasks.spawn(respond_with_history(std::move(r), query.since_ms));
    case statistics_part::audit:
    case statistics_part::controller_audit: return respond_with_audit_extents(*r);
  }
  reject_statistics_query(*r);
}

}  // namespace jackdaw::broker
