#include "answer_text.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <boost/beast/http/status.hpp>

#include "jackdaw/base/assert.hpp"
#include "text.hpp"

namespace jackdaw::http {
namespace {

constexpr std::size_t worth_packing_bytes = 1024;

// Weak, because the same tag stands for the packed and the unpacked body. 16 bytes of SHA-256: no two bodies share one.
std::string tag_of(std::string_view body) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  const int done = EVP_Digest(body.data(), body.size(), digest.data(), nullptr, EVP_sha256(), nullptr);
  JD_ASSERT(done == 1, body.size());
  std::string tag = "\"";
  for (std::size_t i = 0; i < 16; ++i) tag += fmt::format("{:02x}", digest[i]);
  return tag + '"';
}

// The tag has quotes around it and only digits inside, so it isn't found in a part of another one.
bool knows_it(const std::string& if_none_match, const std::string& tag) {
  return if_none_match == "*" || if_none_match.find(tag) != std::string::npos;
}

void add_header(std::string& head, std::string_view name, std::string_view value) {
  head.append(name).append(": ");
  // A line's end in a value would begin a header of the value's own making.
  std::replace_copy_if(
      value.begin(), value.end(), std::back_inserter(head), [](char c) { return c == '\r' || c == '\n' || c == '\0'; },
      ' ');
  head += "\r\n";
}

void compare_tags(response& answer, const answer_terms& terms) {
  const auto tag = tag_of(answer.body);
  answer.headers.emplace_back("ETag", "W/" + tag);
  if (!knows_it(terms.if_none_match, tag)) return;
  answer.status = 304;
  answer.body.clear();
}

bool is_worth_packing(const response& answer) {
  return answer.body.size() > worth_packing_bytes &&
         std::none_of(answer.headers.begin(), answer.headers.end(),
                      [](const auto& h) { return equal_ignoring_case(h.first, "content-encoding"); });
}

bool has_no_body(int status) noexcept { return status == 204 || status == 304; }

}  // namespace

std::string date_text(std::chrono::system_clock::time_point at) {
  return fmt::format("{:%a, %d %b %Y %T} GMT", fmt::gmtime(std::chrono::system_clock::to_time_t(at)));
}

answer_text write_answer(response answer, const answer_terms& terms, bool stays_open,
                         std::chrono::system_clock::time_point now, gzip& packer) {
  const bool can_be_packed = is_worth_packing(answer);
  if (can_be_packed) answer.headers.emplace_back("Vary", "Accept-Encoding");
  if (answer.has_etag && terms.is_get && answer.status == 200) compare_tags(answer, terms);
  if (can_be_packed && terms.takes_gzip && !has_no_body(answer.status)) {
    answer.body = packer.pack(answer.body);
    answer.headers.emplace_back("Content-Encoding", "gzip");
  }
  answer_text out;
  const auto reason = boost::beast::http::obsolete_reason(static_cast<boost::beast::http::status>(answer.status));
  out.head = fmt::format("HTTP/1.1 {} {}\r\n", answer.status, std::string_view(reason.data(), reason.size()));
  add_header(out.head, "Date", date_text(now));
  if (!has_no_body(answer.status)) {
    if (!answer.content_type.empty()) add_header(out.head, "Content-Type", answer.content_type);
    add_header(out.head, "Content-Length", std::to_string(answer.body.size()));
  }
  for (const auto& [name, value] : answer.headers) add_header(out.head, name, value);
  if (!stays_open) add_header(out.head, "Connection", "close");
  if (stays_open && terms.is_http_1_0) add_header(out.head, "Connection", "keep-alive");
  out.head += "\r\n";
  if (!terms.leaves_out_body && !has_no_body(answer.status)) out.body = std::move(answer.body);
  return out;
}

void compress(response& answer) {
  if (!is_worth_packing(answer)) return;
  answer.body = gzip().pack(answer.body);
  answer.headers.insert(answer.headers.end(), {{"Vary", "Accept-Encoding"}, {"Content-Encoding", "gzip"}});
}

}  // namespace jackdaw::http
