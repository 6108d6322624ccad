// Explains why a connection to a link's source failed, in terms of the client settings that the operator gave the link.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "byte_stream.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/link/settings.hpp"
#include "sasl_login.hpp"

namespace jackdaw::net {

error source_tls_error(const byte_stream& stream);
// Omits the source's message if it repeats the password or `token`.
error source_sasl_error(const link::source_security& security, std::string_view token, const login_refusal& refusal);
// Nothing unless `size`, the first four bytes from the source, shows that it speaks another protocol.
std::optional<error> source_protocol_error(std::int32_t size);
// For a connection that ended after `responses` responses, including those of SASL.
error source_closed_error(const link::source_security& security, std::uint64_t responses, const std::string& why);

}  // namespace jackdaw::net
