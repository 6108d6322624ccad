#include "jackdaw/coordinator/offsets/offset_requests.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "offset_retention.hpp"

namespace jackdaw::coordinator {

using protocol::error_code;

namespace {

// Whether there are partitions among them for which the group has no offset yet, nor one in a transaction.
bool is_growing(const group_entry* entry, const std::vector<metadata::committed_offset>& offsets) {
  return std::any_of(offsets.begin(), offsets.end(), [entry](const auto& o) {
    const offset_key_view key{o.topic, o.partition};
    return !entry || !(entry->offsets().find(key) || entry->newest_pending(key));
  });
}

offsets_use use_of(const group_kind* kind) {
  if (!kind) return {};
  return std::visit([](const auto& g) { return use_of_offsets(g); }, *kind);
}

// Calls `visit(key, offset)` from `from` on. Returns the next key if the budget runs out first.
template <class Map, class Key, class Visit>
std::optional<Key> visit_offsets(const Map& offsets, const Key& from, sweep_budget& budget, const Visit& visit) {
  for (auto at = offsets.lower_bound(from); at != offsets.end(); ++at) {
    if (budget.is_spent()) return at.key();
    budget.visit_item();
    visit(at.key(), at.value());
  }
  return std::nullopt;
}

void add_removal(metadata::offsets_removed& record, const offset_key& key, sweep_budget& budget) {
  record.offsets.push_back({key.topic, key.partition});
  budget.add_item(key.topic.size());
}

}  // namespace

bool refuse_growth(group_runtime& runtime, const std::string& group,
                   const std::vector<metadata::committed_offset>& offsets) {
  return runtime.use().is_spent() && is_growing(runtime.newest().find(group), offsets) && runtime.refuse_for_memory();
}

namespace {

member_claim claim_of(const commit_request& r) {
  member_claim claim{r.member_id, {}, r.generation, r.knows_absent_groups};  // versions that know both are the same
  if (r.instance_id) claim.instance_id = *r.instance_id;
  return claim;
}

}  // namespace

error_code offset_requests::check_commit(const commit_request& r, now_t now) {
  const auto claim = claim_of(r);
  if (auto* kind = runtime_.find(r.group, now)) {
    auto wrong = std::visit([&](auto& g) { return g.check_commit(claim, now); }, *kind);
    if (wrong == error_code::none) wrong = check_offsets(kind, claim, r.offsets);
    if (wrong != error_code::none) return wrong;
  } else if (r.generation >= 0) {
    return r.knows_absent_groups ? error_code::group_id_not_found : error_code::illegal_generation;
  }
  return refuse_growth(runtime_, r.group, r.offsets) ? error_code::coordinator_not_available : error_code::none;
}

void offset_requests::commit(commit_request request, waiter w, now_t now, coordinator_effects& out) {
  rows_answer response;
  response.error = check_commit(request, now);
  metadata::offsets_committed record;
  record.group = request.group;
  stamp(runtime_.newest().find(record.group), request.offsets, false, now.wall);
  const auto metadata_max = static_cast<std::size_t>(runtime_.settings().offset_metadata_max_bytes);
  record.offsets.reserve(request.offsets.size());
  response.rows.reserve(request.offsets.size());
  for (auto& o : request.offsets) {
    if (response.error != error_code::none) break;
    const bool fits = o.metadata.size() <= metadata_max;
    response.rows.push_back(fits ? error_code::none : error_code::offset_metadata_too_large);
    if (response.rows.back() != error_code::none) continue;
    if (request.retention_ms >= 0) o.expires_at = add_ms(now.wall, request.retention_ms);
    record.offsets.push_back(std::move(o));
  }
  JD_ASSERT(response.error != error_code::none || response.rows.size() == request.offsets.size(), response.rows.size());
  std::vector<metadata::record> records;
  if (!record.offsets.empty()) records.emplace_back(std::move(record));
  runtime_.propose(std::move(records), w, std::move(response), out);
}

void offset_requests::remove(const std::string& group, const std::vector<offset_key>& offsets, waiter w,
                             coordinator_effects& out) {
  rows_answer response;
  metadata::offsets_removed record;
  record.group = group;
  const auto use = use_of(std::as_const(runtime_).find(group));
  if (!runtime_.exists(group)) {
    response.error = error_code::group_id_not_found;
  } else if (use.has_members && !use.is_by_topic) {
    response.error = error_code::non_empty_group;
  } else {
    const auto* entry = runtime_.newest().find(group);
    for (const auto& o : offsets) {
      const bool in_use = use.has_members && use.has_topic(o.topic);
      response.rows.push_back(in_use ? error_code::group_subscribed_to_topic : error_code::none);
      const bool is_there = entry && (entry->offsets().find(o) || entry->is_unstable(o));
      if (!in_use && is_there) record.offsets.push_back({o.topic, o.partition});
    }
  }
  std::vector<metadata::record> records;
  if (!record.offsets.empty()) records.emplace_back(std::move(record));
  runtime_.propose(std::move(records), w, std::move(response), out);
}

namespace {

// Since when the group has had no members; nothing if it never had one.
std::optional<timestamp_ms> empty_since(const group_entry& entry) {
  if (entry.kind()) return empty_since(*entry.kind());
  const auto* stored = entry.stored();
  if (!stored || stored->protocol_type.empty() || stored->state_since.value < 0) return std::nullopt;
  return stored->state_since;
}

// Looks up a topic's retention only for old offsets, and once for consecutive offsets of that topic.
class offset_expiry {
 public:
  offset_expiry(const surroundings& around, timestamp_ms now) : around_(around), now_(now) {}

