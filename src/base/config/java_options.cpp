#include "jackdaw/base/java_options.hpp"

namespace jackdaw {
namespace {

std::string path_in_java_option(std::string_view java_options, std::string_view option) {
  const auto at = java_options.rfind(option);  // the JVM uses the last definition of a property
  if (at == std::string_view::npos) return {};
  auto path = java_options.substr(at + option.size());
  for (const std::string_view prefix : {"=", "file://", "file:"}) {
    if (path.starts_with(prefix)) path.remove_prefix(prefix.size());
  }
  return std::string(path.substr(0, path.find_first_of(" \t\r\n")));
}

}  // namespace

std::string jaas_file_in(std::string_view java_options) {
  return path_in_java_option(java_options, "-Djava.security.auth.login.config=");
}

std::string krb5_conf_in(std::string_view java_options) {
  return path_in_java_option(java_options, "-Djava.security.krb5.conf=");
}

}  // namespace jackdaw
