#include "jackdaw/admin/reassignment.hpp"

#include <gtest/gtest.h>

namespace jackdaw::admin {
namespace {

std::vector<broker_id> ids(std::initializer_list<std::int32_t> numbers) {
  std::vector<broker_id> out;
  for (const auto n : numbers) out.emplace_back(n);
  return out;
}

TEST(reassignment, reads_what_kafkas_tools_write) {
  const auto moves = parse_moves(
      R"({"version":1,"partitions":[{"topic":"a","partition":3,"replicas":[2,1],"log_dirs":["any","any"]}]})");
  ASSERT_TRUE(moves) << moves.error().detail;
  EXPECT_EQ(*moves, (std::vector<partition_move>{{"a", partition_id{3}, {}, ids({2, 1})}}));
  EXPECT_EQ(format_moves(*moves), R"({"version":1,"partitions":[{"topic":"a","partition":3,"replicas":[2,1]}]})");
}

TEST(reassignment, says_what_is_wrong_with_a_file) {
  const auto said = [](std::string_view text) {
    const auto moves = parse_moves(text);
    return moves ? "fine" : moves.error().detail;
  };
  const auto one = [&](const std::string& partition) { return said(R"({"partitions":[)" + partition + "]}"); };
  EXPECT_NE(said("[").find("malformed JSON"), std::string::npos);
  EXPECT_NE(said("[]").find("\"partitions\" array is missing"), std::string::npos);
  EXPECT_NE(said(R"({"version":2,"partitions":[]})").find("version"), std::string::npos);
  EXPECT_NE(one("3").find("not an object"), std::string::npos);
  EXPECT_NE(one(R"({"partition":1})").find("no \"topic\""), std::string::npos);
  EXPECT_NE(one(R"({"topic":"a","partition":-1})").find("no valid \"partition\" number"), std::string::npos);
  EXPECT_NE(one(R"({"topic":"a","partition":1,"replicas":[]})").find("a:1 has no \"replicas\""), std::string::npos);
  EXPECT_NE(one(R"({"topic":"a","partition":1,"replicas":[1,1]})").find("broker 1 twice"), std::string::npos);
  EXPECT_NE(one(R"({"topic":"a","partition":1,"replicas":[1.5]})").find("not a broker ID"), std::string::npos);
  EXPECT_NE(one(R"({"topic":"a","partition":1,"replicas":[1],"log_dirs":["/d"]})").find("log_dirs"), std::string::npos);
  const std::string a = R"({"topic":"a","partition":1,"replicas":[1]})";
  EXPECT_NE(one(a + "," + a).find("a:1 is listed twice"), std::string::npos);
}

}  // namespace
}  // namespace jackdaw::admin
