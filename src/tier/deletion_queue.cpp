#include "jackdaw/tier/deletion_queue.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "jackdaw/base/text.hpp"

namespace jackdaw::tier {
namespace {

std::string whole_backups_prefix(std::string_view root) { return obsolete_prefix(root) + "backups/"; }
std::string purge_prefix(std::string_view root) { return obsolete_prefix(root) + "objects/purge/"; }
std::string waiting_prefix(std::string_view root) { return obsolete_prefix(root) + "objects/waiting/"; }

// The caller detects invalid input by formatting the result again.
template <class Number>
Number queue_key_field(std::string_view text) {
  Number value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

std::optional<queued_deletion> parse_entry_fields(const uuid& topic, std::string_view name) {
  const auto fields = split(name, '_');
  if (fields.size() < 7) return std::nullopt;
  return queued_deletion{topic,
                         metadata::remote_generation{queue_key_field<std::int32_t>(fields[0])},
                         partition_id{queue_key_field<std::int32_t>(fields[1])},
                         std::string(fields[2]),
                         queue_key_field<std::int64_t>(fields[3]),
                         offset{queue_key_field<std::int64_t>(fields[4])},
                         offset{queue_key_field<std::int64_t>(fields[5])},
                         queue_key_field<std::int64_t>(fields[6]),
                         fields.size() > 7 ? deletion_wait::grace : deletion_wait::undo};
}

}  // namespace

bool deletion_schedule::is_due(deletion_wait wait, timestamp_ms since, timestamp_ms purged_at) const noexcept {
  if (is_suspended) return false;
  if (wait == deletion_wait::undo && !has_undo_period()) return true;
  return since.value >= 0 && (purged_at >= since || store_time >= add_ms(since, wait_ms(wait)));
}

bool queued_deletion::differs_only_in_range(const queued_deletion& other) const noexcept {
  return topic == other.topic && generation == other.generation && partition == other.partition &&
         chain == other.chain && recoveries == other.recoveries && backup_root == other.backup_root;
}

std::string obsolete_prefix(std::string_view root) { return fmt::format("{}/obsolete-", root); }

std::string queue_key(std::string_view root, const queued_deletion& entry) {
  if (entry.is_whole_backup())
    return fmt::format("{}{}/{}", whole_backups_prefix(root), entry.backup_root, to_string(entry.topic));
  return fmt::format("{}{}/{}_{}_{}_{}_{:020}_{:020}_{}{}", waiting_prefix(root), to_string(entry.topic),
                     entry.generation.value(), entry.partition.value(), entry.chain, entry.recoveries,
                     entry.base.value(), entry.end.value(), entry.size_bytes,
                     entry.wait == deletion_wait::grace ? "_grace" : "");
}

std::optional<queued_deletion> parse_queue_key(std::string_view root, std::string_view key) {
  const bool is_whole_backup = key.starts_with(whole_backups_prefix(root));
  const auto prefix = is_whole_backup ? whole_backups_prefix(root) : waiting_prefix(root);
  if (!key.starts_with(prefix)) return std::nullopt;
  const auto path = split(key.substr(prefix.size()), '/');
  const auto topic = path.size() == 2 ? parse_uuid(path[is_whole_backup ? 1 : 0]) : std::nullopt;
  if (!topic) return std::nullopt;
  auto entry =
      is_whole_backup ? queued_deletion::of_backup(std::string(path[0]), *topic) : parse_entry_fields(*topic, path[1]);
  if (entry && queue_key(root, *entry) != key) entry.reset();
  return entry;
}

result<void> enqueue_deletion(object_store& store, std::string_view root, const queued_deletion& entry) {
  const auto key = queue_key(root, entry);
  return put_bytes(store, key, as_bytes(key));
}

result<std::vector<queued_deletion>> list_queued_ranges(object_store& store, const log_location& where) {
  const auto& root = where.roots.back();
  const auto prefix = fmt::format("{}{}/0_{}_", waiting_prefix(root), to_string(where.topic), where.partition.value());
  std::vector<queued_deletion> found;
  const auto listed = for_each_object(store, prefix, [&](const object_info& object) {
    if (auto entry = parse_queue_key(root, object.key)) found.push_back(std::move(*entry));
    return true;
  });
  if (!listed) return listed.error();
  return found;
}

std::string purge_key(std::string_view root, const uuid& topic, const uuid& random) {
  return fmt::format("{}{}/{}", purge_prefix(root), to_string(topic), to_string(random));
}

result<purge_requests> purge_requests::list(object_store& store, std::string_view root) {
  const auto prefix = purge_prefix(root);
  purge_requests found;
  const auto listed = for_each_object(store, prefix, [&](const object_info& object) {
    const auto path = split(std::string_view(object.key).substr(prefix.size()), '/');
    const auto topic = path.size() == 2 && parse_uuid(path[1]) ? parse_uuid(path[0]) : std::nullopt;
    if (!topic) return true;
    found.latest_.insert_or_assign(*topic, std::max(found.latest(*topic), object.modified));
    found.keys_.push_back(object.key);
    return true;
  });
  if (!listed) return listed.error();
  return found;
}

timestamp_ms purge_requests::latest(const uuid& topic) const {
  const auto found = latest_.find(topic);
  return found != latest_.end() ? found->second : timestamp_ms{-1};
}

result<range_removal> plan_range_removal(object_store& store, const std::string& root,
                                         std::span<const queued_deletion> due) {
  const auto& first = due.front();
  std::vector<std::pair<backup_object, std::string>> objects;
  std::vector<backup_object> due_marks;
  std::vector<backup_object> other_marks;
  range_removal out;
  const auto visit = [&](const object_info& object) {
    auto parsed = parse_backup_key(object.key);
    if (!parsed || parsed->is_keep_mark) return true;
    const auto is_marked_range = [&name = parsed->name](const queued_deletion& entry) {
      return entry.base == name.base && entry.end == name.end;
    };
    if (!parsed->is_range_mark) {
      objects.emplace_back(std::move(*parsed), object.key);
    } else if (std::ranges::any_of(due, is_marked_range)) {
      due_marks.push_back(std::move(*parsed));
      out.marks.push_back(object.key);
    } else {
      other_marks.push_back(std::move(*parsed));
    }
    return true;
  };
  const auto prefix = backup_prefix(root, first.topic, first.partition) + first.chain + '/';
  if (const auto listed = for_each_object(store, prefix, visit); !listed) return listed.error();
  for (auto& object : objects) {
    const auto covers = [&object](const backup_object& mark) { return mark.covers(object.first); };
    if (std::ranges::any_of(due_marks, covers) && std::ranges::none_of(other_marks, covers))
      out.objects.push_back(std::move(object.second));
  }
  return out;
}

result<std::int64_t> stored_bytes(object_store& store, const std::string& prefix) {
  std::int64_t total = 0;
  const auto listed = for_each_object(store, prefix, [&total](const object_info& object) {
    total += static_cast<std::int64_t>(object.size_bytes);
    return true;
  });
  if (!listed) return listed.error();
  return total;
}

}  // namespace jackdaw::tier
