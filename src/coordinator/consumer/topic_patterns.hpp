// Subscriptions by pattern (RE2, as in Kafka): which topics fit, as long as the topics stay the same.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::coordinator {

// Why this is no pattern; empty if it is one.
std::string why_no_pattern(const std::string& text);

// Names of the topics that fit as a whole, ascending. `text` is a pattern.
std::vector<std::string> topics_that_fit(const std::string& text, const metadata::image& image);

// Names that match and are in only one of the two maps, ascending. The time grows with the number of differences.
std::vector<std::string> changed_matches(const std::string& text, const metadata::image::topic_names& before,
                                         const metadata::image::topic_names& after);

}  // namespace jackdaw::coordinator
