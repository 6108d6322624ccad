// A topology compared with the topics that exist: how many tasks it has, which internal topics are to be created. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/coordinator/streams/streams_messages.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::coordinator {

// How many partitions a topic has; nothing if it isn't there.
std::optional<std::int32_t> partitions_of(const metadata::image& image, std::string_view topic);

struct resolved_topology {
  std::vector<metadata::subtopology_size> sizes;  // none: it can't run yet, and `problems` say why
  std::vector<status_report> problems;
  std::vector<metadata::streams_topic> to_create;  // with the partitions that they need
};
resolved_topology resolve(const metadata::streams_topology& topology, const metadata::image& image);

// A sentence if no cluster could run it.
std::optional<std::string> why_invalid(const metadata::streams_topology& topology);

// Whether its tasks do the same, whatever epoch they are of.
bool is_same_work(const metadata::streams_subtopology& a, const metadata::streams_subtopology& b);
bool is_same_work(const metadata::streams_topology& a, const metadata::streams_topology& b);

// `next` in place of `before`: a subtopology that stays as it was keeps its epoch. `before` may be null.
metadata::streams_topology followed_by(const metadata::streams_topology* before, metadata::streams_topology next);

const metadata::streams_subtopology* find_subtopology(const metadata::streams_topology& topology, std::string_view id);

// Whether its tasks read the topic.
bool reads(const metadata::streams_subtopology& s, std::string_view topic);

}  // namespace jackdaw::coordinator
