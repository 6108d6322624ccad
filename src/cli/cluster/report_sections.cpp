#include "report_sections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>

#include "jackdaw/admin/activity.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/cluster_events.hpp"
#include "jackdaw/admin/configs.hpp"
#include "jackdaw/admin/features.hpp"
#include "jackdaw/admin/node_problems.hpp"
#include "jackdaw/admin/quorum.hpp"
#include "report_filter.hpp"

namespace jackdaw::cli {

void report_files::collect(const std::string& name, const std::function<std::string()>& read) {
  omit(name, {exit_status::unreachable, "the report's timeout expired", "increase --timeout"});
  auto content = attempt(read);
  if (!content) return omit(name, content.error());
  const std::lock_guard lock(mutex_);
  contents_.missing.erase(name);
  contents_.files[name] = std::move(*content);
}

void report_files::omit(const std::string& name, failure why) {
  const std::lock_guard lock(mutex_);
  contents_.missing[name] = std::move(why);
}

report_files::contents report_files::snapshot() const {
  const std::lock_guard lock(mutex_);
  return contents_;
}

namespace {

std::string report_json(const table& rows) {
  protocol::json_printer json;
  rows.print(json);
  return json.text() + '\n';
}

template <class Number>
cell report_number(const std::optional<Number>& number) {
  return number ? cell(std::int64_t{*number}) : cell();
}

std::vector<std::int64_t> report_ids(const std::vector<broker_id>& brokers) {
  std::vector<std::int64_t> ids;
  for (const broker_id id : brokers) ids.push_back(id.value());
  return ids;
}

// Includes the brokers that Metadata omits, so that the report lists their sections as missing.
std::vector<broker_id> brokers_to_report(net::client& client) {
  need(client.refresh_metadata(std::vector<std::string>{}));
  auto ids = brokers_up(client);
  for (const auto& broker : client.metadata().brokers()) ids.insert(broker.id);
  return {ids.begin(), ids.end()};
}

void omit_brokers(report_files& out, std::string_view file, const omissions& omitted) {
  for (const auto& [broker, reason] : omitted)
    out.omit(fmt::format("{} (broker {})", file, broker.value()), {exit_status::unreachable, reason});
}

void report_nodes(const report_source& from) {
  from.out.collect("brokers.json", [&] {
    table rows({{"id"}, {"address"}, {"rack"}, {"fenced"}});
    for (const auto& node : list_nodes(from.client, node_kind::broker, true).nodes)
      rows.add({std::int64_t{node.id.value()}, to_string(node.at), node.rack.value_or(""), node.is_fenced});
    return report_json(rows);
  });
  from.out.collect("features.json", [&] {
    table rows({{"feature"}, {"level"}, {"min"}, {"max"}});
    for (const auto& [name, feature] : features_in(versions_of_node(from.client)))
      rows.add({name, report_number(feature.level), report_number(feature.min), report_number(feature.max)});
    return report_json(rows);
  });
}

void report_quorum(const report_source& from) {
  from.out.collect("quorum.json", [&] {
    const auto quorum = read_quorum(from.client);
    table rows(
        {{"id"}, {"role"}, {"epoch"}, {"high_watermark"}, {"log_end"}, {"lag"}, {"caught_up_ms_ago"}, {"stale"}});
    for (const auto& m : quorum.members) {
      rows.add({std::int64_t{m.id.value()}, m.role, std::int64_t{quorum.epoch.value()}, quorum.high_watermark.value(),
                m.log_end.value(), m.lag, report_number(m.caught_up_ms_ago), m.has_stale_metadata});
    }
    return report_json(rows);
  });
}

void report_findings(const report_source& from) {
  from.out.collect("findings.json", [&] {
    const auto found = diagnose_cluster(from.client, {});
    table rows({{"problem"}, {"broker"}, {"partitions"}, {"summary"}});
    for (const auto& f : found.partitions)
      rows.add({std::string(name_of(f.is)), {}, format_partitions(f.partitions), f.what + ": " + f.why});
    for (const auto& problem : found.nodes) {
      const auto broker = problem.broker == broker_id{} ? cell() : cell(std::int64_t{problem.broker.value()});
      rows.add({std::string(problem.name), broker, {}, filter_finding(problem)});
    }
    return report_json(rows);
  });
}

void report_events(const report_source& from) {
  from.out.collect("events.json", [&] {
    omissions omitted;
    table rows({{"time"}, {"event"}, {"message"}});
    for (const auto& event : read_events(from.client, {.limit = 10'000}, omitted))
      rows.add({format_time(event.time.value), event.type, to_string(filter_event(event))});
    omit_brokers(from.out, "events.json", omitted);
    return report_json(rows);
  });
}

// The metrics endpoint may be unreachable. These counters need only the Kafka listener.
void report_activity(const report_source& from) {
  from.out.collect("activity.json", [&] {
    omissions omitted;
    table rows({{"broker"}, {"metric"}, {"value"}});
    for (const auto& entry : read_activity(from.client, brokers_to_report(from.client), omitted)) {
      const auto add = [&](const std::string& metric, std::int64_t value) {
        rows.add({std::int64_t{entry.first.value()}, metric, value});
      };
      const auto& activity = entry.second;
      add("connections", activity.connections);
      add("received_bytes", activity.received_bytes);
      add("sent_bytes", activity.sent_bytes);
      add("longest_pause_ms", activity.longest_pause_ms);
      for (const auto& [api, count] : activity.answered) add(fmt::format("requests.api_key_{}", api), count);
      for (const auto& slow : activity.slowest)
        add(fmt::format("slow_request_us.api_key_{}", slow.api_key), slow.took_us);
      for (const auto& budget : activity.memory) {
        add("memory." + budget.kind + ".used_bytes", budget.used_bytes);
        add("memory." + budget.kind + ".limit_bytes", budget.limit_bytes);
        add("memory." + budget.kind + ".rejected", budget.refused);
      }
    }
    omit_brokers(from.out, "activity.json", omitted);
    return report_json(rows);
  });
}

std::string reported_partitions(net::client& client) {
  need(client.refresh_metadata(std::nullopt));
  table rows({{"topic"}, {"partition"}, {"leader"}, {"leader_epoch"}, {"replicas"}, {"isr"}, {"offline"}});
  for (const auto& [name, topic] : client.metadata().topics()) {
    for (const auto& p : topic.partitions) {
      rows.add({name, std::int64_t{p.id.value()}, std::int64_t{p.leader.value()}, std::int64_t{p.epoch.value()},
                report_ids(p.replicas), report_ids(p.in_sync), report_ids(p.offline)});
    }
  }
  return report_json(rows);
}

std::string reported_topic_configs(const report_source& from) {
  need(from.client.refresh_metadata(std::nullopt));
  std::vector<std::vector<std::string>> batches;  // a response has every setting of every topic
  for (const auto& entry : from.client.metadata().topics()) {
    if (batches.empty() || batches.back().size() == 500) batches.emplace_back();
    batches.back().push_back(entry.first);
  }
  table rows({{"topic"}, {"name"}, {"value"}});
  for (const auto& batch : batches) {
    const auto response = describe_topic_configs(from.client, batch);
    for (const auto& topic : response.body.results) {
      if (topic.error_code != protocol::error_code::none)
        from.out.omit("configs/topics.json (some topics)", refused(topic.resource_name, topic.error_code));
      for (const auto& config : topic.configs) {
        if (config.config_source != source_topic) continue;
        const auto setting = filter_setting(config_scope::topic, config.name, config.value);
        rows.add({std::string(topic.resource_name), setting.name, setting.value});
      }
    }
  }
  return report_json(rows);
}

void report_topics(const report_source& from) {
  from.out.collect("partitions.json", [&] { return reported_partitions(from.client); });
  from.out.collect("configs/topics.json", [&] { return reported_topic_configs(from); });
}

std::string scrape_metrics(const net::web_address& server, const net::http_client_options& options) {
  const auto response = need(net::http_client(server, options).ask({.target = "/metrics"}));
  auto samples = response.status == 200 ? filter_metrics(response.body) : std::string();
  if (!samples.empty()) return samples;
  throw failure(exit_status::failed,
                fmt::format("no metrics at {}:{} (HTTP status {})", server.host, server.port, response.status));
}

// Uses the broker's advertised host, because the listener's own host is often a wildcard or loopback address.
net::web_address metrics_address(const described_resource& broker, const std::string& host, const std::string& login) {
  for (const auto& config : broker.configs) {
    if (config.name != "jackdaw.http.listeners") continue;
    for (auto url : split_list(config.value.value_or(""))) {
      if (url.ends_with('/')) url.pop_back();
      if (url.find(':') == std::string::npos) continue;
      const bool is_https = url.find(':') == std::string_view("https").size();
      return {
          .is_secure = is_https, .host = host, .port = url.substr(url.rfind(':') + 1), .login = is_https ? login : ""};
    }
  }
  throw failure(exit_status::failed, "the broker has no metrics listener (jackdaw.http.listeners)");
}

std::string reported_broker_configs(const described_resource& broker) {
  table rows({{"name"}, {"value"}, {"source"}});
  for (const auto& config : broker.configs) {
    if (config.config_source == source_default) continue;
    const auto setting = filter_setting(config_scope::broker, config.name, config.value);
    rows.add({setting.name, setting.value, std::string(name_of_config_source(config.config_source))});
  }
  return report_json(rows);
}

const described_resource& described_broker(const result<net::answer<protocol::describe_configs_response>>& response) {
  if (!response) throw failure(response.error());
  if (response->body.results.empty()) throw refused("broker configs", protocol::error_code::resource_not_found);
  const auto& broker = response->body.results.front();
  if (broker.error_code != protocol::error_code::none) throw refused("broker configs", broker.error_code);
  return broker;
}

void report_each_broker(const report_source& from) {
  const auto ids = brokers_to_report(from.client);
  std::map<broker_id, std::string> names;
  for (const broker_id id : ids) names[id] = std::to_string(id.value());
  const auto make = [&names](broker_id to, std::int16_t) {
    protocol::describe_configs_request request;
    request.resources.push_back(
        {static_cast<std::int8_t>(admin::resource_type::broker), names.at(to), std::nullopt, {}});
    return request;
  };
  const auto responses = call_each<protocol::describe_configs_response>(from.client, ids, make);
  std::vector<std::future<void>> scrapes;
  for (const auto& entry : responses) {
    const auto& name = names.at(entry.first);
    from.out.collect("configs/broker-" + name + ".json",
                     [&] { return reported_broker_configs(described_broker(entry.second)); });
    const auto* listed = from.client.metadata().broker(entry.first);
    const auto scrape = [&from, &entry, host = listed != nullptr ? listed->at.host : std::string()] {
      return scrape_metrics(metrics_address(described_broker(entry.second), host, from.metrics.broker_login),
                            from.metrics.options);
    };
    scrapes.push_back(
        std::async(std::launch::async, &report_files::collect, &from.out, "metrics/broker-" + name + ".txt", scrape));
  }
  for (auto& scrape : scrapes) scrape.get();
}

void report_brokers(const report_source& from) {
  if (const auto done = attempt([&] { report_each_broker(from); }); !done) from.out.omit("configs", done.error());
}

void report_additional_metrics(const report_source& from) {
  std::size_t number = 0;
  for (const auto& server : from.metrics.additional) {
    from.out.collect(fmt::format("metrics/url-{}.txt", ++number),
                     [&] { return scrape_metrics(server, from.metrics.options); });
  }
}

}  // namespace

std::span<const report_section> report_sections() {
  static constexpr report_section all[] = {report_nodes,    report_quorum, report_findings, report_events,
                                           report_activity, report_topics, report_brokers,  report_additional_metrics};
  return all;
}

}  // namespace jackdaw::cli
