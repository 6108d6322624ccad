// What HTTP handlers get and give; nothing here knows the library below.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/base/unique_function.hpp"

namespace jackdaw::http {

using header_list = std::vector<std::pair<std::string, std::string>>;

struct request {
  std::string method;                 // "GET"; HEAD comes as GET, its answer's body is left out
  std::string path;                   // decoded, without the query: "/subjects/a b/versions"
  std::vector<std::string> segments;  // of the path, each decoded by itself: a name may hold a slash; none for "/"
  std::vector<std::pair<std::string, std::string>> query;
  header_list headers;  // names in lower case
  std::string body;     // unpacked
  std::string listener;
  std::string peer_address;         // "127.0.0.1:4711"
  std::string certificate_subject;  // as broker::connection_info has it
  // The listeners in listener_options::truststores that trust the certificate at the time of this request.
  std::vector<std::string> certificate_trusted_by = {};
  // The value of the first header of that name; null if there is none.
  const std::string* header(std::string_view name) const noexcept;
};

// Whether the request's client takes an answer packed by gzip: for handlers that pack it before the server would.
bool takes_gzip(const request& asked) noexcept;

// All Cookie headers, joined.
std::string cookies_of(const request& asked);
// The value of the first cookie with this name; empty if there is none.
std::string_view find_cookie(std::string_view cookies, std::string_view name) noexcept;

struct response {
  int status = 200;
  std::string content_type = "application/json";
  std::string body = {};     // packed on its way where that pays and the client takes it
  header_list headers = {};  // besides those that every answer has: Date, Content-Length, Connection
  // Of an answer to GET: it gets an ETag, and whoever has this very body already is told so (304) instead of sent it.
  bool has_etag = false;
  // The answer leaves no sooner than so long after its request was complete: whoever guesses waits for each try, and
  // the time that it took tells him nothing.
  duration held_for = {};
  std::string error_message = {};    // set by error_response, for listeners that have another error format
  std::shared_ptr<void> lease = {};  // released once the response has been sent or dropped
};

// Compresses the body with gzip if it is large enough, so that the server's thread does not have to.
void compress(response& answer);
// For trusted data only: it must be valid, and its size is not limited.
std::string gunzip(std::string_view compressed);

// {"error_code":404,"message":"..."}: how the server tells what is wrong, and handlers, too.
response error_response(int status, std::string_view message);

// Called once, on any thread. Dropped without a call, it answers 500; after the server's end it does nothing.
using responder = unique_function<void(response)>;
// Called on the server's thread, which it must not block.
using handler = std::function<void(request, responder)>;

}  // namespace jackdaw::http
