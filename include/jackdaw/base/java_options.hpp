// JVM options that also affect Jackdaw. Users pass them in KAFKA_OPTS.
#pragma once

#include <string>
#include <string_view>

namespace jackdaw {

// The path in -Djava.security.auth.login.config=PATH, or an empty string.
std::string jaas_file_in(std::string_view java_options);
// The path in -Djava.security.krb5.conf=PATH, or an empty string.
std::string krb5_conf_in(std::string_view java_options);

}  // namespace jackdaw
