// A client of Confluent's schema registry REST API, over HTTP or inside a node. schemas.hpp has the typed operations.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/admin/failure.hpp"

namespace jackdaw::net {
class client;
}

namespace jackdaw::admin {

struct registry_question {
  std::string method = "GET";
  std::vector<std::string> path;  // its parts: "subjects", "orders-value"
  std::vector<std::pair<std::string, std::string>> query = {};
  boost::json::value body = nullptr;  // null: there is none
};

struct registry_answer {
  int status = 200;             // of HTTP
  std::int32_t error_code = 0;  // 0: it did what it was asked for
  std::string message{};
  boost::json::value body{};

  bool is_refusal() const noexcept { return error_code != 0; }
};

// error_code of what isn't there, as far as somebody looks at it.
inline constexpr std::int32_t subject_is_unknown = 40401;

class registry_transport {
 public:
  struct response {
    int status = 0;
    std::string body;
  };

  virtual ~registry_transport() = default;
  // Throws a failure if no registry responds.
  virtual response send(const registry_question& request) = 0;
  // Identifies the registry in messages. Contains no credentials.
  virtual std::string url() const = 0;
};

class registry_client {
 public:
  explicit registry_client(std::unique_ptr<registry_transport> transport) : transport_(std::move(transport)) {}

  // Fails only where no registry answers.
  registry_answer ask(const registry_question& question);
  // A refusal is a failure, too, which says what to do.
  boost::json::value get(const registry_question& question);

  std::string url() const { return transport_->url(); }

 private:
  std::shared_ptr<registry_transport> transport_;  // copies of a client share it
};

// The built-in registry, with the permissions of the client's caller; it needs no registry listener. A client
// outside a node can only list subjects. Sends nothing until it is used. `client` must outlive the result.
registry_client cluster_registry(net::client& client);

// What a registry refused, with what to do about it.
failure refused(const registry_answer& answer);

// Members of the objects that it answers with; empty or 0 where there is none of that type.
std::string text_at(const boost::json::value& object, std::string_view name);
std::int32_t number_at(const boost::json::value& object, std::string_view name);
// Empty if `value` is not an array.
const boost::json::array& elements_of(const boost::json::value& value);

}  // namespace jackdaw::admin
