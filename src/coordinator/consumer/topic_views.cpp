#include "jackdaw/coordinator/consumer/topic_views.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "topic_patterns.hpp"

namespace jackdaw::coordinator {
namespace {

// So many rights are looked up in a millisecond, about, and a tenth of the time is spent on it while ACLs keep
// changing.
constexpr std::size_t lookups_per_ms = 300;

struct rights {
  topic_views::hidden_topics hidden;
  bool depend_on_host = false;
};

rights look_up(const topic_visibility& visible_topics, const topic_views::names& topics, const metadata::image& image) {
  rights found;
  found.hidden.reserve(topics.size());
  bool is_any_hidden = false;
  for (const auto& name : topics) {
    const auto r = visible_topics.look(image, name);
    found.hidden.push_back(r.is_visible ? 0 : 1);
    is_any_hidden = is_any_hidden || !r.is_visible;
    found.depend_on_host = found.depend_on_host || r.depends_on_host;
  }
  if (!is_any_hidden) found.hidden.clear();
  return found;
}

// Topics that matched before are hidden as before: rights change by ACLs, not by topics. True if ACLs of a new one name
// hosts.
bool refit(topic_views::view& v, const topic_views::names& before, const topic_views::names& now,
           const metadata::image& image) {
  topic_views::hidden_topics hidden(now.size());
  bool depends_on_host = false;
  auto old = before.begin();
  for (std::size_t i = 0; i < now.size(); ++i) {
    while (old != before.end() && *old < now[i]) ++old;
    if (old != before.end() && *old == now[i]) {
      hidden[i] = v.hidden.empty() ? 0 : v.hidden[static_cast<std::size_t>(old - before.begin())];
      continue;
    }
    const auto r = v.visible_topics->look(image, now[i]);
    hidden[i] = r.is_visible ? 0 : 1;
    depends_on_host = depends_on_host || r.depends_on_host;
  }
  if (std::all_of(hidden.begin(), hidden.end(), [](auto is_hidden) { return is_hidden == 0; })) hidden.clear();
  v.hidden = std::move(hidden);
  return depends_on_host;
}

}  // namespace

const topic_views::names& topic_views::matching(const std::string& pattern, const metadata::image& image) {
  const auto [known, is_new] = patterns_.try_emplace(pattern);
  if (is_new) known->second = {topics_that_fit(pattern, image), image.names()};
  return known->second.topics;
}

const topic_views::names* topic_views::find(const std::string& pattern) const noexcept {
  const auto known = patterns_.find(pattern);
  return known == patterns_.end() ? nullptr : &known->second.topics;
}

std::shared_ptr<topic_views::view> topic_views::at(const std::string& pattern,
                                                   const std::shared_ptr<const topic_visibility>& visible_topics,
                                                   std::string host) {
  auto& v = views_[{pattern, visible_topics->principal, std::move(host)}];
  if (!v) v = std::make_shared<view>(view{visible_topics});
  return v;
}

topic_views::lookup topic_views::view_of(const std::string& pattern,
                                         const std::shared_ptr<const topic_visibility>& visible_topics,
                                         const metadata::image& image, time_point now) {
  const auto& topics = matching(pattern, image);
  const auto common = at(pattern, visible_topics, {});
  const auto known = common->is_by_host ? at(pattern, visible_topics, visible_topics->host) : common;
  if (known->acls == image.acls_made_by() || (known->acls && now < next_lookup_)) return {known};
  next_lookup_ = now + std::chrono::milliseconds(topics.size() / lookups_per_ms * 10);
  auto found = look_up(*visible_topics, topics, image);
  common->is_by_host = found.depend_on_host;
  const auto to = common->is_by_host ? at(pattern, visible_topics, visible_topics->host) : common;
  const bool is_changed = to->acls && to->hidden != found.hidden;
  to->visible_topics = visible_topics;
  to->hidden = std::move(found.hidden);
  to->acls = image.acls_made_by();
  return {to, is_changed};
}

void topic_views::topics_changed(const metadata::image& image) {
  for (auto& [pattern, known] : patterns_) {
    auto& topics = known.topics;
    const auto changed = changed_matches(pattern, std::exchange(known.candidates, image.names()), image.names());
    if (changed.empty()) continue;
    names now;
    std::ranges::set_symmetric_difference(topics, changed, std::back_inserter(now));
    for (auto v = views_.lower_bound({pattern, {}, {}}); v != views_.end() && v->first.pattern == pattern; ++v) {
      const bool depends_on_host = refit(*v->second, topics, now, image);
      if (depends_on_host && v->first.host.empty()) v->second->acls.reset();
    }
    topics = std::move(now);
  }
}

void topic_views::keep_only(const std::set<std::string_view>& patterns) {
  std::erase_if(patterns_, [&patterns](const auto& p) { return !patterns.contains(p.first); });
  std::erase_if(
      views_, [&patterns](const auto& v) { return !patterns.contains(v.first.pattern) || v.second.use_count() == 1; });
}

std::size_t topic_views::bytes() const noexcept {
  constexpr std::size_t node_bytes = 64;
  std::size_t bytes = 0;
  for (const auto& [pattern, known] : patterns_) bytes += pattern.size() + (1 + known.topics.size()) * node_bytes;
  for (const auto& [of, v] : views_) {
    bytes += 3 * node_bytes + sizeof(view) + v->hidden.capacity() + of.pattern.size() + of.principal.size();
  }
  return bytes;
}

}  // namespace jackdaw::coordinator
