// Reads and writes the files of a manifest.
#pragma once

#include "jackdaw/admin/manifest.hpp"
#include "kit/failure.hpp"

namespace jackdaw::cli {

// Each path is a file, a directory with .yaml and .yml files at any depth, or "-" for standard input.
manifest load_manifest(const std::vector<std::string>& paths);
std::string load_manifest_password(const manifest& desired, const std::string& user);
// Fails instead of replacing a file, which can have comments and password sources that an export lacks.
void save_manifest(const std::string& directory, const printed_manifest& printed);

}  // namespace jackdaw::cli
