#include "context.hpp"

#include <cstdio>

#include "client_properties.hpp"
#include "jackdaw/cli/arguments.hpp"
#include "jackdaw/cli/terminal.hpp"

namespace jackdaw::cli {

net::client& context::client() {
  if (client_) return *client_;
  net::client_options options;
  if (!config.empty()) {
    auto at = bootstrap;
    options.security = read_client_properties(config, at);
    if (!is_bootstrap_given) bootstrap = std::move(at);
  }
  auto endpoints = need(net::parse_endpoints(bootstrap));
  auto timeout_ms = need(parse_duration_ms(timeout));
  options.bootstrap = std::move(endpoints);
  options.software_version = version;
  options.request_timeout = std::chrono::milliseconds(timeout_ms);
  options.connect_timeout = std::min(options.connect_timeout, options.request_timeout);
  client_ = std::make_unique<net::client>(std::move(options));
  return *client_;
}

void context::print(std::string_view text) { std::fwrite(text.data(), 1, text.size(), stdout); }

void context::print(const protocol::json_printer& json) {
  print(json.text());
  print("\n");
}

void context::print(const table& rows) const {
  if (!is_json()) return print(rows.text(terminal_width()));
  protocol::json_printer json;
  rows.print(json);
  print(json);
}

void context::note(std::string_view text) const {
  if (!is_json()) std::fprintf(stderr, "%.*s\n", static_cast<int>(text.size()), text.data());
}

}  // namespace jackdaw::cli
