// A source cluster that uploads segments and checkpoints, and a restore from its bucket.
#pragma once

#include <fmt/core.h>

#include "jackdaw/restore/seed.hpp"
#include "jackdaw/tier/checkpoint.hpp"
#include "source_cluster.hpp"

namespace jackdaw::restore {

class consistent_point : public source_cluster {
 public:
  consistent_point() { add(metadata::feature_level_set{"jackdaw.metadata.version", 4}); }

  // Of "orders" or of the backup of "local". One chunk per offset.
  tier::remote_range segment(const uuid& topic, int base, int end, int transactions_end = 0, int epoch = 0) {
    const tier::log_location at{roots, topic, {}, p0, topic == local ? chain : ""};
    tier::segment_index index;
    index.range = {offset{base}, offset{end}, 0, at.own_root(), leader_epoch{epoch}, leader_epoch{epoch}};
    index.range.size_bytes = end - base;
    index.topic_name = topic == local ? "local" : "orders";
    index.log_start = offset{log_start};
    index.previous_epoch = base > log_start ? leader_epoch{previous_epoch} : leader_epoch{};
    index.transactions_end = offset{transactions_end};
    index.epochs = epochs;
    for (int n = base; n < end; ++n) index.chunks.push_back({offset{n + 1}, static_cast<std::uint64_t>(n - base), 1});
    store.objects[tier::key_of(at, index.range, tier::object_kind::log)].resize(index.chunks.size());
    return tier::store_index(store, at, index, {}).value();
  }
  static tier::log_sample sample(const uuid& topic, int last_stable, int end, bool is_transactional = true) {
    return {topic,       p0,        leader_epoch{0}, offset{0},      offset{last_stable},
            offset{end}, offset{0}, offset{0},       topic == local, is_transactional,
            true};
  }
  void checkpoint(std::vector<tier::log_sample> logs) {
    ASSERT_TRUE(take_snapshot(next_image()));
    const auto key = tier::checkpoint_key(load_snapshot(store, roots.back()).value().key);
    ASSERT_TRUE(tier::store_checkpoint(store, key, {tier::checkpoint_id{entries}, std::move(logs)}));
  }

  // Executes a restore, and reads the seed and the tail plans back.
  void restore() {
    const job_runner in_order = [](std::size_t count, const auto& job) {
      for (std::size_t i = 0; i < count; ++i) job(i);
    };
    ASSERT_TRUE(take_snapshot(next_image()));
    const auto surveyed = survey_at_checkpoint(store, roots.back(), in_order).value();
    bucket = surveyed.bucket;
    planned = make_plan(surveyed.source, bucket, {}, {99}).value();
    const auto id = fmt::format("restored_{}", entries);
    ASSERT_TRUE(store_plan(store, planned, bucket, id, in_order));
    seeded.clear();
    const auto stored = load_seed(store, id).value();
    for (const auto& entry : stored.entries) seeded.insert(seeded.end(), entry.begin(), entry.end());
    restored = metadata::image_from_snapshot({}, seeded).value();
  }
  tier::tail_plan tail(const uuid& topic) {
    return tier::load_tail_plan(store, restored->restored_tails().find(partition_key(topic, p0))->key).value();
  }
  // The remote log's offsets, and those of the tail with its number of chunks.
  std::string point(const uuid& topic) {
    const auto* log = restored->find_remote_log(topic, p0);
    auto text = log != nullptr ? fmt::format("{}-{}", log->start.value(), log->end.value()) : std::string();
    if (restored->restored_tails().find(partition_key(topic, p0)) == nullptr) return text;
    const auto loaded = tail(topic);
    std::size_t chunks = 0;
    for (const auto& source : loaded.sources) chunks += source.chunks.size();
    return text + fmt::format("+{}-{}/{}", loaded.start.value(), loaded.end.value(), chunks);
  }
  std::string offsets() const {
    std::string text;
    for (const auto& r : seeded) {
      const auto* commit = std::get_if<metadata::offsets_committed>(&r);
      for (std::size_t i = 0; commit != nullptr && i < commit->offsets.size(); ++i)
        text += fmt::format("{}:{}={} ", commit->group, commit->offsets[i].topic, commit->offsets[i].offset.value());
    }
    return text;
  }
  static metadata::offsets_committed commit_at(const char* group, const char* topic, int value) {
    return {group, {{topic, {}, p0, offset{value}, {}, "", {}}}};
  }
  static metadata::transaction_stored transaction(int id, metadata::transaction_state state) {
    metadata::transaction_stored stored;
    stored.transactional_id = std::to_string(id);
    stored.producer_id = producer_id{id};
    stored.state = state;
    return stored;
  }
  void add_root(const std::string& root) {
    add(metadata::remote_root_added{root});
    roots.push_back(root);
  }

  std::vector<std::string> roots{"root"};
  std::string chain = tier::next_chain_name(leader_epoch{0}, "", 1);
  int log_start = 0;
  int previous_epoch = 0;
  std::vector<log::epoch_start> epochs;
  survey bucket;
  plan planned;
  std::vector<metadata::record> seeded;
  metadata::image_ptr restored;
};

}  // namespace jackdaw::restore