  bool has_expired(const std::string& topic, const stored_offset& o, timestamp_ms unused_since) {
    if (o.expires_at.value >= 0) return now_ >= o.expires_at;
    if (now_ < add_ms(unused_since, around_.settings.offsets_retention_ms)) return false;
    if (std::exchange(topic_, topic) != topic) retention_ms_ = offset_retention_ms(around_, topic);
    return now_ >= add_ms(unused_since, retention_ms_);
  }

 private:
  const surroundings& around_;
  timestamp_ms now_;
  std::optional<std::string_view> topic_;
  std::int64_t retention_ms_ = 0;
};

}  // namespace

// An offset's retention counts from when the group stops using the offset (KIP-211).
bool offset_requests::expire_group(const group_entry& entry, sweep_position& position, sweep_budget& budget, now_t now,
                                   std::vector<metadata::record>& out) {
  const auto* kind = std::as_const(runtime_).find(position.name);
  const auto use = use_of(kind);
  const auto since = use.has_members ? std::nullopt : empty_since(entry);
  metadata::offsets_removed gone;
  gone.group = position.name;
  timestamp_ms newest;
  offset_expiry expiry(runtime_.around(), now.wall);
  const auto next = visit_offsets(entry.offsets(), position.offset, budget, [&](const auto& key, const auto& o) {
    const bool may_be_read = use.has_members && (!use.is_by_topic || !use.is_settled || use.has_topic(key.topic));
    if (may_be_read || entry.is_unstable(key)) return;
    // Offsets may be set for a group that has stopped long ago.
    if (!expiry.has_expired(key.topic, o, std::max(since.value_or(o.committed_at), o.committed_at))) return;
    add_removal(gone, key, budget);
    newest = std::max(newest, o.committed_at);
  });
  const bool all_gone = gone.offsets.size() == entry.offsets().size() && entry.pending().empty();
  gone.committed_until = newest;
  if (!gone.offsets.empty()) out.emplace_back(std::move(gone));
  const bool is_idle = !kind || std::visit([](const auto& g) { return g.is_idle(); }, *kind);
  if (all_gone && is_idle && !has_progress(entry.kind()))
    out.emplace_back(metadata::group_removed{position.name, true});
  if (next) position.offset = *next;
  return !next;
}

sweep_progress offset_requests::expire(const sweep_position& from, waiter w, now_t now, coordinator_effects& out) {
  std::vector<metadata::record> records;
  const auto visit = [&](const group_entry& entry, sweep_position& position, sweep_budget& budget) {
    return expire_group(entry, position, budget, now, records);
  };
  auto next = sweep_step(runtime_.newest().groups(), from, visit);
  runtime_.propose(std::move(records), w, rows_answer{}, out);
  return next;
}

sweep_progress offset_requests::forget_if(const gone_function& is_gone, const sweep_position& from, waiter w,
                                          coordinator_effects& out) {
  std::vector<metadata::record> records;
  const auto visit = [&](const group_entry& entry, sweep_position& position, sweep_budget& budget) {
    metadata::offsets_removed gone;
    gone.group = position.name;
    const auto check = [&](const offset_key& key, const stored_offset& o) {
      if (is_gone(key, o)) add_removal(gone, key, budget);
    };
    const auto next = position.pending ? std::nullopt : visit_offsets(entry.offsets(), position.offset, budget, check);
    if (next) {
      position.offset = *next;
    } else {
      position.pending = visit_offsets(entry.pending(), position.pending.value_or(pending_key{}), budget,
                                       [&](const auto& key, const auto& o) { check(key.offset_of, o); });
    }
    if (!gone.offsets.empty()) records.emplace_back(std::move(gone));
    return !next && !position.pending;
  };
  auto next = sweep_step(runtime_.newest().groups(), from, visit);
  runtime_.propose(std::move(records), w, rows_answer{}, out);
  return next;
}

}  // namespace jackdaw::coordinator
