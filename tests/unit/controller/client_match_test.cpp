// Which clients a client-metrics subscription is for.
#include "jackdaw/controller/client_match.hpp"

#include <gtest/gtest.h>

namespace jackdaw::controller {
namespace {

client_facts somebody() { return {"orders-7", "id", "apache-kafka-java", "4.3.1", "10.1.2.3", "4711"}; }

bool fits(const std::vector<std::string>& items) {
  const auto match = client_match::parse(items);
  EXPECT_TRUE(match) << (match ? "" : match.error().detail);
  return match && match->fits(somebody());
}

TEST(client_match, without_patterns_everybody_fits) { EXPECT_TRUE(fits({})); }

TEST(client_match, all_patterns_must_fit_the_whole_text) {
  EXPECT_TRUE(fits({"client_id=orders-.*", "client_software_version=4\\..*", "client_source_port=[0-9]+"}));
  EXPECT_FALSE(fits({"client_id=orders"}));
  EXPECT_FALSE(fits({"client_id=orders-.*", "client_source_address=192.*"}));
  EXPECT_TRUE(fits({" client_software_name = apache-kafka-java ", "client_instance_id=id"}));
}

TEST(client_match, of_two_patterns_for_one_name_the_last_counts) {
  EXPECT_TRUE(fits({"client_id=nobody", "client_id=orders-7"}));
}

TEST(client_match, what_is_no_pattern_is_refused) {
  for (const auto* item :
       {"client_id", "client_id=", "=x", "x=y", "client_id=a=b", "client_id=[", "client_id=a(?=b)"}) {
    const auto match = client_match::parse({item});
    ASSERT_FALSE(match) << item;
    EXPECT_EQ(match.error().detail, "Illegal client matching pattern: " + std::string(item));
  }
}

TEST(client_match, patterns_are_those_of_java) {
  const auto fits_id = [](const std::string& pattern, const std::string& id) {
    const auto match = client_match::parse({"client_id=" + pattern});
    EXPECT_TRUE(match) << pattern;
    auto client = somebody();
    client[0] = id;
    return match && match->fits(client);
  };
  EXPECT_TRUE(fits_id("(?!test-).*", "orders"));
  EXPECT_FALSE(fits_id("(?!test-).*", "test-1"));
  EXPECT_TRUE(fits_id("(a|b)-\\1", "a-a"));
  EXPECT_FALSE(fits_id("(a|b)-\\1", "a-b"));
  EXPECT_FALSE(fits_id("a++ab", "aaab"));
  EXPECT_TRUE(fits_id("[a-z&&[^b]]", "a"));
  EXPECT_FALSE(fits_id("[a-z&&[^b]]", "b"));
  EXPECT_TRUE(fits_id("(?!x)\\<.", "<\xc3\xa9"));
}

TEST(client_match, untranslatable_pattern_is_rejected_unless_already_stored) {
  const std::vector<std::string> items{"client_id=[[:alpha:]]+-7"};
  EXPECT_FALSE(client_match::parse(items));
  const auto stored = client_match::parse(items, pattern_source::stored);
  ASSERT_TRUE(stored);
  EXPECT_TRUE(stored->fits(somebody()));
}

TEST(client_match, one_that_takes_for_ever_fits_nobody) {
  const auto match = client_match::parse({"client_id=(?!x)(a|aa)+b"});
  ASSERT_TRUE(match);
  auto client = somebody();
  client[0] = std::string(30'000, 'a');
  EXPECT_FALSE(match->fits(client));
}

TEST(client_match, step_limit_does_not_grow_with_the_pattern) {
  const auto match = client_match::parse({"client_id=(?!x)(a|aa)+b|a+|" + std::string(1000, 'z')});
  ASSERT_TRUE(match);
  auto client = somebody();
  client[0] = std::string(10, 'a');
  EXPECT_TRUE(match->fits(client));
  client[0] = std::string(30, 'a');
  EXPECT_FALSE(match->fits(client));
}

TEST(client_match, patterns_that_blow_up_elsewhere_take_linear_time) {
  const auto match = client_match::parse({"client_id=(a*)*b"});
  ASSERT_TRUE(match);
  auto client = somebody();
  client[0] = std::string(30'000, 'a');
  EXPECT_FALSE(match->fits(client));
}

}  // namespace
}  // namespace jackdaw::controller
