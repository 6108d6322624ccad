#include <gtest/gtest.h>

#include <array>

#include "jackdaw/security/principal_mapping.hpp"

namespace jackdaw::security {
namespace {

TEST(principal_case, matches_java_with_the_english_locale) {
  const auto lower = principal_mapping::parse("RULE:^CN=(.*)$/$1/L").value();
  const auto upper = principal_mapping::parse("RULE:^CN=(.*)$/$1/U").value();
  const std::vector<std::array<std::string, 3>> cases{{"Émile", "émile", "ÉMILE"},
                                                      {"Straße", "straße", "STRASSE"},
                                                      {"İIıi", "i\u0307iıi", "İIII"},
                                                      {"ΟΔΟΣ", "οδος", "ΟΔΟΣ"},
                                                      {"ΟΔΟΣ-Α", "οδοσ-α", "ΟΔΟΣ-Α"},
                                                      {"ΟΔΟΣ@Α", "οδος@α", "ΟΔΟΣ@Α"},
                                                      {"Α1Σ", "α1ς", "Α1Σ"},
                                                      {"Иван", "иван", "ИВАН"},
                                                      {"ǅﬁ", "ǆﬁ", "ǄFI"},
                                                      {"𐐀", "𐐨", "𐐀"},
                                                      {"O'Neil_2-b", "o'neil_2-b", "O'NEIL_2-B"},
                                                      {"", "", ""}};
  for (const auto& [name, lowercase, uppercase] : cases) {
    EXPECT_EQ(lower.user_of("CN=" + name), lowercase);
    EXPECT_EQ(upper.user_of("CN=" + name), uppercase);
  }
}

TEST(principal_case, reports_a_legacy_name_only_if_it_differs) {
  const auto lower = principal_mapping::parse("RULE:^CN=(.*)$/$1/L").value();
  EXPECT_EQ(lower.legacy_user_of("CN=ÉMILE", "émile"), "Émile");
  EXPECT_EQ(lower.legacy_user_of("CN=René", "rené"), "");
  EXPECT_EQ(lower.legacy_user_of("O=É", "é"), "");
}

}  // namespace
}  // namespace jackdaw::security
