// Generates configuration.md and ignored-settings.md in docs/reference from the key tables.
#pragma once

#include <string>

namespace jackdaw {

// Each returns a complete Markdown page. The output is deterministic: a test compares it with the file.
std::string configuration_page();
std::string ignored_settings_page();

}  // namespace jackdaw
