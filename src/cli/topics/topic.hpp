// The verbs of `topic` that have a file of their own.
#pragma once

#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_topic_list(command noun, context& ctx);
void add_topic_describe(command noun, context& ctx);
void add_topic_elect(command noun, context& ctx);
void add_topic_restore(command noun, context& ctx);

}  // namespace jackdaw::cli
