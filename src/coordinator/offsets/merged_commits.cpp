#include "jackdaw/coordinator/offsets/merged_commits.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <string_view>

namespace jackdaw::coordinator {
namespace {

using commit_list = std::vector<const metadata::committed_offset*>;

std::strong_ordering compare_partitions(const metadata::committed_offset& a, const metadata::committed_offset& b) {
  const auto by_topic = a.topic <=> b.topic;
  return std::is_eq(by_topic) ? a.partition <=> b.partition : by_topic;
}

void keep_last_of_each_partition(commit_list& offsets) {
  const auto is_before = [](const auto* a, const auto* b) { return std::is_lt(compare_partitions(*a, *b)); };
  if (std::ranges::adjacent_find(offsets, std::not_fn(is_before)) == offsets.end()) return;
  std::reverse(offsets.begin(), offsets.end());
  std::stable_sort(offsets.begin(), offsets.end(), is_before);
  offsets.erase(std::unique(offsets.begin(), offsets.end(), std::not_fn(is_before)), offsets.end());
}

bool has_same_value(const group_entry* entry, const metadata::committed_offset& o) {
  const auto* stored = entry != nullptr ? entry->offsets().find(offset_key_view{o.topic, o.partition}) : nullptr;
  return stored != nullptr && stored->offset == o.offset && stored->topic_id == o.topic_id &&
         stored->leader_epoch == o.leader_epoch && stored->is_mirrored == o.is_mirrored &&
         stored->metadata == o.metadata;
}

metadata::offsets_committed merged_record(std::string_view group, const commit_list& offsets,
                                          const group_entry* before) {
  metadata::offsets_committed out{std::string(group), {}};
  out.offsets.reserve(offsets.size());
  // Unchanged offsets come last, because each run of them repeats the topic's name.
  commit_list unchanged;
  for (const auto* o : offsets) {
    if (has_same_value(before, *o)) {
      unchanged.push_back(o);
    } else {
      out.offsets.push_back(*o);
    }
  }
  for (const auto* o : unchanged) {
    out.offsets.push_back(
        {o->topic, {}, o->partition, offset{0}, leader_epoch{-1}, {}, o->committed_at, o->expires_at, false, true});
  }
  return out;
}

}  // namespace

std::vector<metadata::record> merge_commits(std::span<const metadata::offsets_committed* const> commits,
                                            const group_table* before) {
  std::map<std::string_view, commit_list> by_group;
  for (const auto* commit : commits) {
    auto& offsets = by_group[commit->group];
    if (offsets.empty()) offsets.reserve(commit->offsets.size());
    for (const auto& o : commit->offsets) offsets.push_back(&o);
  }
  std::vector<metadata::record> records;
  records.reserve(by_group.size());
  for (auto& [group, offsets] : by_group) {
    keep_last_of_each_partition(offsets);
    records.emplace_back(merged_record(group, offsets, before != nullptr ? before->find(group) : nullptr));
  }
  return records;
}

}  // namespace jackdaw::coordinator
