#include "entry/forwarded_principal.hpp"

#include <gtest/gtest.h>

#include "jackdaw/base/endian.hpp"

namespace jackdaw::testing {
namespace {

TEST(forwarded_principal, with_groups_has_a_version_that_release_0_2_0_rejects) {
  broker::caller from{{"User", "alice"}};
  EXPECT_EQ(load_be<std::int16_t>(broker::encode_forwarded_principal(from).data()), 0);
  from.groups = {"", "ops", std::string(40'000, 'x')};
  const auto bytes = broker::encode_forwarded_principal(from);
  EXPECT_NE(load_be<std::int16_t>(bytes.data()), 0);
  const auto decoded = broker::decode_forwarded_principal(bytes);
  ASSERT_TRUE(decoded);
  EXPECT_EQ(decoded->user, from.identity);
  EXPECT_EQ(decoded->groups, from.groups);
  for (const std::size_t size : {0U, 1U, 2U, 6U, 12U, 100U})
    EXPECT_FALSE(broker::decode_forwarded_principal(bytes_view(bytes).first(size))) << size;
}

}  // namespace
}  // namespace jackdaw::testing
