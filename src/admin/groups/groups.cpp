#include "jackdaw/admin/groups.hpp"

#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "jackdaw/protocol/messages/list_groups.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

constexpr std::int16_t first_with_many_keys = 4;  // FindCoordinator (KIP-699)
constexpr std::int16_t first_with_states = 4;     // ListGroups (KIP-518)
constexpr std::int16_t first_with_types = 5;      // ListGroups (KIP-848)

bool is_wanted(std::string_view value, const std::vector<std::string>& filter) {
  return filter.empty() || value.empty() ||
         std::any_of(filter.begin(), filter.end(), [&](const auto& f) { return equal_ignoring_case(f, value); });
}

protocol::find_coordinator_request find_request(const std::vector<std::string>& groups, coordinators::coordinated what,
                                                std::int16_t version) {
  protocol::find_coordinator_request request;
  request.key_type = static_cast<std::int8_t>(what);
  if (version < first_with_many_keys) {
    request.key = groups.front();
  } else {
    request.coordinator_keys.assign(groups.begin(), groups.end());
  }
  return request;
}

struct found_coordinator {
  std::string group;
  broker_id at;
  error_code error = error_code::none;
  std::string message;
};

// An old broker answers for the first group only.
result<std::vector<found_coordinator>> find_once(net::client& client, const std::vector<std::string>& groups,
                                                 coordinators::coordinated what) {
  auto answered = client.call_as<protocol::find_coordinator_response>(
      [&](std::int16_t version) { return find_request(groups, what, version); });
  if (!answered) return answered.error();
  std::vector<found_coordinator> out;
  const auto& body = answered->body;
  if (answered->version < first_with_many_keys) {
    out.push_back({groups.front(), body.node_id, body.error_code, std::string(body.error_message.value_or(""))});
  }
  for (const auto& c : body.coordinators) {
    out.push_back({std::string(c.key), c.node_id, c.error_code, std::string(c.error_message.value_or(""))});
  }
  return out;
}

}  // namespace

bool is_moving(error_code code) noexcept {
  return code == error_code::not_coordinator || code == error_code::coordinator_not_available ||
         code == error_code::coordinator_load_in_progress;
}

std::string group_named(std::string_view name) { return "group '" + std::string(name) + "'"; }

failure no_such_group(std::string_view name) {
  return {failure_kind::not_found, group_named(name) + " does not exist", "see: jackdaw group list"};
}

coordinators coordinators::in_node(net::client& client, coordinated what) {
  coordinators directory(client, what);
  directory.is_in_node_ = true;
  return directory;
}

std::string coordinators::named(std::string_view name) const {
  return what_ == coordinated::groups ? group_named(name) : "transactional id '" + std::string(name) + "'";
}

void coordinators::pause() {
  const auto until = net::client::clock::now() + retry_pause;
  for (auto now = net::client::clock::now(); now < until && !client_.has_expired(); now = net::client::clock::now()) {
    client_.poll(std::chrono::ceil<std::chrono::milliseconds>(until - now));
  }
}

void coordinators::find(const std::vector<std::string>& groups) {
  if (is_in_node_) return;
  std::vector<std::string> left;
  for (const auto& g : groups)
    if (!known_.contains(g)) left.push_back(g);
  if (left.empty()) return;
  for (int tries = 1; !left.empty(); ++tries) {
    auto found = need(find_once(client_, left, what_));
    for (const auto& f : found) {
      if (f.error == error_code::none) {
        known_[f.group] = f.at;
      } else if (!is_moving(f.error) || tries == tries_max) {
        throw refused(named(f.group), f.error, f.message);
      }
    }
    if (std::erase_if(left, [this](const std::string& group) { return known_.contains(group); }) != 0) {
      tries = 0;
    } else {
      if (tries == tries_max) throw failure{failure_kind::failed, "coordinator not available; try again"};
      pause();
    }
  }
  // Brokers are reached by their addresses in the metadata.
  for (const auto& g : groups) {
    if (client_.metadata().broker(known_[g]) != nullptr) continue;
    need(client_.refresh_metadata(std::vector<std::string>{}));
    break;
  }
}

