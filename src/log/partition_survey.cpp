#include "jackdaw/log/partition_survey.hpp"

#include <algorithm>
#include <array>

#include "jackdaw/log/imported_epochs.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/log/text_lines.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "recovery.hpp"
#include "tiered_marker.hpp"

namespace jackdaw::log {
namespace {

// Limits the memory that a corrupt length field can claim. Kafka's default request size limit is lower.
constexpr std::int32_t legacy_message_bytes_max = 128 << 20;

bool is_side_file(const std::string& name) {
  return name == recovery_limit_name || name == sync_failed_name || name == tiered_marker_name ||
         name == handed_over_name || name == imported_end_name || name == imported_marker_name ||
         name == imported_gaps_name || '/' + name == moved_here_marker;
}

}  // namespace

result<partition_survey> survey_partition(disk& d, const std::string& directory) {
  const auto entries = d.list(directory);
  if (!entries) return entries.error();
  auto content = classify_files(*entries);
  partition_survey out{std::move(content.segments), {}, content.has_metadata, content.has_failed_sync};
  for (const auto& entry : *entries) {
    if (is_side_file(entry.name)) out.side_files.push_back(entry.name);
  }
  return out;
}

result<checkpoint_offsets> apply_side_files(disk& d, const std::string& directory, checkpoint_offsets checkpointed) {
  const auto handed = handed_over::read(d, directory);
  if (!handed) return handed.error();
  const auto moved = handed->value_or(handed_over{});
  checkpoint_offsets out{
      std::max(checkpointed.recovery_point, moved.recovery_point), std::max(checkpointed.log_start, moved.log_start),
      std::max(checkpointed.high_watermark, moved.high_watermark), std::max(checkpointed.cleaned_to, moved.cleaned_to)};
  if (const auto tiered = tiered_marker::read(d, directory)) out.log_start = std::max(out.log_start, tiered->log_start);
  const auto limit = read_recovery_limit(d, directory);
  if (!limit && limit.error().code != errc::not_found) return limit.error();
  if (limit) out.recovery_point = std::min(out.recovery_point, std::max(*limit, offset{0}));
  return out;
}

result<bool> is_legacy_message(file& f, std::uint64_t position) {
  std::array<std::byte, protocol::batch_field::magic + 1> head{};
  auto got = f.read_at(head, position);
  if (!got) return got.error();
  const auto length = load_be<std::int32_t>(head.data() + protocol::batch_field::length);
  if (*got < head.size() || head.back() > std::byte{1} || length <= 0 || length > legacy_message_bytes_max)
    return false;
  const auto file_size = f.size();
  if (!file_size) return file_size.error();
  const std::size_t size = protocol::batch_prefix_bytes + static_cast<std::size_t>(length);
  if (position + size > *file_size) return false;
  std::vector<std::byte> message(size);
  got = f.read_at(message, position);
  if (!got) return got.error();
  return protocol::parse_legacy_message(message).has_value();
}

result<bool> has_stored_records(disk& d, const std::string& directory, const std::vector<offset>& segments) {
  for (const offset base : segments) {
    const auto size = d.file_size(segment_path(directory, base, ".log"));
    if (!size && size.error().code != errc::not_found) return size.error();  // a running broker can delete it
    if (size && *size != 0) return true;
  }
  return false;
}

std::string imported_log_line(const std::string& name, const uuid& topic_id, offset last_base) {
  return name + ' ' + to_string(topic_id) + ' ' + std::to_string(last_base.value()) + '\n';
}

result<offset> find_import_boundary(disk& d, const std::string& directory, const uuid& topic_id) {
  const auto text = read_whole(d, parent_directory(directory) + '/' + imported_logs_name);
  if (!text && text.error().code == errc::not_found) return offset{0};
  if (!text) return text.error();
  const auto name = directory.substr(directory.rfind('/') + 1);
  for (text_lines lines(as_text(*text)); !lines.at_end();) {
    text_words words(lines.next());
    if (words.next() != name) continue;
    const auto id = parse_uuid(words.next());
    if (id == topic_id || id == uuid{}) return offset{words.next_number().value_or(0)};
  }
  return offset{0};
}

}  // namespace jackdaw::log
