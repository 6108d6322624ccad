#include "jackdaw/tier/deletion_queue.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "jackdaw/base/text.hpp"

namespace jackdaw::tier {
namespace {

std::string waiting_prefix(std::string_view root) { return obsolete_prefix(root) + "objects/waiting/"; }

// The caller detects invalid input by formatting the result again.
template <class Number>
Number queue_key_field(std::string_view text) {
  Number value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

}  // namespace

bool has_waited(timestamp_ms marked_at, timestamp_ms store_time, std::int64_t wait_ms) noexcept {
  return marked_at.value >= 0 && store_time >= add_ms(marked_at, wait_ms);
}

bool queued_deletion::differs_only_in_range(const queued_deletion& other) const noexcept {
  return topic == other.topic && generation == other.generation && partition == other.partition &&
         chain == other.chain && recoveries == other.recoveries;
}

std::string obsolete_prefix(std::string_view root) { return fmt::format("{}/obsolete-", root); }

std::string queue_key(std::string_view root, const queued_deletion& entry) {
  return fmt::format("{}{}/{}_{}_{}_{}_{:020}_{:020}_{}", waiting_prefix(root), to_string(entry.topic),
                     entry.generation.value(), entry.partition.value(), entry.chain, entry.recoveries,
                     entry.base.value(), entry.end.value(), entry.size_bytes);
}

std::optional<queued_deletion> parse_queue_key(std::string_view root, std::string_view key) {
  const auto prefix = waiting_prefix(root);
  if (!key.starts_with(prefix)) return std::nullopt;
  const auto path = split(key.substr(prefix.size()), '/');
  if (path.size() != 2) return std::nullopt;
  const auto topic = parse_uuid(path[0]);
  const auto fields = split(path[1], '_');
  if (!topic || fields.size() != 7) return std::nullopt;
  queued_deletion entry{*topic,
                        metadata::remote_generation{queue_key_field<std::int32_t>(fields[0])},
                        partition_id{queue_key_field<std::int32_t>(fields[1])},
                        std::string(fields[2]),
                        queue_key_field<std::int64_t>(fields[3]),
                        offset{queue_key_field<std::int64_t>(fields[4])},
                        offset{queue_key_field<std::int64_t>(fields[5])},
                        queue_key_field<std::int64_t>(fields[6])};
  if (queue_key(root, entry) != key) return std::nullopt;
  return entry;
}

result<void> enqueue_deletion(object_store& store, std::string_view root, const queued_deletion& entry) {
  const auto key = queue_key(root, entry);
  return put_bytes(store, key, as_bytes(key));
}

std::string purge_prefix(std::string_view root) { return obsolete_prefix(root) + "objects/purge/"; }

std::string purge_key(std::string_view root, const uuid& topic, const uuid& random) {
  return fmt::format("{}{}/{}", purge_prefix(root), to_string(topic), to_string(random));
}

void purge_requests::add(std::string_view root, const object_info& object) {
  const auto prefix = purge_prefix(root);
  if (!object.key.starts_with(prefix)) return;
  const auto path = split(std::string_view(object.key).substr(prefix.size()), '/');
  const auto topic = path.size() == 2 && parse_uuid(path[1]) ? parse_uuid(path[0]) : std::nullopt;
  if (!topic) return;
  auto& latest = latest_.try_emplace(*topic, object.modified).first->second;
  latest = std::max(latest, object.modified);
  keys_.push_back(object.key);
}

bool purge_requests::covers(const uuid& topic, timestamp_ms marked_at) const {
  const auto found = latest_.find(topic);
  return found != latest_.end() && has_waited(marked_at, found->second, 0);
}

result<backup_removal> plan_range_removal(object_store& store, const std::string& root,
                                          std::span<const queued_deletion> due) {
  const auto& first = due.front();
  std::vector<std::pair<backup_object, std::string>> objects;
  std::vector<backup_object> due_marks;
  std::vector<backup_object> other_marks;
  backup_removal out;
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
      out.expired_marks.push_back(object.key);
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
