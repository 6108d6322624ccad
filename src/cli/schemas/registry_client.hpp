// A schema registry, asked by Confluent's REST interface.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/net/http_client.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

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

class registry_client {
 public:
  // The servers are of one registry: one that doesn't answer is passed over.
  registry_client(std::vector<net::web_address> servers, net::http_client_options options);

  // Fails only where no registry answers.
  registry_answer ask(const registry_question& question);
  // A refusal is a failure, too, which says what to do.
  boost::json::value get(const registry_question& question);

  // Its URL, without the login.
  std::string url() const;

 private:
  registry_answer read(const net::http_answer& answer) const;
  failure unreachable(const error& why) const;

  std::vector<net::http_client> servers_;
  std::size_t current_ = 0;
};

// By --registry, JACKDAW_REGISTRY or --config; else the one beside the brokers.
registry_client connect_registry(const context& ctx);
// Another one: by `urls`, with commas between them, and the client properties of its own in `config`, if that isn't
// empty.
registry_client connect_registry(const context& ctx, const std::string& urls, const std::string& config);

// What a registry refused, with what to do about it.
failure refused(const registry_answer& answer);

// Members of the objects that it answers with; empty or 0 where there is none of that type.
std::string text_at(const boost::json::value& object, std::string_view name);
std::int32_t number_at(const boost::json::value& object, std::string_view name);

}  // namespace jackdaw::cli
