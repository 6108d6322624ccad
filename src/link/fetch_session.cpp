#include "jackdaw/link/fetch_session.hpp"

#include <algorithm>
#include <utility>

namespace jackdaw::link {

void fetch_session::set(const mirror_key& key, const std::optional<fetch_point>& point) {
  if (!point) {
    if (wanted_.erase(key) != 0 && sent_.contains(key)) removed_.insert(key);
    changed_.erase(key);
    return;
  }
  const auto [entry, is_new] = wanted_.try_emplace(key, *point);
  if (is_new || entry->second != *point) changed_.insert(key);
  entry->second = *point;
}

fetch_session::request fetch_session::next() {
  if (std::exchange(must_restart_, false) || id_ == 0) {
    epoch_ = 0;
    sent_ = wanted_;
    changed_.clear();
    removed_.clear();
    request full{id_, 0, {wanted_.begin(), wanted_.end()}, {}};
    // A source without a free session fills each response in the order of the request.
    const auto first = full.changed.empty() ? 0 : full_requests_++ % full.changed.size();
    std::ranges::rotate(full.changed, full.changed.begin() + static_cast<std::ptrdiff_t>(first));
    return full;
  }
  request out{id_, epoch_, {}, {removed_.begin(), removed_.end()}};
  // A partition that was removed and added again is first forgotten. Otherwise the source could omit its row, because
  // nothing has changed since a response that was ignored.
  for (const auto& key : removed_) sent_.erase(key);
  std::erase_if(changed_, [&](const mirror_key& key) {
    if (removed_.contains(key)) return false;
    sent_[key] = out.changed.emplace_back(key, wanted_.at(key)).second;
    return true;
  });
  removed_.clear();
  return out;
}

bool fetch_session::is_current(const mirror_key& key) const {
  return wanted_.contains(key) && sent_.contains(key) && !changed_.contains(key);
}

void fetch_session::succeeded(std::int32_t id) {
  id_ = id;
  epoch_ = epoch_ == INT32_MAX ? 1 : epoch_ + 1;
}

}  // namespace jackdaw::link