broker_id coordinators::of(const std::string& group) {
  if (is_in_node_) return net::client::any_broker;
  find({group});
  return known_[group];
}

namespace {

std::vector<group_listing> ask_brokers_for_groups(net::client& client, const std::vector<std::string>& states,
                                                  const std::vector<std::string>& type_names) {
  const auto make = [&](std::int16_t version) {
    protocol::list_groups_request request;
    if (version >= first_with_states) request.states_filter.assign(states.begin(), states.end());
    if (version >= first_with_types) request.types_filter.assign(type_names.begin(), type_names.end());
    return request;
  };
  std::map<std::string, group_listing> found;
  for (const broker_id broker : listed_brokers_up(client)) {
    for (int tries = 1;; ++tries) {
      auto answered = need(client.call_as<protocol::list_groups_response>(make, broker));
      if (is_moving(answered.body.error_code) && tries < coordinators::tries_max) {
        coordinators(client).pause();
        continue;
      }
      if (answered.body.error_code != error_code::none) {
        throw refused("broker " + std::to_string(broker.value()), answered.body.error_code);
      }
      for (const auto& g : answered.body.groups) {
        if (!is_wanted(g.group_state, states) || !is_wanted(g.group_type, type_names)) continue;
        found[std::string(g.group_id)] = {std::string(g.group_id), to_lower(g.group_type), std::string(g.group_state),
                                          std::string(g.protocol_type), broker};
      }
      break;
    }
  }
  std::vector<group_listing> out;
  for (auto& [name, listing] : found) out.push_back(std::move(listing));
  return out;
}

}  // namespace

std::vector<group_listing> list_groups(net::client& client, const std::vector<std::string>& states,
                                       const std::vector<std::string>& type_names) {
  // The cluster names a broker that has died until it is fenced.
  const auto until =
      net::client::clock::now() + std::min(client.options().request_timeout, coordinators::tries_max * retry_pause);
  while (true) {
    auto listed = attempt([&] { return ask_brokers_for_groups(client, states, type_names); });
    if (listed) return std::move(*listed);
    if (listed.error().status != failure_kind::unreachable || net::client::clock::now() >= until)
      throw failure(listed.error());
    coordinators(client).pause();
  }
}

partition_selection parse_selection(const std::vector<std::string>& texts) {
  partition_selection out;
  for (const auto& text : texts) {
    const auto colon = text.find(':');
    const std::string topic = text.substr(0, colon);
    if (topic.empty()) throw usage("'" + text + "' has no topic name; expected topic or topic:0,2-4");
    if (colon == std::string::npos) {
      out[topic].reset();
      continue;
    }
    auto partitions = need(parse_partitions(std::string_view(text).substr(colon + 1)));
    const auto [at, is_new] = out.try_emplace(topic, partitions);
    if (!is_new && at->second) at->second->insert(at->second->end(), partitions.begin(), partitions.end());
  }
  return out;
}

bool is_selected(const partition_selection& selection, const topic_partition& tp) {
  if (selection.empty()) return true;
  const auto at = selection.find(tp.first);
  if (at == selection.end()) return false;
  return !at->second || std::find(at->second->begin(), at->second->end(), tp.second) != at->second->end();
}

void load_topics(net::client& client, const partition_selection& selection) {
  std::vector<std::string> missing;
  for (const auto& [name, partitions] : selection)
    if (client.metadata().topic(name) == nullptr) missing.push_back(name);
  if (!missing.empty()) need(client.refresh_metadata(missing));
}

void require_topics(net::client& client, const partition_selection& selection) {
  load_topics(client, selection);
  for (const auto& [name, partitions] : selection) {
    const auto* topic = client.metadata().topic(name);
    const auto code = topic != nullptr ? topic->error : error_code::unknown_topic_or_partition;
    if (code != error_code::none) throw refused("topic '" + name + "'", code);
  }
}

}  // namespace jackdaw::admin
