#include "java_pattern.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include "failure.hpp"
#include "jackdaw/base/java_regex.hpp"

namespace jackdaw::cli {

std::shared_ptr<const RE2> compile_java_pattern(std::string_view pattern, std::string_view hint) {
  const auto invalid = [&](const std::string& reason) {
    return usage(fmt::format("{} is an invalid regex ({}){}{}", pattern, reason, hint.empty() ? "" : "; ", hint));
  };
  const auto translated = translate_java_regex(pattern);
  if (!translated) throw invalid(translated.error().detail);
  auto compiled = std::make_shared<const RE2>(*translated, RE2::Quiet);
  if (!compiled->ok()) throw invalid(compiled->error());
  return compiled;
}

}  // namespace jackdaw::cli
