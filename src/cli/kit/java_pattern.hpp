// For options that Kafka's tools interpret with java.util.regex.
#pragma once

#include <memory>
#include <string_view>

namespace re2 {
class RE2;
}

namespace jackdaw::cli {

// Throws a usage failure, which ends with `hint`, if the pattern is invalid or cannot be translated.
std::shared_ptr<const re2::RE2> compile_java_pattern(std::string_view pattern, std::string_view hint = "");

}  // namespace jackdaw::cli
