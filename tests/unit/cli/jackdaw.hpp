// The command line as scripts see it: what it prints and the status that it ends with.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "kit/failure.hpp"
#include "program/app.hpp"

namespace jackdaw::cli {

struct outcome_seen {
  int status = 0;
  std::string out;
  std::string err;
};

inline outcome_seen jackdaw(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), "jackdaw");
  std::vector<char*> argv;
  for (auto& a : arguments) argv.push_back(a.data());
  ::testing::internal::CaptureStdout();
  ::testing::internal::CaptureStderr();
  outcome_seen seen;
  seen.status = run(static_cast<int>(argv.size()), argv.data(), build_info{"1.2.3", "0123abcd"});
  seen.out = ::testing::internal::GetCapturedStdout();
  seen.err = ::testing::internal::GetCapturedStderr();
  return seen;
}

}  // namespace jackdaw::cli
