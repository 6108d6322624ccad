#include "jackdaw/events/query.hpp"

#include <algorithm>

#include "jackdaw/events/named_event.hpp"

namespace jackdaw::events {
namespace {

bool has_text(const event& e, std::string_view key, std::string_view wanted) noexcept {
  const auto* value = e.text(key);
  return value != nullptr && *value == wanted;
}

bool identifies_client(const field& f) noexcept {
  return f.key == "principal" || f.key.starts_with("client") || f.key.ends_with("member");
}

bool may_read(const event& e, const authorizer& is_authorized) {
  const auto needs = info_of(e.type).needs;
  const auto* topic = e.text("topic");
  const auto* group = e.text("group");
  const auto allows = [&](resource_kind kind, const std::string* name) {
    if (name == nullptr) return true;
    // ACLs can't be evaluated for a name that may have been truncated.
    if (name->size() >= value_bytes_max) return is_authorized(permission::alter, resource_kind::cluster, {});
    return is_authorized(needs, kind, *name);
  };
  if (topic == nullptr && group == nullptr) return is_authorized(needs, resource_kind::cluster, {});
  return allows(resource_kind::topic, topic) && allows(resource_kind::group, group);
}

template <class Event>
void merge_any(std::vector<Event>& list, std::size_t limit) {
  std::stable_sort(list.begin(), list.end(),
                   [](const Event& a, const Event& b) { return a.time != b.time ? a.time < b.time : a.id < b.id; });
  const auto is_copy = [](const Event& a, const Event& b) { return a.id == b.id && a.id != event_id{}; };
  list.erase(std::unique(list.begin(), list.end(), is_copy), list.end());
  if (list.size() > limit) list.erase(list.begin(), list.end() - static_cast<std::ptrdiff_t>(limit));
}

}  // namespace

bool query::matches(const event& e) const noexcept {
  if (e.time < since || (group && !has_text(e, "group", *group))) return false;
  return !topic || has_text(e, "topic", *topic) || e.number("topic_count") != nullptr;
}

std::optional<event> visible_part(const event& e, const authorizer& is_authorized) {
  if (!may_read(e, is_authorized)) return std::nullopt;
  event visible = e;
  if (!is_authorized(permission::describe, resource_kind::cluster, {}))
    std::erase_if(visible.fields, identifies_client);
  return visible;
}

void merge(event_list& list, std::size_t limit) { merge_any(list, limit); }

void merge(std::vector<named_event>& list, std::size_t limit) { merge_any(list, limit); }

}  // namespace jackdaw::events
