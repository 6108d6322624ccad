#include "codec_calls.hpp"

#include <algorithm>

namespace jackdaw::protocol::codec_calls {

void keep_tag(reader& in, tagged_fields& tags, reader::tag_header header) {
  in.keep_tag(tags, header.tag, header.size);
}

// Tags must ascend on the wire, but independent parts of a sender add theirs in any order.
void write_kept_tags(writer& out, const tagged_fields& tags, std::uint64_t from, std::uint64_t to) noexcept {
  if (std::ranges::is_sorted(tags.all(), {}, &raw_tag::tag)) return out.kept_tags(tags, from, to);
  std::vector<raw_tag> sorted(tags.all().begin(), tags.all().end());
  std::ranges::sort(sorted, {}, &raw_tag::tag);
  tagged_fields ascending;
  for (const raw_tag& one : sorted) ascending.add(one);
  out.kept_tags(ascending, from, to);
}

std::size_t kept_section_size(const tagged_fields& tags, std::size_t known) noexcept {
  return uvarint_size(tags.all().size() + known) + kept_tags_size(tags);
}

void read_tag_section(reader& in, tagged_fields& tags) {
  std::int64_t previous = -1;
  for (std::uint32_t left = in.uvarint(); left != 0 && in.ok(); --left) {
    const auto header = in.next_tag(previous);
    if (in.ok()) keep_tag(in, tags, header);
  }
}

void write_tag_section(writer& out, const tagged_fields& tags) noexcept {
  out.uvarint(tags.all().size());
  if (!tags.empty()) write_kept_tags(out, tags, 0, UINT64_MAX);
}

void write_string(writer& out, std::string_view text, bool compact) noexcept { out.string(text, compact); }

void write_nullable_string(writer& out, const std::optional<std::string_view>& text, bool compact) noexcept {
  out.nullable_string(text, compact);
}

std::size_t size_of_string(std::string_view text, bool compact) noexcept { return string_size(text, compact); }

std::size_t size_of_string(const std::optional<std::string_view>& text, bool compact) noexcept {
  return string_size(text, compact);
}

}  // namespace jackdaw::protocol::codec_calls
