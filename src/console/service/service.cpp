// A request moves from the console's HTTP thread (guards, assets, routing) to the authenticator, and then to a worker.
#include "jackdaw/console/service.hpp"

#include <fmt/format.h>
#include <atomic>

#include "browser_policy.hpp"
#include "call_budget.hpp"
#include "jackdaw/audit/sink.hpp"
#include "jackdaw/broker/http_audit.hpp"
#include "jackdaw/broker/node.hpp"
#include "jackdaw/net/log.hpp"
#include "jackdaw/net/outlets.hpp"
#include "node_transport.hpp"
#include "request_workers.hpp"
#include "route_audit.hpp"
#include "routes/routes.hpp"
#include "session_routes.hpp"

namespace jackdaw::console {
namespace {

constexpr duration api_call_timeout = std::chrono::seconds(10);

// Bodies arrive before their senders are authenticated, so they have a fixed part of the budget.
std::size_t request_body_budget(const broker_config& config) noexcept {
  return static_cast<std::size_t>(config.memory_console_bytes) / 8;
}

std::size_t handler_budget(const broker_config& config) noexcept {
  return static_cast<std::size_t>(config.memory_console_bytes) - request_body_budget(config);
}

std::string caller_host(const broker::outside_caller& caller) {
  auto host = caller.address.substr(0, caller.address.rfind(':'));
  std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
  return host;
}

// The unit of fairness for threads and memory. Searches and tails count separately from their user's other requests.
std::string budget_owner(const identity& user, const route& entry) {
  return (entry.reads_records ? "records " : "other ") +
         (user.method ? caller_principal(user.caller) : caller_host(user.caller));
}

// Tabs share the session cookie, so a page sends the principal that it displays, in hex.
bool expects_other_principal(const http::request& request, const broker::outside_caller& caller) {
  const auto* expected = request.header("jackdaw-principal");
  if (expected == nullptr) return false;
  std::string actual;
  for (const char c : caller_principal(caller)) actual += fmt::format("{:02x}", static_cast<unsigned char>(c));
  return *expected != actual;
}

api_error principal_mismatch() {
  return {409, "The session now belongs to another user. Reload the page", "PRINCIPAL_MISMATCH"};
}

api_error node_not_serving() { return {503, "This node is starting or shutting down. Retry, or use another node"}; }
api_error workers_busy() { return {429, "Console busy: too many requests are in progress. Retry later"}; }

}  // namespace

class service::state {
 public:
  state(std::vector<http::listener_options> listeners, broker::node& node, broker::node_host& host,
        authenticator& users, oidc_flow* oidc)
      : node_(node),
        host_(host),
        users_(users),
        oidc_(oidc),
        memory_(std::make_shared<console_memory>(handler_budget(config()))),
        server_(server_options(std::move(listeners))) {}

 private:
  friend class service;

  using audit_entry = std::shared_ptr<audit::record>;  // null if the audit log is disabled

  struct pending_call {
    route_match match;
    http::request request;
    http::responder respond;
    audit_entry audited;
    std::chrono::steady_clock::time_point received = std::chrono::steady_clock::now();
    broker::outside_caller caller = {};
    std::string owner = {};
  };

  const broker_config& config() const noexcept { return node_.info().config; }
  http::server_options server_options(std::vector<http::listener_options> listeners);
  audit_entry begin_audit(const http::request& request, http::responder& respond);
  void dispatch(http::request request, http::responder& respond);
  void enqueue(const std::shared_ptr<pending_call>& call, authenticator::outcome outcome);
  http::response run(const pending_call& call);
  http::response run_handler(const pending_call& call, call_budget& budget);

