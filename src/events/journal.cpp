#include "jackdaw/events/journal.hpp"

#include <algorithm>

namespace jackdaw::events {

void journal::add(event e) {
  auto& of_type = by_type_[e.type];
  of_type.bytes += e.bytes();
  bytes_ += e.bytes();
  of_type.entries.push_back({added_++, std::make_shared<const event>(std::move(e))});
  while (bytes_ > bytes_max_) evict_one();
}

void journal::evict_one() {
  const auto by_bytes = [](const auto& a, const auto& b) { return a.second.bytes < b.second.bytes; };
  auto& largest = std::max_element(by_type_.begin(), by_type_.end(), by_bytes)->second;
  const auto freed = largest.entries.front().stored->bytes();
  largest.bytes -= freed;
  bytes_ -= freed;
  largest.entries.pop_front();
}

std::vector<event_ptr> journal::find(const query& q) const {
  std::vector<const entry*> matching;
  for (const auto& [type, of_type] : by_type_) {
    for (const auto& e : of_type.entries) {
      if (q.matches(*e.stored)) matching.push_back(&e);
    }
  }
  std::sort(matching.begin(), matching.end(), [](const entry* a, const entry* b) { return a->number > b->number; });
  std::vector<event_ptr> found;
  for (const auto* e : matching) found.push_back(e->stored);
  return found;
}

}  // namespace jackdaw::events
