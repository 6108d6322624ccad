// What the generated codecs call. Hundreds of structs have a tag section, strings and printed fields: a copy of that
// code in each of them would only lengthen the build.
#pragma once

#include <optional>
#include <string_view>

#include "jackdaw/protocol/json_printer.hpp"
#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::protocol::codec_calls {

// ---- tagged fields that a struct doesn't know

void keep_tag(reader& in, tagged_fields& tags, reader::tag_header header);
void write_kept_tags(writer& out, const tagged_fields& tags, std::uint64_t from, std::uint64_t to) noexcept;
// Of the tag section's count and the kept fields, where the section has `known` other fields.
std::size_t kept_section_size(const tagged_fields& tags, std::size_t known) noexcept;

// The whole tag section of a struct that knows no tagged field. Nearly all such sections are empty.
void read_tag_section(reader& in, tagged_fields& tags);
void write_tag_section(writer& out, const tagged_fields& tags) noexcept;
inline std::size_t tag_section_size(const tagged_fields& tags) noexcept {
  return tags.empty() ? 1 : kept_section_size(tags, 0);
}

// ---- strings, as writer and string_size() have them

void write_string(writer& out, std::string_view text, bool compact) noexcept;
void write_nullable_string(writer& out, const std::optional<std::string_view>& text, bool compact) noexcept;
std::size_t size_of_string(std::string_view text, bool compact) noexcept;
std::size_t size_of_string(const std::optional<std::string_view>& text, bool compact) noexcept;

// ---- printing

template <class T>
[[gnu::noinline]] void print_value(json_printer& out, const T& value) {
  out.value(value);
}

template <class T>
[[gnu::noinline]] void print_field(json_printer& out, const char* key, const T& value) {
  out.key(key);
  print_value(out, value);
}

}  // namespace jackdaw::protocol::codec_calls
