#include "jackdaw/log/scrub_progress.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/log/text_lines.hpp"

namespace jackdaw::log {
namespace {

// Also the cost of a smaller step, which limits the disk operations for many small logs.
constexpr std::uint64_t scrub_step_bytes_min = 64 << 10;
constexpr std::uint64_t scrub_step_bytes_max = 4 << 20;

std::string scrub_progress_path(const std::string& data_directory) {
  return data_directory + '/' + std::string(scrub_progress_name);
}

}  // namespace

bool scrub_progress::is_due(timestamp_ms now) const noexcept {
  constexpr std::int64_t day_ms = 86'400'000;
  // Also after the clock was set back by more than that.
  return log || started.value == 0 || started.value <= now.value - day_ms || started.value > now.value + day_ms;
}

std::string scrub_progress::encode() const {
  const auto fields =
      fmt::format("1 {} {} {} {} {} {} {} {}", started.value, completed.value, cursor.segment.value(), cursor.position,
                  cursor.next.value(), cursor.header_crc ? std::int64_t{*cursor.header_crc} : -1, cursor.end.value(),
                  log ? directory_name(*log) : "-");
  return fmt::format("{} {}\n", crc32c(as_bytes(fields)), fields);
}

scrub_progress scrub_progress::decode(std::string_view text) {
  text_words words(text_lines(text).next());
  const auto crc = words.next_number();
  if (crc != std::int64_t{crc32c(as_bytes(words.rest()))} || words.next() != "1") return {};
  std::array<std::int64_t, 7> numbers{};
  for (auto& number : numbers) number = words.next_number().value_or(-1);
  const auto [start, completion, base, position, next, header_crc, end] = numbers;
  if (position < 0) return {};
  scrub_progress out{{start}, {completion}, parse_directory_name(words.next())};
  out.cursor = {offset{base}, static_cast<std::uint64_t>(position), offset{next}, std::nullopt, offset{end}};
  if (header_crc >= 0) out.cursor.header_crc = static_cast<std::uint32_t>(header_crc);
  return out;
}

std::uint64_t scrub_step_bytes(std::int64_t rate) noexcept {
  return std::clamp(static_cast<std::uint64_t>(rate), scrub_step_bytes_min, scrub_step_bytes_max);
}

duration scrub_step_interval(std::uint64_t bytes, std::int64_t rate) noexcept {
  const auto cost = static_cast<std::int64_t>(std::max(bytes, scrub_step_bytes_min));
  return std::chrono::microseconds(cost * 1'000'000 / rate);
}

scrub_progress load_scrub_progress(disk& d, const std::string& data_directory) {
  const auto content = read_whole(d, scrub_progress_path(data_directory), 4096);
  return content ? scrub_progress::decode(as_text(*content)) : scrub_progress{};
}

void save_scrub_progress(disk& d, const std::string& data_directory, const scrub_progress& progress) {
  constexpr std::uint64_t free_bytes_min = 64 << 20;
  const auto free_bytes = d.free_bytes(data_directory);
  const bool may_create = free_bytes && *free_bytes >= free_bytes_min;
  const auto opened =
      d.open(scrub_progress_path(data_directory), may_create ? open_mode::create : open_mode::write_existing);
  if (!opened) return;
  const std::string text = progress.encode();
  const std::array<bytes_view, 1> parts{as_bytes(text)};
  if ((*opened)->write_at(parts, 0)) static_cast<void>((*opened)->truncate(text.size()));
}

}  // namespace jackdaw::log
