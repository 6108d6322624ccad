// Small files that people name: settings, keys, certificates.
#pragma once

#include <string>

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/text_file.hpp"

namespace jackdaw::disk {

// Its bytes. Waits for the disk: not on a shard. Errors name the path; errc::not_found: there is no such file.
result<std::string> whole_file(const std::string& path);

// Its text, as decode_text gives it; errc::invalid_argument: it has no text.
result<std::string> text_file(const std::string& path, text_encoding legacy = text_encoding::windows_1252);

// Follows symbolic links. False if the path cannot be examined.
bool is_directory(const std::string& path);

}  // namespace jackdaw::disk
