// The program `jackdaw`, as a function.
#pragma once

#include "jackdaw/base/build_info.hpp"

namespace jackdaw::cli {

// Parses the command line, runs the verb, prints; returns the exit status.
int run(int argc, char** argv, const build_info& build);

}  // namespace jackdaw::cli
