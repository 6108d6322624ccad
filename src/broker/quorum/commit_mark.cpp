#include "commit_mark.hpp"

#include <fmt/format.h>

#include <charconv>

#include "jackdaw/base/crc32c.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::string_view commit_mark_prefix = "version=0\nentries=";

// Has a fixed length, so it can be overwritten in place. The checksum keeps a torn write from committing entries.
std::string commit_mark_text(raft_index index) {
  const auto text = fmt::format("{}{:020}\n", commit_mark_prefix, index.value());
  return fmt::format("{}crc={:08x}\n", text, crc32c(as_bytes(text)));
}

}  // namespace

result<raft_index> commit_mark::load(raft_index last) {
  index_ = {};
  const auto bytes = log::read_whole(disk_, path_, 1024);
  const auto text = bytes ? as_text(*bytes) : std::string_view();
  if (!text.starts_with(commit_mark_prefix)) return index_;
  std::int64_t value = 0;
  std::from_chars(text.data() + commit_mark_prefix.size(), text.data() + text.size(), value);
  if (text == commit_mark_text(raft_index{value})) index_ = raft_index{value};
  if (index_ <= last) return index_;
  // The disk lost entries. Those that arrive in their place may be uncommitted.
  index_ = last;
  if (auto written = log::replace_file(disk_, path_, as_bytes(commit_mark_text(last)), true); !written)
    return written.error();
  return index_;
}

void commit_mark::advance(raft_index index) {
  if (index <= index_) return;
  index_ = index;
  if (!file_) {
    auto opened = disk_.open(path_, log::open_mode::create);
    if (!opened) return;
    file_ = std::move(*opened);
  }
  const std::string text = commit_mark_text(index);
  const bytes_view parts[] = {as_bytes(text)};
  static_cast<void>(file_->write_at(parts, 0));
}

}  // namespace jackdaw::broker
