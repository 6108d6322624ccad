// Generates docs/reference/configuration.md from the key tables.
#pragma once

#include <string>

namespace jackdaw {

// Each returns a complete Markdown page. The output is deterministic: a test compares it with the file.
std::string configuration_page();

}  // namespace jackdaw
