// Unicode case folding. It is in this module because this module links ICU.
#pragma once

#include <string>
#include <string_view>

namespace jackdaw::security {

// Texts that differ only in case have the same result in every locale. Invalid UTF-8 is copied. `text` is below 2 GiB.
void append_case_folded(std::string_view text, std::string& out);

}  // namespace jackdaw::security
