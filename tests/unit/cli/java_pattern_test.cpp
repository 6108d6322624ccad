// Patterns select the same text as with java.util.regex, or are rejected.
#include "kit/java_pattern.hpp"

#include <gtest/gtest.h>
#include <re2/re2.h>

#include "kit/failure.hpp"

namespace jackdaw::cli {
namespace {

TEST(java_pattern, matches_as_in_java) {
  const struct {
    const char* pattern;
    const char* matching;
    const char* other;
  } cases[] = {{"[a-z&&[^b]]", "a", "b"},
               {"[a-c&&b]", "b", "a"},
               {"[a[c]]", "c", "a]"},
               {"[^a[b]]", "c", "b"},
               {"[]a-]+", "]-a", "b"},
               {R"([\w-.]+)", "a-.", ","},
               {R"(\p{Upper}\P{Digit})", "Ax", "A1"},
               {R"([^\p{L}0])", "1", "\u00e9"},
               {R"(\Qa.\E+)", "a..", "ab"},
               {R"([\Qa-c\E])", "-", "b"},
               {R"(\s\v\h)", "\v\n\t", "\v\n\n"},
               {R"(\0101\x42\u0043\cA)", "ABC\x01", "ABC"},
               {".", "\u00e9", "\r"},
               {"(?s).", "\r", ""},
               {"((?i)a)b", "Ab", "AB"},
               {"(?i)[^a]", "b", "A"},
               {"(?i)\u00e9", "\u00e9", "\u00c9"},
               {"(?iu)\u00e9", "\u00c9", "e"},
               {"^(?<name>a){02}$", "aa", "a{02}"},
               {R"(a\Rb)", "a\r\nb", "ab"}};
  for (const auto& c : cases) {
    const auto compiled = compile_java_pattern(c.pattern);
    EXPECT_TRUE(RE2::FullMatch(c.matching, *compiled)) << c.pattern;
    EXPECT_FALSE(RE2::FullMatch(c.other, *compiled)) << c.pattern;
  }
}

TEST(java_pattern, rejects_untranslatable_patterns_with_a_position) {
  for (const char* pattern : {"[[:alpha:]]", "a{,2}", "a{1|2}", "(?U)a", "(?P<n>a)", "\\141", "\\C", "\\p{Greek}",
                              "(?!a)b", "a++", "[a&&]", "[\\p{L}&&a]", "*", "[a", "(a", "a)", "a\\", "\xff"}) {
    const auto compiled = attempt([&] { return compile_java_pattern(pattern); });
    ASSERT_FALSE(compiled) << pattern;
    EXPECT_NE(compiled.error().text.find("near index"), std::string::npos) << pattern;
  }
}

TEST(java_pattern, rejects_deep_nesting) { EXPECT_THROW(compile_java_pattern(std::string(100'000, '[')), failure); }

}  // namespace
}  // namespace jackdaw::cli
