#include "s3_service.hpp"

#include <fmt/format.h>
#include "s3_xml.hpp"
#include "signature.hpp"

namespace jackdaw::store {
namespace {

error explain_s3_error(const rest_error& failure, const net::http_answer& response, const std::string& advice,
                       std::initializer_list<std::string_view> secrets) {
  auto detail = redact(describe(failure), secrets);
  if (const auto id = response.header("x-amz-request-id"); is_made_of(id, "-")) detail += " (request ID " + id + ')';
  if (!advice.empty()) detail += ". " + advice;
  return fail(error_code_of(failure), std::move(detail));
}

}  // namespace

s3_service::s3_service(s3_settings settings, notice_function notice, token_source tokens)
    : settings_(std::move(settings)), notice_(std::move(notice)), token_source_(std::move(tokens)) {
  const auto server = bucket_address(settings_, settings_.region);
  const auto proxy = settings_.proxy.address_for(server);
  notice_(notice_level::info,
          fmt::format("Using remote store {} (endpoint={}://{}{}{})", url_of({}), server.is_secure ? "https" : "http",
                      authority_of(server), token_source_ ? "" : " region=" + settings_.region,
                      proxy ? " proxy=" + authority_of(*proxy) : ""));
}

std::string s3_service::url_of(const std::string& key) const {
  auto url = settings_.scheme + "://" + settings_.bucket + '/' + settings_.prefix + key;
  if (key.empty()) url.pop_back();
  return url;
}

std::optional<rest_error> s3_service::find_error(const net::http_answer& response) const {
  return parse_error(response);
}

result<signed_request> s3_service::prepare(const rest_call& call) {
  const signing_scope scope = *scope_.lock();
  signed_request prepared{bucket_address(settings_, scope.region), call.request, {}};
  auto& request = prepared.request;
  request.target = prepared.server.path + (call.key.empty() ? "" : '/' + uri_encode(settings_.prefix + call.key, "/"));
  if (request.target.empty()) request.target.push_back('/');
  if (!call.query.empty()) request.target += '?' + encode_query(call.query);
  request.headers.emplace_back("host", authority_of(prepared.server));
  const auto permission = is_google() ? "the operations of roles/storage.objectUser" : call.permission;
  const auto done = token_source_ ? add_token(prepared, permission) : add_signature(prepared, scope, permission);
  if (!done) return done.error();
  return prepared;
}

result<void> s3_service::add_signature(signed_request& prepared, const signing_scope& scope,
                                       std::string_view permission) {
  const auto now = [offset = scope.clock_offset] { return host_time() + offset; };
  const auto current = credentials_.get(now());
  if (!current) return current.error();
  sign(prepared.request, *current, "s3", scope.region, now());
  prepared.classify = [this, scope, permission, now, keys = *current](const rest_error& failure,
                                                                      const net::http_answer& response) {
    auto cause = explain_s3_error(failure, response, advice_for(failure, permission, keys.source),
                                  {keys.session_token, keys.secret_access_key, keys.access_key_id});
    const bool is_corrected =
        cause.code == errc::invalid_argument && (correct_region(scope, failure) || correct_clock(scope, response) ||
                                                 (rejects_credentials(failure) && credentials_.replace(keys, now())));
    return failed_attempt{std::move(cause), is_corrected};
  };
  return {};
}

result<void> s3_service::add_token(signed_request& prepared, std::string_view permission) {
  const auto current = tokens_.get(host_time());
  if (!current) return current.error();
  prepared.request.headers.emplace_back("authorization", "Bearer " + current->value);
  prepared.classify = [this, permission, token = *current](const rest_error& failure,
                                                           const net::http_answer& response) {
    return failed_attempt{
        explain_s3_error(failure, response, advice_for(failure, permission, token.source), {token.value}),
        rejects_credentials(failure) && tokens_.replace(token, host_time())};
  };
  return {};
}

// A Location header is never followed, so records and tokens go only to the configured endpoint or to Amazon S3.
bool s3_service::correct_region(const signing_scope& used, const rest_error& failure) {
  if (failure.status > 400 || failure.region == used.region || !is_valid_region(failure.region)) return false;
  if (failure.status != 400 && settings_.endpoint) return false;  // the bucket is on another host
  const auto previous = std::exchange(scope_.lock()->region, failure.region);
  if (previous != failure.region)
    notice_(
        notice_level::warning,
        fmt::format("S3 bucket is in another region: using {0} instead of {1}. Set jackdaw.remote.storage.region={0}",
                    failure.region, previous));
  return true;
}

// Servers use different error codes for a wrong clock, so the Date header decides.
bool s3_service::correct_clock(const signing_scope& used, const net::http_answer& response) {
  constexpr auto tolerance = std::chrono::minutes(4);
  const auto server_time = parse_http_date(response.header("date"));
  if (!server_time) return false;
  const auto difference = *server_time - host_time();
  if (std::chrono::abs(difference - used.clock_offset) < tolerance) return false;
  scope_.lock()->clock_offset = difference;
  if (std::chrono::abs(difference) >= tolerance && !has_reported_clock_.test_and_set())
    notice_(notice_level::warning, fmt::format("Clock differs from the S3 server's by {} s: signing requests with the "
                                               "server's time. Synchronize both clocks",
                                               std::chrono::abs(difference).count()));
  return true;
}

}  // namespace jackdaw::store
