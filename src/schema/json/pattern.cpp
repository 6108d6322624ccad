#include "json/pattern.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <utility>

namespace jackdaw::schema::json_schema {
namespace {

// A program's instruction takes 16 bytes, twice: forwards and backwards.
constexpr std::size_t pattern_instructions_max = 1 << 20;
// A pattern's program and what it remembers while matching.
constexpr std::int64_t pattern_bytes_max = 1 << 20;

re2::RE2::Options pattern_options() {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_never_capture(true);
  options.set_max_mem(pattern_bytes_max);
  return options;
}

// What no dialect of regular expressions has a meaning for; the other errors of RE2 are its own limits.
bool is_mistake(const re2::RE2& program) {
  switch (program.error_code()) {
    case re2::RE2::ErrorBadCharRange: return !program.error_arg().starts_with('\\');  // \p{Alpha}: a name it lacks
    case re2::RE2::ErrorMissingBracket:
    case re2::RE2::ErrorMissingParen:
    case re2::RE2::ErrorUnexpectedParen:
    case re2::RE2::ErrorTrailingBackslash:
    case re2::RE2::ErrorRepeatArgument: return true;
    default: return false;
  }
}

// RE2 writes \u00e9 as \x{00e9}.
std::string in_syntax_of_re2(std::string_view text) {
  std::string written;
  written.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    written += text[i];
    if (text[i] != '\\' || i + 1 == text.size()) continue;
    ++i;
    if (text[i] == 'u' && i + 4 < text.size() &&
        text.substr(i + 1, 4).find_first_not_of("0123456789abcdefABCDEF") == std::string_view::npos) {
      written.append("x{").append(text.substr(i + 1, 4)).append("}");
      i += 4;
    } else {
      written += text[i];
    }
  }
  return written;
}

}  // namespace

pattern::pattern(std::string text, std::unique_ptr<const re2::RE2> program)
    : text_(std::move(text)), program_(std::move(program)) {}
pattern::~pattern() = default;

bool pattern::matches(std::string_view value) const {
  return program_ == nullptr || re2::RE2::PartialMatch(re2::StringPiece(value.data(), value.size()), *program_);
}

result<pattern_ptr> pattern_compiler::compile(const std::string& text) {
  if (const auto known = known_.find(text); known != known_.end()) return known->second;
  auto program = std::make_unique<const re2::RE2>(in_syntax_of_re2(text), pattern_options());
  if (program->ok()) {
    constexpr std::size_t instruction_bytes = 64;  // including the work queues of a match
    const auto size = static_cast<std::size_t>(program->ProgramSize());
    if (const auto charged = charge_(instruction_bytes * size); !charged) return charged.error();
    instructions_ += size;
    if (instructions_ > pattern_instructions_max)
      return fail(
          errc::too_large,
          fmt::format("the patterns up to \"{}\" compile to more than {} instructions: reduce their repetition counts",
                      text, pattern_instructions_max));
  } else if (is_mistake(*program)) {
    return fail(errc::invalid_argument, fmt::format("invalid regular expression \"{}\": {}", text, program->error()));
  } else {
    program.reset();
  }
  return known_[text] = std::make_shared<const pattern>(text, std::move(program));
}

}  // namespace jackdaw::schema::json_schema
