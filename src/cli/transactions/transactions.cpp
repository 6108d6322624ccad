#include "transactions.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <tuple>

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/protocol/messages/describe_producers.hpp"
#include "jackdaw/protocol/messages/describe_transactions.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/list_transactions.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

constexpr std::int16_t first_with_duration = 1;  // ListTransactions (KIP-994)
constexpr std::int16_t first_with_pattern = 2;   // the same (KIP-1152)

// Kafka takes them by their exact names only.
constexpr std::string_view states[] = {"Empty",        "Ongoing",        "PrepareCommit",
                                       "PrepareAbort", "CompleteCommit", "CompleteAbort"};

bool is_same(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return std::tolower(static_cast<unsigned char>(c)); };
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [&](char x, char y) { return lower(x) == lower(y); });
}

std::vector<std::string_view> exact(const std::vector<std::string>& wanted) {
  std::vector<std::string_view> out;
  for (const auto& text : wanted) {
    const auto* const known =
        std::find_if(std::begin(states), std::end(states), [&](auto name) { return is_same(name, text); });
    if (known == std::end(states)) {
      throw usage("'" + text +
                  "' is not a valid transaction state; expected empty, ongoing, preparecommit, prepareabort, "
                  "completecommit or completeabort");
    }
    out.push_back(*known);
  }
  return out;
}

