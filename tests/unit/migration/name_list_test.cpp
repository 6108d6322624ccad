#include "name_list.hpp"

#include <gtest/gtest.h>

namespace jackdaw::migration {
namespace {

TEST(name_list, counts_the_names_beyond_the_limit) {
  EXPECT_EQ(list_names({}, 2), "");
  EXPECT_EQ(list_names({"a", "b"}, 2), "a, b");
  EXPECT_EQ(list_names({"a", "b", "c"}, 2), "a, b and 1 more");
}

}  // namespace
}  // namespace jackdaw::migration
