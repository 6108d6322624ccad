// What strangers can send to an HTTP port: the requests of a connection, however its bytes are cut, and what the schema
// registry makes of those that can be read.
#include <algorithm>

#include "encoding.hpp"
#include "fuzz_input.hpp"
#include "head_check.hpp"
#include "jackdaw/registry/rest_interface.hpp"
#include "jackdaw/security/http_credentials.hpp"
#include "request_parser.hpp"

namespace {

using namespace jackdaw;
using namespace jackdaw::http;

constexpr connection_limits limits{.header_bytes_max = 2048, .body_bytes_max = 16 * 1024};
constexpr std::size_t requests_max = 16;

struct reading {
  std::vector<request> requests;
  int failure = 0;  // the status of what can't be read, and is the last
};

// As a connection does it.
class reader_of_requests {
 public:
  void take(std::string_view bytes) {
    received_.append(bytes);
    while (out_.failure == 0 && out_.requests.size() < requests_max) {
      switch (parser_->parse(received_)) {
        case request_parser::progress::needs_more: return;
        case request_parser::progress::failed: out_.failure = parser_->failure().status; return;
        case request_parser::progress::has_head: {
          head_ = check_head(std::move(parser_->head()), {.is_loopback = true});
          if (head_.answer) out_.failure = head_.answer->status;
          break;
        }
        case request_parser::progress::done: finish_request();
      }
    }
  }
  const reading& out() const { return out_; }

 private:
  void finish_request() {
    head_.asked.body = std::move(parser_->body());
    fuzz::expect(head_.asked.body.size() <= limits.body_bytes_max, "a body is larger than it may be");
    if (head_.has_packed_body) {
      gzip packer;
      auto unpacked = packer.unpack(head_.asked.body, limits.body_bytes_max);
      fuzz::expect(!unpacked || unpacked->size() <= limits.body_bytes_max, "a body unpacks to more than it may");
      head_.asked.body = unpacked ? std::move(*unpacked) : std::string();
    }
    out_.requests.push_back(std::move(head_.asked));
    parser_.emplace(limits);
  }

  std::optional<request_parser> parser_{limits};
  std::string received_;
  checked_head head_;
  reading out_;
};

reading read_in_pieces(std::string_view bytes, std::size_t size) {
  reader_of_requests reader;
  for (; !bytes.empty(); bytes.remove_prefix(std::min(size, bytes.size()))) reader.take(bytes.substr(0, size));
  return reader.out();
}

bool are_same(const request& a, const request& b) {
  return a.method == b.method && a.segments == b.segments && a.query == b.query && a.headers == b.headers &&
         a.body == b.body;
}

void ask_registry(registry::rest_interface& interface, registry::registry_table& table, const request& asked) {
  const auto decided =
      interface.answer(table, {asked.method, asked.segments, asked.query, asked.body}, timestamp_ms{1000});
  fuzz::expect(decided.answer.status >= 200 && decided.answer.status < 600, "an answer has no status");
  for (const auto& change : decided.changes) table.replay(change);
  fuzz::expect(table.take_invalid_records().empty(), "the registry decided on what doesn't fit");
}

}  // namespace

// The first byte says in which pieces the rest comes.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 2) return fuzz::rejected;
  const std::string_view stream(reinterpret_cast<const char*>(data) + 1, size - 1);
  const auto whole = read_in_pieces(stream, stream.size());
  const auto cut = read_in_pieces(stream, 1 + std::size_t{data[0]} % 64);
  fuzz::expect(
      std::equal(whole.requests.begin(), whole.requests.end(), cut.requests.begin(), cut.requests.end(), are_same),
      "requests change with the pieces that they come in");
  registry::rest_interface interface({});
  registry::registry_table table;
  for (const auto& asked : whole.requests) {
    if (const auto* given = asked.header("authorization")) security::parse_authorization(*given);
    ask_registry(interface, table, asked);
  }
  table.check();
  return whole.requests.empty() && whole.failure == 0 ? fuzz::rejected : fuzz::kept;
}
