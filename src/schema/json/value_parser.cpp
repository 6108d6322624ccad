#include <fmt/format.h>

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <boost/json/basic_parser_impl.hpp>
#include <functional>
#include <numeric>
#include <tuple>
#include <vector>

#include "jackdaw/base/utf8.hpp"
#include "jackdaw/schema/schema.hpp"
#include "json/value.hpp"

namespace jackdaw::schema::json_schema {
namespace {

// In an object of no more members, looking at each is as fast as a search.
constexpr std::size_t unsorted_members_max = 8;
// Of the text before a mistake, so much is shown.
constexpr std::size_t shown_token_bytes_max = 40;
// Values that wait for the end of what they are in: more than most records have.
constexpr std::size_t usual_open_values = 32;

std::uint64_t mixed(std::uint64_t a, std::uint64_t b) noexcept {
  std::uint64_t x = a * 0x9e3779b97f4a7c15U + b;
  x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9U;
  x = (x ^ (x >> 27)) * 0x94d049bb133111ebU;
  return x ^ (x >> 31);
}

std::uint64_t fingerprint_of(std::string_view text) noexcept { return std::hash<std::string_view>{}(text); }

std::uint64_t fingerprint_of(const json_value& value) {
  const std::uint64_t kind = value.content.index();
  if (const auto* truth = value.boolean()) return mixed(kind, *truth ? 1 : 0);
  if (const auto* text = value.text()) return mixed(kind, fingerprint_of(*text));
  if (const auto* number = value.number()) {
    const decimal exact = decimal_of(number->spelling);
    return mixed(kind, mixed(fingerprint_of(exact.digits),
                             static_cast<std::uint64_t>(exact.exponent) * 2 + (exact.is_negative ? 1 : 0)));
  }
  std::uint64_t sum = kind;
  if (const auto* items = value.array())
    for (const json_value& item : *items) sum = mixed(sum, item.fingerprint);
  if (const auto* object = value.object())  // the order of members doesn't count
    for (const json_member& member : object->members())
      sum += mixed(fingerprint_of(member.name), member.value.fingerprint);
  return mixed(kind, sum);
}

template <class Element>
Element* allocate(std::pmr::memory_resource& arena, std::size_t count) {
  return static_cast<Element*>(arena.allocate(count * sizeof(Element), alignof(Element)));
}

// Positions in the order of names; those of a repeated one in their own.
std::uint32_t* sort_names(json_list<json_member> members, std::pmr::memory_resource& arena) {
  auto* order = allocate<std::uint32_t>(arena, members.size());
  std::iota(order, order + members.size(), 0U);
  std::sort(order, order + members.size(), [&](std::uint32_t a, std::uint32_t b) {
    return std::tie(members[a].name, a) < std::tie(members[b].name, b);
  });
  return order;
}

// Takes out members whose name was there before, which gets their value. Returns how many are left.
std::size_t drop_repeated(json_member* members, std::size_t count, const std::uint32_t* by_name) {
  const auto has_same_name = [&](std::uint32_t a, std::uint32_t b) { return members[a].name == members[b].name; };
  const std::uint32_t* const end = by_name + count;
  if (std::adjacent_find(by_name, end, has_same_name) == end) return count;
  std::vector<bool> is_repeated(count);
  for (const std::uint32_t *first = by_name, *next = by_name + 1; next != end; ++next) {
    if (has_same_name(*first, *next)) {
      members[*first].value = members[*next].value;
      is_repeated[*next] = true;
    } else {
      first = next;
    }
  }
  std::size_t kept = 0;
  for (std::size_t i = 0; i < count; ++i)
    if (!is_repeated[i]) members[kept++] = members[i];
  return kept;
}

bool has_repeated(json_list<json_member> members) {
  for (const json_member* one = members.begin(); one != members.end(); ++one)
    if (std::any_of(one + 1, members.end(), [&](const json_member& later) { return later.name == one->name; }))
      return true;
  return false;
}

json_object object_of(json_member* members, std::size_t count, std::pmr::memory_resource& arena) {
  const bool is_small = count <= unsorted_members_max;
  if (is_small && !has_repeated({members, count})) return {{members, count}, nullptr};
  const std::uint32_t* by_name = sort_names({members, count}, arena);
  const std::size_t kept = drop_repeated(members, count, by_name);
  if (kept < count) return object_of(members, kept, arena);
  return {{members, count}, by_name};
}

// Boost.JSON's parser calls it for each part of a text.
class json_builder {
 public:
  static constexpr std::size_t max_array_size = static_cast<std::size_t>(-1);
  static constexpr std::size_t max_object_size = static_cast<std::size_t>(-1);
  static constexpr std::size_t max_string_size = static_cast<std::size_t>(-1);
  static constexpr std::size_t max_key_size = static_cast<std::size_t>(-1);
  using text_view = boost::json::string_view;
  using code = boost::json::error_code;

