#include "azure_settings.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "credential_files.hpp"
#include "jackdaw/base/base64.hpp"

namespace jackdaw::store {
namespace {

// The fields of a connection string, with lowercase names. A key or a SAS token alone is one such field.
struct azure_secret {
  std::string source;
  variables fields;

  std::string field(std::string_view name) const { return variable(fields, {name}); }
};

result<azure_secret> parse_connection_string(std::string_view source, std::string_view text) {
  azure_secret secret{std::string(source), {}};
  for (const auto part : split(text, ';')) {
    if (const auto equals = part.find('='); equals != std::string_view::npos)
      secret.fields.emplace_back(to_lower(trim(part.substr(0, equals))), part.substr(equals + 1));
  }
  if (variable(secret.fields, {"accountkey", "sharedaccesssignature"}).empty())
    return invalid_setting(source, "a connection string with AccountKey or SharedAccessSignature");
  return secret;
}

result<azure_secret> first_azure_secret(const remote_storage_config& config, const variables& environment) {
  const auto secrets = {&config.azure_connection_string, &config.azure_account_key, &config.azure_sas_token};
  if (std::ranges::count_if(secrets, [](const std::string* value) { return !trim(*value).empty(); }) > 1)
    return fail(errc::invalid_argument,
                "Conflicting Azure settings: set only one of jackdaw.remote.storage.azure.connection.string, "
                "jackdaw.remote.storage.azure.account.key and jackdaw.remote.storage.azure.sas.token");
  struct candidate {
    std::string_view source;
    std::string_view field;  // empty for a whole connection string
    std::string value;
  };
  const auto from_environment = [&](std::string_view name, std::string_view field) {
    return candidate{name, field, variable(environment, {name})};
  };
  for (const auto& [source, field, value] :
       {candidate{"jackdaw.remote.storage.azure.connection.string", "", config.azure_connection_string},
        candidate{"jackdaw.remote.storage.azure.account.key", "accountkey", config.azure_account_key},
        candidate{"jackdaw.remote.storage.azure.sas.token", "sharedaccesssignature", config.azure_sas_token},
        from_environment("AZURE_STORAGE_CONNECTION_STRING", ""), from_environment("AZURE_STORAGE_KEY", "accountkey"),
        from_environment("AZURE_STORAGE_SAS_TOKEN", "sharedaccesssignature")}) {
    if (trim(value).empty()) continue;
    if (field.empty()) return parse_connection_string(source, value);
    return azure_secret{std::string(source), variables{std::pair(std::string(field), value)}};
  }
  return azure_secret();
}

// A connection string with a SAS token can specify its account only in the endpoint.
bool is_for_another_account(const azure_secret& secret, const remote_storage_config& config) {
  const auto account = to_lower(config.azure_account_name);
  if (account.empty()) return false;
  if (const auto name = secret.field("accountname"); !name.empty()) return to_lower(name) != account;
  const auto url = to_lower(secret.field("blobendpoint")) + '/';
  return config.endpoint.empty() && url != "/" && url.find("//" + account + '.') == std::string::npos &&
         url.find('/' + account + '/') == std::string::npos;
}

result<void> resolve_azure_account(azure_settings& settings, const remote_storage_config& config,
                                   const azure_secret& secret, const variables& environment) {
  if (is_for_another_account(secret, config))
    return fail(errc::invalid_argument,
                fmt::format("Conflicting Azure settings: jackdaw.remote.storage.azure.account.name is {}, but the "
                            "connection string in {}{} is for another account. Remove one of them",
                            config.azure_account_name, secret.source,
                            secret.source.starts_with("jackdaw.") ? " (or the plugin's equivalent)" : ""));
  settings.account = secret.field("accountname");
  if (settings.account.empty()) settings.account = config.azure_account_name;
  if (settings.account.empty()) settings.account = variable(environment, {"AZURE_STORAGE_ACCOUNT"});
  std::string name = "jackdaw.remote.storage.endpoint";
  auto url = config.endpoint;
  if (url.empty()) {
    name = "the endpoint in " + secret.source;
    url = secret.field("blobendpoint");
  }
  const bool needs_account = url.empty() || !secret.field("accountkey").empty();
  if (needs_account && !is_made_of(settings.account, ""))
    return invalid_setting("jackdaw.remote.storage.azure.account.name or AZURE_STORAGE_ACCOUNT",
                           "the name of the storage account");
  if (url.empty()) {
    const auto suffix = secret.field("endpointsuffix");
    url = fmt::format("{}://{}.blob.{}", secret.field("defaultendpointsprotocol") == "http" ? "http" : "https",
                      settings.account, suffix.empty() ? "core.windows.net" : suffix);
  }
  auto endpoint = parse_endpoint(name, url);
  if (!endpoint) return endpoint.error();
  settings.endpoint = std::move(*endpoint);
  return {};
}

result<void> resolve_azure_secret(azure_settings& settings, const azure_secret& secret) {
  settings.source = secret.source;
  if (const auto key = secret.field("accountkey"); !key.empty()) {
    settings.shared_key = from_base64(key).value_or("");
    if (settings.shared_key.empty()) return invalid_setting(secret.source, "an account key in base64");
  } else if (const auto token = secret.field("sharedaccesssignature"); !token.empty()) {
    settings.sas_token = token.substr(token.starts_with('?') ? 1 : 0);
    if (!is_made_of(settings.sas_token, "-._~%&=:+/,") || ('&' + settings.sas_token).find("&sig=") == std::string::npos)
      return invalid_setting(secret.source, "a SAS token: the query of a SAS URL, including sig=");
  }
  return {};
}

result<net::web_address> azure_identity_server(const variables& environment, std::string_view name,
                                               const std::string& default_url) {
  const auto url = variable(environment, {name});
  return parse_endpoint(name, url.empty() ? default_url : url);
}

// `form` has the fields with `secret`, and `variable_name` is where that came from.
result<std::string> request_client_token(http_pool& http, std::string_view variable_name, query_parameters form,
                                         std::string_view secret) {
  const auto& environment = http.settings().environment;
  const auto tenant = variable(environment, {"AZURE_TENANT_ID"});
  const auto client = variable(environment, {"AZURE_CLIENT_ID"});
  if (tenant.empty() || client.empty())
    return fail(errc::invalid_argument, fmt::format("{} requires AZURE_TENANT_ID and AZURE_CLIENT_ID", variable_name));
  auto server = azure_identity_server(environment, "AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com");
  if (!server) return server.error();
  server->path += '/' + uri_encode(tenant) + "/oauth2/v2.0/token";
  form["grant_type"] = "client_credentials";
  form["client_id"] = client;
  form["scope"] = "https://storage.azure.com/.default";
  return post_form(http, *server, form, secret);
}

result<std::string> request_workload_token(http_pool& http, const std::string& token_file) {
  // Kubernetes rotates the file, so it is read for every renewal.
  const auto assertion = read_token_file(token_file);
  if (!assertion) return assertion.error();
  return request_client_token(http, "AZURE_FEDERATED_TOKEN_FILE",
                              {{"client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"},
                               {"client_assertion", *assertion}},
                              *assertion);
}

result<std::string> request_managed_token(http_pool& http, backoff_rule retries) {
  const auto& environment = http.settings().environment;
  const auto server = azure_identity_server(environment, "AZURE_POD_IDENTITY_AUTHORITY_HOST", "http://169.254.169.254");
  if (!server) return server.error();
  query_parameters query{{"api-version", "2018-02-01"}, {"resource", "https://storage.azure.com/"}};
  if (auto client = variable(environment, {"AZURE_CLIENT_ID"}); !client.empty()) query["client_id"] = std::move(client);
  const auto target = server->path + "/metadata/identity/oauth2/token?" + encode_query(query);
  // The service first requests the token from Microsoft Entra ID.
  return fetch_credentials(http, *server, {"GET", target, {{"metadata", "true"}}}, 5 * metadata_timeout, {}, retries);
}

// The environment can have credentials that are meant for another program, so incomplete or unsupported ones do not
// prevent the use of the managed identity. They are always reported. Complete ones select the identity, even if they
// fail.
result<access_token> load_azure_token(http_pool& http, const notice_function& notice, backoff_rule retries) {
  const auto& environment = http.settings().environment;
  if (const auto file = variable(environment, {"AZURE_FEDERATED_TOKEN_FILE"}); !file.empty())
    return parse_access_token(request_workload_token(http, file), "the workload identity");
  std::string skipped;
  if (const auto secret = variable(environment, {"AZURE_CLIENT_SECRET"}); !secret.empty()) {
    const auto body = request_client_token(http, "AZURE_CLIENT_SECRET", {{"client_secret", secret}}, secret);
    auto token = parse_access_token(body, "AZURE_CLIENT_SECRET");
    if (!variable(environment, {"AZURE_TENANT_ID"}).empty() && !variable(environment, {"AZURE_CLIENT_ID"}).empty())
      return token;
    skipped = token.error().detail + ". ";
  }
  for (const auto* name : {"AZURE_CLIENT_CERTIFICATE_PATH", "IDENTITY_ENDPOINT"}) {
    if (!variable(environment, {name}).empty()) skipped += fmt::format("{} is not supported. ", name);
  }
  auto token = parse_access_token(request_managed_token(http, retries), "the managed identity");
  if (token && !skipped.empty())
    notice(notice_level::warning,
           "Azure credentials ignored: " + skipped + "Using the virtual machine's managed identity instead");
  if (token || token.error().code == errc::closed) return token;
  return fail(errc::invalid_argument,
              "No Azure credentials found: set AZURE_STORAGE_KEY, AZURE_STORAGE_SAS_TOKEN or AZURE_CLIENT_SECRET, or "
              "assign a workload identity or a managed identity. " +
                  skipped + token.error().detail);
}

}  // namespace

result<azure_settings> resolve_azure_settings(const remote_storage_config& config, const variables& environment) {
  auto location = parse_store_url(config.url);
  if (!location) return location.error();
  if (!is_made_of(location->bucket, "-"))
    return invalid_setting("jackdaw.remote.storage.url",
                           "a container name after azblob://; set the account in "
                           "jackdaw.remote.storage.azure.account.name");
  const auto secret = first_azure_secret(config, environment);
  if (!secret) return secret.error();
  azure_settings settings;
  settings.container = std::move(location->bucket);
  settings.prefix = std::move(location->prefix);
  settings.page_size = config.listing_page_size;
  if (auto done = resolve_azure_secret(settings, *secret); !done) return done.error();
  if (auto done = resolve_azure_account(settings, config, *secret, environment); !done) return done.error();
  auto http = resolve_http_settings(config, environment, settings.endpoint);
  if (!http) return http.error();
  static_cast<http_settings&>(settings) = std::move(*http);
  return settings;
}

std::optional<duration> azure_metadata_backoff(int status, int failures) {
  // 404 and 410 mean that the service is being updated. After a 410, that can take 70 seconds.
  const bool is_retriable = status == 404 || status == 410 || status == 429 || status / 100 == 5;
  if (!is_retriable || failures > (status == 410 ? 10 : 6)) return std::nullopt;
  return std::chrono::milliseconds(250) * (1 << std::min(failures - 1, 6));
}

token_source azure_token_source(notice_function notice) {
  return [report = std::move(notice), valid_until = wall_time()](http_pool& http) mutable {
    // Retries delay a request to the store. While the last token is valid, the next renewal is the retry.
    auto token = load_azure_token(http, report, host_time() < valid_until ? nullptr : azure_metadata_backoff);
    if (token) valid_until = token->expires_at.value_or(wall_time::max());
    return token;
  };
}

}  // namespace jackdaw::store
