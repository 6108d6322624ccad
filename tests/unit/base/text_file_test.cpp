// Text as people save it.
#include "jackdaw/base/text_file.hpp"

#include <gmock/gmock.h>

#include "jackdaw/base/config_broker.hpp"

namespace jackdaw {
namespace {

using namespace std::string_literals;

std::string in_utf16(std::u16string_view text, bool is_big) {
  std::string out;
  for (const char16_t unit : text) {
    const auto high = static_cast<char>(unit >> 8);
    const auto low = static_cast<char>(unit);
    out += is_big ? std::string{high, low} : std::string{low, high};
  }
  return out;
}

std::string decoded(std::string_view bytes) {
  const auto text = decode_text(bytes);
  return text ? *text : "error: " + text.error().detail;
}

TEST(text_file, every_encoding_and_line_end_gives_the_same_text) {
  const std::string wanted = "rack=é€\n\nb\n";
  for (const auto& saved : {wanted, "\xef\xbb\xbfrack=é€\r\n\r\nb\r\n"s, "rack=\xe9\x80\r\rb\r"s,
                            in_utf16(u"\ufeffrack=é€\r\n\r\nb\r\n", false), in_utf16(u"\ufeffrack=é€\n\nb\n", true)})
    EXPECT_EQ(decoded(saved), wanted) << ::testing::PrintToString(saved);
  EXPECT_EQ(decoded("\xe9\né"), "é\né") << "a line in UTF-8 stays so beside one in Latin-1";
  EXPECT_EQ(decoded(""), "");
  EXPECT_EQ(decoded("\xef"), "ï");
}

TEST(text_file, what_is_no_text_is_named) {
  using ::testing::HasSubstr;
  EXPECT_THAT(decoded("\xff\xfe\0\0a\0\0\0"s), HasSubstr("UTF-32"));
  EXPECT_THAT(decoded("a\nPK\3\4\0\0"s), HasSubstr("line 2 contains a NUL byte"));
  EXPECT_THAT(decoded(in_utf16(u"\ufeffab", false) + 'c'), HasSubstr("the last character is truncated"));
  EXPECT_THAT(decoded("\xff\xfe\0\xdc"s), HasSubstr("unpaired surrogate"));
}

TEST(text_file, other_encodings_are_rejected_instead_of_guessed) {
  using ::testing::HasSubstr;
  for (const bool is_big : {false, true})
    EXPECT_THAT(decoded(in_utf16(u"rack=a", is_big)), HasSubstr("UTF-16 without a byte order mark; save it as UTF-8"));
  EXPECT_THAT(decoded("a\n\x81"), HasSubstr("line 2 is neither UTF-8 nor Windows-1252; save it as UTF-8"));
  EXPECT_EQ(decoded("\x84s\xfc\xdf\x93"), "„süß“");
  EXPECT_EQ(decode_text("\xcc\xe8\xf0\x81", text_encoding::latin_1).value(), "Ìèð\u0081");
}

TEST(text_file, pieces_may_end_anywhere) {
  for (const auto& saved : {in_utf16(u"\ufeffa😀é", false), in_utf16(u"\ufeffa😀é", true), "\ufeffa😀é"s}) {
    unicode_decoder decoder;
    std::string out;
    for (const char byte : saved) ASSERT_TRUE(decoder.add({&byte, 1}, out));
    ASSERT_TRUE(decoder.finish(out));
    EXPECT_EQ(out, "a😀é");
  }
}

TEST(text_file, properties_are_read_as_java_reads_them) {
  const auto value_in = [](const std::string& file) {
    const auto lines = parse_properties(file, "f");
    return lines ? lines->at(0).value : lines.error().detail;
  };
  EXPECT_EQ(value_in(in_utf16(u"\ufeffa=é\\\r\n b\r\n", false)), "éb");
  EXPECT_EQ(value_in("a=\xe9\x80"), "é\u0080");
  EXPECT_EQ(value_in(R"(a=\u00e9\ud83d\ude00!)"), "é😀!");
  EXPECT_THAT(value_in(R"(a=\ud83d!)"), ::testing::StartsWith("f:1: "));
  EXPECT_THAT(value_in("a=\0"s), ::testing::StartsWith("f: line 1 contains a NUL byte"));
}

}  // namespace
}  // namespace jackdaw
