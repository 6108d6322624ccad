#include "jackdaw/base/base64.hpp"

#include <gtest/gtest.h>

#include "jackdaw/base/ids.hpp"

namespace jackdaw {
namespace {

TEST(base64, encodes_both_alphabets) {
  const struct {
    std::string_view bytes, standard, url;
  } cases[] = {{"", "", ""},
               {"f", "Zg==", "Zg"},
               {"fo", "Zm8=", "Zm8"},
               {"foobar", "Zm9vYmFy", "Zm9vYmFy"},
               {{"\xfb\xff\xbf\0", 4}, "+/+/AA==", "-_-_AA"}};
  for (const auto& [bytes, standard, url] : cases) {
    EXPECT_EQ(to_base64(bytes), standard);
    EXPECT_EQ(to_base64url(bytes), url);
    EXPECT_EQ(from_base64(standard), bytes);
    EXPECT_EQ(from_base64url(url), bytes);
  }
}

TEST(base64, decoders_differ_only_in_alphabet_and_padding) {
  const struct {
    std::string_view text;
    std::optional<std::string> standard{}, url{};
  } cases[] = {{"Zh==", "f", "f"},  // The unused bits are not zero.
               {"+/8=", "\xfb\xff", "\xfb\xff"},
               {"-_8=", {}, "\xfb\xff"},
               {"Zg", {}, "f"},
               {"Zg=", {}, "f"},
               {"Z"},
               {"Z==="},
               {"Zm8=="},
               {"===="},
               {"Zg==Zg=="},
               {"Z=g="},
               {" Zm8"},
               {"Zm8\n"},
               {"Zm9v\r\n\r\nYmFy"},
               {"Zm8\xff"},
               {"Zm9v----", {}, "foo\xfb\xef\xbe"}};
  for (const auto& [text, standard, url] : cases) {
    EXPECT_EQ(from_base64(text), standard) << text;
    EXPECT_EQ(from_base64url(text), url) << text;
  }
}

TEST(base64, converts_input_of_several_pieces) {
  std::string bytes;
  std::string text;
  for (int i = 0; i < 400'000; ++i) {
    bytes += "foobar";
    text += "Zm9vYmFy";
  }
  EXPECT_TRUE(to_base64(bytes + 'f') == text + "Zg==");
  EXPECT_TRUE(from_base64(text + "Zg==") == bytes + 'f');
}

TEST(base64, a_uuid_has_one_text_form) {
  const uuid id{0xfbffbf0000000000, 1};
  EXPECT_EQ(to_string(id), "-_-_AAAAAAAAAAAAAAAAAQ");
  EXPECT_EQ(parse_uuid("-_-_AAAAAAAAAAAAAAAAAQ"), id);
  for (const auto* text : {"", "+/+/AAAAAAAAAAAAAAAAAQ", "-_-_AAAAAAAAAAAAAAAAAQ==", "-_-_AAAAAAAAAAAAAAAAAR",
                           "-_-_AAAAAAAAAAAAAAAAAQA", "-_-_AAAAAAAAAAAAAAAA=="})
    EXPECT_FALSE(parse_uuid(text).has_value()) << text;
}

}  // namespace
}  // namespace jackdaw
