#include "context.hpp"

#include <algorithm>
#include <cstdio>
#include <thread>

#include "client_properties.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/software_name.hpp"
#include "terminal.hpp"

namespace jackdaw::cli {

namespace {

void wait_for_broker(net::client& client, std::chrono::milliseconds patience) {
  const auto until = net::client::clock::now() + patience;
  protocol::api_versions_request request;
  request.client_software_name = protocol::own_software_name;
  request.client_software_version = client.options().software_version;
  for (bool has_warned = false;; has_warned = true) {
    const auto answered = client.call<protocol::api_versions_response>(request);
    if (answered) return;
    const failure why(answered.error());
    // A refused login or certificate stays refused.
    const bool may_come = answered.error().code == errc::closed || answered.error().code == errc::timed_out;
    if (!may_come || net::client::clock::now() >= until) throw failure(why);
    if (!has_warned) std::fprintf(stderr, "waiting for a broker: %s\n", answered.error().detail.c_str());
    std::this_thread::sleep_for(retry_pause);
  }
}

}  // namespace

client_settings context::client_properties() const {
  auto all = typed_properties;
  if (!config.empty()) all.merge(read_client_properties(config));
  return all;
}

std::unique_ptr<net::client> context::make_client(std::chrono::milliseconds timeout_max) {
  const auto properties = client_properties();
  if (!is_bootstrap_given) bootstrap = setting_of(properties, "bootstrap.servers", bootstrap);
  net::client_options options;
  options.security = security_of(properties, config);
  options.bootstrap = need(net::parse_endpoints(bootstrap));
  options.client_id = client_id;
  options.software_version = version;
  options.request_timeout = std::min(timeout_max, std::chrono::milliseconds(need(parse_duration_ms(timeout))));
  options.connect_timeout = std::min(options.connect_timeout, options.request_timeout);
  return std::make_unique<net::client>(std::move(options));
}

std::unique_ptr<net::client> context::advisory_client() { return make_client(std::chrono::seconds(2)); }

net::client& context::client() {
  if (client_) return *client_;
  client_ = make_client(std::chrono::milliseconds::max());
  if (patience.count() > 0) wait_for_broker(*client_, patience);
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
  if (!is_json()) warn(text);
}

void context::warn(std::string_view text) const {
  std::fprintf(stderr, "%.*s\n", static_cast<int>(text.size()), text.data());
}

void context::report_failures(std::vector<failure> failures) {
  if (failures.empty()) return;
  // The last one sets the exit status, and scripts often ignore a name that is missing or already exists.
  std::ranges::stable_partition(failures, [](const failure& f) {
    return f.status == failure_kind::not_found || f.status == failure_kind::already_exists;
  });
  for (std::size_t i = 0; i + 1 < failures.size(); ++i) std::fprintf(stderr, "jackdaw: %s\n", failures[i].text.c_str());
  throw failure(failures.back());
}

}  // namespace jackdaw::cli
