// AWS Signature Version 4, and the Content-MD5 checksum.
#pragma once

#include <map>
#include <string>
#include "credentials.hpp"
#include "jackdaw/net/http_client.hpp"

namespace jackdaw::store {

using query_parameters = std::map<std::string, std::string>;

// Sorted and encoded, as a signature requires.
std::string encode_query(const query_parameters& parameters);

// Signs all headers of `request`, which must include `host` and have lowercase names. The target must be canonical. A
// streamed body is not hashed: its signed Content-MD5 header protects it.
void sign(net::http_question& request, const credentials& keys, const std::string& region, wall_time now);

result<std::string> content_md5(std::uint64_t size_bytes, const tier::object_source& source);
result<std::string> content_md5(std::string_view body);

}  // namespace jackdaw::store
