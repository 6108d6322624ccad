#include "credential_chain.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <algorithm>
#include <boost/json/parse.hpp>
#include "jackdaw/disk/whole_file.hpp"
#include "s3_xml.hpp"
#include "signature.hpp"

namespace jackdaw::store {
namespace {

constexpr const char* role_source_keys[] = {"source_profile", "credential_source", "web_identity_token_file"};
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

// Empty if the profile selects none of the providers that need a user or run a program.
std::string unsupported_setting(const aws_profile& profile) {
  for (const auto* key : {"credential_process", "sso_session", "sso_start_url", "login_session"}) {
    if (profile.has(key)) return key;
  }
  return {};
}

bool specifies_supported_credentials(const aws_profile& profile) {
  return profile.has_keys() ||
         std::ranges::any_of(role_source_keys, [&](const char* key) { return profile.has(key); }) ||
         profile.has("role_arn");
}

result<credentials> keys_of_profile(const aws_profile& profile) {
  if (profile.has_keys())
    return validated({profile.value("aws_access_key_id"), profile.value("aws_secret_access_key"),
                      profile.value("aws_session_token"), profile.source});
  const auto unsupported = unsupported_setting(profile);
  return fail(errc::invalid_argument,
              (unsupported.empty() ? "the profile has no credentials" : unsupported + " is not supported") +
                  ". Use aws_access_key_id or role_arn");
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
  const auto files = read_shared_files();
  // A role that takes its source keys from the environment would otherwise never be assumed.
  if (!has_used_role_ && files.selected.value("credential_source") != "Environment") {
    if (settings_.environment_credentials) return *settings_.environment_credentials;
    if (const auto file = env("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty())
      return with_source(
          "the web identity token",
          from_web_identity({{"RoleArn", env("AWS_ROLE_ARN")}, {"RoleSessionName", env("AWS_ROLE_SESSION_NAME")}},
                            file));
  }
  const auto shared = from_selected_profile(files);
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

credential_chain::shared_files credential_chain::read_shared_files() const {
  const auto path_of = [this](std::string_view name, const char* fallback) {
    auto path = env(name).empty() ? fallback : env(name);
    return path.starts_with("~/") ? env("HOME") + path.substr(1) : path;
  };
  const auto config_path = path_of("AWS_CONFIG_FILE", "~/.aws/config");
  const auto keys_path = path_of("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials");
  const auto config = disk::text_file(config_path);
  const auto keys = disk::text_file(keys_path);
  shared_files files;
  if (config) parse_profiles(*config, config_path, true, files.profiles);
  if (keys) parse_profiles(*keys, keys_path, false, files.profiles);
  // errc::io can also mean an empty file. If neither default file is readable, HOME is probably another user's.
  const auto is_unreadable = [&](errc code) {
    struct stat file {};
    return code == errc::io ? ::stat(config_path.c_str(), &file) != 0 || file.st_size != 0 : code != errc::not_found;
  };
  if (!config && (keys || !env("AWS_CONFIG_FILE").empty()) && is_unreadable(config.error().code))
    files.failure = config.error();
  // A file in an unsupported encoding can contain the keys, so the instance role must not replace them.
  for (const auto* file : {&config, &keys}) {
    if (!*file && file->error().code == errc::invalid_argument) files.failure = file->error();
  }
  const auto name = env("AWS_PROFILE").empty() ? "default" : env("AWS_PROFILE");
  if (const auto found = files.profiles.find(name); found != files.profiles.end()) files.selected = found->second;
  files.why_missing =
      keys ? fmt::format("{} has no aws_access_key_id in a [{}] section", keys_path, name) : keys.error().detail;
  return files;
}

result<std::optional<credentials>> credential_chain::from_selected_profile(const shared_files& files) {
  constexpr const char* context = "Failed to get S3 credentials from the shared credentials file: ";
  if (files.failure) return fail(errc::invalid_argument, context + files.failure->detail);
  const auto& profile = files.selected;
  if (has_used_role_ && !profile.has("role_arn"))
    return fail(errc::invalid_argument,
                std::string(context) + "role_arn was removed. Restart to use credentials without the role");
  if (!specifies_supported_credentials(profile) && unsupported_setting(profile).empty()) {
    if (!has_used_profile_ && env("AWS_SHARED_CREDENTIALS_FILE").empty() && env("AWS_PROFILE").empty())
      return std::optional<credentials>();
    return fail(errc::invalid_argument, context + files.why_missing);
  }
  auto keys = with_source(profile.source, from_profile(files.profiles, profile, 0));
  if (!keys) return keys.error();
  has_used_profile_ = true;
  has_used_role_ = profile.has("role_arn");
  return std::optional(std::move(*keys));
}

result<credentials> credential_chain::from_profile(const aws_profiles& profiles, const aws_profile& profile,
                                                   int depth) {
  // The keys of a source profile end the chain, so a profile can be its own source.
  if (!profile.has("role_arn") || (depth > 0 && profile.has_keys())) return keys_of_profile(profile);
  if (profile.has("mfa_serial")) return fail(errc::invalid_argument, "mfa_serial is not supported");
  if (std::ranges::count_if(role_source_keys, [&](const char* key) { return profile.has(key); }) != 1)
    return fail(errc::invalid_argument,
                "role_arn requires exactly one of source_profile, credential_source and web_identity_token_file");
  query_parameters form{{"RoleArn", profile.value("role_arn")},
                        {"RoleSessionName", profile.value("role_session_name")},
                        {"DurationSeconds", profile.value("duration_seconds")}};
  if (profile.has("web_identity_token_file"))
    return from_web_identity(std::move(form), profile.value("web_identity_token_file"));
  auto caller = source_of_role(profiles, profile, depth);
  if (caller) caller = with_source("the source of the role", std::move(caller));
  if (!caller) return caller;
  form["ExternalId"] = profile.value("external_id");
  return call_sts(std::move(form), &*caller, caller->session_token);
}

result<credentials> credential_chain::source_of_role(const aws_profiles& profiles, const aws_profile& profile,
                                                     int depth) {
  if (const auto name = profile.value("source_profile"); !name.empty()) {
    const auto found = profiles.find(name);
    if (found == profiles.end()) return fail(errc::invalid_argument, "source_profile " + name + " does not exist");
    if (std::cmp_greater_equal(depth, profiles.size()))
      return fail(errc::invalid_argument, "the source_profile settings form a cycle");
    return from_profile(profiles, found->second, depth + 1);
  }
  const auto kind = profile.value("credential_source");
  if (kind == "Environment" && settings_.environment_credentials) return *settings_.environment_credentials;
  if (kind == "Ec2InstanceMetadata" && to_lower(env("AWS_EC2_METADATA_DISABLED")) != "true")
    return from_instance_metadata();
  if (kind == "EcsContainer") {
    const auto container = container_endpoint(settings_.environment);
    if (!container) return container.error();
    if (*container) return from_container(**container);
  }
  return fail(errc::invalid_argument,
              "credential_source must be Environment, EcsContainer or Ec2InstanceMetadata, and that provider must be "
              "configured and enabled");
}

result<credentials> credential_chain::from_web_identity(query_parameters form, const std::string& token_file) {
  if (form["RoleArn"].empty()) return fail(errc::invalid_argument, "AWS_WEB_IDENTITY_TOKEN_FILE requires AWS_ROLE_ARN");
  const auto token = read_token_file(token_file);
  if (!token) return token.error();
  form["WebIdentityToken"] = *token;
  return call_sts(std::move(form), nullptr, *token);
}

result<credentials> credential_chain::call_sts(query_parameters form, const credentials* caller,
                                               std::string_view secret) {
  const auto url = variable(settings_.environment, {"AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL"});
  const auto server =
      url.empty() ? sts_endpoint(settings_.region, settings_.variant) : parse_endpoint("AWS_ENDPOINT_URL_STS", url);
  if (!server) return server.error();
  std::erase_if(form, [](const auto& field) { return field.second.empty(); });
  const std::string action = caller != nullptr ? "AssumeRole" : "AssumeRoleWithWebIdentity";
  form.insert({{"Action", action}, {"Version", "2011-06-15"}, {"RoleSessionName", "jackdaw"}});
  net::http_question request{"POST",
                             server->path + '/',
                             {{"content-type", "application/x-www-form-urlencoded"}, {"host", authority_of(*server)}},
                             encode_query(form)};
  if (caller != nullptr) sign(request, *caller, "sts", settings_.region, host_time());
  const auto body = fetch_credentials(http_, *server, std::move(request), settings_.timeout, secret);
  if (!body) return body.error();
  return parse_sts_credentials(action, *body);
}

result<credentials> credential_chain::from_container(const net::web_address& address) {
  const auto file = env("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
  const auto token = file.empty() ? env("AWS_CONTAINER_AUTHORIZATION_TOKEN") : read_token_file(file);
  if (!token) return token.error();
  if (!is_header_value(*token))
    return fail(errc::invalid_argument, "AWS_CONTAINER_AUTHORIZATION_TOKEN must be one line of ASCII");
  net::http_question request{.target = address.path};
  if (!token->empty()) request.headers.emplace_back("authorization", *token);
  return parse_json_credentials(fetch_credentials(http_, address, request, settings_.timeout, *token));
}

result<credentials> credential_chain::from_instance_metadata() {
  auto url = env("AWS_EC2_METADATA_SERVICE_ENDPOINT");
  if (url.empty())
    url = to_lower(env("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE")) == "ipv6" ? "http://[fd00:ec2::254]"
                                                                            : "http://169.254.169.254";
  const auto server = parse_endpoint("AWS_EC2_METADATA_SERVICE_ENDPOINT", url);
  if (!server) return server.error();
  const auto token = fetch_credentials(
      http_, *server, {"PUT", server->path + "/latest/api/token", {{"x-aws-ec2-metadata-token-ttl-seconds", "60"}}},
      metadata_timeout, {});
  if (!token && token.error().code == errc::timed_out)
    return fail(errc::timed_out, token.error().detail + " (a container needs a metadata hop limit of at least 2)");
  if (!token) return token.error();
  if (!is_header_value(*token)) return fail(errc::io, "the session token is invalid");
  net::http_question request{
      "GET", server->path + "/latest/meta-data/iam/security-credentials/", {{"x-aws-ec2-metadata-token", *token}}};
  const auto role = fetch_credentials(http_, *server, request, metadata_timeout, *token);
  if (!role) return fail(role.error().code, "no IAM role: " + role.error().detail);
  request.target += uri_encode(trim(*role), "+=,@");
  return parse_json_credentials(fetch_credentials(http_, *server, request, metadata_timeout, *token));
}

}  // namespace jackdaw::store
