#include "s3_client.hpp"

#include <fmt/format.h>
#include "jackdaw/base/random.hpp"
#include "s3_xml.hpp"

namespace jackdaw::store {
namespace {

wall_time host_time() { return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()); }

}  // namespace

s3_client::s3_client(s3_settings settings, notice_function notice)
    : settings_(std::move(settings)), notice_(std::move(notice)) {
  const auto server = bucket_address(settings_, settings_.region);
  const auto proxy = proxy_for(settings_, server);
  notice_(notice_level::info, fmt::format("Using remote store {} (endpoint={}://{} region={}{})", url_of({}),
                                          server.is_secure ? "https" : "http", authority_of(server), settings_.region,
                                          proxy ? " proxy=" + authority_of(*proxy) : ""));
}

std::string s3_client::url_of(const std::string& key) const {
  auto url = "s3://" + settings_.bucket + '/' + settings_.prefix + key;
  if (key.empty()) url.pop_back();
  return url;
}

result<void> s3_client::execute(s3_call& call) {
  using clock = std::chrono::steady_clock;
  constexpr std::uint64_t progress_bytes = 1024 * 1024;
  int corrections_left = 3;  // the region, the clock and the credentials
  int failures = 0;
  auto start = clock::now();
  random_source jitter(static_cast<std::uint64_t>(start.time_since_epoch().count()));
  for (;;) {
    const auto received_before = call.received_bytes;
    const auto failed = attempt(call);
    if (!failed) return {};
    if (call.aborted) return *call.aborted;
    if (cancellation().is_cancelled()) return shut_down_error();
    if (failed->is_corrected && corrections_left-- > 0) continue;
    if (call.received_bytes - received_before >= progress_bytes) {
      failures = 0;
      start = clock::now();
    }
    const auto& [code, detail] = failed->cause;
    const auto backoff = retry_backoff(code, ++failures, settings_.timeout - (clock::now() - start), jitter.next());
    if (!backoff) return fail(code, fmt::format("S3 {} failed for {}: {}", call.operation, url_of(call.key), detail));
    cancellation().sleep_for(*backoff);
  }
}

std::optional<s3_client::failed_attempt> s3_client::attempt(s3_call& call) {
  const signing_scope scope = *scope_.lock();
  const auto now = [&] { return host_time() + scope.clock_offset; };
  const auto keys = credentials_.get(now());
  if (!keys) return failed_attempt{keys.error()};
  const auto server = bucket_address(settings_, scope.region);
  auto request = call.request;
  request.target = server.path + (call.key.empty() ? "" : '/' + uri_encode(settings_.prefix + call.key, "/"));
  if (request.target.empty()) request.target.push_back('/');
  if (!call.query.empty()) request.target += '?' + encode_query(call.query);
  request.headers.emplace_back("host", authority_of(server));
  sign(request, *keys, scope.region, now());

  const auto response = http_.send(server, request, settings_.timeout);
  if (!response) return failed_attempt{response.error()};
  call.status = response->status;
  auto failure = parse_error(*response);
  if (!failure && call.verify) failure = call.verify(*response);
  if (!failure) return std::nullopt;

  auto detail = redact(describe(*failure), {keys->session_token, keys->secret_access_key, keys->access_key_id});
  if (const auto id = response->header("x-amz-request-id"); is_made_of(id, "-")) detail += " (request ID " + id + ')';
  if (const auto advice = advice_for(*failure, call.permission, keys->source); !advice.empty()) detail += ". " + advice;
  const auto code = error_code_of(*failure);
  const bool is_corrected =
      code == errc::invalid_argument && (correct_region(scope, *failure) || correct_clock(scope, *response) ||
                                         (rejects_credentials(*failure) && credentials_.replace(*keys, now())));
  return failed_attempt{fail(code, std::move(detail)), is_corrected};
}

// A Location header is never followed, so records and tokens go only to the configured endpoint or to Amazon S3.
bool s3_client::correct_region(const signing_scope& used, const s3_error& failure) {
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
bool s3_client::correct_clock(const signing_scope& used, const net::http_answer& response) {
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
