#include "link_operator.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "jackdaw/link/settings.hpp"
#include "jackdaw/protocol/messages/alter_cluster_link.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/delete_topics.hpp"
#include "jackdaw/protocol/messages/describe_cluster_links.hpp"
#include "jackdaw/protocol/messages/incremental_alter_configs.hpp"
#include "jackdaw/protocol/messages/offset_for_leader_epoch.hpp"
#include "mirror_watch.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr std::string_view link_name = "link";
constexpr std::int32_t operator_timeout_ms = 3'000;
constexpr auto operator_response_max = std::chrono::seconds(4);

// `repeated` is the error for a request whose earlier attempt has succeeded.
std::string problem_in(error_code code, error_code repeated = error_code::none) {
  return code == error_code::none || code == repeated ? std::string() : std::string(protocol::name_of(code));
}

std::string problem_in(const protocol::alter_cluster_link_response& r, error_code repeated = error_code::none) {
  const auto problem = problem_in(r.error_code, repeated);
  return problem.empty() ? problem : fmt::format("{}: {}", problem, r.error_message.value_or(""));
}

protocol::alter_cluster_link_request link_request(jackdaw::link::action action) {
  protocol::alter_cluster_link_request request;
  request.name = link_name;
  request.action = static_cast<std::int8_t>(action);
  request.timeout_ms = operator_timeout_ms;
  request.quiet_ms = 200;
  request.skipped_checks = static_cast<std::int32_t>(jackdaw::link::promotion_check::fence);  // there is no authorizer
  if (action == jackdaw::link::action::recopy) request.topics = ".*";
  return request;
}

}  // namespace

link_operator::link_operator(world& w) : world_(w), random_(w.source(9)), client_(w.time(), w.net(), w.next_client()) {}

template <class Response, class Request>
bool link_operator::repeat(const char* what, std::int16_t version, const Request& request,
                           const std::function<std::string(const Response&)>& problem_of) {
  const auto deadline = world_.time().now() + world_.scenario().time + world_.scenario().settle;
  std::optional<std::string> problem;
  do {
    problem.reset();
    const auto to = next_.value() < 0 ? world_.any_broker(random_) : std::exchange(next_, broker_id{});
    client_.call<Response>(to, version, request, operator_response_max,
                           [&](const Response* r) { problem = r == nullptr ? "no response" : problem_of(*r); });
    if (!world_.run_until([&] { return problem.has_value(); }, std::chrono::hours(1))) return false;
    world_.told().say(0, world_.time().now(),
                      fmt::format("{} at node {}: {}", what, to.value(), problem->empty() ? "done" : *problem));
    if (problem->empty()) return true;
    world_.run_until([] { return false; }, std::chrono::milliseconds(1 + random_.below(100)));
  } while (world_.time().now() < deadline);
  world_.facts().add(work_unfinished{what, *problem});
  return false;
}

void link_operator::prefer_leader_of(log_number log) {
  if (const auto* state = partition_state_of(world_, log)) next_ = state->leader;
}

bool link_operator::create_link() {
  std::vector<std::string> brokers;
  for (const auto& n : world_.peer()->brokers()) brokers.push_back(fmt::format("{}:{}", n->host_name(), client_port));
  const auto bootstrap = fmt::format("{}", fmt::join(brokers, ","));
  const auto interval = std::to_string(100 + random_.below(500));
  auto request = link_request(jackdaw::link::action::create);
  request.settings.push_back({jackdaw::link::key::bootstrap_servers, as_bytes(bootstrap), {}});
  request.settings.push_back({jackdaw::link::key::sync_interval, as_bytes(interval), {}});
  return repeat<protocol::alter_cluster_link_response>(
      "link create", 0, request, [](const auto& r) { return problem_in(r, error_code::duplicate_resource); });
}

bool link_operator::switch_topics(jackdaw::link::action action) {
  const auto* what = action == jackdaw::link::action::promote    ? "link promote"
                     : action == jackdaw::link::action::failover ? "link failover"
                     : action == jackdaw::link::action::recopy   ? "link recopy"
                                                                 : "link failback";
  if (action == jackdaw::link::action::failover) world_.shared().mirrors->note_failover_requested();
  const bool is_done = repeat<protocol::alter_cluster_link_response>(what, 0, link_request(action), [&](const auto& r) {
    if (r.error_code == error_code::not_coordinator) next_ = r.coordinator_id;
    if (r.error_code != error_code::none) return problem_in(r);
    for (const auto& t : r.topics) {
      if (t.outcome != static_cast<std::int8_t>(jackdaw::link::topic_outcome::done))
        return fmt::format("{}: {}", t.name, t.message);
    }
    return std::string(r.topics.size() == world_.scenario().topics.size() ? "" : "topics are missing");
  });
  if (is_done) world_.struck(fmt::format("{} {} the faults", what, world_.are_faults_over() ? "after" : "during"));
  return is_done;
}

