#include "azure_service.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>
#include <pugixml.hpp>
#include "jackdaw/base/base64.hpp"

namespace jackdaw::store {
namespace {

// The Shared Key scheme. `request.target` is still only the path.
std::string shared_key_authorization(const azure_settings& settings, const net::http_question& request,
                                     const query_parameters& query) {
  std::map<std::string, std::string> headers(request.headers.begin(), request.headers.end());
  if (request.source_bytes != 0) headers["content-length"] = std::to_string(request.source_bytes);
  auto text = request.method + '\n';
  for (const char* name : {"content-encoding", "content-language", "content-length", "content-md5", "content-type",
                           "date", "if-modified-since", "if-match", "if-none-match", "if-unmodified-since", "range"})
    text += headers[name] + '\n';
  for (const auto& [name, value] : headers) {
    if (name.starts_with("x-ms-")) text += fmt::format("{}:{}\n", name, value);
  }
  text += '/' + settings.account + request.target;
  for (const auto& [name, value] : query) text += fmt::format("\n{}:{}", name, value);
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  HMAC(EVP_sha256(), settings.shared_key.data(), static_cast<int>(settings.shared_key.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(),
       reinterpret_cast<unsigned char*>(digest.data()), nullptr);
  return fmt::format("SharedKey {}:{}", settings.account, to_base64(digest));
}

errc azure_error_code(const rest_error& failure) {
  // A 404 alone can come from a proxy, or mean that the container is missing.
  if (failure.code == "BlobNotFound") return errc::not_found;
  return failure.code == "Md5Mismatch" ? errc::io : error_code_of_status(failure.status);
}

std::string azure_advice(const rest_error& failure, std::string_view permission, std::string_view source) {
  if (failure.status == 401 || failure.code == "AuthenticationFailed")
    return fmt::format(". Check the credentials from {}, their expiry, and this host's clock", source);
  if (failure.status == 403)
    return fmt::format(
        ". Check that the credentials from {} have the {} permission, and that the account's firewall "
        "allows this host",
        source, permission);
  if (failure.code == "ContainerNotFound") return ". Create the container, or correct jackdaw.remote.storage.url";
  if (failure.code == "BlobArchived") return ". Rehydrate the blob, and remove the lifecycle rule that archived it";
  if (failure.code.empty() && failure.status < 500) return ". Check that the endpoint is that of the Blob service";
  return {};
}

}  // namespace

azure_service::azure_service(azure_settings settings, notice_function notice)
    : settings_(std::move(settings)), notice_(std::move(notice)) {
  const auto& server = settings_.endpoint;
  const auto proxy = settings_.proxy.address_for(server);
  notice_(notice_level::info,
          fmt::format("Using remote store {} (endpoint={}://{}{}{})", url_of({}), server.is_secure ? "https" : "http",
                      authority_of(server), server.path, proxy ? " proxy=" + authority_of(*proxy) : ""));
  if (!settings_.source.empty()) notice_(notice_level::info, "Using Azure credentials from " + settings_.source);
}

std::string azure_service::url_of(const std::string& key) const {
  auto url = "azblob://" + settings_.container + '/' + settings_.prefix + key;
  if (key.empty()) url.pop_back();
  return url;
}

result<signed_request> azure_service::prepare(const rest_call& call) {
  auto request = call.request;
  const auto resource = call.query.find("restype");
  request.target = settings_.endpoint.path + '/';
  if (resource == call.query.end() || resource->second != "service") request.target += settings_.container;
  if (!call.key.empty()) request.target += '/' + uri_encode(settings_.prefix + call.key, "/");
  request.headers.emplace_back(
      "x-ms-date", fmt::format("{:%a, %d %b %Y %T} GMT", fmt::gmtime(host_time().time_since_epoch().count())));
  request.headers.emplace_back("x-ms-version", "2021-08-06");
  auto query = encode_query(call.query);
  std::optional<access_token> token;
  if (!settings_.shared_key.empty()) {
    auto authorization = shared_key_authorization(settings_, request, call.query);
    request.headers.emplace_back("authorization", std::move(authorization));
  } else if (!settings_.sas_token.empty()) {
    query += (query.empty() ? "" : "&") + settings_.sas_token;
  } else {
    auto current = tokens_.get(host_time());
    if (!current) return current.error();
    request.headers.emplace_back("authorization", "Bearer " + current->value);
    token = std::move(*current);
  }
  if (!query.empty()) request.target += '?' + query;
  auto classify = [this, token, permission = call.permission](const rest_error& failure, const net::http_answer&) {
    const bool is_rejected = failure.status == 401 || failure.code == "AuthenticationFailed";
    const auto advice = azure_advice(failure, permission, token ? token->source : settings_.source);
    return failed_attempt{fail(azure_error_code(failure), describe(failure) + advice),
                          token && is_rejected && tokens_.replace(*token, host_time())};
  };
  return signed_request{settings_.endpoint, std::move(request), std::move(classify)};
}

// Omits the server's message, which can quote a SAS token in any encoding. The code identifies the cause.
std::optional<rest_error> azure_service::find_error(const net::http_answer& response) const {
  if (response.status / 100 == 2) return std::nullopt;
  auto code = response.header("x-ms-error-code");
  if (pugi::xml_document document; code.empty() && document.load_buffer(response.body.data(), response.body.size()))
    code = document.child("Error").child_value("Code");
  constexpr std::size_t code_length_max = 80;
  return rest_error{response.status, code.size() <= code_length_max && is_made_of(code, "") ? code : ""};
}

}  // namespace jackdaw::store
