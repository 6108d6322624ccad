#include "usage.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "entry/shard_calls.hpp"
#include "handlers/handlers.hpp"
#include "handlers/quota_section.hpp"
#include "handlers/topics/large_metadata.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/broker_usage.hpp"
#include "query_limit.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t usage_entries_max = 1000;  // of each table

struct usage_selection {
  bool has_clients = false;
  bool has_last_use = false;
  std::optional<std::set<uuid>> topics;  // nothing: all

  bool includes(const uuid& topic) const { return !topics || topics->contains(topic); }
};

struct usage_snapshot {
  std::vector<usage_entry> principals;
  std::vector<usage_entry> entries;
  std::vector<std::pair<uuid, last_use>> topics;
  double seconds = 0;
  std::uint64_t max_error = 0;
};

usage_snapshot take_usage_snapshot(shard_state& shard, const usage_selection& selection) {
  const auto now = shard.now.steady;
  usage_snapshot out;
  out.seconds = std::chrono::duration<double>(usage_table::covered(now)).count();
  if (selection.has_last_use) out.topics = shard.partitions.activity().topics.last_uses();
  if (!selection.has_clients) return out;
  // A query for one topic needs the totals too, because a quota applies to all of a client's topics.
  for (const auto* entry : shard.usage.principals.entries(now)) out.principals.push_back(*entry);
  for (const auto* entry : shard.usage.clients.entries(now)) out.entries.push_back(*entry);
  for (const auto* entry : shard.usage.topics.entries(now)) {
    if (selection.includes(entry->topic)) out.entries.push_back(*entry);
  }
  out.max_error =
      std::max({shard.usage.principals.max_error(), shard.usage.clients.max_error(), shard.usage.topics.max_error()});
  return out;
}

// Merges the shards' snapshots, without the topics that the caller may not describe. The message has views of the
// snapshots and of the shard's image.
class usage_report {
 public:
  using client_entry = protocol::broker_usage::client_entry;

  usage_report(const request& r, const usage_selection& selection) : r_(r), selection_(selection) {}

  void add(const usage_snapshot& snapshot) {
    max_error_per_second_ += static_cast<double>(snapshot.max_error) / snapshot.seconds;
    for (const auto& entry : snapshot.principals) add_client(principals_, entry, snapshot.seconds);
    for (const auto& entry : snapshot.entries)
      add_client(entry.topic == uuid{} ? totals_ : by_topic_, entry, snapshot.seconds);
    for (const auto& [id, use] : snapshot.topics) {
      const auto name = visible_name(id);
      if (!name) continue;
      auto& merged = topics_[*name];
      merged = {std::max(merged.write, use.write), std::max(merged.read, use.read)};
    }
  }

  protocol::broker_usage finish() {
    protocol::broker_usage out;
    out.started_ms = wall_ms(r_.home().usage.started);
    out.max_error_per_second = max_error_per_second_;
    add_heaviest(principals_, out);
    add_heaviest(totals_, out);
    add_heaviest(by_topic_, out);
    for (const auto& [name, use] : topics_) out.topics.push_back({name, wall_ms(use.write), wall_ms(use.read), {}});
    return out;
  }

 private:
  using client_map = std::map<std::tuple<std::string_view, std::string_view, std::string_view>, client_entry>;

  static double load_of(const client_entry& e) {
    return e.bytes_in_per_second + e.bytes_out_per_second + e.requests_per_second * protocol::load_per_request;
  }

  std::int64_t wall_ms(std::optional<time_point> time) const {
    const auto& now = r_.home().now;
    return time ? now.wall.value - to_ms(now.steady - *time) : -1;
  }

  std::optional<std::string_view> visible_name(const uuid& id) const {
    const auto* topic = selection_.includes(id) ? r_.home().image->find_topic(id) : nullptr;
    if (topic == nullptr || !is_allowed(r_, acl_operation::describe, resource_type::topic, topic->name()))
      return std::nullopt;
    return std::string_view(topic->name());
  }

