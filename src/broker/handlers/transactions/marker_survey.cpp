#include "marker_survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "context/calls.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/handlers.hpp"
#include "handlers/partition_answers.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "jackdaw/protocol/partition_rows.hpp"

namespace jackdaw::broker {
namespace {

using protocol::describe_producers_request;
using protocol::error_code;

constexpr std::uint32_t marker_survey_tag = 10'000;
constexpr std::size_t marker_query_bytes = 18;
constexpr std::size_t marker_queries_max = 250;
constexpr std::size_t found_marker_bytes = 23;

template <class T>
void put_survey_field(std::vector<std::byte>& to, T value) {
  to.resize(to.size() + sizeof(T));
  store_be(&to[to.size() - sizeof(T)], value);
}

template <class T>
T take_survey_field(bytes_view& from) {
  return load_be<T>(std::exchange(from, from.subspan(sizeof(T))).data());
}

void encode_found_marker(std::vector<std::byte>& to, producer_id producer, const log::logged_marker& m) {
  put_survey_field(to, producer.value());
  put_survey_field(to, m.epoch.value());
  put_survey_field(to, m.timestamp.value);
  put_survey_field(to, m.commits ? static_cast<std::int8_t>(*m.commits) : std::int8_t{-1});
  put_survey_field(to, static_cast<std::uint32_t>(m.partitions.size()));
  to.insert(to.end(), m.partitions.begin(), m.partitions.end());
}

bool decode_found_markers(bytes_view from, std::vector<found_marker>& to) {
  while (from.size() >= found_marker_bytes) {
    found_marker found{producer_id{take_survey_field<std::int64_t>(from)}, {}};
    found.marker.epoch = producer_epoch{take_survey_field<std::int16_t>(from)};
    found.marker.timestamp = timestamp_ms{take_survey_field<std::int64_t>(from)};
    if (const auto outcome = take_survey_field<std::int8_t>(from); outcome >= 0) found.marker.commits = outcome != 0;
    const auto size = take_survey_field<std::uint32_t>(from);
    if (size > from.size()) return false;
    found.marker.partitions.assign(from.begin(), from.begin() + size);
    from = from.subspan(size);
    to.push_back(std::move(found));
  }
  return from.empty();
}

// ---- the sender

task<> survey_broker(shard_state& shard, broker_id leader, describe_producers_request message, marker_survey* survey) {
  const auto response = co_await call(shard, to_broker(leader), message);
  if (!response) {
    survey->unavailable = fmt::format("a partition of broker {}, which does not respond", leader.value());
    co_return;
  }
  for (const auto& topic : response->body.topics) {
    for (const auto& p : topic.partitions) {
      const auto* field = p.unknown_tags.find(marker_survey_tag);
      if (field != nullptr && decode_found_markers(field->value, survey->markers)) continue;
      const std::string_view cause =
          p.error_code == error_code::none ? "invalid response" : protocol::name_of(p.error_code);
      survey->unavailable = fmt::format("{}-{} ({})", topic.name, p.partition_index.value(), cause);
    }
  }
}

task<> survey_cluster(shard_state& shard, std::vector<marker_query> queries, marker_survey* survey) {
  const auto image = shard.image;
  std::vector<std::byte> field;
  put_survey_field(field, metadata::first_unfenced_producer_id(*image).value());
  for (const auto& q : queries) {
    put_survey_field(field, q.producer.value());
    put_survey_field(field, q.epoch.value());
    put_survey_field(field, q.since.value);
  }
  std::map<broker_id, describe_producers_request> requests;
  metadata::visit_partitions(*image, [&](const metadata::topic& topic, partition_id p, const auto& state) {
    if (is_internal_topic(topic.name()) || metadata::is_read_only_mirror(*image, topic.id())) return;
    if (state.leader == broker_id{}) {
      survey->unavailable = fmt::format("{}-{}, which is offline", topic.name(), p.value());
      return;
    }
    auto& topics = requests[state.leader].topics;
    if (topics.empty() || topics.back().name != topic.name()) topics.emplace_back().name = topic.name();
    topics.back().partition_indexes.push_back(p);
  });
  std::vector<task<>> parts;
  for (auto& [leader, message] : requests) {
    message.unknown_tags.add({marker_survey_tag, field});
    parts.push_back(survey_broker(shard, leader, std::move(message), survey));
  }
  co_await when_all(std::move(parts));
}

// ---- the leader

struct marker_search_item : partition_question {
  producer_id first_unfenced;  // of the sender
  leader_epoch epoch;
  const std::vector<marker_query>* queries = nullptr;
  std::vector<std::byte> found;
};

// Whether no other replica can become the leader with a marker that this log lacks.
bool have_followers_truncated(const replica::partition_leader& leader, broker_id self) {
  return leader.has_enough_replicas() &&
         std::ranges::all_of(leader.isr(), [&](broker_id id) { return id == self || leader.follower_end(id); });
}

task<> search_log(shard_state& owner, marker_search_item* item, marker_query query,
                  std::optional<log::producer_description> known) {
  const auto* p = co_await open_partition(owner, item);
  if (p == nullptr) co_return;
  if (p->epoch() != item->epoch) {
    item->error = error_code::leader_not_available;
    co_return;
  }
  const auto high_watermark = p->high_watermark();
  const bool is_compacted = p->log().config().cleanup_compact;
  auto job =
      known ? log::find_last_marker(p->log(), *known) : log::find_last_marker(p->log(), query.producer, query.since);
  const auto found = co_await on_worker(owner, work_class::bulk, [&job, &disk = owner.disk()] { return job(disk); });
  if (!found) {
    item->error = error_code::kafka_storage_error;
    co_return;
  }
  if (found->last) {
    const auto marker = as_evidence(*found->last);
    // A leader change could still remove the marker.
    if (marker.at >= high_watermark) item->error = error_code::offset_not_available;
    if (marker.commits || marker.epoch != query.epoch || marker.timestamp >= query.since)
      encode_found_marker(item->found, query.producer, marker);
  }
  // The producer may have expired, so a marker of any time may be gone.
  if (!known && (found->last ? is_compacted : !found->is_whole_log))
    encode_found_marker(item->found, query.producer, {query.epoch, timestamp_ms{INT64_MAX}});
}

// One search at a time, because each has a copy of the log's segment list.
task<> search_partition(shard_state& owner, marker_search_item* item) {
  const auto* p = co_await open_partition(owner, item);
  if (p == nullptr) co_return;
  // The new leader epoch keeps out late markers of the lost coordinator. A lost allocation has yet to be reported.
  if (metadata::first_unfenced_producer_id(*owner.image) != item->first_unfenced || p->as_leading() == nullptr ||
      (p->is_placeholder() && owner.partitions.found_in(p->name())))
    item->error = error_code::leader_not_available;
  if (item->error != error_code::none || p->is_placeholder()) co_return;
  item->epoch = p->epoch();
  const bool is_stable = have_followers_truncated(p->as_leading()->core, owner.node_id());
  const auto producers = p->log().describe_producers();
  const auto expired_before = subtract_ms(owner.now.wall, p->log().config().producer_id_expiration_ms);
  for (const auto& q : *item->queries) {
    if (item->error != error_code::none) break;
    const auto known = std::ranges::lower_bound(producers, q.producer, {}, &log::producer_description::id);
    if (known == producers.end() || known->id != q.producer) {
      if (q.since <= expired_before) co_await search_log(owner, item, q, std::nullopt);
    } else if (known->transaction_start != no_offset) {
      if (!is_stable) item->error = error_code::not_enough_replicas;
    } else if (known->epoch == q.epoch || known->epoch.value() == q.epoch.value() + 1) {
      co_await search_log(owner, item, q, *known);
    }
  }
}

}  // namespace

task<marker_survey> survey_markers(shard_state& shard, std::vector<marker_query> queries) {
  std::ranges::sort(queries, {}, [](const marker_query& q) { return std::tuple(q.producer, q.epoch, q.since); });
  const auto repeated = std::ranges::unique(queries, {}, [](const auto& q) { return std::pair(q.producer, q.epoch); });
  queries.erase(repeated.begin(), repeated.end());
  marker_survey survey;
  for (auto first = queries.begin(); first != queries.end();) {
    const auto last = std::ranges::next(first, std::ptrdiff_t{marker_queries_max}, queries.end());
    std::vector<marker_query> some(std::exchange(first, last), last);
    co_await survey_cluster(shard, std::move(some), &survey);
  }
  co_return survey;
}

bool is_marker_survey(const describe_producers_request& message) noexcept {
  return message.unknown_tags.find(marker_survey_tag) != nullptr;
}

task<> respond_to_marker_survey(request_ptr r, describe_producers_request message) {
  auto& shard = r->home();
  auto field = message.unknown_tags.find(marker_survey_tag)->value;
  auto error = error_code::none;
  if (field.size() % marker_query_bytes != sizeof(std::int64_t) ||
      field.size() / marker_query_bytes > marker_queries_max)
    error = error_code::invalid_request;
  if (!is_allowed(*r, acl_operation::cluster_action, resource_type::cluster, metadata::cluster_resource))
    error = error_code::cluster_authorization_failed;
  const producer_id first_unfenced{error == error_code::none ? take_survey_field<std::int64_t>(field) : 0};
  // Without a recovery, there is nothing to search for.
  if (error == error_code::none && first_unfenced == producer_id{0}) error = error_code::invalid_request;
  std::vector<marker_query> queries;
  while (error == error_code::none && !field.empty()) {
    auto& q = queries.emplace_back();
    q.producer = producer_id{take_survey_field<std::int64_t>(field)};
    q.epoch = producer_epoch{take_survey_field<std::int16_t>(field)};
    q.since = timestamp_ms{take_survey_field<std::int64_t>(field)};
  }
  std::vector<marker_search_item> items;
  std::set<partition_key> seen;
  protocol::for_each_partition(message, [&](const protocol::named_partition& name, partition_id partition) {
    auto& item = items.emplace_back(ask_partition<marker_search_item>(*shard.image, name.topic, partition));
    if (item.error == error_code::none && !seen.insert({item.topic_id, partition}).second)
      item.error = error_code::invalid_request;
    if (error != error_code::none) item.error = error;
    item.first_unfenced = first_unfenced;
    item.queries = &queries;
  });
  co_await on_owners(shard, &items, search_partition);
  protocol::describe_producers_response response;
  protocol::answer_partitions(message, response, [&](auto& row, std::size_t i) {
    row.error_code = items[i].error;
    if (row.error_code == error_code::none) row.unknown_tags.add({marker_survey_tag, items[i].found});
  });
  r->respond(response);
}

}  // namespace jackdaw::broker
