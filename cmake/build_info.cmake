# Runs in every build: cmake -D VERSION=... -D OUTPUT=... -P build_info.cmake. The output is rewritten only when it changes.
cmake_minimum_required(VERSION 4.4)
execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/../tools/version commit
  OUTPUT_VARIABLE COMMIT OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
file(CONFIGURE OUTPUT ${OUTPUT} @ONLY CONTENT [[
#include "jackdaw/base/build_info.hpp"
jackdaw::build_info jackdaw::this_build() { return {"@VERSION@", "@COMMIT@"}; }
]])
