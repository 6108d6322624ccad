// The version and commit that a program was built from.
#pragma once

#include <string>

namespace jackdaw {

struct build_info {
  std::string version;
  std::string commit;  // abbreviated, or "unknown"

  // "1.2.3 (commit 0123abcd)"
  std::string text() const { return version + " (commit " + commit + ")"; }
};

// Call this from main.cpp only. Its generated definition is linked into the two programs and into no library, so a new
// commit does not relink the tests.
build_info this_build();

}  // namespace jackdaw