bool link_operator::await_zero_lag() {
  protocol::describe_cluster_links_request request;
  request.name = link_name;
  request.detail = static_cast<std::int8_t>(jackdaw::link::detail_level::topics);
  return repeat<protocol::describe_cluster_links_response>("link describe", 0, request, [&](const auto& r) {
    for (const auto& m : r.mirrors) {
      if (metadata::is_stopped(static_cast<metadata::mirror_state>(m.state))) return std::string();
      if (m.lag_records != 0 || m.unknown_partitions != 0)
        return fmt::format("{} has a lag of {}, and {} unknown partitions: {}", m.name, m.lag_records,
                           m.unknown_partitions, m.fetch_error);
    }
    return std::string(r.mirrors.size() == world_.scenario().topics.size() ? "" : "mirrors are missing");
  });
}

bool link_operator::check_lag(const mirror_watch& watch) {
  protocol::describe_cluster_links_request request;
  request.name = link_name;
  request.detail = static_cast<std::int8_t>(jackdaw::link::detail_level::topics);
  return repeat<protocol::describe_cluster_links_response>("link describe", 0, request, [&](const auto& r) {
    for (log_number log = 0; log < world_.log_count(); ++log) {
      const auto m =
          std::ranges::find_if(r.mirrors, [&](const auto& t) { return t.name == world_.topic_of(log).name; });
      const auto* source = leader_log_of(*world_.peer(), log);
      if (m == r.mirrors.end() || source == nullptr) return std::string("a mirror or its source is missing");
      if (watch.log_end(log) >= source->high_watermark()) continue;
      world_.struck("link: lag checked under a quota");
      if (m->lag_records != 0 || m->unknown_partitions != 0 || !m->fetch_error.empty()) continue;
      world_.violated("the lag is not zero while records are missing",
                      fmt::format("log {} ends at offset {}, and its source at {}", log, watch.log_end(log).value(),
                                  source->high_watermark().value()));
    }
    return std::string();
  });
}

bool link_operator::delete_records(log_number log, offset before) {
  protocol::delete_records_request request;
  request.timeout_ms = operator_timeout_ms;
  auto& topic = request.topics.emplace_back();
  topic.name = world_.topic_of(log).name;
  topic.partitions.push_back({partition_id{world_.partition_of(log).second}, before, {}});
  prefer_leader_of(log);
  return repeat<protocol::delete_records_response>("delete records", 2, request, [](const auto& r) {
    return problem_in(r.topics.at(0).partitions.at(0).error_code);
  });
}

bool link_operator::set_config(const topic_plan& topic, std::string_view name, std::string_view value) {
  protocol::incremental_alter_configs_request request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<std::int8_t>(metadata::config_resource::topic);
  resource.resource_name = topic.name;
  auto& config = resource.configs.emplace_back();
  config.name = name;
  config.value = value;
  return repeat<protocol::incremental_alter_configs_response>(
      "alter config", 1, request, [](const auto& r) { return problem_in(r.responses.at(0).error_code); });
}

bool link_operator::recreate_topic(const topic_plan& topic) {
  // By ID, so that a late request cannot delete the new topic.
  protocol::delete_topics_request deletion;
  deletion.topics.emplace_back().topic_id = world_.newest_image()->find_topic(topic.name)->id();
  deletion.timeout_ms = operator_timeout_ms;
  world_.forget_topic(deletion.topics[0].topic_id);
  protocol::create_topics_request creation;
  auto& created = creation.topics.emplace_back();
  created.name = topic.name;
  created.num_partitions = topic.partitions;
  created.replication_factor = topic.replicas;
  creation.timeout_ms = operator_timeout_ms;
  const auto is_replaced = [&] {
    world_.remember_newest_image();
    const auto* now = world_.newest_image()->find_topic(topic.name);
    return now != nullptr && now->id() != deletion.topics[0].topic_id;
  };
  return repeat<protocol::delete_topics_response>(
             "delete topic", 6, deletion,
             [](const auto& r) { return problem_in(r.responses.at(0).error_code, error_code::unknown_topic_id); }) &&
         repeat<protocol::create_topics_response>("create topic", 5, creation, [&](const auto&) {
           return std::string(is_replaced() ? "" : "it does not exist yet");
         });
}

bool link_operator::check_epoch_ends(log_number log, const log_summary& stored) {
  std::map<leader_epoch, offset> ends;
  for (const auto& b : stored.batches) ends[b.epoch] = b.next;
  return std::ranges::all_of(ends, [&](const auto& entry) {
    const auto epoch = entry.first;
    protocol::offset_for_leader_epoch_request request;
    auto& topic = request.topics.emplace_back();
    topic.topic = world_.topic_of(log).name;
    topic.partitions.push_back({partition_id{world_.partition_of(log).second}, leader_epoch{}, epoch, {}});
    prefer_leader_of(log);
    return repeat<protocol::offset_for_leader_epoch_response>("validate offset", 4, request, [&](const auto& r) {
      const auto& p = r.topics.at(0).partitions.at(0);
      const bool is_right =
          p.end_offset >= entry.second && p.end_offset <= stored.start_of_epoch(leader_epoch{epoch.value() + 1});
      if (p.error_code == error_code::none && !is_right) {
        world_.violated("consumers' positions remain valid",
                        fmt::format("epoch {} of log {} ends at offset {}, but the leader returned {}", epoch.value(),
                                    log, entry.second.value(), p.end_offset.value()));
      }
      return problem_in(p.error_code);
    });
  });
}

}  // namespace jackdaw::sim
