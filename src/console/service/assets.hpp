// The console's web files. src/console/embed_console.py generates the definition.
#pragma once

#include <span>
#include <string_view>

namespace jackdaw::console {

struct asset {
  std::string_view path;  // "/pages/topics.js"
  std::string_view content_type;
  std::string_view gzipped;
};

std::span<const asset> embedded_assets() noexcept;

}  // namespace jackdaw::console
