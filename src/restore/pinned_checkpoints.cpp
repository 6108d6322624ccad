#include "jackdaw/restore/pinned_checkpoints.hpp"

#include <algorithm>

#include "jackdaw/restore/snapshots.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/objects.hpp"

namespace jackdaw::restore {

result<void> pinned_checkpoints::pin(const std::string& root) {
  const auto prefix = tier::metadata_prefix(root);
  auto listed = tier::for_each_object(store_, prefix, [this](const tier::object_info& object) {
    listed_.push_back(object);
    return true;
  });
  if (!listed) return listed;
  prefix_ = prefix;
  const auto checkpoints = list_checkpoints(*this, root);
  if (!checkpoints) return checkpoints.error();
  std::uint64_t budget_bytes = std::uint64_t{256} << 20;
  // The oldest are the most likely to be complete, and the first to be deleted.
  for (auto stored = checkpoints->rbegin(); stored != checkpoints->rend(); ++stored) {
    for (const auto* object : {&stored->checkpoint, &stored->snapshot}) {
      if (object->size_bytes > budget_bytes) continue;
      auto content = tier::get_bytes(store_, object->key, 0, object->size_bytes);
      if (!content && tier::is_lost(content.error())) continue;
      if (!content) return {};  // the restore may not need it, and reports the error if it does
      budget_bytes -= object->size_bytes;
      contents_.emplace(object->key, std::move(*content));
    }
  }
  return {};
}

result<tier::object_page> pinned_checkpoints::list(const std::string& prefix, const std::string& after) {
  if (prefix != prefix_) return store_.list(prefix, after);
  return tier::object_page{{std::ranges::upper_bound(listed_, after, {}, &tier::object_info::key), listed_.end()}};
}

result<void> pinned_checkpoints::get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                                     const tier::object_sink& sink) {
  const auto found = contents_.find(key);
  if (found == contents_.end() || position > found->second.size() || size_bytes > found->second.size() - position)
    return store_.get(key, position, size_bytes, sink);
  return sink(bytes_view(found->second).subspan(position, size_bytes));
}

}  // namespace jackdaw::restore
