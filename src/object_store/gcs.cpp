#include "gcs.hpp"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include "credential_files.hpp"
#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/free_by.hpp"
#include "jackdaw/disk/whole_file.hpp"

namespace jackdaw::store {
namespace {

// Also allows reading the bucket's settings, if the account has that permission.
constexpr const char* gcs_scope = "https://www.googleapis.com/auth/devstorage.read_write";

// Null if the text is invalid.
boost::json::value parse_google_json(const std::string& text) {
  boost::system::error_code ignored;
  return boost::json::parse(text, ignored);
}

// Empty if it is absent or not a string.
std::string string_at(const boost::json::value& document, std::string_view pointer) {
  boost::system::error_code ignored;
  const auto* value = document.find_pointer(pointer, ignored);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

result<std::string> sign_rs256(const std::string& pem, const std::string& text) {
  const std::unique_ptr<BIO, free_by<BIO_free>> input(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  // Without a passphrase, OpenSSL would prompt for that of an encrypted key.
  char passphrase = '\0';
  const std::unique_ptr<EVP_PKEY, free_by<EVP_PKEY_free>> key(
      PEM_read_bio_PrivateKey(input.get(), nullptr, nullptr, &passphrase));
  const std::unique_ptr<EVP_MD_CTX, free_by<EVP_MD_CTX_free>> context(EVP_MD_CTX_new());
  auto size = key ? static_cast<std::size_t>(EVP_PKEY_get_size(key.get())) : 0;
  std::string signature(size, '\0');
  if (key && context && EVP_PKEY_is_a(key.get(), "RSA") == 1 &&
      EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key.get()) == 1 &&
      EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(signature.data()), &size,
                     reinterpret_cast<const unsigned char*>(text.data()), text.size()) == 1)
    return signature.substr(0, size);
  ERR_clear_error();  // the next TLS call on this thread would report it
  return invalid_setting("private_key", "an RSA key in PEM format");
}

result<std::string> exchange_signed_jwt(http_pool& http, const boost::json::value& key) {
  const auto url = string_at(key, "/token_uri");
  const auto server = parse_endpoint("token_uri", url);
  if (!server) return server.error();
  const std::int64_t now = host_time().time_since_epoch().count();
  const boost::json::object header{{"alg", "RS256"}, {"typ", "JWT"}, {"kid", string_at(key, "/private_key_id")}};
  const boost::json::object claims{
      {"iss", string_at(key, "/client_email")}, {"scope", gcs_scope}, {"aud", url}, {"iat", now}, {"exp", now + 3600}};
  const auto payload =
      to_base64url(boost::json::serialize(header)) + '.' + to_base64url(boost::json::serialize(claims));
  const auto signature = sign_rs256(string_at(key, "/private_key"), payload);
  if (!signature) return signature.error();
  const auto jwt = payload + '.' + to_base64url(*signature);
  return post_form(http, *server, {{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"}, {"assertion", jwt}},
                   jwt);
}

result<std::string> exchange_federated_token(http_pool& http, const boost::json::value& account) {
  const auto file = string_at(account, "/credential_source/file");
  if (file.empty() || string_at(account, "/credential_source/format/type") == "json")
    return invalid_setting("credential_source", "a file with the token as text; other sources are not supported");
  const auto subject = read_token_file(file);
  if (!subject) return subject.error();
  const auto server = parse_endpoint("token_url", string_at(account, "/token_url"));
  if (!server) return server.error();
  return post_form(http, *server,
                   {{"grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"},
                    {"audience", string_at(account, "/audience")},
                    {"scope", "https://www.googleapis.com/auth/cloud-platform"},
                    {"requested_token_type", "urn:ietf:params:oauth:token-type:access_token"},
                    {"subject_token_type", string_at(account, "/subject_token_type")},
                    {"subject_token", *subject}},
                   *subject);
}

result<access_token> impersonate_service_account(http_pool& http, const std::string& url, const access_token& caller) {
  const auto server = net::parse_web_address(url);
  if (!server) return parse_access_token(invalid_setting("service_account_impersonation_url", "a URL"), caller.source);
  const net::http_question request{"POST",
                                   server->path,
                                   {{"authorization", "Bearer " + caller.value}, {"content-type", "application/json"}},
                                   std::string(R"({"scope":[")") + gcs_scope + R"("]})"};
  const auto body = fetch_credentials(http, *server, request, http.settings().timeout, caller.value);
  if (!body) return parse_access_token(body, caller.source);
  const auto response = parse_google_json(*body);
  access_token token{string_at(response, "/accessToken"), caller.source,
                     parse_iso_8601(string_at(response, "/expireTime"))};
  if (!token.value.empty() && is_header_value(token.value)) return token;
  return parse_access_token(fail(errc::io, "the impersonation response contains no token"), caller.source);
}

result<access_token> token_from_json(http_pool& http, const std::string& text, const std::string& source) {
  const auto document = parse_google_json(text);
  const auto type = string_at(document, "/type");
  if (type == "service_account") return parse_access_token(exchange_signed_jwt(http, document), source);
  if (type != "external_account")
    return parse_access_token(
        fail(errc::invalid_argument, "expected JSON credentials of the type service_account or external_account"),
        source);
  auto token = parse_access_token(exchange_federated_token(http, document), source);
  const auto url = string_at(document, "/service_account_impersonation_url");
  return !token || url.empty() ? token : impersonate_service_account(http, url, *token);
}

result<access_token> token_from_metadata_server(http_pool& http) {
  const auto host = variable(http.settings().environment, {"GCE_METADATA_HOST"});
  const auto server =
      parse_endpoint("GCE_METADATA_HOST", "http://" + (host.empty() ? "metadata.google.internal" : host));
  if (!server) return invalid_setting("GCE_METADATA_HOST", "HOST[:PORT]");
  const net::http_question request{
      "GET", "/computeMetadata/v1/instance/service-accounts/default/token", {{"metadata-flavor", "Google"}}};
  // On GKE, the server first exchanges the pod's token.
  auto token =
      parse_access_token(fetch_credentials(http, *server, request, 5 * metadata_timeout, {}), "the metadata server");
  if (token || token.error().code == errc::closed) return token;
  return fail(errc::invalid_argument,
              "No Google credentials found: set GOOGLE_APPLICATION_CREDENTIALS, or attach a service account. " +
                  token.error().detail);
}

}  // namespace

result<s3_settings> resolve_gcs_settings(const remote_storage_config& config, const variables& environment) {
  auto location = parse_store_url(config.url);
  if (!location) return location.error();
  if (!is_made_of(location->bucket, "-._"))
    return invalid_setting("jackdaw.remote.storage.url", "a bucket name after gs://");
  auto endpoint = parse_endpoint("jackdaw.remote.storage.endpoint",
                                 config.endpoint.empty() ? "https://storage.googleapis.com" : config.endpoint);
  if (!endpoint) return endpoint.error();
  auto http = resolve_http_settings(config, environment, *endpoint);
  if (!http) return http.error();
  s3_settings settings;
  static_cast<http_settings&>(settings) = std::move(*http);
  settings.scheme = "gs";
  settings.bucket = std::move(location->bucket);
  settings.prefix = std::move(location->prefix);
  settings.endpoint = std::move(*endpoint);
  settings.region = "auto";
  settings.is_path_style = true;
  settings.page_size = config.listing_page_size;
  if (config.access_key_id.empty() && config.secret_access_key.empty()) return settings;
  auto keys = validated({config.access_key_id, config.secret_access_key, "",
                         "jackdaw.remote.storage.access.key.id and jackdaw.remote.storage.secret.access.key"});
  if (!keys) return keys.error();
  settings.fixed_credentials = std::move(*keys);
  return settings;
}

token_source gcs_token_source(const remote_storage_config& config, const variables& environment) {
  if (!config.gcs_credentials_json.empty()) {
    return [text = config.gcs_credentials_json](http_pool& http) {
      return token_from_json(http, text, "jackdaw.remote.storage.gcs.credentials.json");
    };
  }
  auto path = config.gcs_credentials_path;
  const std::string source =
      path.empty() ? "GOOGLE_APPLICATION_CREDENTIALS" : "jackdaw.remote.storage.gcs.credentials.path";
  if (path.empty()) path = variable(environment, {source});
  if (path.empty()) return token_from_metadata_server;
  // Reads the file for every renewal, so that a key can be rotated. Errors omit the path, which can be misplaced JSON.
  return [path, source](http_pool& http) {
    const auto text = disk::text_file(path);
    if (text) return token_from_json(http, *text, source);
    return parse_access_token(fail(errc::invalid_argument, "the file is missing or not readable"), source);
  };
}

}  // namespace jackdaw::store
