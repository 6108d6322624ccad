// The transport of the CLI and the tools: one TCP connection per broker and lane.
#include <algorithm>

#include "client_link.hpp"
#include "jackdaw/net/client.hpp"
#include "loop.hpp"

namespace jackdaw::net {

using std::chrono::milliseconds;

namespace {

// A fault that all brokers share is reported after this many attempts beyond the bootstrap list.
constexpr std::size_t named_brokers_max = 3;

class network_transport final : public client_transport {
 public:
  network_transport(const client_options& options, const cluster_metadata& metadata)
      : options_(options), metadata_(metadata) {}

  void send(raw_request request, broker_id to) override;
  bool poll(milliseconds wait, int also_fd) override;
  bool is_idle() const noexcept override;
  std::size_t attempts_for_any_broker() const noexcept override;
  void send_to_bootstrap_server(raw_request request, std::size_t index) override;
  std::optional<std::size_t> connected_bootstrap_server() const noexcept override;
  void abandon_requests() override;

 private:
  using clock = client::clock;

  client_link* connection_to(broker_id id, client_lane lane);
  client_link* open(const endpoint& at, client_lane lane);
  // The address for the next connection to any broker.
  const endpoint& next_entry() const noexcept;
  // Also advances next_entry() past a failed address.
  void drop_failed();

  const client_options& options_;
  const cluster_metadata& metadata_;
  client_loop loop_;
  std::vector<std::shared_ptr<client_link>> connections_;
  std::size_t bootstrap_next_ = 0;
  std::optional<std::size_t> first_connected_server_;
};

client_link* network_transport::open(const endpoint& at, client_lane lane) {
  for (auto& c : connections_) {
    if (c->at() == at && c->lane() == lane && !c->is_failed()) return c.get();
  }
  const auto started = clock::now();
  connections_.push_back(std::make_shared<client_link>(loop_, at, lane, options_, started));
  connections_.back()->start();
  // No connection makes progress while a host name is resolved, and that adds up over many brokers.
  const auto blocked = clock::now() - started;
  for (const auto& c : connections_) c->postpone_deadlines(blocked);
  return connections_.back().get();
}

client_link* network_transport::connection_to(broker_id id, client_lane lane) {
  if (id != client::any_broker) {
    const broker_metadata* broker = metadata_.broker(id);
    return broker != nullptr ? open(broker->at, lane) : nullptr;
  }
  for (auto& c : connections_) {
    if (c->is_ready() && c->lane() == lane) return c.get();
  }

  return open(next_entry(), lane);
}

// All that the list names may have been stopped since: then others lead.
const endpoint& network_transport::next_entry() const noexcept {
  const auto& given = options_.bootstrap;
  const auto& named = metadata_.brokers();
  const auto at = bootstrap_next_ % (given.size() + named.size());
  return at < given.size() ? given[at] : named[at - given.size()].at;
}

std::size_t network_transport::attempts_for_any_broker() const noexcept {
  return options_.bootstrap.size() + std::min(metadata_.brokers().size(), named_brokers_max);
}

void network_transport::send(raw_request request, broker_id to) {
  client_link* on = connection_to(to, request.lane);
  if (on == nullptr) {
    return request.done(
        fail(errc::closed, "broker " + std::to_string(to.value()) +
                               " is not in the current cluster metadata: it is offline or not responding"));
  }
  on->send(std::move(request), clock::now());
}

void network_transport::send_to_bootstrap_server(raw_request request, std::size_t index) {
  client_link* on = open(options_.bootstrap.at(index), request.lane);
  on->send(std::move(request), clock::now());
}

// The oldest connection comes first, as for a request to any broker.
std::optional<std::size_t> network_transport::connected_bootstrap_server() const noexcept {
  const auto& servers = options_.bootstrap;
  for (const auto& c : connections_) {
    const auto server = std::ranges::find(servers, c->at());
    if (c->is_ready() && server != servers.end()) return static_cast<std::size_t>(server - servers.begin());
  }
  return first_connected_server_;
}

void network_transport::abandon_requests() {
  // A callback may open a connection.
  for (const auto& c : std::vector(connections_)) {
    if (!c->is_idle()) c->abandon();
  }
  drop_failed();
}

bool network_transport::is_idle() const noexcept {
  return std::all_of(connections_.begin(), connections_.end(),
                     [](const auto& c) { return c->is_failed() || c->is_idle(); });
}

void network_transport::drop_failed() {
  for (const auto& c : connections_) {
    if (c->is_failed() && c->at() == next_entry()) ++bootstrap_next_;
  }
  std::erase_if(connections_, [](const auto& c) { return c->is_failed(); });
}

bool network_transport::poll(milliseconds wait, int also_fd) {
  const auto now = clock::now();
  auto until = now + wait;
  // Callbacks may open connections: those come in the next round.
  for (std::size_t i = 0, n = connections_.size(); i < n; ++i) {
    client_link& c = *connections_[i];
    if (c.is_failed()) continue;
    c.on_time(now);
    c.flush();
    // A connection that has just failed has also failed its requests. Their callers are ready, so do not block.
    until = std::min(until, c.is_failed() ? now : c.next_deadline());
  }
  bool input = false;
  if (also_fd >= 0) {
    input = loop_.run_until(until, also_fd);
  } else {
    loop_.run_until(until);
  }
  if (!first_connected_server_) first_connected_server_ = connected_bootstrap_server();
  drop_failed();
  return input;
}

}  // namespace

client::client(client_options options)
    : options_(std::move(options)), transport_(std::make_unique<network_transport>(options_, metadata_)) {
  JD_ASSERT(!options_.bootstrap.empty());
}

}  // namespace jackdaw::net
