#include "link_progress.hpp"

#include "cluster_links.hpp"
#include "context/calls.hpp"
#include "entry/shard_calls.hpp"
#include "link_sync.hpp"
#include "links_feature.hpp"
#include "mirror_fetcher.hpp"

namespace jackdaw::broker {
namespace {

constexpr auto progress_timeout = std::chrono::seconds(3);

// A partition's fetcher knows the source's side, and its owner the local one.
struct shard_progress {
  std::vector<std::pair<link::mirror_key, link::partition_progress>> fetched;
  std::vector<std::pair<link::mirror_key, link::partition_progress>> owned;
  std::map<std::string, link_sync_status, std::less<>> syncs;
};

bool is_reported(const metadata::mirror_topic& mirror, const std::optional<std::string>& link_name) {
  return mirror.is_read_only() && link_name.value_or(mirror.link) == mirror.link;
}

void add_owned(shard_state& shard, const metadata::topic& topic, shard_progress& out) {
  for (std::int32_t i = 0; i < topic.partition_count(); ++i) {
    if (shard.owner_of(topic.id(), partition_id{i}) != shard.id()) continue;
    const auto at = mirrors_of(shard).position({topic.id(), partition_id{i}});
    if (!at) continue;
    link::partition_progress p{
        shard.node_id(), at->high_watermark, at->log_end, at->last_stable, no_offset, -1, -1, {}};
    out.owned.emplace_back(link::mirror_key{topic.id(), partition_id{i}}, std::move(p));
  }
}

struct progress_call {
  std::optional<std::string> link_name;
  bool only_mirrors = false;

  shard_progress operator()(shard_state& shard) const {
    shard_progress out;
    const auto* running = links_of(shard);
    if (running == nullptr) return out;
    const auto image = shard.image;
    for (const auto& [id, mirror] : image->mirrors()) {
      if (is_reported(*mirror, link_name)) add_owned(shard, *image->find_topic(id), out);
    }
    for (const auto& [name, parts] : running->links()) {
      if (link_name.value_or(name) != name) continue;
      if (parts.sync && !only_mirrors) out.syncs[name] = parts.sync->status();
      if (!parts.fetcher) continue;
      parts.fetcher->partitions().for_each_status(shard.now.steady, [&out](const link::fetch_status& s) {
        auto& p = out.fetched.emplace_back(s.key, link::partition_progress()).second;
        p.error = s.error;
        if (s.source_end == no_offset) return;
        p.source_end = s.source_end;
        p.lag_ms = to_ms(s.lag);
        p.idle_ms = to_ms(s.idle_time);
      });
    }
    return out;
  }
};

link_progress unknown_progress(const metadata::image& image, const std::optional<std::string>& link_name) {
  link_progress out;
  for (const auto& [id, mirror] : image.mirrors()) {
    if (is_reported(*mirror, link_name))
      out.mirrors[id].resize(static_cast<std::size_t>(image.find_topic(id)->partition_count()));
  }
  return out;
}

link::partition_progress* find_progress(link_progress& in, const link::mirror_key& key) {
  const auto topic = in.mirrors.find(key.topic);
  const auto index = static_cast<std::size_t>(key.partition.value());
  return topic != in.mirrors.end() && index < topic->second.size() ? &topic->second[index] : nullptr;
}

// A broker that has not yet learned of its replacement must not be believed.
void merge_response(const metadata::image& image, broker_id from, const protocol::describe_cluster_links_response& in,
                    link_progress& out) {
  for (const auto& mirror : in.mirrors) {
    for (const auto& row : mirror.partitions) {
      const link::mirror_key key{mirror.topic_id, partition_id{row.index}};
      auto* p = find_progress(out, key);
      if (p == nullptr || image.find_partition(key.topic, key.partition)->leader != from) continue;
      *p = {from,       row.high_watermark, row.log_end_offset,    row.last_stable_offset, row.source_high_watermark,
            row.lag_ms, row.idle_ms,        std::string(row.error)};
    }
  }
  if (from != metadata::link_coordinator(image)) return;
  for (const auto& row : in.links) {
    auto& status =
        out.syncs[std::string(row.name)] = {row.sync_age_ms, std::string(row.sync_error), {}, link::read_report(row)};
    for (const auto& topic : row.skipped_topics) status.skipped_topics.emplace(topic.name, topic.reason);
  }
}

task<> ask_for_progress(shard_context& shard, metadata::image_ptr image, broker_id to,
                        const protocol::describe_cluster_links_request* request, link_progress* out) {
  const auto response = co_await call(shard, to_broker(to), *request, shard.now.steady + progress_timeout);
  if (response && response->body.error_code == protocol::error_code::none) {
    merge_response(*image, to, response->body, *out);
  } else {
    out->unreachable_brokers.push_back(to);
  }
}

task<link_progress> collect_progress(shard_context& shard, std::optional<std::string> link_name, bool only_mirrors) {
  const auto image = shard.image;
  auto out = unknown_progress(*image, link_name);
  protocol::describe_cluster_links_request request;
  request.name = link_name;
  request.only_mirrors = only_mirrors;
  request.detail = static_cast<std::int8_t>(link::detail_level::this_broker);
  std::vector<task<>> parts;
  for (const auto& [id, broker] : image->brokers()) {
    if (!broker->fenced) parts.push_back(ask_for_progress(shard, image, id, &request, &out));
  }
  co_await when_all(std::move(parts));
  co_return out;
}

}  // namespace

task<link_progress> progress_of_broker(shard_context& shard, std::optional<std::string> link_name, bool only_mirrors) {
  auto out = unknown_progress(*shard.image, link_name);
  const progress_call call{std::move(link_name), only_mirrors};
  auto shards = co_await gather_from_shards(shard, call);
  std::erase(shards, std::nullopt);
  for (auto& part : shards) {
    out.syncs.merge(part->syncs);
    for (auto& [key, fetched] : part->fetched) {
      if (auto* p = find_progress(out, key)) *p = std::move(fetched);
    }
  }
  for (const auto& part : shards) {
    for (const auto& [key, owned] : part->owned) {
      auto* p = find_progress(out, key);
      if (p == nullptr) continue;
      p->leader = owned.leader;
      p->high_watermark = owned.high_watermark;
      p->log_end = owned.log_end;
      p->last_stable = owned.last_stable;
    }
  }
  co_return out;
}

task<link_progress> progress_of_cluster(shard_context& shard, std::optional<std::string> link_name) {
  return collect_progress(shard, std::move(link_name), false);
}

task<link_progress> progress_of_mirrors(shard_context& shard, std::string link_name) {
  return collect_progress(shard, std::move(link_name), true);
}

protocol::describe_cluster_links_response::partition_progress to_row(std::size_t index,
                                                                     const link::partition_progress& p) {
  return {static_cast<std::int32_t>(index),
          p.leader,
          p.high_watermark,
          p.log_end,
          p.last_stable,
          p.source_end,
          p.lag_ms,
          p.idle_ms,
          p.error,
          {}};
}

void add_sync_status(protocol::describe_cluster_links_response::link_description& row, const link_sync_status& status) {
  row.sync_age_ms = status.age_ms;
  row.sync_error = status.error;
  for (const auto& [name, reason] : status.skipped_topics) row.skipped_topics.push_back({name, reason, {}});
  link::write_report(status.report, row);
}

}  // namespace jackdaw::broker
