#include "synced_mark.hpp"

#include <fmt/format.h>

#include <charconv>

namespace jackdaw::broker {
namespace {

constexpr std::string_view head = "version=0\nentries=";
constexpr std::size_t mark_bytes_max = 1024;

// The text always has the same length, so that it can be written over the last one.
std::string encode(raft_index index) { return fmt::format("{}{:020}\n", head, index.value()); }

raft_index decode(std::string_view text) {
  std::int64_t value = 0;
  if (!text.starts_with(head) || !text.ends_with('\n')) return {};
  text.remove_prefix(head.size());
  text.remove_suffix(1);
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value);
  const bool is_number = problem == std::errc{} && end == text.data() + text.size() && value >= 0;
  return raft_index{is_number ? value : 0};
}

}  // namespace

void synced_mark::load() {
  const auto bytes = log::read_whole(disk_, path_, mark_bytes_max);
  at_ = bytes ? decode(as_text(*bytes)) : raft_index{};
}

void synced_mark::rise_to(raft_index index) {
  if (index <= at_) return;
  if (!file_) {
    auto opened = disk_.open(path_, log::open_mode::write_existing);
    if (!opened) return;
    file_ = std::move(*opened);
  }
  const std::string text = encode(index);
  const bytes_view parts[] = {as_bytes(text)};
  if (file_->write_at(parts, 0)) at_ = index;
}

result<void> synced_mark::set(raft_index index) {
  file_.reset();
  if (auto written = log::replace_file(disk_, path_, as_bytes(encode(index)), true); !written) return written;
  at_ = index;
  return {};
}

}  // namespace jackdaw::broker
