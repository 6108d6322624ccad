#include "source_errors.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "jackdaw/base/utf8.hpp"
#include "outbound_connection.hpp"
#include "source_setup.hpp"

namespace jackdaw::net {
namespace {

std::string escaped_source_text(std::string_view text) {
  constexpr std::size_t bytes_max = 200;
  std::string out;
  if (append_escaped(out, text, quote_escaping::off, bytes_max) < text.size()) out += "...";
  return out;
}

error source_settings_error(std::string_view problem, std::string_view fix) {
  return fail(errc::invalid_argument, fmt::format("{}; {} in the link's source configuration", problem, fix));
}

}  // namespace

error source_tls_error(const byte_stream& stream) {
  if (const auto rejected = stream.certificate_refusal()) {
    const bool is_wrong_host = rejected->problem.ends_with("name mismatch") ||  // OpenSSL's texts
                               rejected->problem.ends_with("address mismatch");
    return source_settings_error(
        fmt::format("TLS handshake failed: cannot verify the source's certificate ({}): {}",
                    escaped_source_text(rejected->subject), rejected->problem),
        is_wrong_host ? "connect to a host name in the certificate, or check ssl.endpoint.identification.algorithm"
                      : "check ssl.truststore.location");
  }
  if (stream.is_own_certificate_rejected())
    return source_settings_error("TLS handshake failed: the source requires a client certificate that it trusts",
                                 "check ssl.keystore.location");
  return source_settings_error(stream.has_refused() ? stream.trouble({io_result::state::failed})
                                                    : "TLS handshake failed: the source closed the connection",
                               "check security.protocol, ssl.enabled.protocols and ssl.keystore.location");
}

error source_sasl_error(const link::source_security& security, std::string_view token, const login_refusal& refusal) {
  using cause = login_refusal::cause;
  const auto failed = fmt::format("SASL {} authentication failed: ", security.mechanism);
  if (refusal.what == cause::no_logins)
    return source_settings_error(failed + "the listener does not use SASL",
                                 security.uses_tls ? "set security.protocol=SSL" : "set security.protocol=PLAINTEXT");
  if (refusal.what == cause::mechanism) {
    const auto enabled = escaped_source_text(fmt::format("{}", fmt::join(refusal.mechanisms, ", ")));
    return source_settings_error(failed + "the source enables only [" + enabled + "]", "check sasl.mechanism");
  }
  const auto& message = refusal.why.detail;
  const auto repeats = [&](std::string_view secret) {
    return !secret.empty() && message.find(secret) != std::string::npos;
  };
  // AWS describes a signature mismatch by repeating the request, with its session token percent-encoded.
  const bool is_aws = !security.aws_region.empty();
  const bool has_secret = repeats(security.password) || repeats(token) || repeats(security.aws_session_token) ||
                          (is_aws && (repeats(security.user) || repeats("X-Amz-")));
  // The error already has the fix. It can quote the source and the KDC.
  if (security.mechanism == "GSSAPI" && refusal.what == cause::own_exchange) {
    auto text = failed;
    append_escaped(text, message, quote_escaping::off, 600);
    return fail(refusal.why.code, std::move(text));
  }
  const auto problem = failed + (has_secret ? "the source rejected the credentials" : escaped_source_text(message));
  if (refusal.what == cause::unreadable) return fail(errc::corrupt, problem);
  if (is_aws) {
    return source_settings_error(problem,
                                 "check the IAM policy, this broker's clock, and whether the aws.* credentials and "
                                 "region are valid and unexpired");
  }
  return source_settings_error(problem, uses_token_endpoint(security)
                                            ? "check sasl.oauthbearer.token.endpoint.url and sasl.jaas.config"
                                            : "check the credentials in sasl.jaas.config");
}

std::optional<error> source_protocol_error(std::int32_t size) {
  constexpr std::int32_t http = 0x48545450;  // "HTTP"
  if (is_tls_alert(size))
    return source_settings_error("the listener uses TLS", "set security.protocol to SSL or SASL_SSL");
  if (size == http) return fail(errc::corrupt, "the port serves HTTP, not the Kafka protocol");
  return std::nullopt;
}

error source_closed_error(const link::source_security& security, std::uint64_t responses, const std::string& why) {
  // A SASL listener responds to ApiVersions, and closes the connection at the next request.
  const bool may_be_protocol = responses == 0 || (responses == 1 && security.mechanism.empty());
  if (!may_be_protocol) return fail(errc::closed, why);
  return fail(errc::closed, why +
                                "; if the listener requires TLS or SASL, check security.protocol in the link's "
                                "source configuration");
}

}  // namespace jackdaw::net
