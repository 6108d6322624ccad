// Events for cluster links and mirror topics. They list the keys of changed settings, but never their values.
#include <set>

#include "derive.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "value_lists.hpp"

namespace jackdaw::broker {
namespace {

std::string changed_link_keys(const metadata::config_map& before, const metadata::config_map& after) {
  std::set<std::string_view> keys;
  for (const auto& [key, value] : before) {
    if (!after.contains(key)) keys.insert(key);
  }
  for (const auto& [key, value] : after) {
    if (const auto old = before.find(key); old == before.end() || old->second != value) keys.insert(key);
  }
  std::string list;
  for (const auto key : keys) append_to_list(list, key);
  return list;
}

// One event for all partitions, because Kafka Streams purges them together.
void append_skip_event(const metadata::mirror_topic& before, const metadata::mirror_topic& after,
                       std::string_view topic, events::event_list& out) {
  const auto added = after.skipped_offsets() - before.skipped_offsets();
  for (std::int32_t p = 0; added > 0 && p < std::ssize(after.skips); ++p) {
    const auto skips = after.skips_of(partition_id{p});
    if (skips.offsets == before.skips_of(partition_id{p}).offsets) continue;
    auto& e = out.emplace_back(events::event_type::mirror_records_skipped);
    e.with("topic", topic).with("link", after.link).with("count", added).with("partition", p);
    e.with("first_offset", skips.first.value()).with("last_offset", skips.end.value() - 1);
    return;
  }
}

}  // namespace

void append_link_event(const metadata::image& before, const metadata::link_changed& r, events::event_list& out) {
  using enum events::event_type;
  const auto* old = before.find_link(r.name);
  if (!r.link) {
    out.emplace_back(link_deleted).with("link", r.name);
  } else if (old == nullptr) {
    out.emplace_back(link_created).with("link", r.name).with("source_cluster_id", r.link->source_cluster_id);
  } else if (old->settings != r.link->settings || old->is_paused != r.link->is_paused) {
    // Copied ACLs and quotas have their own events.
    auto& e = out.emplace_back(link_changed).with("link", r.name);
    e.with_optional("keys", changed_link_keys(old->settings, r.link->settings));
    if (old->is_paused != r.link->is_paused) e.with("state", r.link->is_paused ? "paused" : "resumed");
  }
}

void append_mirror_event(const metadata::image& before, const metadata::mirror_changed& r, std::string_view topic,
                         events::event_list& out) {
  using enum events::event_type;
  const auto* old = before.find_mirror(r.topic);
  const auto& mirror = *r.mirror;
  if (old != nullptr && old->state == mirror.state) return append_skip_event(*old, mirror, topic, out);
  const auto add = [&](events::event_type type) -> events::event& {
    return out.emplace_back(type).with("topic", topic).with("link", mirror.link);
  };
  if (is_stopped(mirror.state)) {
    add(mirror_stopped).with("state", name_of(mirror.state)).with_optional("detail", mirror.detail);
  } else if (!mirror.is_read_only()) {
    add(mirror_promoted).with("leader_epoch", mirror.promoted_epoch.value());
  } else if (mirror.state == metadata::mirror_state::recopying) {
    add(mirror_started).with("cause", "recopy");
  } else if (old != nullptr && old->is_read_only()) {
    add(mirror_started).with("cause", "restart");
  } else {
    add(mirror_started).with("cause", before.find_topic(r.topic) != nullptr ? "failback" : "new topic");
  }
}

}  // namespace jackdaw::broker
