// docs/reference/metrics.md, made from the table of metrics.
#pragma once

#include <string>

namespace jackdaw::metrics {

// The whole page, Markdown. The same for the same table: a test compares it with the file.
std::string metrics_page();

}  // namespace jackdaw::metrics
