#include "jackdaw/base/build_info.hpp"
#include "jackdaw/net/kerberos.hpp"
#include "program/app.hpp"
#include "tools/tools.hpp"

int main(int argc, char** argv) {
  jackdaw::net::use_krb5_conf_of_kafka_opts();
  const auto build = jackdaw::this_build();
  if (const auto status = jackdaw::cli::run_as_tool(argc, argv, build.version.c_str())) return *status;
  return jackdaw::cli::run(argc, argv, build);
}
