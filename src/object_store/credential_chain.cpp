#include "credential_chain.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include "credential_files.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "s3_xml.hpp"
#include "signature.hpp"

namespace jackdaw::store {
namespace {

// Outside EC2, nothing responds at that address.
constexpr auto instance_metadata_timeout = std::chrono::seconds(2);
constexpr std::string_view no_credentials =
    "No S3 credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or jackdaw.remote.storage.access.key.id "
    "and jackdaw.remote.storage.secret.access.key, or attach an IAM role";

result<credentials> parse_json_credentials(const result<std::string>& body) {
  if (!body) return body.error();
  boost::system::error_code ignored;
  const auto document = boost::json::parse(*body, ignored);
  if (!document.is_object()) return fail(errc::io, "the response is not a JSON object");
  const auto field = [&](const char* name) {
    const auto* value = document.get_object().if_contains(name);
    return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
  };
  return credentials{
      field("AccessKeyId"), field("SecretAccessKey"), field("Token"), {}, parse_iso_8601(field("Expiration"))};
}

result<credentials> with_source(const std::string& source, result<credentials> keys) {
  if (!keys) return fail(keys.error().code, "Failed to get S3 credentials from " + source + ": " + keys.error().detail);
  keys->source = source;
  return validated(std::move(*keys));
}

bool is_container_host(const std::string& host) {
  const bool is_loopback = host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string::npos;
  return is_loopback || host == "localhost" || host == "::1" || host == "169.254.170.2" || host == "169.254.170.23" ||
         host == "fd00:ec2::23";
}

}  // namespace

result<std::optional<net::web_address>> container_endpoint(const variables& environment) {
  const auto path = variable(environment, {"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"});
  if (!path.empty()) return std::optional(net::web_address{false, "169.254.170.2", "80", path});
  const auto url = variable(environment, {"AWS_CONTAINER_CREDENTIALS_FULL_URI"});
  if (url.empty()) return std::optional<net::web_address>();
  auto address = net::parse_web_address(url);
  if (address && (address->is_secure || is_container_host(address->host))) return std::optional(std::move(*address));
  return fail(errc::invalid_argument,
              "Invalid value for AWS_CONTAINER_CREDENTIALS_FULL_URI: expected an HTTPS URL, or an HTTP URL with a "
              "loopback, ECS or EKS address");
}

result<credentials> credential_chain::load() {
  if (settings_.fixed_credentials) return *settings_.fixed_credentials;
  if (const auto file = env("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty())
    return with_source("the web identity token", from_web_identity(file));
  const auto shared = from_shared_file();
  if (!shared) return shared.error();
  if (*shared) return **shared;
  const auto container = container_endpoint(settings_.environment);
  if (!container) return container.error();
  if (*container) return with_source("the container endpoint", from_container(**container));
  if (to_lower(env("AWS_EC2_METADATA_DISABLED")) == "true")
    return fail(errc::invalid_argument, std::string(no_credentials));
  auto keys = with_source("EC2 instance metadata", from_instance_metadata());
  if (keys || keys.error().code == errc::closed) return keys;
  return fail(errc::invalid_argument, fmt::format("{}. {}", no_credentials, keys.error().detail));
}

result<std::string> credential_chain::fetch(const net::web_address& server, net::http_question request,
                                            duration timeout, std::string_view secret) {
  request.headers.emplace_back("host", authority_of(server));
  auto response = http_.send(server, request, timeout);
  if (!response) return response.error();
  if (response->status == 200) return std::move(response->body);
  const auto failure = parse_error(*response).value_or(s3_error{.status = response->status});
  return fail(is_transient(error_code_of(failure)) ? errc::io : errc::invalid_argument,
              redact(describe(failure), {secret}));
}

result<credentials> credential_chain::from_web_identity(const std::string& token_file) {
  const auto role = env("AWS_ROLE_ARN");
  if (role.empty()) return fail(errc::invalid_argument, "AWS_WEB_IDENTITY_TOKEN_FILE requires AWS_ROLE_ARN");
  const auto token = read_token_file(token_file);
  if (!token) return token.error();
  const auto url = variable(settings_.environment, {"AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL"});
  const auto server = url.empty() ? aws_endpoint("sts", settings_.region) : parse_endpoint("AWS_ENDPOINT_URL_STS", url);
  if (!server) return server.error();
  const auto session = env("AWS_ROLE_SESSION_NAME");
  const auto form = encode_query({{"Action", "AssumeRoleWithWebIdentity"},
                                  {"Version", "2011-06-15"},
                                  {"RoleArn", role},
                                  {"RoleSessionName", session.empty() ? "jackdaw" : session},
                                  {"WebIdentityToken", *token}});
  const auto body =
      fetch(*server, {"POST", server->path + '/', {{"content-type", "application/x-www-form-urlencoded"}}, form},
            settings_.timeout, *token);
  if (!body) return body.error();
  return parse_sts_credentials(*body);
}

result<std::optional<credentials>> credential_chain::from_shared_file() {
  auto path = env("AWS_SHARED_CREDENTIALS_FILE");
  auto profile = env("AWS_PROFILE");
  const bool is_required = has_used_shared_file_ || !path.empty() || !profile.empty();
  if (path.empty()) path = "~/.aws/credentials";
  if (path.starts_with("~/")) path.replace(0, 1, env("HOME"));
  if (profile.empty()) profile = "default";
  const auto text = disk::text_file(path);
  auto keys = parse_profile(text ? *text : std::string(), profile, path);
  if (keys && *keys) has_used_shared_file_ = true;
  if (!keys || *keys || !is_required) return keys;
  return fail(
      errc::invalid_argument,
      "Failed to get S3 credentials from the shared credentials file: " +
          (text ? fmt::format("{} has no aws_access_key_id in a [{}] section", path, profile) : text.error().detail));
}

result<credentials> credential_chain::from_container(const net::web_address& address) {
  const auto file = env("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
  const auto token = file.empty() ? env("AWS_CONTAINER_AUTHORIZATION_TOKEN") : read_token_file(file);
  if (!token) return token.error();
  if (!is_header_value(*token))
    return fail(errc::invalid_argument, "AWS_CONTAINER_AUTHORIZATION_TOKEN must be one line of ASCII");
  net::http_question request{.target = address.path};
  if (!token->empty()) request.headers.emplace_back("authorization", *token);
  return parse_json_credentials(fetch(address, request, settings_.timeout, *token));
}

result<credentials> credential_chain::from_instance_metadata() {
  auto url = env("AWS_EC2_METADATA_SERVICE_ENDPOINT");
  if (url.empty())
    url = to_lower(env("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE")) == "ipv6" ? "http://[fd00:ec2::254]"
                                                                            : "http://169.254.169.254";
  const auto server = parse_endpoint("AWS_EC2_METADATA_SERVICE_ENDPOINT", url);
  if (!server) return server.error();
  const auto token =
      fetch(*server, {"PUT", server->path + "/latest/api/token", {{"x-aws-ec2-metadata-token-ttl-seconds", "60"}}},
            instance_metadata_timeout, {});
  if (!token && token.error().code == errc::timed_out)
    return fail(errc::timed_out, token.error().detail + " (a container needs a metadata hop limit of at least 2)");
  if (!token) return token.error();
  if (!is_header_value(*token)) return fail(errc::io, "the session token is invalid");
  net::http_question request{
      "GET", server->path + "/latest/meta-data/iam/security-credentials/", {{"x-aws-ec2-metadata-token", *token}}};
  const auto role = fetch(*server, request, instance_metadata_timeout, *token);
  if (!role) return fail(role.error().code, "no IAM role: " + role.error().detail);
  request.target += uri_encode(trim(*role), "+=,@");
  return parse_json_credentials(fetch(*server, request, instance_metadata_timeout, *token));
}

}  // namespace jackdaw::store
