#include "final_logs.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "tails.hpp"

namespace jackdaw::restore {
namespace {

void end_backup_before(restore_point& point, std::span<const tier::backup_chain> chains, const tier::final_log& last) {
  offset at = last.log.start;
  point.log = {at, at, offset{0}};
  point.tail = tier::tail_plan{at, last.base_end, {}, {}};
  point.missing.clear();
  for (const auto& chain : chains) {
    if (chain.where.backup_chain != last.base_chain) continue;
    for (const auto& index : chain.segments) {
      if (index.range.end <= at || index.range.base >= last.base_end) continue;
      if (index.range.base > at) point.missing.push_back({at, index.range.base});
      add_source(*point.tail, tier::key_of(chain.where, index.range, tier::object_kind::log), index.chunks);
      at = index.range.end;
    }
  }
  if (at < last.base_end) point.missing.push_back({at, last.base_end});
}

void end_remote_log_before(restore_point& point, const tier::final_log& last, offset start) {
  auto& log = point.log;
  std::erase_if(point.missing, [&](const offset_span& span) { return span.end <= start || span.base >= log.end; });
  if (start < log.start && point.missing.empty()) point.missing.push_back({start, log.start});
  log.start = std::max(log.start, start);
  point.tail = tier::tail_plan{log.end, std::max(log.end, last.base_end), {}, {}};
  if (log.end < last.base_end) point.missing.push_back({log.end, last.base_end});
}

}  // namespace

result<final_logs> load_best_final_logs(tier::object_store& store, std::span<const std::string> roots,
                                        const uuid& topic) {
  final_logs best;
  for (const auto& root : roots.subspan(static_cast<std::size_t>(tier::first_root_of_cluster(roots).value()))) {
    auto found = tier::load_final_logs(store, root, topic);
    if (!found) return found.error();
    if (found->empty()) continue;
    std::set<std::string> keys;
    const auto listed = tier::for_each_object(store, tier::backup_prefix(root, topic), [&keys](const auto& object) {
      if (object.key.ends_with(".log")) keys.insert(object.key);
      return true;
    });
    if (!listed) return listed.error();
    for (auto& one : *found) {
      if (!std::ranges::all_of(one.sources, [&keys](const auto& source) { return keys.contains(source.key); }))
        continue;
      const auto partition = one.log.partition;
      const auto known = best.find(partition);
      if (known == best.end() || known->second.extent() < one.extent())
        best.insert_or_assign(partition, std::move(one));
    }
  }
  return best;
}

result<metadata::image_ptr> image_with_definition(const metadata::image_ptr& image,
                                                  const tier::topic_definition& topic) {
  std::vector<metadata::record> records;
  const auto* known = image->find_topic(topic.id);
  if (known == nullptr) records.emplace_back(metadata::topic_created{topic.name, topic.id});
  metadata::partition_state state;  // a restore assigns new replicas
  state.replicas = state.isr = {broker_id{0}};
  for (auto p = known != nullptr ? known->partition_count() : 0; p < topic.partition_count; ++p)
    records.emplace_back(metadata::partition_created{topic.id, partition_id{p}, state});
  if (image->is_tiered(topic.id) != topic.is_tiered || image->remote_generation_of(topic.id) != topic.generation)
    records.emplace_back(metadata::remote_topic_changed{topic.id, topic.generation, topic.is_tiered});
  metadata::image_builder builder(image);
  for (const auto& r : records) {
    if (const auto applied = builder.apply(r); !applied) return applied.error();
  }
  return builder.finish(image->position()).after;
}

void end_before_final_upload(restore_point& point, std::span<const tier::backup_chain> chains,
                             const tier::final_log& last, tier::expired_segments expired) {
  const bool keeps_expired = expired == tier::expired_segments::include;
  const offset start = keeps_expired ? std::min(point.start(), last.log.start) : last.log.start;
  if (point.log.ranges.empty() || point.log.end <= start) {
    end_backup_before(point, chains, last);
  } else {
    end_remote_log_before(point, last, start);
  }
}

void append_final_upload(restore_point& point, const tier::final_log& last) {
  auto& tail = *point.tail;
  tail.end = std::max(tail.end, last.end);
  for (const auto& source : last.sources) add_source(tail, source.key, source.chunks);
  point.uploaded_end = tail.end;
  point.highest_epoch = std::max({point.highest_epoch, last.log.epoch, last.last_epoch});
}

}  // namespace jackdaw::restore
