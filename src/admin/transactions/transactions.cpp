#include "jackdaw/admin/transactions.hpp"

#include <algorithm>
#include <tuple>

#include "common/partial_results.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/protocol/messages/describe_producers.hpp"
#include "jackdaw/protocol/messages/describe_transactions.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/list_transactions.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"

namespace jackdaw::admin {

using protocol::error_code;

namespace {

constexpr std::int16_t first_with_duration = 1;  // ListTransactions (KIP-994)
constexpr std::int16_t first_with_pattern = 2;   // the same (KIP-1152)

// Kafka takes them by their exact names only.
constexpr std::string_view transaction_states[] = {"Empty",        "Ongoing",        "PrepareCommit",
                                                   "PrepareAbort", "CompleteCommit", "CompleteAbort"};

std::vector<std::string_view> exact_states(const std::vector<std::string>& wanted) {
  std::vector<std::string_view> out;
  for (const auto& text : wanted) {
    const auto* const known = std::find_if(std::begin(transaction_states), std::end(transaction_states),
                                           [&](auto name) { return equal_ignoring_case(name, text); });
    if (known == std::end(transaction_states)) {
      throw usage("'" + text +
                  "' is not a valid transaction state; expected empty, ongoing, preparecommit, prepareabort, "
                  "completecommit or completeabort");
    }
    out.push_back(*known);
  }
  return out;
}

coordinated_transaction to_transaction(const protocol::describe_transactions_response::transaction_state_entry& t) {
  coordinated_transaction out;
  out.transactional_id = t.transactional_id;
  out.producer = t.producer_id;
  out.producer_epoch = t.producer_epoch.value();
  out.state = t.transaction_state;
  out.started_ms = t.transaction_start_time_ms;
  out.timeout_ms = t.transaction_timeout_ms;
  for (const auto& topic : t.topics) {
    auto& partitions = out.partitions[std::string(topic.topic)];
    partitions = topic.partitions;
    std::sort(partitions.begin(), partitions.end());
  }
  return out;
}

void collect_producers(const protocol::describe_producers_response& response, std::vector<active_producer>& out,
                       omissions* omitted) {
  for (const auto& t : response.topics) {
    const std::string topic(t.name);
    for (const auto& p : t.partitions) {
      if (p.error_code != error_code::none) {
        const auto what = "topic '" + topic + "' partition " + std::to_string(p.partition_index.value());
        omit_or_throw(omitted, broker_id{-1}, refused(what, p.error_code, p.error_message));
      }
      for (const auto& active : p.active_producers) {
        out.push_back({{topic, p.partition_index, active.producer_id, active.producer_epoch, active.coordinator_epoch,
                        active.current_txn_start_offset, active.last_timestamp},
                       active.last_sequence});
      }
    }
  }
}

}  // namespace

std::vector<transaction_listing> list_transactions(net::client& client, const transaction_filter& filter,
                                                   omissions* omitted) {
  auto wanted = exact_states(filter.states);
  const auto make = [&](std::int16_t version) {
    protocol::list_transactions_request request;
    request.state_filters.assign(wanted.begin(), wanted.end());
    request.producer_id_filters.assign(filter.producers.begin(), filter.producers.end());
    if (version >= first_with_duration) request.duration_filter = filter.longer_than_ms;
    if (version >= first_with_pattern && !filter.pattern.empty()) request.transactional_id_pattern = filter.pattern;
    return request;
  };
  std::map<std::string, transaction_listing> found;
  const auto brokers = listed_brokers_up(client);
  omissions retried;
  auto responses = fan_out<protocol::list_transactions_response>(
      client, brokers, [&](broker_id, std::int16_t version) { return make(version); },
      omitted != nullptr ? *omitted : retried);
  for (const broker_id broker : brokers) {
    // Only a complete result is worth waiting for.
    for (int tries = 1; omitted == nullptr && tries < coordinators::tries_max; ++tries) {
      if (responses.contains(broker) && !is_moving(responses[broker].body.error_code)) break;
      coordinators(client).pause();
      responses[broker] = need(client.call_as<protocol::list_transactions_response>(make, broker));
    }
    const auto& body = responses[broker].body;
    if (body.error_code != error_code::none)
      omit_or_throw(omitted, broker, refused("broker " + std::to_string(broker.value()), body.error_code));
    for (const auto& t : body.transaction_states) {
      found[std::string(t.transactional_id)] = {std::string(t.transactional_id), t.producer_id,
                                                std::string(t.transaction_state), broker};
    }
  }
  std::vector<transaction_listing> out;
  for (auto& [id, listing] : found) out.push_back(std::move(listing));
  return out;
}

coordinated_transaction describe_transaction(coordinators& directory, const std::string& transactional_id) {
  protocol::describe_transactions_request request;
  request.transactional_ids.emplace_back(transactional_id);
  auto answered = ask_coordinator<protocol::describe_transactions_response>(
      directory, transactional_id, [&](std::int16_t) -> const auto& { return request; },
      [](const auto& body) {
        return body.transaction_states.empty() ? error_code::unknown_server_error
                                               : body.transaction_states.front().error_code;
      });
  if (answered.body.transaction_states.empty())
    throw refused(directory.named(transactional_id), error_code::unknown_server_error);
  const auto& t = answered.body.transaction_states.front();
  if (t.error_code == error_code::transactional_id_not_found) {
    throw failure{failure_kind::not_found, directory.named(transactional_id) + " not found", "see: jackdaw txn list"};
  }
  if (t.error_code != error_code::none) throw refused(directory.named(transactional_id), t.error_code);
  return to_transaction(t);
}

std::vector<coordinated_transaction> describe_transactions(coordinators& directory, const transaction_filter& filter,
                                                           omissions* omitted) {
  const auto listed = list_transactions(directory.client(), filter, omitted);
  std::map<broker_id, protocol::describe_transactions_request> requests;
  for (const auto& t : listed) requests[t.coordinator].transactional_ids.emplace_back(t.transactional_id);
  std::vector<coordinated_transaction> out;
  for (const auto& response :
       send_to_each<protocol::describe_transactions_response>(directory.client(), requests, omitted)) {
    for (const auto& t : response.body.transaction_states) {
      auto described = attempt([&] {
        return t.error_code == error_code::none ? to_transaction(t)
                                                : describe_transaction(directory, std::string(t.transactional_id));
      });
      if (described) {
        out.push_back(std::move(*described));
      } else if (described.error().status != failure_kind::not_found) {
        omit_or_throw(omitted, broker_id{-1}, described.error());
      }
    }
  }
  return out;
}

std::vector<active_producer> describe_producers(net::client& client, const partition_selection& selection,
                                                std::optional<broker_id> replica, omissions* omitted) {
  load_topics(client, selection);
  std::map<broker_id, protocol::describe_producers_request> requests;
  for (const auto& [name, partitions] : selection) {
    const auto* topic = loaded_topic(client, name);
    for (const auto p : partitions ? *partitions : all_partitions(*topic)) {
      const auto* known = client.metadata().partition(name, p);
      if (known == nullptr) throw usage("topic '" + name + "' has no partition " + std::to_string(p.value()));
      if (!replica && known->leader.value() < 0) {
        omit_or_throw(
            omitted, known->leader,
            {failure_kind::failed, "topic '" + name + "' partition " + std::to_string(p.value()) + " has no leader",
             "see: jackdaw cluster explain " + name});
        continue;
      }
      auto& topics = requests[replica.value_or(known->leader)].topics;
      if (topics.empty() || topics.back().name != name) topics.emplace_back().name = name;
      topics.back().partition_indexes.push_back(p);
    }
  }
  std::vector<active_producer> out;
  for (const auto& response : send_to_each<protocol::describe_producers_response>(client, requests, omitted))
    collect_producers(response.body, out, omitted);
  return out;
}

std::vector<open_transaction> open_transactions(net::client& client, const partition_selection& selection,
                                                omissions* omitted) {
  std::vector<open_transaction> out;
  for (auto& producer : describe_producers(client, selection, {}, omitted))
    if (producer.state.start.value() >= 0) out.push_back(std::move(producer.state));
  std::sort(out.begin(), out.end(), [](const auto& a, const auto& b) {
    return std::tie(a.topic, a.partition, a.start) < std::tie(b.topic, b.partition, b.start);
  });
  return out;
}

void fence_producer(coordinators& directory, const std::string& transactional_id, std::int32_t timeout_ms) {
  protocol::init_producer_id_request request;
  request.transactional_id = transactional_id;
  request.transaction_timeout_ms = timeout_ms;
  for (int tries = 1;; ++tries) {
    auto answered = ask_coordinator<protocol::init_producer_id_response>(
        directory, transactional_id, [&](std::int16_t) -> const auto& { return request; },
        [](const auto& body) { return body.error_code; });
    const auto code = answered.body.error_code;
    if (code == error_code::none) return;
    if (code != error_code::concurrent_transactions || tries == coordinators::tries_max)
      throw refused(directory.named(transactional_id), code);
    directory.pause();
  }
}

namespace {

// The leader can fail after the append, while it waits for its followers or for the sync.
std::string_view marker_outcome_after(error_code code) {
  const bool is_unknown = code == error_code::kafka_storage_error || code == error_code::request_timed_out ||
                          code == error_code::not_leader_or_follower ||
                          code == error_code::not_enough_replicas_after_append;
  return is_unknown ? "the marker may have taken effect. Check with jackdaw txn explain before you retry" : "";
}

void write_marker(net::client& client, const open_transaction& t, bool commits) {
  protocol::write_txn_markers_request request;
  auto& m = request.markers.emplace_back();
  m.producer_id = t.producer;
  m.producer_epoch = producer_epoch{static_cast<std::int16_t>(t.producer_epoch)};
  m.coordinator_epoch = std::max(t.coordinator_epoch, 0);
  m.transaction_result = commits;
  auto& topic = m.topics.emplace_back();
  topic.name = t.topic;
  topic.partition_indexes = {t.partition};
  const auto* known = client.metadata().partition(t.topic, t.partition);
  const auto leader = known != nullptr ? known->leader : net::client::any_broker;
  auto answered = need(client.call<protocol::write_txn_markers_response>(request, leader));
  for (const auto& marker : answered.body.markers) {
    for (const auto& row : marker.topics) {
      for (const auto& p : row.partitions) {
        if (p.error_code == error_code::none) continue;
        throw refused("topic '" + t.topic + "' partition " + std::to_string(t.partition.value()), p.error_code,
                      marker_outcome_after(p.error_code));
      }
    }
  }
}

}  // namespace

void write_abort_marker(net::client& client, const open_transaction& t) { write_marker(client, t, false); }
void write_commit_marker(net::client& client, const open_transaction& t) { write_marker(client, t, true); }

}  // namespace jackdaw::admin
