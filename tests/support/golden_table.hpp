// Compares a table of outcomes with a file in the repository. JACKDAW_WRITE_DOCS=1 rewrites the file.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "source_path.hpp"

namespace jackdaw::testing {

inline void expect_golden_table(std::string_view relative_path, const std::vector<std::string>& rows) {
  const auto path = source_path(relative_path);
  if (std::getenv("JACKDAW_WRITE_DOCS") != nullptr) {
    std::ofstream file(path);
    for (const auto& row : rows) file << row << '\n';
  }
  std::ifstream stored(path);
  std::string expected;
  for (const auto& row : rows) {
    ASSERT_TRUE(std::getline(stored, expected)) << "missing row: " << row;
    EXPECT_EQ(row, expected);
  }
  EXPECT_FALSE(std::getline(stored, expected)) << "unexpected row: " << expected;
}

}  // namespace jackdaw::testing
