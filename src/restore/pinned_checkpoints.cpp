#include "pinned_checkpoints.hpp"

#include <algorithm>

#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/objects.hpp"

namespace jackdaw::restore {

result<void> pinned_checkpoints::pin(std::uint64_t max_bytes) {
  auto listed = list_checkpoints(inner(), root_);
  if (!listed) return listed.error();
  pinned_ = std::move(*listed);
  // The oldest are the most likely to be complete, and the first to be deleted.
  for (auto stored = pinned_.rbegin(); stored != pinned_.rend(); ++stored) {
    for (const auto* object : {&stored->checkpoint, &stored->snapshot}) {
      if (object->size_bytes > max_bytes) continue;
      auto content = tier::get_bytes(inner(), object->key, 0, object->size_bytes);
      if (!content && tier::is_lost(content.error())) continue;
      if (!content) return {};  // the restore may not need it, and reports the error if it does
      max_bytes -= object->size_bytes;
      contents_.emplace(object->key, std::move(*content));
    }
  }
  return {};
}

result<bool> pinned_checkpoints::have_changed() {
  const auto current = list_checkpoints(inner(), root_);
  if (!current) return current.error();
  return !std::ranges::equal(*current, pinned_, {}, &stored_checkpoint::snapshot, &stored_checkpoint::snapshot);
}

result<void> pinned_checkpoints::get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                                     const tier::object_sink& sink) {
  const auto found = contents_.find(key);
  if (found == contents_.end() || position > found->second.size() || size_bytes > found->second.size() - position)
    return inner().get(key, position, size_bytes, sink);
  return sink(bytes_view(found->second).subspan(position, size_bytes));
}

}  // namespace jackdaw::restore
