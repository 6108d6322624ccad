#include "head_check.hpp"

#include <algorithm>

#include "encoding.hpp"
#include "target.hpp"
#include "text.hpp"

namespace jackdaw::http {
namespace {

// Two Host headers would let whoever looked at the request before see another host than this server does.
std::optional<response> refuse_host(const request_head& head) {
  const auto hosts =
      std::count_if(head.headers.begin(), head.headers.end(), [](const auto& h) { return h.first == "host"; });
  if (hosts == 1 || (hosts == 0 && head.version == 10)) return std::nullopt;
  return error_response(400, "Expected exactly one Host header, but found " + std::to_string(hosts));
}

std::optional<response> refuse_form(const request& asked, checked_head& out) {
  // "gzip, chunked" would have to be unpacked on the way, and without "chunked" nobody knows where the body ends.
  const auto* transfer = asked.header("transfer-encoding");
  if (transfer != nullptr && !equal_ignoring_case(*transfer, "chunked"))
    return error_response(501, "Unsupported Transfer-Encoding: expected chunked, but found " + *transfer);
  if (const auto* encoding = asked.header("content-encoding")) {
    out.has_packed_body = is_gzip(*encoding);
    if (!out.has_packed_body && !equal_ignoring_case(*encoding, "identity"))
      return error_response(415, "Unsupported Content-Encoding: expected gzip or identity, but found " + *encoding);
  }
  if (const auto* expected = asked.header("expect")) {
    out.awaits_continue = equal_ignoring_case(*expected, "100-continue");
    if (!out.awaits_continue)
      return error_response(417, "Unsupported Expect header: expected 100-continue, but found " + *expected);
  }
  return std::nullopt;
}

answer_terms read_terms(const request& asked, int version) {
  answer_terms terms;
  terms.leaves_out_body = asked.method == "HEAD";
  terms.is_get = terms.leaves_out_body || asked.method == "GET";
  terms.is_http_1_0 = version == 10;
  if (const auto* accepted = asked.header("accept-encoding")) terms.takes_gzip = accepts_gzip(*accepted);
  if (const auto* known = asked.header("if-none-match")) terms.if_none_match = *known;
  return terms;
}

}  // namespace

checked_head check_head(request_head head, const browser_rules& rules) {
  checked_head out;
  out.answer = refuse_host(head);
  auto to = parse_target(head.target);
  if (!to && !out.answer) out.answer = error_response(400, "Invalid request target: " + head.target);
  auto& asked = out.asked;
  asked.method = std::move(head.method);
  asked.headers = std::move(head.headers);
  out.terms = read_terms(asked, head.version);
  if (out.answer) return out;
  if (asked.method == "HEAD") asked.method = "GET";
  asked.path = std::move(to->path);
  asked.segments = std::move(to->segments);
  asked.query = std::move(to->query);
  const auto* named = asked.header("host");
  out.answer = refuse_origin(rules, !to->host.empty() || named == nullptr ? to->host : *named, asked);
  if (!out.answer) out.answer = refuse_form(asked, out);
  return out;
}

}  // namespace jackdaw::http
