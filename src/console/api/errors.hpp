// The API's only error format: {"error_code": 404, "error": "UNKNOWN_TOPIC_OR_PARTITION", "message": "..."}.
#pragma once

#include <string>

#include "jackdaw/admin/failure.hpp"
#include "jackdaw/http/message.hpp"
#include "json_type.hpp"

namespace jackdaw::console {

// Handlers throw this or an admin::failure.
struct api_error : std::exception {
  int status;
  std::string message;
  std::string name;
  http::header_list headers;
  std::optional<std::string> field_path;  // in a record that was rejected; sent as "field" only if it is set

  // The default `error_name` describes the status, such as NOT_FOUND.
  api_error(int http_status, std::string text, std::string_view error_name = {});
  explicit api_error(const admin::failure& failure);

  const char* what() const noexcept override { return message.c_str(); }
};
json_type describe(tag<api_error>);

// The member of an error response that is present only if api_error::field_path is set.
struct error_field {
  std::string path;
};
json_type describe(tag<error_field>);

http::response to_response(const api_error& error);

// A user's input in quotes, truncated for a message.
std::string quoted_input(std::string_view text);

}  // namespace jackdaw::console
