#include "jackdaw/tier/backup_removal.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "jackdaw/tier/discovery.hpp"

namespace jackdaw::tier {
namespace {

struct backup_removal_planner {
  struct listed_object {
    backup_object parsed;
    object_info info;
  };
  struct range_mark {
    backup_object parsed;
    queued_deletion entry;
  };

  object_store& store;
  log_location where;
  const backup_deletion& deletion;
  const backup_removal_rules& rules;
  std::vector<listed_object> objects{};
  std::vector<range_mark> range_marks{};
  std::optional<backup_object> last_expired{};
  std::string unexpired_chain{};
  std::optional<deletion_wait> previous_wait{};  // if the previous object was marked
  backup_removal out{};

  queued_deletion entry_for(const backup_object& object, deletion_wait wait) const {
    return {.topic = where.topic,
            .partition = where.partition,
            .chain = object.chain,
            .base = object.name.base,
            .end = object.name.end,
            .wait = wait};
  }

  bool add(const object_info& object) {
    auto parsed = parse_backup_key(object.key);
    if (!parsed) return true;
    if (parsed->is_keep_mark) out.kept_chains.insert(parsed->chain);
    if (parsed->is_range_mark) {
      range_marks.push_back({*parsed, entry_for(*parsed, deletion_wait::grace)});
    } else {
      objects.push_back({std::move(*parsed), object});
    }
    return true;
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

  result<deletion_wait> wait_for(const listed_object& object) {
    const auto& parsed = object.parsed;
    if (out.kept_chains.contains(parsed.chain)) return deletion_wait::grace;
    if (rules.exceeds_retention_bytes || parsed.name.base >= rules.first_start) return deletion_wait::undo;
    // As in a local log, retention stops at the first segment that has not expired.
    const auto is_expired = unexpired_chain == parsed.chain ? result<bool>(false) : exceeds_retention_ms(object);
    if (!is_expired) return is_expired.error();
    if (*is_expired) return deletion_wait::undo;
    unexpired_chain = parsed.chain;
    return deletion_wait::grace;
  }

  // Call it in key order.
  result<void> decide(const listed_object& object) {
    const auto& parsed = object.parsed;
    const auto size_bytes = static_cast<std::int64_t>(object.info.size_bytes);
    const auto previous = std::exchange(previous_wait, std::nullopt);
    const auto mark = std::ranges::find_if(range_marks, [&](const auto& one) { return one.parsed.covers(parsed); });
    if (mark != range_marks.end()) mark->entry.size_bytes += size_bytes;
    if (mark != range_marks.end() || !deletion.selects(parsed, rules.own_epoch)) return {};
    const auto wait = wait_for(object);
    if (!wait) return wait.error();
    // A keep mark is deleted after the range marks that replace it are stored.
    if (parsed.is_keep_mark || (*wait == deletion_wait::undo && !rules.has_undo_period)) {
      out.objects.push_back(object.info.key);
      return {};
    }
    if (previous != *wait || out.to_mark.back().chain != parsed.chain) out.to_mark.push_back(entry_for(parsed, *wait));
    out.to_mark.back().end = parsed.name.end;
    out.to_mark.back().size_bytes += size_bytes;
    previous_wait = *wait;
    return {};
  }
};

}  // namespace

void backup_removal_rules::set_retention(const log::log_config& config, std::uint64_t log_bytes) noexcept {
  // A mirror keeps records beyond its retention, so that explains no log start offset.
  const bool expires = config.cleanup_delete && !config.is_mirror;
  retention_ms = expires ? config.retention_ms : -1;
  exceeds_retention_bytes =
      expires && config.retention_bytes >= 0 && log_bytes >= static_cast<std::uint64_t>(config.retention_bytes);
}

result<backup_removal> plan_backup_removal(object_store& store, const log_location& where,
                                           const backup_deletion& deletion, const backup_removal_rules& rules) {
  backup_removal_planner planner{store, where, deletion, rules};
  const auto listed = for_each_object(store, backup_prefix(where.roots.back(), where.topic, where.partition),
                                      [&planner](const object_info& object) { return planner.add(object); });
  if (!listed) return listed.error();
  for (const auto& object : planner.objects) {
    if (const auto decided = planner.decide(object); !decided) return decided.error();
  }
  if (planner.range_marks.empty()) return std::move(planner.out);
  const auto queued = list_queued_ranges(store, where);
  if (!queued) return queued.error();
  for (auto& one : planner.range_marks) {
    auto& mark = one.entry;
    const auto is_its_entry = [&mark](const queued_deletion& entry) {
      return entry.chain == mark.chain && entry.base == mark.base && entry.end == mark.end;
    };
    if (std::ranges::none_of(*queued, is_its_entry)) planner.out.to_queue.push_back(std::move(mark));
  }
  return std::move(planner.out);
}

}  // namespace jackdaw::tier
