#include "taken_names.hpp"

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

bool taken_names::log_left(const log::topic_partition& name) {
  const auto at = logs_.find(name);
  JD_ASSERT(at != logs_.end(), name.topic, name.partition.value());
  if (--at->second != 0) return false;
  logs_.erase(at);
  return true;
}

void taken_names::topic_deleted(const metadata::topic_name_and_id& t) {
  ++topics_[t.name];
  here_.emplace(t.name, t.id);
  deletions_[t.id] = t.name;
}

std::vector<uuid> taken_names::take_left(const std::string& topic) {
  const auto log = logs_.lower_bound({topic, partition_id{0}});
  if (log != logs_.end() && log->first.topic == topic) return {};
  std::vector<uuid> left;
  const auto [first, last] = here_.equal_range(topic);
  for (auto at = first; at != last; ++at) left.push_back(at->second);
  here_.erase(first, last);
  return left;
}

std::optional<std::string> taken_names::topic_left(const uuid& id) {
  const auto at = deletions_.find(id);
  if (at == deletions_.end()) return std::nullopt;
  auto name = std::move(at->second);
  deletions_.erase(at);
  const auto taken = topics_.find(name);
  if (--taken->second != 0) return std::nullopt;
  topics_.erase(taken);
  return name;
}

}  // namespace jackdaw::broker
