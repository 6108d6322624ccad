#include "jackdaw/tier/object_store.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::tier {

result<void> put_bytes(object_store& store, const std::string& key, bytes_view content) {
  return store.put(key, content.size(), [content](mutable_bytes into, std::uint64_t position) -> result<void> {
    std::ranges::copy(content.subspan(position, into.size()), into.begin());
    return {};
  });
}

result<std::vector<std::byte>> get_bytes(object_store& store, const std::string& key, std::uint64_t position,
                                         std::uint64_t size_bytes) {
  // Growing would double the memory of a chunk. A larger size may be corrupt, so it is not reserved.
  constexpr std::uint64_t reserved_bytes_max = std::uint64_t{8} << 20;
  std::vector<std::byte> content;
  content.reserve(std::min(size_bytes, reserved_bytes_max));
  const auto done = store.get(key, position, size_bytes, [&content](bytes_view part) -> result<void> {
    content.insert(content.end(), part.begin(), part.end());
    return {};
  });
  if (!done) return done.error();
  return content;
}

result<void> for_each_object(object_store& store, const std::string& prefix,
                             const std::function<bool(const object_info&)>& visit, std::string after) {
  for (;;) {
    auto page = store.list(prefix, after);
    if (!page) return page.error();
    if (!std::ranges::all_of(page->objects, std::cref(visit)) || !page->has_more) return {};
    after = std::move(page->objects.back().key);
  }
}

result<std::vector<std::string>> object_store::directories(const std::string& prefix) {
  std::vector<std::string> names;
  std::string after;
  for (;;) {
    const auto page = list(prefix, after);
    if (!page) return page.error();
    for (const auto& object : page->objects) {
      after = object.key;
      const auto slash = object.key.find('/', prefix.size());
      if (slash == std::string::npos) continue;
      auto name = object.key.substr(prefix.size(), slash - prefix.size());
      after = prefix + name + '0';  // follows '/' in ASCII, so the next page starts after this directory
      if (names.empty() || names.back() != name) names.push_back(std::move(name));
    }
    if (!page->has_more) return names;
  }
}

}  // namespace jackdaw::tier
