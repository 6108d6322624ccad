// Unicode case conversion, like Java's with Locale.ENGLISH. Invalid UTF-8 is preserved.
#pragma once

#include <string>
#include <string_view>

namespace jackdaw::security {

std::string unicode_lowercase(std::string_view text);
std::string unicode_uppercase(std::string_view text);

}  // namespace jackdaw::security