  void add_client(client_map& to, const usage_entry& entry, double seconds) {
    const bool is_total = entry.topic == uuid{};
    const auto topic = is_total ? std::optional(std::string_view{}) : visible_name(entry.topic);
    if (!topic) return;
    auto& out = to[{entry.principal, entry.client_id, *topic}];
    out.principal = entry.principal;
    out.client_id = entry.client_id;
    out.topic = *topic;
    out.is_principal_total = &to == &principals_;
    out.is_truncated |= entry.is_truncated;
    out.has_written |= !is_total && entry.has_written;
    out.has_read |= !is_total && entry.has_read;
    const auto counts = entry.recent();
    out.bytes_in_per_second += static_cast<double>(counts.bytes_in) / seconds;
    out.bytes_out_per_second += static_cast<double>(counts.bytes_out) / seconds;
    out.requests_per_second += static_cast<double>(counts.requests) / seconds;
    out.throttle_ms_per_second += static_cast<double>(counts.throttle_ms) / seconds;
    out.record_bytes_in_per_second += static_cast<double>(counts.record_bytes_in) / seconds;
    out.record_bytes_out_per_second += static_cast<double>(counts.record_bytes_out) / seconds;
    out.other_load_per_second += static_cast<double>(counts.other_load) / seconds;
    if (wall_ms(entry.last_seen) < out.last_seen_ms) return;
    out.last_seen_ms = wall_ms(entry.last_seen);
    out.address = host_of(entry.address);
    out.software_name = entry.software_name;
    out.software_version = entry.software_version;
  }

  static void add_heaviest(const client_map& clients, protocol::broker_usage& out) {
    std::vector<const client_entry*> sorted;
    for (const auto& [key, entry] : clients) sorted.push_back(&entry);
    std::ranges::sort(sorted, std::greater{}, [](const auto* e) { return std::pair(load_of(*e), e->last_seen_ms); });
    sorted.resize(std::min(sorted.size(), usage_entries_max));
    for (const auto* entry : sorted) out.clients.push_back(*entry);
  }

  const request& r_;
  const usage_selection& selection_;
  client_map principals_;
  client_map totals_;
  client_map by_topic_;
  std::map<std::string_view, last_use> topics_;
  double max_error_per_second_ = 0;
};

usage_selection select_usage(const request& r, const protocol::usage_query& query) {
  usage_selection selection;
  selection.has_clients = query.include_clients && may_see_addition(r);
  selection.has_last_use = query.include_last_use;
  if (!query.topics.empty()) selection.topics.emplace();
  for (const auto name : query.topics) {
    if (const auto* topic = r.home().image->find_topic(name)) selection.topics->insert(topic->id());
  }
  return selection;
}

}  // namespace

task<> respond_with_usage(request_ptr r, protocol::describe_cluster_response response, protocol::usage_query query) {
  if (has_too_many_requests_in_flight(*r)) {
    response.error_code = protocol::error_code::throttling_quota_exceeded;
    response.error_message = r->keep("The connection has more than " + std::to_string(query_requests_in_flight_max) +
                                     " requests in flight. Wait for their responses, and retry the usage query.");
    co_return r->respond(response);
  }
  const auto selection = select_usage(*r, query);
  // With many clients, the report is so large that `top` would list itself first.
  if (selection.has_clients) r->skip_activity();
  // The snapshots are copies of every shard's tables, so only a few may exist at a time.
  const auto slot = co_await wait_for_metadata_slot(r->home());
  if (r->client() == nullptr) co_return;
  const auto take = [selection, payer = r->payer()](shard_state& there) {
    const paid_time paid(there.quotas, payer);
    return take_usage_snapshot(there, selection);
  };
  const auto snapshots = co_await gather_from_shards(r->home(), take);
  if (r->client() == nullptr) co_return;
  const quota_section section(*r);
  usage_report report(*r, selection);
  for (const auto& snapshot : snapshots) {
    if (snapshot) report.add(*snapshot);
  }
  auto message = report.finish();
  message.is_complete = std::ranges::all_of(snapshots, [](const auto& s) { return s.has_value(); });
  message.are_clients_denied = query.include_clients && !selection.has_clients;
  const auto encoded = protocol::encode_message(message, 0);
  response.unknown_tags.add({protocol::usage_tag, encoded});
  r->respond(response);
}

}  // namespace jackdaw::broker
