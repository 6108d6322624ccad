#include "case_mapping.hpp"

#include <unicode/bytestream.h>
#include <unicode/casemap.h>

#include <algorithm>
#include <array>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/security/case_folding.hpp"

// Replaces ICU's 30 MB data library with an empty one. The case tables are part of its code.
extern "C" const std::array<std::uint64_t, 8> U_ICUDATA_ENTRY_POINT{};

namespace jackdaw::security {
namespace {

std::string convert_case(const std::string& text, bool to_upper) {
  constexpr const char* root_locale = "";
  std::string converted;
  icu::StringByteSink<std::string> sink(&converted);
  UErrorCode status = U_ZERO_ERROR;
  if (to_upper) {
    icu::CaseMap::utf8ToUpper(root_locale, 0, text, sink, nullptr, status);
  } else {
    icu::CaseMap::utf8ToLower(root_locale, 0, text, sink, nullptr, status);
  }
  JD_ASSERT(status <= U_ZERO_ERROR);  // fails only for invalid arguments
  return converted;
}

bool continues_java_word(char c) { return (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '\''; }

}  // namespace

// Sigma has its own form at the end of a word, and Java's words include more characters than ICU's. During the
// conversion those are replaced with an apostrophe, which ends a word in neither.
std::string unicode_lowercase(std::string_view text) {
  std::string masked(text);
  std::ranges::replace_if(masked, continues_java_word, '\'');
  auto lower = convert_case(masked, false);
  std::size_t at = 0;
  for (const char c : text) {
    if (!continues_java_word(c)) continue;
    at = lower.find('\'', at);
    lower[at++] = c;
  }
  return lower;
}

std::string unicode_uppercase(std::string_view text) { return convert_case(std::string(text), true); }

void append_case_folded(std::string_view text, std::string& out) {
  if (std::ranges::all_of(text, [](unsigned char c) { return c < 0x80; })) {
    for (const char c : text) out += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return;
  }
  icu::StringByteSink<std::string> sink(&out);
  UErrorCode status = U_ZERO_ERROR;
  icu::CaseMap::utf8Fold(0, {text.data(), static_cast<std::int32_t>(text.size())}, sink, nullptr, status);
  JD_ASSERT(status <= U_ZERO_ERROR);  // fails only for invalid arguments
}

}  // namespace jackdaw::security
