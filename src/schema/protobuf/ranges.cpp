#include "protobuf/ranges.hpp"

#include <fmt/format.h>
#include <google/protobuf/descriptor.pb.h>

#include <algorithm>
#include <limits>
#include <tuple>

namespace jackdaw::schema::proto {
namespace {

constexpr std::int64_t after_numbers = std::numeric_limits<std::int64_t>::max();

// `last` belongs to the range; from `max` on it is called so.
std::string range_text(std::int64_t first, std::int64_t last, std::int64_t max) {
  if (first == last) return fmt::format("{}", first);
  return last >= max ? fmt::format("{} to max", first) : fmt::format("{} to {}", first, last);
}

template <class Ranges>
void add_ranges(listed_elements& to, const Ranges& ranges, const spelling& names) {
  for (const auto& range : ranges) {
    to.push_back({range_text(range.start(), std::int64_t{range.end()} - 1, pb::FieldDescriptor::kMaxNumber),
                  range.start(), names.continues(&range)});
  }
}

void add_names(listed_elements& to, const pb::RepeatedPtrField<std::string>& reserved, const spelling& names) {
  for (const std::string& name : reserved) to.push_back({string_literal(name), after_numbers, names.continues(&name)});
}

// Normalized, each element has a statement of its own.
listed_elements in_order(listed_elements&& elements, const spelling& names) {
  if (names.is_normalized()) {
    std::sort(elements.begin(), elements.end(), [](const listed_element& a, const listed_element& b) {
      return std::tie(a.number, a.text) < std::tie(b.number, b.text);
    });
  }
  return std::move(elements);
}

}  // namespace

listed_elements reserved_in(const pb::DescriptorProto& message, const spelling& names) {
  listed_elements found;
  add_ranges(found, message.reserved_range(), names);
  add_names(found, message.reserved_name(), names);
  return in_order(std::move(found), names);
}

listed_elements reserved_in(const pb::EnumDescriptorProto& type, const spelling& names) {
  listed_elements found;
  for (const auto& range : type.reserved_range()) {  // whose ends belong to them
    found.push_back({range_text(range.start(), range.end(), std::numeric_limits<std::int32_t>::max()), range.start(),
                     names.continues(&range)});
  }
  add_names(found, type.reserved_name(), names);
  return in_order(std::move(found), names);
}

listed_elements extensions_in(const pb::DescriptorProto& message, const spelling& names) {
  listed_elements found;
  add_ranges(found, message.extension_range(), names);
  return in_order(std::move(found), names);
}

void print_statements(layout& out, std::string_view keyword, const listed_elements& elements) {
  for (std::size_t at = 0; at < elements.size(); ++at) {
    if (at != 0 && elements[at].continues) {
      out.add(", ");
    } else {
      out.begin_line();
      out.add(keyword);
      out.add(" ");
    }
    out.add(elements[at].text);
    if (at + 1 == elements.size() || !elements[at + 1].continues) out.add(";\n");
  }
}

}  // namespace jackdaw::schema::proto
