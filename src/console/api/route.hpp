// The route table of /api/v1. A handler's signature defines its parameters, request body and response:
//
//   page<topic_row> list_topics(api_call& call, const topic_filter& parameters);
//   nothing add_partitions(api_call& call, const topic_path& parameters, const partition_count& body);
//
//   routes.get("/topics", {"listTopics", "List topics"}, list_topics);
//   routes.change("POST", "/topics/{topic}/partitions", {"addPartitions", "Add partitions"}, add_partitions);
//
// Parameters that the path does not name come from the query string. A response is a described struct or a `download`.
#pragma once

#include "errors.hpp"
#include "jackdaw/admin/requests.hpp"
#include "json_reader.hpp"
#include "paging.hpp"

namespace jackdaw::console {

// One request of an authenticated caller.
struct api_call {
  net::client& client;  // sends requests with the caller's principal
  // Charges the console's memory budget until the call ends, or throws api_error 429.
  std::function<void(std::size_t bytes)> reserve;
  std::string principal = {};            // "User:alice"
  std::string address = {};              // the caller's IP address
  std::vector<std::string> groups = {};  // the caller's, sorted
  bool is_read_only = false;
  std::size_t memory_limit = 0;         // the most that one call can reserve when the console is otherwise idle
  std::size_t* sent_changes = nullptr;  // by `client`; a route resets it if it knows that none was applied
  list_query list = {};
  admin::omissions omitted = {};  // marks the response as partial
};

// No parameters, or a response without fields of its own.
struct nothing {};
json_type describe(tag<nothing>);

// Sent as an attachment, so that a browser never renders it.
struct download {
  std::string file_name;
  std::string bytes;
};

// Every JSON response has these fields in addition to its own.
json_type describe(tag<api_call>);

http::response json_response(api_call& call, const json_type& type, const void* value);
http::response download_response(download file);

enum class route_effect { read, change };

struct route_doc {
  std::string_view id;  // the operationId
  std::string_view summary;
  std::string_view description = {};
};

struct route {
  std::string_view method;
  std::string_view path;  // below /api/v1
  route_effect effect = route_effect::read;
  route_doc doc;
  const json_type* parameters = nullptr;
  const json_type* body = nullptr;      // null: none
  const json_type* response = nullptr;  // null: a download
  const json_type* row = nullptr;       // set for lists: `call.list` applies to this type
  int status = 200;
  bool is_public = false;      // needs no authentication
  bool reads_records = false;  // has its own share of threads and memory
  // Empty if the service handles the route itself.
  std::function<http::response(api_call&, const http::header_list& parameters, std::string_view body)> run = {};
};

struct route_match {
  const route* found = nullptr;
  http::header_list parameters;  // from the path and the query string
};

class route_table {
 public:
  // These return the new route, which is valid until the next one is added.
  template <class Handler>
  route& get(std::string_view path, route_doc doc, Handler handler) {
    return add({"GET", path, route_effect::read, doc}, handler);
  }
  // A POST that changes nothing, such as a search or a preview.
  template <class Handler>
  route& query(std::string_view path, route_doc doc, Handler handler) {
    return add({"POST", path, route_effect::read, doc}, handler);
  }
  // Rejected in read-only mode.
  template <class Handler>
  route& change(std::string_view method, std::string_view path, route_doc doc, Handler handler) {
    return add({method, path, route_effect::change, doc}, handler);
  }
  route& add(route entry) { return routes_.emplace_back(std::move(entry)); }

  const std::vector<route>& all() const noexcept { return routes_; }
  // The first matching route. Throws api_error 404 or 405.
  route_match find(const http::request& request) const;

 private:
  template <class T>
  static T parse_body(std::string_view text) {
    T body{};
    read_json(text, type_of<T>(), &body);
    return body;
  }

  template <class Response, class Parameters, class... Body>
  static http::response invoke(erased_function handler, api_call& call, const http::header_list& given,
                               [[maybe_unused]] std::string_view body) {
    Parameters parameters{};
    read_parameters(given, type_of<Parameters>(), &parameters);
    const auto typed = reinterpret_cast<Response (*)(api_call&, const Parameters&, const Body&...)>(handler);
    auto response = typed(call, parameters, parse_body<Body>(body)...);
    if constexpr (std::is_same_v<Response, download>) {
      return download_response(std::move(response));
    } else {
      return json_response(call, type_of<Response>(), &response);
    }
  }

  template <class Response, class Parameters, class... Body>
  route& add(route entry, Response (*handler)(api_call&, const Parameters&, const Body&...)) {
    entry.parameters = &type_of<Parameters>();
    ((entry.body = &type_of<Body>()), ...);
    if constexpr (!std::is_same_v<Response, download>) entry.response = &type_of<Response>();
    if constexpr (requires { typename Response::row; }) entry.row = &type_of<typename Response::row>();
    return add(std::move(entry), reinterpret_cast<erased_function>(handler), invoke<Response, Parameters, Body...>);
  }

  using invoker = http::response (*)(erased_function, api_call&, const http::header_list&, std::string_view);
  route& add(route entry, erased_function handler, invoker invoke_handler);

  std::vector<route> routes_;
};

// Enforces read-only mode, reserves memory for the parsed body and for a read's response, and runs the handler. Every
// exception becomes an error response.
http::response execute(const route_match& match, std::string_view body, api_call& call);

}  // namespace jackdaw::console