  broker::node& node_;
  broker::node_host& host_;
  authenticator& users_;
  oidc_flow* const oidc_;
  std::atomic<bool> is_ready_ = false;
  std::atomic<bool> is_stopping_ = false;
  const std::shared_ptr<console_memory> memory_;
  request_workers workers_;
  http::server server_;  // last, because its thread uses the other members
};

http::server_options service::state::server_options(std::vector<http::listener_options> listeners) {
  http::server_options options{.listeners = std::move(listeners), .stop_time = std::chrono::milliseconds(250)};
  options.limits.body_bytes_max = options.limits.bodies_bytes_max = request_body_budget(config());
  options.limits.answers_bytes_max = SIZE_MAX;  // responses hold a lease on the budget instead
  options.limits.busy_status = 429;
  options.limits.exempt_body_bytes = 16 * 1024;
  options.limits.body_time_when_short = std::chrono::seconds(2);
  for (auto& listener : options.listeners) {
    listener.requires_known_host = true;
    listener.finish = finish_response;
    listener.answer = [this](http::request request, http::responder respond) {
      try {
        dispatch(std::move(request), respond);
      } catch (const api_error& rejection) {
        respond(to_response(rejection));
      }
    };
  }
  return options;
}

// Makes `respond` complete and submit the record.
service::state::audit_entry service::state::begin_audit(const http::request& request, http::responder& respond) {
  if (!node_.info().audit) return nullptr;
  auto entry = std::make_shared<audit::record>(route_audit_record(request, net::system_now().wall));
  respond = [this, entry, send = std::move(respond)](http::response response) mutable {
    broker::set_audit_status(*entry, response.status);
    if (is_ready_ && !is_stopping_) {
      host_.run_at(shard_id{0},
                   [this, entry] { broker::audit_http_request(node_.at(shard_id{0}), std::move(*entry)); });
    } else {
      node_.info().audit->submit(std::move(*entry));  // the shards may not be running
    }
    send(std::move(response));
  };
  return entry;
}

// Throws api_error before it takes `respond`.
void service::state::dispatch(http::request request, http::responder& respond) {
  if (request.segments.empty() || request.segments.front() != "api") return respond(asset_response(request));
  auto audited = begin_audit(request, respond);
  auto match = api_routes().find(request);
  require_json_body(request);
  if (!is_ready_ || is_stopping_) throw node_not_serving();
  if (match.found->path == oidc_start_path || match.found->path == oidc_callback_path)
    return serve_oidc(oidc_, request, respond);
  if (!match.found->run) return serve_session(node_.info(), users_, request, respond, std::move(audited));
  const auto call = std::make_shared<pending_call>(
      pending_call{std::move(match), std::move(request), std::move(respond), std::move(audited)});
  users_.authenticate(call->request,
                      [this, call](authenticator::outcome outcome) { enqueue(call, std::move(outcome)); });
}

void service::state::enqueue(const std::shared_ptr<pending_call>& call, authenticator::outcome outcome) {
  if (auto* rejection = std::get_if<http::response>(&outcome)) return call->respond(std::move(*rejection));
  auto& user = std::get<authenticated>(outcome).user;
  call->owner = budget_owner(user, *call->match.found);
  call->caller = std::move(user.caller);
  if (call->audited)
    call->audited->who = broker::audit_actor_of(call->caller, audit::access_path::console, call->request.listener);
  if (expects_other_principal(call->request, call->caller)) return call->respond(to_response(principal_mismatch()));

  if (!workers_.try_run(call->owner, [this, call] { call->respond(run(*call)); }))
    call->respond(to_response(is_stopping_ ? node_not_serving() : workers_busy()));
}

http::response service::state::run(const pending_call& call) {
  if (is_stopping_) return to_response(node_not_serving());
  // The caller has probably given up, and would not expect a change to be applied so late.
  if (std::chrono::steady_clock::now() > call.received + api_call_timeout) return to_response(workers_busy());
  try {
    call_budget budget(memory_, call.owner, call.match.found->effect);
    auto response = run_handler(call, budget);
    if (response.status == 500)
      net::log_of(net::log_component::http).error("Console request failed: {}", response.body);
    if (http::takes_gzip(call.request)) http::compress(response);
    return budget.finish(std::move(response));
  } catch (const std::exception& unexpected) {
    return to_response({500, unexpected.what()});
  }
}

http::response service::state::run_handler(const pending_call& call, call_budget& budget) {
  std::size_t sent_changes = 0;
  auto client = make_node_client(node_, host_,
                                 {.caller = call.caller,
                                  .is_read_only = call.match.found->effect == route_effect::read,
                                  .deadline = std::chrono::steady_clock::now() + api_call_timeout,
                                  .stop = &is_stopping_,
                                  .charge = [&budget](std::size_t bytes) { return budget.charge_response(bytes); },
                                  .sent_changes = &sent_changes});
  api_call context{.client = client,
                   .reserve = [&budget](std::size_t bytes) { budget.reserve(bytes); },
                   .principal = caller_principal(call.caller),
                   .address = caller_host(call.caller),
                   .groups = call.caller.groups,
                   .is_read_only = config().is_console_read_only,
                   .memory_limit = budget.limit(),
                   .sent_changes = &sent_changes};
  return execute(call.match, call.request.body, context);
}

service::service(std::vector<http::listener_options> listeners, broker::node& node, broker::node_host& host,
                 authenticator& users, oidc_flow* oidc)
    : state_(std::make_unique<state>(std::move(listeners), node, host, users, oidc)) {}

service::~service() = default;

std::vector<result<std::uint16_t>> service::start() { return state_->server_.start(); }

void service::set_ready() noexcept { state_->is_ready_ = true; }

bool service::stop() {
  state_->is_stopping_ = true;
  if (state_->oidc_ != nullptr) state_->oidc_->stop();
  const bool is_drained = state_->workers_.drain(std::chrono::seconds(1));
  state_->server_.stop();
  return is_drained;
}

}  // namespace jackdaw::console