  json_builder(std::string_view source, std::pmr::memory_resource& arena, fingerprints wanted)
      : source_(source), arena_(arena), has_fingerprints_(wanted == fingerprints::made) {}

  bool on_document_begin(code&) { return true; }
  bool on_document_end(code&) { return true; }
  bool on_array_begin(code&) { return open(false); }
  bool on_array_end(std::size_t size, code&) {
    auto* items = allocate<json_value>(arena_, size);
    const json_member* first = waiting_.data() + waiting_.size() - size;
    std::transform(first, first + size, items, [](const json_member& item) { return item.value; });
    return close(size, json_array(items, size));
  }
  bool on_object_begin(code&) { return open(true); }
  bool on_object_end(std::size_t size, code&) {
    auto* members = allocate<json_member>(arena_, size);
    std::copy_n(waiting_.data() + waiting_.size() - size, size, members);
    return close(size, object_of(members, size, arena_));
  }
  bool on_key_part(text_view part, std::size_t, code&) { return collect(part); }
  bool on_key(text_view rest, std::size_t, code&) {
    waiting_.push_back({collected(rest), {}});
    return true;
  }
  bool on_string_part(text_view part, std::size_t, code&) { return collect(part); }
  bool on_string(text_view rest, std::size_t, code&) { return add(collected(rest)); }
  bool on_number_part(text_view part, code&) { return collect(part); }
  bool on_int64(std::int64_t, text_view rest, code&) { return add(json_number{collected(rest)}); }
  bool on_uint64(std::uint64_t, text_view rest, code&) { return add(json_number{collected(rest)}); }
  bool on_double(double, text_view rest, code&) { return add(json_number{collected(rest)}); }
  bool on_bool(bool truth, code&) { return add(truth); }
  bool on_null(code&) { return add(std::monostate{}); }
  bool on_comment_part(text_view, code&) { return true; }
  bool on_comment(text_view, code&) { return true; }

  const json_value& root() const noexcept { return waiting_.front().value; }
  // The last string, name or number that was read.
  std::string_view last_token() const noexcept { return utf8_prefix(last_token_, shown_token_bytes_max); }

 private:
  bool collect(text_view part) {
    collected_.append(part.data(), part.size());
    return true;
  }
  // What has no escapes is in the source as it is.
  std::string_view collected(text_view rest) {
    const bool is_in_source = !std::less<>()(rest.data(), source_.data()) &&
                              !std::less<>()(source_.data() + source_.size(), rest.data() + rest.size());
    if (collected_.empty() && is_in_source) return last_token_ = {rest.data(), rest.size()};
    collect(rest);
    char* copy = allocate<char>(arena_, collected_.size());
    std::copy(collected_.begin(), collected_.end(), copy);
    last_token_ = {copy, collected_.size()};
    collected_.clear();
    return last_token_;
  }
  bool open(bool is_object) {
    are_objects_.push_back(is_object);
    return true;
  }
  template <class Container>
  bool close(std::size_t size, Container container) {
    waiting_.resize(waiting_.size() - size);
    are_objects_.pop_back();
    return add(container);
  }
  template <class Content>
  bool add(Content content) {
    json_value value{content};
    if (has_fingerprints_) value.fingerprint = fingerprint_of(value);
    if (!are_objects_.empty() && are_objects_.back()) {
      waiting_.back().value = value;
    } else {
      waiting_.push_back({{}, value});
    }
    return true;
  }

  std::string_view source_;
  std::pmr::memory_resource& arena_;
  bool has_fingerprints_;
  // Items and members whose container hasn't ended; a member is there from its name on.
  boost::container::small_vector<json_member, usual_open_values> waiting_;
  boost::container::small_vector<bool, usual_open_values> are_objects_;  // the containers, innermost last
  std::string collected_;
  std::string_view last_token_;
};

}  // namespace

json_value json_text_value(std::string_view text) {
  json_value value{text};
  value.fingerprint = fingerprint_of(value);
  return value;
}

result<json_value> parse_json_text(std::string_view text, std::pmr::memory_resource& arena, fingerprints wanted) {
  boost::json::parse_options options;
  options.max_depth = nesting_max;
  boost::json::basic_parser<json_builder> parser(options, text, arena, wanted);
  boost::json::error_code code;
  const std::size_t read = parser.write_some(false, text.data(), text.size(), code);
  if (!code && text.find_first_not_of(" \t\r\n", read) == std::string_view::npos) return parser.handler().root();
  if (code == boost::json::error::too_deep)
    return fail(errc::too_large, fmt::format("JSON is nested deeper than {} levels: reduce the nesting", nesting_max));
  const std::string_view last = parser.handler().last_token();
  const std::string place = last.empty() ? "at the start" : fmt::format("after \"{}\"", last);
  if (code) return fail(errc::invalid_argument, fmt::format("invalid JSON {}: {}", place, code.message()));
  return fail(errc::invalid_argument,
              fmt::format("trailing text follows the JSON value that ends {}: remove it", place));
}

}  // namespace jackdaw::schema::json_schema
