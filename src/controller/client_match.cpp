// Boost.Regex gives up beyond so many steps, which are some milliseconds: no pattern and no client's name may hold up a
// shard.
#define BOOST_REGEX_MAX_STATE_COUNT 1000000

#include "jackdaw/controller/client_match.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <boost/regex.hpp>
#include <optional>
#include <stdexcept>

#include <boost/locale/encoding_utf.hpp>
#include <list>
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/java_regex.hpp"
#include "jackdaw/base/text.hpp"

namespace jackdaw::controller {
namespace {

constexpr std::array<std::string_view, client_fact_count> names{
    "client_id",
    "client_instance_id",
    "client_software_name",
    "client_software_version",
    "client_source_address",
    "client_source_port",
};

// A pattern's program and what it remembers while matching.
constexpr std::int64_t pattern_memory_bytes = 1 << 20;

struct named_text {
  client_fact fact;
  std::string_view text;
};

std::optional<named_text> parse_named_text(std::string_view item) {
  const auto equals = item.find('=');
  if (equals == std::string_view::npos) return std::nullopt;
  const auto name = std::find(names.begin(), names.end(), trim(item.substr(0, equals), " "));
  const auto text = trim(item.substr(equals + 1), " ");
  if (name == names.end() || text.empty() || text.find('=') != std::string_view::npos) return std::nullopt;
  return named_text{static_cast<client_fact>(name - names.begin()), text};
}

}  // namespace

// RE2 takes linear time, but has no look-ahead, no references to groups and no possessive repetitions; Java's patterns
// have them, and so does Boost.Regex.
struct client_match::pattern {
  pattern(client_fact which, std::string_view text, pattern_source source) : fact(which) {
    JD_ASSERT(static_cast<std::size_t>(which) < client_fact_count, static_cast<std::size_t>(which));
    compile(translate_java_regex(text), translate_java_regex(text, regex_engine::backtracking));
    if (!is_pattern() && source == pattern_source::stored) compile(std::string(text), std::string(text));
  }

  void compile(const result<std::string>& for_re2, const result<std::string>& for_backtracking) {
    if (for_re2 && program.emplace(*for_re2, options()).ok()) return;
    program.reset();
    if (for_backtracking)
      backtracking.assign(code_points(*for_backtracking), boost::wregex::perl | boost::wregex::no_except);
  }

  static std::wstring code_points(const std::string& text) { return boost::locale::conv::utf_to_utf<wchar_t>(text); }

  bool is_pattern() const { return program || !backtracking.empty(); }
  bool fits(const std::string& text) const {
    if (program) return RE2::FullMatch(text, *program);
    // With random-access iterators, Boost raises its step limit with the square of the pattern's length.
    const auto wide = code_points(text);
    const std::list<wchar_t> input(wide.begin(), wide.end());
    try {
      return boost::regex_match(input.begin(), input.end(), backtracking);
    } catch (const std::runtime_error&) {
      return false;  // it takes too long to tell
    }
  }

  static RE2::Options options() {
    RE2::Options o(RE2::Quiet);
    o.set_max_mem(pattern_memory_bytes);
    return o;
  }

  client_fact fact;
  std::optional<RE2> program;
  boost::wregex backtracking;
};

result<client_match> client_match::parse(const std::vector<std::string>& items, pattern_source source) {
  client_match out;
  for (const auto& item : items) {
    const auto parts = parse_named_text(item);
    auto made = parts ? std::make_shared<const pattern>(parts->fact, parts->text, source) : nullptr;
    if (!made || !made->is_pattern()) return fail(errc::invalid_argument, "Illegal client matching pattern: " + item);
    std::erase_if(out.patterns_, [&](const auto& other) { return other->fact == parts->fact; });
    out.patterns_.push_back(std::move(made));
  }
  return out;
}

bool client_match::fits(const client_facts& client) const {
  return std::all_of(patterns_.begin(), patterns_.end(),
                     [&client](const auto& p) { return p->fits(client[static_cast<std::size_t>(p->fact)]); });
}

}  // namespace jackdaw::controller
