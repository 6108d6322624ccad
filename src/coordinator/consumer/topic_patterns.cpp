#include "topic_patterns.hpp"

#include <re2/re2.h>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::coordinator {
namespace {

// A pattern's program and what it remembers while matching.
constexpr std::int64_t memory_bytes = 1 << 20;

RE2::Options pattern_options() {
  RE2::Options o(RE2::Quiet);
  o.set_max_mem(memory_bytes);
  return o;
}

}  // namespace

std::string why_no_pattern(const std::string& text) {
  const RE2 program(text, pattern_options());
  return program.ok() ? std::string() : program.error();
}

std::vector<std::string> topics_that_fit(const std::string& text, const metadata::image& image) {
  const RE2 program(text, pattern_options());
  JD_ASSERT(program.ok(), text);
  std::vector<std::string> fitting;
  for (const auto& [name, id] : image.names()) {
    if (RE2::FullMatch(name, program)) fitting.push_back(name);
  }
  return fitting;
}

std::vector<std::string> changed_matches(const std::string& text, const metadata::image::topic_names& before,
                                         const metadata::image::topic_names& after) {
  const RE2 program(text, pattern_options());
  std::vector<std::string> changed;
  metadata::for_each_changed_key(before, after, [&](const std::string& name) {
    const bool is_recreated = before.find(name) != nullptr && after.find(name) != nullptr;
    if (!is_recreated && RE2::FullMatch(name, program)) changed.push_back(name);
  });
  return changed;
}

}  // namespace jackdaw::coordinator
