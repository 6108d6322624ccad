#include "jackdaw/tier/backup_removal.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "jackdaw/tier/deletion_queue.hpp"
#include "jackdaw/tier/discovery.hpp"

namespace jackdaw::tier {
namespace {

struct backup_removal_planner {
  struct listed_object {
    backup_object parsed;
    object_info info;
  };

  object_store& store;
  log_location where;
  const backup_deletion& deletion;
  const backup_removal_rules& rules;
  std::vector<listed_object> objects{};
  std::vector<listed_object> range_marks{};
  std::set<std::string> kept_chains{};  // if `deletion` selects one, its grace period has ended
  std::optional<backup_object> last_expired{};
  bool has_queued_previous = false;
  backup_removal out{};

  bool add(const object_info& object) {
    auto parsed = parse_backup_key(object.key);
    if (!parsed) return true;
    if (parsed->is_keep_mark) kept_chains.insert(parsed->chain);
    auto& list = parsed->is_range_mark ? range_marks : objects;
    list.push_back({std::move(*parsed), object});
    return true;
  }

  bool has_expired(const listed_object& mark) const {
    return has_waited(mark.info.modified, rules.store_time, rules.grace_ms);
  }

  const listed_object* mark_of(const backup_object& object) const {
    const auto mark = std::ranges::find_if(range_marks, [&](const auto& one) { return one.parsed.covers(object); });
    return mark != range_marks.end() ? &*mark : nullptr;
  }

  // An index precedes its .log object. Without a readable index, the timestamps are unknown.
  result<bool> exceeds_retention_ms(const listed_object& object) {
    const auto& parsed = object.parsed;
    if (rules.retention_ms < 0) return false;
    if (parsed.name.kind == object_kind::log) return last_expired && last_expired->covers(parsed);
    where.backup_chain = parsed.chain;
    const auto index = load_listed_index(store, where, object.info);
    if (!index && !is_lost(index.error())) return index.error();
    if (!index || rules.now <= add_ms(index->range.retention_timestamp, rules.retention_ms)) return false;
    last_expired = parsed;
    return true;
  }

  // Returns whether the object is deleted now. Call it in key order.
  result<bool> decide(const listed_object& object) {
    const auto& parsed = object.parsed;
    if (const auto* mark = mark_of(parsed)) return has_expired(*mark);
    if (!deletion.selects(parsed, rules.own_epoch)) return false;
    if (kept_chains.contains(parsed.chain) || rules.exceeds_retention_bytes) return true;
    if (parsed.name.base >= rules.first_start) return true;
    // As in a local log, retention stops at the first segment that has not expired.
    if (out.to_mark.empty() || out.to_mark.back().chain != parsed.chain) {
      auto is_expired = exceeds_retention_ms(object);
      if (!is_expired || *is_expired) return is_expired;
      out.to_mark.push_back({parsed.chain, parsed.name.base, parsed.name.end});
      note_range_mark(out.oldest_range_mark, rules.now);
    }
    out.to_mark.back().end = parsed.name.end;
    return false;
  }

  // An object under an expired mark has waited already. Call it in key order.
  void apply(const listed_object& object, bool is_deleted) {
    const auto& parsed = object.parsed;
    const bool is_queued = is_deleted && rules.has_undo_period && !parsed.is_keep_mark && mark_of(parsed) == nullptr;
    const bool follows_queued = std::exchange(has_queued_previous, is_queued);
    if (is_deleted && !is_queued) out.objects.push_back(object.info.key);
    if (!is_queued) return;
    if (!follows_queued || out.to_queue.back().chain != parsed.chain)
      out.to_queue.push_back({parsed.chain, parsed.name.base, parsed.name.end});
    out.to_queue.back().end = parsed.name.end;
    out.to_queue.back().size_bytes += static_cast<std::int64_t>(object.info.size_bytes);
  }
};

}  // namespace

result<backup_removal> plan_backup_removal(object_store& store, const log_location& where,
                                           const backup_deletion& deletion, const backup_removal_rules& rules) {
  backup_removal_planner planner{store, where, deletion, rules};
  const auto listed = for_each_object(store, backup_prefix(where.roots.back(), where.topic, where.partition),
                                      [&planner](const object_info& object) { return planner.add(object); });
  if (!listed) return listed.error();
  for (const auto& object : planner.objects) {
    const auto is_deleted = planner.decide(object);
    if (!is_deleted) return is_deleted.error();
    planner.apply(object, *is_deleted);
  }
  for (const auto& mark : planner.range_marks) {
    if (planner.has_expired(mark)) {
      planner.out.expired_marks.push_back(mark.info.key);
    } else {
      note_range_mark(planner.out.oldest_range_mark, mark.info.modified);
    }
  }
  return std::move(planner.out);
}

}  // namespace jackdaw::tier
