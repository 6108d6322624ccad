// Translates java.util.regex patterns, which Kafka's tools and settings use, for the engines that Jackdaw links. The
// dialects look alike, but the same text can select different topics or principals. Pure.
#pragma once

#include <string>
#include <string_view>

#include "jackdaw/base/result.hpp"

namespace jackdaw {

enum class regex_engine : bool {
  re2,           // no lookaround, backreferences, atomic groups or possessive quantifiers
  backtracking,  // boost::wregex with Perl syntax: no Unicode properties
};

// Returns an ASCII pattern with the same meaning and group numbers, or an error that names the construct and its
// position. Anchors are the exception: $ matches only at the end of the input, and with (?m) the engine defines lines.
result<std::string> translate_java_regex(std::string_view pattern, regex_engine engine = regex_engine::re2);

}  // namespace jackdaw
