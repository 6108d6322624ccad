#include "errors.hpp"

#include "jackdaw/base/utf8.hpp"
#include "json_writer.hpp"

namespace jackdaw::console {
namespace {

std::string_view default_error_name(int status) {
  switch (status) {
    case 401: return "AUTHENTICATION_REQUIRED";
    case 403: return "FORBIDDEN";
    case 404: return "NOT_FOUND";
    case 405: return "METHOD_NOT_ALLOWED";
    case 409: return "CONFLICT";
    case 413: return "TOO_LARGE";
    case 429: return "TOO_MANY_REQUESTS";
    case 500: return "INTERNAL_ERROR";
    case 503: return "UNAVAILABLE";
    default: return "INVALID_REQUEST";
  }
}

int http_status_of(const admin::failure& failure) {
  using protocol::error_code;
  const auto name = name_of(failure.code);
  if (name.ends_with("_AUTHORIZATION_FAILED")) return 403;
  switch (failure.status) {
    case admin::failure_kind::usage: return 400;
    case admin::failure_kind::not_found: return 404;
    case admin::failure_kind::unreachable: return 503;
    default: break;
  }
  switch (failure.code) {
    case error_code::throttling_quota_exceeded: return 429;
    case error_code::message_too_large:
    case error_code::record_list_too_large: return 413;
    case error_code::corrupt_message:
    case error_code::offset_out_of_range:
    case error_code::unacceptable_credential: return 400;
    default: break;
  }
  if (name.ends_with("_NOT_FOUND")) return 404;
  if (is_retriable(failure.code)) return 503;
  return name.starts_with("INVALID_") ? 400 : 409;
}

}  // namespace

api_error::api_error(int http_status, std::string text, std::string_view error_name)
    : status(http_status),
      message(std::move(text)),
      name(error_name.empty() ? default_error_name(status) : error_name) {}

api_error::api_error(const admin::failure& failure)
    : api_error(http_status_of(failure), std::string(failure.reason()),
                failure.code == protocol::error_code::none ? "" : name_of(failure.code)) {}

json_type describe(tag<api_error>) {
  return object_type("Error", {field("error_code", &api_error::status, "The HTTP status"),
                               field("error", &api_error::name, "Kafka's error name, or one such as NOT_FOUND"),
                               field("message", &api_error::message)});
}

json_type describe(tag<error_field>) {
  return object_type({}, {field("field", &error_field::path, "The path of the invalid field in a rejected record")});
}

http::response to_response(const api_error& error) {
  protocol::json_printer out;
  out.begin_object();
  write_json_fields(out, type_of<api_error>(), &error);
  if (error.field_path) {
    const error_field named{*error.field_path};
    write_json_fields(out, type_of<error_field>(), &named);
  }
  out.end_object();
  http::response response{.status = error.status, .body = out.text(), .headers = error.headers};
  if (error.status == 429) response.headers.emplace_back("Retry-After", "1");
  return response;
}

std::string quoted_input(std::string_view text) {
  const auto shown = utf8_prefix(text, 100);
  return '"' + std::string(shown) + (shown.size() < text.size() ? "...\"" : "\"");
}

}  // namespace jackdaw::console