void ask_for_producers(net::client& client, broker_id broker, const std::string& topic,
                       const std::vector<partition_id>& partitions, std::vector<active_producer>& out) {
  protocol::describe_producers_request request;
  auto& asked = request.topics.emplace_back();
  asked.name = topic;
  asked.partition_indexes = partitions;
  auto answered = need(client.call<protocol::describe_producers_response>(request, broker));
  for (const auto& t : answered.body.topics) {
    for (const auto& p : t.partitions) {
      if (p.error_code != error_code::none) {
        throw refused("topic '" + topic + "' partition " + std::to_string(p.partition_index.value()), p.error_code,
                      p.error_message);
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

std::vector<transaction_listing> list_transactions(net::client& client, const transaction_filter& filter) {
  auto wanted = exact(filter.states);
  need(client.refresh_metadata(std::vector<std::string>{}));
  const auto make = [&](std::int16_t version) {
    protocol::list_transactions_request request;
    request.state_filters.assign(wanted.begin(), wanted.end());
    request.producer_id_filters.assign(filter.producers.begin(), filter.producers.end());
    if (version >= first_with_duration) request.duration_filter = filter.longer_than_ms;
    if (version >= first_with_pattern && !filter.pattern.empty()) request.transactional_id_pattern = filter.pattern;
    return request;
  };
  std::map<std::string, transaction_listing> found;
  for (const broker_id broker : brokers_up(client)) {
    for (int tries = 1;; ++tries) {
      auto answered = need(client.call_as<protocol::list_transactions_response>(make, broker));
      if (is_moving(answered.body.error_code) && tries < coordinators::tries_max) {
        coordinators(client).pause();
        continue;
      }
      if (answered.body.error_code != error_code::none)
        throw refused("broker " + std::to_string(broker.value()), answered.body.error_code);
      for (const auto& t : answered.body.transaction_states) {
        found[std::string(t.transactional_id)] = {std::string(t.transactional_id), t.producer_id,
                                                  std::string(t.transaction_state), broker};
      }
      break;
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
    throw failure{exit_status::not_found, directory.named(transactional_id) + " not found; see: jackdaw txn list"};
  }
  if (t.error_code != error_code::none) throw refused(directory.named(transactional_id), t.error_code);
  coordinated_transaction out;
  out.transactional_id = transactional_id;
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

std::vector<active_producer> describe_producers(net::client& client, const partition_selection& selection,
                                                std::optional<broker_id> replica) {
  std::vector<active_producer> out;
  for (const auto& [name, partitions] : selection) {
    auto topic = find_topic(client, name);
    std::map<broker_id, std::vector<partition_id>> by_broker;
    for (const auto p : partitions ? *partitions : all_partitions(*topic)) {
      const auto* known = client.metadata().partition(name, p);
      if (known == nullptr) throw usage("topic '" + name + "' has no partition " + std::to_string(p.value()));
      if (!replica && known->leader.value() < 0) {
        throw failure{exit_status::failed, "topic '" + name + "' partition " + std::to_string(p.value()) +
                                               " has no leader; see: jackdaw cluster explain " + name};
      }
      by_broker[replica.value_or(known->leader)].push_back(p);
    }
    for (const auto& [broker, share] : by_broker) ask_for_producers(client, broker, name, share, out);
  }
  return out;
}

std::vector<open_transaction> open_transactions(net::client& client, const partition_selection& selection) {
  std::vector<open_transaction> out;
  for (auto& producer : describe_producers(client, selection))
    if (producer.state.start.value() >= 0) out.push_back(std::move(producer.state));
  std::sort(out.begin(), out.end(), [](const auto& a, const auto& b) {
    return std::tie(a.topic, a.partition, a.start) < std::tie(b.topic, b.partition, b.start);
  });
  return out;
}

std::map<producer_id, coordinated_transaction> transactions_of(net::client& client,
                                                               const std::vector<open_transaction>& open) {
  std::map<producer_id, coordinated_transaction> out;
  if (open.empty()) return out;
  std::set<std::int64_t> producers;
  for (const auto& o : open) producers.insert(o.producer.value());
  transaction_filter filter;
  filter.producers.assign(producers.begin(), producers.end());
  auto listed = list_transactions(client, filter);
  coordinators directory(client, coordinators::coordinated::transactions);
  for (const auto& l : listed) {
    auto described = attempt([&] { return describe_transaction(directory, l.transactional_id); });
    if (described) {
      out[l.producer] = std::move(*described);
    } else if (described.error().status != exit_status::not_found) {
      throw failure(described.error());
    }
  }
  return out;
}

std::vector<open_transaction> hanging(net::client& client, const std::vector<open_transaction>& open) {
  auto known = transactions_of(client, open);
  std::vector<open_transaction> suspects;
  partition_selection again;
  for (const auto& o : open) {
    const auto at = known.find(o.producer);
    if (!is_hanging(o, at == known.end() ? nullptr : &at->second)) continue;
    suspects.push_back(o);
    auto& partitions = again[o.topic];
    if (!partitions) partitions.emplace();
    if (partitions->empty() || partitions->back() != o.partition) partitions->push_back(o.partition);
  }
  if (suspects.empty()) return suspects;
  auto still = open_transactions(client, again);
  std::erase_if(suspects, [&](const auto& s) {
    return std::none_of(still.begin(), still.end(), [&](const auto& o) {
      return o.topic == s.topic && o.partition == s.partition && o.key() == s.key();
    });
  });
  return suspects;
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

void write_abort_marker(net::client& client, const open_transaction& t) {
  protocol::write_txn_markers_request request;
  auto& m = request.markers.emplace_back();
  m.producer_id = t.producer;
  m.producer_epoch = producer_epoch{static_cast<std::int16_t>(t.producer_epoch)};
  m.coordinator_epoch = std::max(t.coordinator_epoch, 0);
  auto& topic = m.topics.emplace_back();
  topic.name = t.topic;
  topic.partition_indexes = {t.partition};
  const auto* known = client.metadata().partition(t.topic, t.partition);
  const auto leader = known != nullptr ? known->leader : net::client::any_broker;
  auto answered = need(client.call<protocol::write_txn_markers_response>(request, leader));
  for (const auto& marker : answered.body.markers) {
    for (const auto& row : marker.topics) {
      for (const auto& p : row.partitions) {
        if (p.error_code != error_code::none)
          throw refused("topic '" + t.topic + "' partition " + std::to_string(t.partition.value()), p.error_code);
      }
    }
  }
}

}  // namespace jackdaw::cli
