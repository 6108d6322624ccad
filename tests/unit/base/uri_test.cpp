#include "jackdaw/base/uri.hpp"

#include <gtest/gtest.h>

namespace jackdaw {
namespace {

TEST(uri_encode, keeps_only_unreserved_and_listed_characters) {
  const struct {
    std::string_view text, kept, encoded;
  } cases[] = {{"", "", ""},
               {"azAZ09-._~", "", "azAZ09-._~"},
               {"a b+c/d*%2F", "", "a%20b%2Bc%2Fd%2A%252F"},
               {{"\0\xc3\xa9", 3}, "", "%00%C3%A9"},
               {"a/b=c&d", "/=", "a/b=c%26d"}};
  for (const auto& [text, kept, encoded] : cases) EXPECT_EQ(uri_encode(text, kept), encoded);
}

}  // namespace
}  // namespace jackdaw
