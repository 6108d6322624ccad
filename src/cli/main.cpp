#include "program/app.hpp"
#include "tools/tools.hpp"

int main(int argc, char** argv) {
  if (const auto status = jackdaw::cli::run_as_tool(argc, argv, JACKDAW_VERSION)) return *status;
  return jackdaw::cli::run(argc, argv, JACKDAW_VERSION);
}
