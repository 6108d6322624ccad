// Where `jackdaw produce` sees the ends of records.
#include "kit/text_input.hpp"

#include <gmock/gmock.h>

namespace jackdaw::cli {
namespace {

using ::testing::ElementsAre;

// The input comes byte by byte.
std::vector<std::string> records_in(std::string_view input, std::optional<std::string> delimiter = {}) {
  record_splitter splitter(std::move(delimiter));
  std::vector<std::string> out;
  const auto take_all = [&] {
    while (const auto record = splitter.next()) out.emplace_back(*record);
  };
  for (const char byte : input) {
    EXPECT_TRUE(splitter.add({&byte, 1}));
    take_all();
  }
  EXPECT_TRUE(splitter.finish());
  take_all();
  return out;
}

TEST(record_splitter, lines_of_text_lose_their_mark_and_their_ends) {
  using namespace std::string_view_literals;
  for (const auto saved : {"x\n\ny"sv, "\ufeffx\r\n\r\ny\r\n"sv, "x\r\ry\r"sv, "\xff\xfex\0\r\0\n\0\n\0y\0"sv})
    EXPECT_THAT(records_in(saved), ElementsAre("x", "", "y"));
  EXPECT_THAT(records_in("x\ry\n\xe9\r"), ElementsAre("x\ry", "\xe9\r"));
  EXPECT_THAT(records_in("x\ry"), ElementsAre("x\ry"));
  EXPECT_THAT(records_in(""), ElementsAre());
}

TEST(record_splitter, with_a_delimiter_every_byte_stays) {
  EXPECT_THAT(records_in("\xff\xfex\r\ny\r", "\n"), ElementsAre("\xff\xfex\r", "y\r"));
  EXPECT_THAT(records_in("x--y-z----", "--"), ElementsAre("x", "y-z", ""));
}

}  // namespace
}  // namespace jackdaw::cli
