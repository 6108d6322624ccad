#include "jackdaw/admin/usage.hpp"

#include <algorithm>
#include <tuple>

#include "jackdaw/admin/usage_advice.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/broker_usage.hpp"
#include "jackdaw/protocol/messages/describe_cluster.hpp"
#include "jackdaw/protocol/messages/usage_query.hpp"
#include "jackdaw/protocol/usage_tag.hpp"

namespace jackdaw::admin {
namespace {

client_usage to_client_usage(const protocol::broker_usage::client_entry& entry) {
  client_usage out;
  out.principal = entry.principal;
  out.client_id = entry.client_id;
  out.is_principal_total = entry.is_principal_total;
  out.is_truncated = entry.is_truncated;
  if (!entry.topic.empty()) out.topic = std::string(entry.topic);
  out.address = entry.address;
  if (entry.software_name != "unknown")
    out.software = std::string(entry.software_name) + ' ' + std::string(entry.software_version);
  out.bytes_in_per_second = entry.bytes_in_per_second;
  out.bytes_out_per_second = entry.bytes_out_per_second;
  out.requests_per_second = entry.requests_per_second;
  out.throttle_ms_per_second = entry.throttle_ms_per_second;
  out.other_load_per_second = entry.other_load_per_second;
  out.peak_record_bytes_in_per_second = entry.record_bytes_in_per_second;
  out.peak_record_bytes_out_per_second = entry.record_bytes_out_per_second;
  out.has_written = entry.has_written;
  out.has_read = entry.has_read;
  out.last_seen_ms = entry.last_seen_ms;
  return out;
}

cluster_usage to_cluster_usage(broker_id broker, const protocol::broker_usage& message) {
  const auto known = [](std::int64_t ms) { return ms < 0 ? std::nullopt : std::optional(ms); };
  cluster_usage out;
  for (const auto& entry : message.clients) {
    auto& totals = entry.is_principal_total ? out.principals : out.clients;
    (entry.topic.empty() ? totals : out.by_topic).push_back(to_client_usage(entry));
  }
  for (const auto& entry : message.topics)
    out.last_use[std::string(entry.topic)] = {known(entry.last_write_ms), known(entry.last_read_ms)};
  out.max_error_per_second = message.max_error_per_second;
  out.are_clients_denied = message.are_clients_denied;
  out.last_start_ms = message.started_ms;
  if (message.is_complete) {
    out.reported.insert(broker);
  } else {
    out.omitted.push_back({broker, "a shard is stalled"});
  }
  return out;
}

void add_client_usage(client_usage& sum, client_usage more) {
  sum.is_truncated |= more.is_truncated;
  sum.bytes_in_per_second += more.bytes_in_per_second;
  sum.bytes_out_per_second += more.bytes_out_per_second;
  sum.requests_per_second += more.requests_per_second;
  sum.throttle_ms_per_second += more.throttle_ms_per_second;
  sum.other_load_per_second += more.other_load_per_second;
  sum.peak_record_bytes_in_per_second =
      std::max(sum.peak_record_bytes_in_per_second, more.peak_record_bytes_in_per_second);
  sum.peak_record_bytes_out_per_second =
      std::max(sum.peak_record_bytes_out_per_second, more.peak_record_bytes_out_per_second);
  sum.has_written |= more.has_written;
  sum.has_read |= more.has_read;
  if (more.last_seen_ms <= sum.last_seen_ms) return;
  sum.last_seen_ms = more.last_seen_ms;
  sum.address = std::move(more.address);
  sum.software = std::move(more.software);
}

std::vector<client_usage> merge_clients(std::vector<client_usage> all) {
  const auto key = [](const client_usage& c) { return std::tie(c.principal, c.client_id, c.topic); };
  std::ranges::sort(all, {}, key);
  std::vector<client_usage> merged;
  for (auto& client : all) {
    if (!merged.empty() && key(merged.back()) == key(client)) {
      add_client_usage(merged.back(), std::move(client));
    } else {
      merged.push_back(std::move(client));
    }
  }
  std::ranges::stable_sort(merged, std::greater{}, [](const auto& c) { return std::pair(c.load(), c.last_seen_ms); });
  return merged;
}

void add_busiest_topics(cluster_usage& usage) {
  std::map<std::pair<std::string_view, std::string_view>, client_usage*> totals;
  for (auto& client : usage.clients) totals[{client.principal, client.client_id}] = &client;
  for (const auto& entry : usage.by_topic) {
    const auto found = totals.find({entry.principal, entry.client_id});
    if (found == totals.end()) continue;
    if (!found->second->topic) found->second->topic = entry.topic;
    found->second->has_written |= entry.has_written;
    found->second->has_read |= entry.has_read;
  }
}

}  // namespace

double client_usage::load() const noexcept {
  return bytes_in_per_second + bytes_out_per_second + requests_per_second * protocol::load_per_request;
}

cluster_usage merge_usage(std::vector<cluster_usage> brokers) {
  cluster_usage sum;
  for (auto& broker : brokers) {
    std::ranges::move(broker.principals, std::back_inserter(sum.principals));
    std::ranges::move(broker.clients, std::back_inserter(sum.clients));
    std::ranges::move(broker.by_topic, std::back_inserter(sum.by_topic));
    std::ranges::move(broker.omitted, std::back_inserter(sum.omitted));
    sum.max_error_per_second += broker.max_error_per_second;
    sum.are_clients_denied |= broker.are_clients_denied;
    sum.reported.merge(broker.reported);
    sum.last_start_ms = std::max(sum.last_start_ms, broker.last_start_ms);
    for (const auto& [topic, use] : broker.last_use) {
      auto& latest = sum.last_use[topic];
      latest = {std::max(latest.write_ms, use.write_ms), std::max(latest.read_ms, use.read_ms)};
    }
  }
  sum.principals = merge_clients(std::move(sum.principals));
  sum.clients = merge_clients(std::move(sum.clients));
  sum.by_topic = merge_clients(std::move(sum.by_topic));
  add_busiest_topics(sum);
  suggest_quotas(sum);
  return sum;
}

cluster_usage read_usage(net::client& client, const usage_scope& scope) {
  protocol::usage_query query;
  query.include_clients = scope.clients;
  query.include_last_use = scope.last_use;
  for (const auto& topic : scope.topics) query.topics.emplace_back(topic);
  const auto encoded = protocol::encode_message(query, 0);
  protocol::describe_cluster_request request;
  request.unknown_tags.add({protocol::usage_tag, encoded});
  const auto make = [&request](broker_id, std::int16_t) { return request; };

  std::vector<broker_id> brokers;
  for (const auto& broker : client.metadata().brokers()) {
    if (std::ranges::count(scope.unreachable, broker.id, &omission::node) == 0) brokers.push_back(broker.id);
  }
  cluster_usage missing;
  missing.omitted = scope.unreachable;
  std::vector<cluster_usage> reports;
  for (const auto& [broker, response] :
       fan_out<protocol::describe_cluster_response>(client, brokers, make, missing.omitted)) {
    const auto* tag = response.body.unknown_tags.find(protocol::usage_tag);
    if (tag == nullptr) {
      missing.omitted.push_back({broker, "usage reports require Jackdaw 0.6.0 or later"});
    } else if (const auto message = protocol::decode_message<protocol::broker_usage>(tag->value, 0)) {
      reports.push_back(to_cluster_usage(broker, *message));
    } else {
      missing.omitted.push_back({broker, "malformed usage report"});
    }
  }
  reports.push_back(std::move(missing));
  return merge_usage(std::move(reports));
}

cluster_usage read_clients(net::client& client, std::vector<std::string> topics) {
  auto usage = read_usage(client, {.clients = true, .topics = std::move(topics)});
  if (usage.are_clients_denied) throw refused("list clients", protocol::error_code::cluster_authorization_failed);
  if (usage.last_start_ms == 0 && !usage.omitted.empty())
    throw failure(failure_kind::failed, "cannot list clients: " + usage.omitted.front().reason);
  return usage;
}

std::optional<std::int64_t> observed_since_ms(const cluster_usage& usage, const net::topic_metadata& topic) {
  if (!usage.omitted.empty() || usage.reported.empty()) return std::nullopt;
  // Metadata does not list an offline broker, so it was not queried.
  for (const auto& partition : topic.partitions) {
    if (!std::ranges::all_of(partition.replicas, [&usage](broker_id id) { return usage.reported.contains(id); }))
      return std::nullopt;
  }
  return usage.last_start_ms;
}

std::vector<topic_use> list_topic_use(net::client& client, std::vector<std::string> topics, bool with_internal,
                                      omissions& omitted) {
  const usage_scope scope{.last_use = true, .topics = std::move(topics)};
  auto report = read_usage(client, scope);
  omitted.insert(omitted.end(), report.omitted.begin(), report.omitted.end());
  std::vector<topic_use> out;
  for (const auto& [name, topic] : client.metadata().topics()) {
    const bool is_selected =
        scope.topics.empty() ? with_internal || !topic.is_internal : std::ranges::count(scope.topics, name) != 0;
    if (!is_selected) continue;
    const auto& last = report.last_use[name];
    out.push_back({name, std::ssize(topic.partitions), last.write_ms, last.read_ms, observed_since_ms(report, topic)});
  }
  return out;
}

}  // namespace jackdaw::admin
