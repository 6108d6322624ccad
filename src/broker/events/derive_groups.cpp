// Events of groups and their offsets.
#include <algorithm>
#include <set>

#include "derive.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/metadata/group_changes.hpp"
#include "value_lists.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::cause_kind;
using events::event_type;

struct offset_changes {
  std::int64_t count = 0;
  std::string old_offsets;
  std::string new_offsets;

  void add(partition_id partition, std::optional<offset> old, std::optional<offset> next) {
    ++count;
    if (old) append_offset(old_offsets, partition, *old);
    if (next) append_offset(new_offsets, partition, *next);
  }
};
using changes_by_topic = std::map<std::string_view, offset_changes>;

std::optional<offset> committed_in(const coordinator::group_entry* group, std::string_view topic,
                                   partition_id partition) {
  const auto* found =
      group != nullptr ? group->offsets().find(coordinator::offset_key_view{topic, partition}) : nullptr;
  return found != nullptr ? std::optional(found->offset) : std::nullopt;
}

// The protocol has no request for a reset: admin clients commit exactly like consumers that assign partitions
// manually. Such consumers move forward, and they continue from their own commits, not from those of group members.
bool is_reset(const metadata::offsets_committed& r, const coordinator::group_entry* group, std::string_view client_id) {
  if (client_id.starts_with("adminclient-") || client_id == "jackdaw" || client_id == events::console_client_id)
    return true;
  if (group == nullptr) return false;
  timestamp_ms last_member_left;
  if (group->stored() != nullptr) last_member_left = group->stored()->state_since;
  if (group->kind() != nullptr) last_member_left = empty_since(*group->kind());
  return std::any_of(r.offsets.begin(), r.offsets.end(), [&](const auto& o) {
    const auto* old = group->offsets().find(coordinator::offset_key_view{o.topic, o.partition});
    return old != nullptr && (old->offset > o.offset || old->committed_at <= last_member_left);
  });
}

struct group_event_builder {
  const metadata::image& image;
  const coordinator::group_table& before;
  const events::origin& from;
  events::event_list out{};

  void operator()(const auto&) {}

  void operator()(const metadata::group_removed& r) {
    out.emplace_back(event_type::group_deleted).with("group", r.group).with(from);
  }

  void operator()(const metadata::offsets_committed& r) {
    const auto* group = before.find(r.group);
    if (!is_reset(r, group, from.client_id)) return;
    changes_by_topic changes;
    for (const auto& o : r.offsets) {
      const auto old = committed_in(group, o.topic, o.partition);
      if (old != o.offset) changes[o.topic].add(o.partition, old, o.offset);
    }
    add(event_type::offsets_reset, r.group, changes);
  }

  void operator()(const metadata::offsets_removed& r) {
    const auto* group = before.find(r.group);
    changes_by_topic changes;
    for (const auto& o : r.offsets) {
      if (const auto old = committed_in(group, o.topic, o.partition)) changes[o.topic].add(o.partition, old, {});
    }
    add(event_type::offsets_deleted, r.group, changes);
  }

  void operator()(const metadata::group_changed& r) {
    using kind = metadata::share_partition_change::kind;
    const auto* share = std::get_if<metadata::share_group_change>(&r.change->what);
    if (share == nullptr) return;
    changes_by_topic reset;
    changes_by_topic deleted;
    for (const auto& p : share->partitions) {
      const auto* topic = image.find_topic(p.topic);
      if (topic == nullptr) continue;
      if (p.what == kind::begun_anew) reset[topic->name()].add(p.partition, {}, p.start);
      if (p.what == kind::gone) deleted[topic->name()].add(p.partition, {}, {});
    }
    add(event_type::offsets_reset, r.change->group, reset);
    add(event_type::offsets_deleted, r.change->group, deleted);
  }

  void add(event_type type, std::string_view group, const changes_by_topic& changes) {
    for (const auto& [topic, change] : changes) {
      auto& e = out.emplace_back(type).with("group", group).with("topic", topic).with("partition_count", change.count);
      e.with_optional("old_offsets", change.old_offsets).with_optional("new_offsets", change.new_offsets).with(from);
    }
  }
};

std::string_view rebalance_reason(cause_kind kind) {
  switch (kind) {
    case cause_kind::joined: return "member joined";
    case cause_kind::joined_again: return "member rejoined";
    case cause_kind::left: return "member left";
    case cause_kind::session_over: return "member session timed out";
    case cause_kind::did_not_sync: return "member sent no SyncGroup request in time";
    case cause_kind::did_not_revoke: return "member did not revoke its partitions in time";
    case cause_kind::protocols_changed: return "subscription changed";
    case cause_kind::topics_changed: return "topic metadata changed";
    case cause_kind::store_failed: return "assignment could not be stored";
    case cause_kind::settings_changed: return "group config changed";
    case cause_kind::caught_up: return "warm-up task caught up";
    case cause_kind::rights_changed: return "ACLs changed";
  }
  return {};
}

// Members that join or leave during a rebalance start no new one, so only its completion can report them.
std::string all_reasons(const coordinator::rebalance_report& report) {
  std::string reasons;
  std::set<cause_kind> seen;
  for (const auto& cause : report.causes) {
    if (seen.insert(cause.kind).second) append_to_list(reasons, rebalance_reason(cause.kind));
  }
  return reasons;
}

}  // namespace

events::event_list derive_group_events(const metadata::image& image, const coordinator::group_table& before,
                                       record_span records, const events::origin& from) {
  group_event_builder builder{image, before, from};
  for (const auto& r : records) std::visit(builder, r);
  return std::move(builder.out);
}

events::event derive_rebalance_event(const coordinator::rebalance_notice& notice) {
  const auto& report = notice.report;
  events::event e(notice.is_completed ? event_type::rebalance_completed : event_type::rebalance_started);
  e.with("group", notice.group);
  if (notice.is_completed) {
    e.with("generation", report.generation).with("member_count", static_cast<std::int64_t>(report.member_count));
    e.with("duration_ms", report.synced_after_ms).with("reason", all_reasons(report));
    if (!report.dropped.empty()) e.with("timed_out_count", std::ssize(report.dropped));
  } else if (!report.causes.empty()) {
    const auto& cause = report.causes.front();
    std::string_view host = cause.client_host;
    if (host.starts_with('/')) host.remove_prefix(1);  // DescribeGroups uses Java's notation
    e.with("reason", rebalance_reason(cause.kind)).with_optional("member", cause.member_id);
    e.with({.host = host, .client_id = cause.client_id}).with_optional("client_reason", cause.reason);
  }
  return e;
}

}  // namespace jackdaw::broker
