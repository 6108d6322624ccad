#include "jackdaw/http/server.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <list>
#include <thread>

#include "connection_table.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/disk/threads.hpp"
#include "jackdaw/net/log.hpp"
#include "listening.hpp"
#include "rare_event.hpp"

namespace jackdaw::http {
namespace {

constexpr duration accept_pause = std::chrono::milliseconds(100);

}  // namespace

struct server::state {
  explicit state(server_options all) : options(std::move(all)), connections(context, options.limits) {}

  void serve(listener_options one, open_listener open);
  void accept_next(const listener_rules& rules, asio_acceptor& socket);
  void accept_later(const listener_rules& rules, asio_acceptor& socket, const std::string& why);
  void stop();

  struct running_listener {
    listener_rules rules;
    std::vector<asio_acceptor> sockets;
  };

  server_options options;
  asio_context context{BOOST_ASIO_CONCURRENCY_HINT_1};
  boost::asio::executor_work_guard<asio_context::executor_type> work{context.get_executor()};
  std::list<running_listener> listeners;  // connections point at their rules
  connection_table connections;
  asio_timer patience{context};  // with what is under way when the server stops
  rare_event failure;
  std::thread thread;
};

void server::state::serve(listener_options one, open_listener open) {
  const bool has_tls = one.tls != nullptr;
  if (has_tls && one.truststores.empty()) one.truststores.push_back({"", one.tls});
  listener_rules rules{
      std::move(one.name),
      std::move(one.answer),
      {open.is_loopback, has_tls, std::move(one.own_hosts), std::move(one.node_names), one.requires_known_host},
      std::move(one.tls),
      one.finish,
      std::move(one.truststores),
      std::move(one.on_denial)};
  auto& running = listeners.emplace_back(running_listener{std::move(rules), std::move(open.sockets)});
  for (auto& socket : running.sockets) accept_next(running.rules, socket);
}

void server::state::accept_next(const listener_rules& rules, asio_acceptor& socket) {
  socket.async_accept([this, &rules, &socket](boost::system::error_code wrong, asio_socket accepted) {
    if (!socket.is_open()) return;
    if (wrong) return accept_later(rules, socket, wrong.message());
    connections.adopt(std::move(accepted), rules);
    accept_next(rules, socket);
  });
}

// There are no more descriptors, most likely: to try again at once would only keep the processor busy.
void server::state::accept_later(const listener_rules& rules, asio_acceptor& socket, const std::string& why) {
  if (failure.is_worth_a_line())
    net::log_of(net::log_component::http)
        .warn("Failed to accept an HTTP connection (listener={}): {}", rules.name, why);
  const auto pause = std::make_shared<asio_timer>(context, accept_pause);
  pause->async_wait([this, &rules, &socket, pause](auto) {
    if (socket.is_open()) accept_next(rules, socket);
  });
}

void server::state::stop() {
  for (auto& one : listeners) {
    for (auto& socket : one.sockets) {
      boost::system::error_code ignored;
      socket.close(ignored);
    }
  }
  patience.expires_after(options.stop_time);
  patience.async_wait([this](boost::system::error_code wrong) {
    if (!wrong) connections.close_all();
  });
  connections.stop([this] { context.stop(); });
}

server::server(server_options options) : state_(std::make_unique<state>(std::move(options))) {}

server::~server() { stop(); }

std::vector<result<std::uint16_t>> server::start() {
  JD_ASSERT(!state_->thread.joinable());
  std::vector<result<std::uint16_t>> ports;
  for (auto& options : state_->options.listeners) {
    JD_ASSERT(options.answer, options.name);
    auto open = listen(state_->context, options);
    if (!open) {
      ports.emplace_back(open.error());
      continue;
    }
    ports.emplace_back(open->port);
    state_->serve(std::move(options), std::move(*open));
  }
  state_->thread = disk::start_essential_thread("HTTP", [this] { state_->context.run(); });
  return ports;
}

void server::stop() {
  if (!state_->thread.joinable()) return;
  JD_ASSERT(std::this_thread::get_id() != state_->thread.get_id());  // it would wait for itself
  boost::asio::post(state_->context, [this] { state_->stop(); });
  state_->thread.join();
}

}  // namespace jackdaw::http
