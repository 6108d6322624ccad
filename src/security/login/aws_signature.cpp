#include "jackdaw/security/aws_signature.hpp"

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <chrono>
#include <utility>
#include <vector>

#include "digests.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/base/uri.hpp"

namespace jackdaw::security {
namespace {

constexpr auto aws_hash = metadata::scram_mechanism::sha_256;

std::string aws_hex(std::string_view bytes) { return boost::algorithm::hex_lower(std::string(bytes)); }

using aws_parameters = std::vector<std::pair<std::string, std::string>>;

std::string aws_query(const aws_parameters& parameters) {
  std::string query;
  for (const auto& [name, value] : parameters) query += (query.empty() ? "" : "&") + name + '=' + uri_encode(value);
  return query;
}

// The query of a presigned GET request to `host`. The signed parameters must be sorted by name.
aws_parameters presigned_msk_connect(const msk_identity& identity, std::string_view host, timestamp_ms now) {
  const auto date = aws_date(now);
  const auto scope = aws_scope(date, identity.region, "kafka-cluster");
  aws_parameters query{{"Action", "kafka-cluster:Connect"},
                       {"X-Amz-Algorithm", "AWS4-HMAC-SHA256"},
                       {"X-Amz-Credential", std::string(identity.access_key_id) + '/' + scope},
                       {"X-Amz-Date", date},
                       {"X-Amz-Expires", "900"}};
  if (!identity.session_token.empty()) query.emplace_back("X-Amz-Security-Token", identity.session_token);
  query.emplace_back("X-Amz-SignedHeaders", "host");
  const auto canonical = "GET\n/\n" + aws_query(query) + "\nhost:" + std::string(host) + "\n\nhost\n" + sha256_hex("");
  query.emplace_back("X-Amz-Signature", aws_signature(identity.secret_access_key, date, scope, canonical));
  return query;
}

}  // namespace

std::string sha256_hex(std::string_view text) { return aws_hex(hash_of(aws_hash, text)); }

std::string aws_date(timestamp_ms time) {
  const std::chrono::sys_seconds at{std::chrono::seconds(time.value / 1000)};
  const auto midnight = std::chrono::floor<std::chrono::days>(at);
  const std::chrono::year_month_day date(midnight);
  const auto seconds = (at - midnight).count();
  const auto two_digits = [](std::int64_t number) { return std::to_string(100 + number).substr(1); };
  return std::to_string(static_cast<int>(date.year())) + two_digits(static_cast<unsigned>(date.month())) +
         two_digits(static_cast<unsigned>(date.day())) + 'T' + two_digits(seconds / 3600) +
         two_digits(seconds / 60 % 60) + two_digits(seconds % 60) + 'Z';
}

std::string aws_scope(std::string_view date, std::string_view region, std::string_view service) {
  return std::string(date.substr(0, 8)) + '/' + std::string(region) + '/' + std::string(service) + "/aws4_request";
}

std::string aws_signature(std::string_view secret_access_key, std::string_view date, std::string_view scope,
                          std::string_view canonical_request) {
  auto key = "AWS4" + std::string(secret_access_key);
  for (const auto& part : split(scope, '/')) key = hmac_of(aws_hash, key, part);
  const auto text =
      "AWS4-HMAC-SHA256\n" + std::string(date) + '\n' + std::string(scope) + '\n' + sha256_hex(canonical_request);
  return aws_hex(hmac_of(aws_hash, key, text));
}

std::string msk_iam_payload(const msk_identity& identity, std::string_view host, timestamp_ms now) {
  auto json = R"({"version":"2020_10_22","user-agent":"jackdaw-link","host":")" + std::string(host) + '"';
  for (const auto& [name, value] : presigned_msk_connect(identity, host, now))
    json += ",\"" + to_lower(name) + "\":\"" + value + '"';
  return json + '}';
}

std::string msk_iam_token(const msk_identity& identity, timestamp_ms now) {
  // The URL is only signed. Nothing connects to this host.
  const auto host = "kafka." + std::string(identity.region) + ".amazonaws.com";
  return to_base64url("https://" + host + "/?" + aws_query(presigned_msk_connect(identity, host, now)) +
                      "&User-Agent=jackdaw-link");
}

}  // namespace jackdaw::security
