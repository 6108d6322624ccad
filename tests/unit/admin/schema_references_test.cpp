#include "jackdaw/admin/schema_references.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

TEST(schema_references, resolves_a_long_cycle_without_recursion) {
  static constexpr std::int32_t length = 50'000;
  const auto found = dependencies_of({{"0", "chain", 0}}, [](const schema_reference& wanted) {
    const auto next = (wanted.version + 1) % length;
    boost::json::array references;
    references.emplace_back(boost::json::object{{"name", std::to_string(next)}, {"version", next}});
    return boost::json::object{{"schema", "text"}, {"references", std::move(references)}};
  });
  ASSERT_EQ(std::ssize(found), length);
  EXPECT_EQ(found.front().name, "49999");
  EXPECT_EQ(found.back().name, "0");
}

}  // namespace
}  // namespace jackdaw::admin
