#include <gtest/gtest.h>

#include "text.hpp"

namespace jackdaw::store {
namespace {

TEST(server_times, the_fraction_and_a_zone_name_are_ignored) {
  for (const auto* text :
       {"1970-01-01T00:00:01Z", "1970-01-01T00:00:01", "1970-01-01T00:00:01UTC", "1970-01-01T00:00:01.9999999999Z",
        "1970-01-01T02:00:01.5+02:00", "1970-01-01T01:00:01+01", "\n 1970-01-01T01:00:01 +0100\n"})
    EXPECT_EQ(to_timestamp(parse_iso_8601(text)).value, 1000) << text;
  for (const auto* text : {"", "1970-01-01", "soon"}) EXPECT_FALSE(parse_iso_8601(text).has_value()) << text;
}

}  // namespace
}  // namespace jackdaw::store
