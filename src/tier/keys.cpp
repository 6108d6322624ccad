#include "jackdaw/tier/keys.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace jackdaw::tier {
namespace {

constexpr std::array<std::string_view, 3> kind_extensions = {"log", "index", "manifest"};

std::string format_object_name(const object_name& name) {
  return fmt::format("{:020}-{:020}-{}-{:016x}.{}", name.end.value(), name.base.value(), name.upload_epoch.value(),
                     static_cast<std::uint64_t>(name.id.value()),
                     kind_extensions.at(static_cast<std::size_t>(name.kind)));
}

std::string format_start_mark(start_mark mark) {
  return fmt::format("{:020}.{}.start", mark.start.value(), mark.recoveries);
}

// Also skips the separator. The caller detects invalid input by formatting the result again.
template <class Number>
Number take_name_field(std::string_view& text, int base = 10) {
  Number value = 0;
  const auto* end = std::from_chars(text.data(), text.data() + text.size(), value, base).ptr;
  text.remove_prefix(std::min(static_cast<std::size_t>(end - text.data()) + 1, text.size()));
  return value;
}

bool is_root_character(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' || c == '_';
}

}  // namespace

std::string make_root(std::string_view cluster_id, std::uint64_t random) {
  // A cluster ID can be any string, but the root must be one component of a key and of a file path.
  std::string name(cluster_id.substr(0, 64));
  std::ranges::replace_if(
      name, [](char c) { return !is_root_character(c); }, '_');
  return fmt::format("{}-{:016x}", name, random);
}

std::string marker_key(std::string_view root) { return fmt::format("{}/cluster", root); }

std::string metadata_prefix(std::string_view root) { return fmt::format("{}/metadata/", root); }

std::string topics_prefix(std::string_view root) { return fmt::format("{}/topics/", root); }

std::string topic_prefix(std::string_view root, const uuid& topic) {
  return topics_prefix(root) + to_string(topic) + '/';
}

std::string generation_prefix(std::string_view root, const uuid& topic, metadata::remote_generation generation) {
  return fmt::format("{}{}/", topic_prefix(root, topic), generation.value());
}

std::string backups_prefix(std::string_view root) { return fmt::format("{}/backups/", root); }

std::string backup_prefix(std::string_view root, const uuid& topic) {
  return backups_prefix(root) + to_string(topic) + '/';
}

std::string backup_prefix(std::string_view root, const uuid& topic, partition_id partition) {
  return fmt::format("{}{}/", backup_prefix(root, topic), partition.value());
}

std::string partition_prefix(const log_location& where, metadata::root_index root) {
  // A manifest can contain any index. An invalid one yields a key that does not exist.
  const auto index = static_cast<std::size_t>(root.value());
  const auto name = index < where.roots.size() ? std::string_view(where.roots[index]) : "unknown-root";
  if (!where.backup_chain.empty()) return backup_prefix(name, where.topic, where.partition) + where.backup_chain + '/';
  return fmt::format("{}{}/", generation_prefix(name, where.topic, where.generation), where.partition.value());
}

std::string key_of(const log_location& where, const remote_range& range, object_kind kind) {
  return partition_prefix(where, range.root) +
         format_object_name({range.end, range.base, range.upload_epoch, range.id, kind});
}

std::string key_after(const log_location& where, metadata::root_index root, offset end) {
  return fmt::format("{}{:020}_", partition_prefix(where, root), end.value());
}

std::optional<object_name> parse_object_name(std::string_view key) {
  const auto text = key.substr(key.rfind('/') + 1);
  auto rest = text;
  object_name name;
  name.end = offset{take_name_field<std::int64_t>(rest)};
  name.base = offset{take_name_field<std::int64_t>(rest)};
  name.upload_epoch = leader_epoch{take_name_field<std::int32_t>(rest)};
  name.id = metadata::upload_id{static_cast<std::int64_t>(take_name_field<std::uint64_t>(rest, 16))};
  const auto* extension = std::ranges::find(kind_extensions, rest);
  if (extension == kind_extensions.end() || name.base < offset{0} || name.end <= name.base) return std::nullopt;
  name.kind = static_cast<object_kind>(extension - kind_extensions.begin());
  if (format_object_name(name) != text) return std::nullopt;
  return name;
}

std::string start_mark_key(const log_location& where, start_mark mark) {
  return partition_prefix(where, where.own_root()) + format_start_mark(mark);
}

std::optional<start_mark> parse_start_mark(std::string_view key) {
  const auto text = key.substr(key.rfind('/') + 1);
  auto rest = text;
  const offset start{take_name_field<std::int64_t>(rest)};
  const start_mark mark{start, take_name_field<std::int64_t>(rest)};
  if (start < offset{0} || format_start_mark(mark) != text) return std::nullopt;
  return mark;
}

}  // namespace jackdaw::tier
