#include "jackdaw/net/server.hpp"

#include "claim_limiter.hpp"
#include "connection_acceptor.hpp"
#include "connection_table.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/net/log.hpp"
#include "listening_socket.hpp"
#include "loop_pool.hpp"
#include "peer_names.hpp"
#include "peer_status_log.hpp"
#include "shard_thread.hpp"

namespace jackdaw::net {

namespace {

// For clients to leave at a good moment. One that asks without a pause has none, and is cut off.
constexpr duration farewell = std::chrono::milliseconds(50);

// The same by address.
template <class Limit>
std::vector<std::pair<ip_address, Limit>> by_address(const std::vector<std::pair<std::string, Limit>>& by_host,
                                                     std::string_view setting) {
  std::vector<std::pair<ip_address, Limit>> out;
  for (const auto& [host, limit] : by_host) {
    const auto ips = resolve(host);
    if (!ips) {
      log_of(log_component::network).warn("Connection limit ignored (setting={}): {}", setting, ips.error().detail);
      continue;
    }
    for (const auto& ip : *ips) out.emplace_back(ip, limit);
  }
  return out;
}

admission::limits limits_of(const admission_options& o) {
  return {.all = o.max_connections,
          .per_ip = o.max_connections_per_ip,
          .per_ip_overrides = by_address(o.per_ip_overrides, "max.connections.per.ip.overrides"),
          .new_per_second = o.max_new_per_second,
          .ip_new_per_second = o.ip_new_per_second,
          .ip_new_per_second_overrides = by_address(o.ip_new_per_second_overrides, "connection_creation_rate"),
          .ip_window = o.ip_window,
          .descriptors = o.descriptors};
}

}  // namespace

server::server(server_options options, disk::worker_pools& workers, clock_function clock)
    : options_(std::move(options)), loops_(std::make_unique<loop_pool>()) {
  JD_ASSERT(options_.shards > 0);
  options_.connections.pools =
      std::make_shared<memory_pools>(options_.connections.pool_bytes, [this](shard_id id) { run_at(id, [] {}); });
  options_.connections.claims = std::make_shared<claim_limiter>();
  options_.connections.log_limits = std::make_shared<connection_log_limiter>();
  options_.peers.refusals = std::make_shared<logged_refusals>();
  options_.peers.addresses = std::make_shared<last_addresses>();
  for (std::uint32_t i = 0; i < options_.shards; ++i) {
    shards_.push_back(std::make_unique<shard_thread>(shard_id{i}, *loops_, workers, options_.out, clock));
  }
  std::vector<shard_thread*> everybody;
  for (const auto& s : shards_) everybody.push_back(s.get());
  for (const auto& s : shards_) s->introduce(everybody);
}

server::~server() = default;

broker::environment& server::environment(shard_id id) noexcept { return *shards_[id.value()]; }

void server::run_at(shard_id id, unique_function<void()> task) { shards_[id.value()]->run_here(std::move(task)); }

result<void> server::bind() {
  for (const auto& listener : options_.listeners) {
    auto bound = bind_listener(listener, options_.sockets);
    if (!bound) return bound.error();
    bound->is_inter_broker = listener.is_inter_broker;
    ports_.push_back(bound->port);
    bound_.push_back(std::move(*bound));
  }
  return {};
}

std::uint16_t server::bound_port(std::size_t listener) const { return ports_.at(listener); }

void server::start(const std::vector<request_handler*>& handlers, stop_function stop_handlers) {
  stop_handlers_ = std::move(stop_handlers);
  JD_ASSERT(handlers.size() == shards_.size(), handlers.size());
  acceptor_ = std::make_unique<connection_acceptor>(*shards_.front(), shards_.size(), limits_of(options_.admission));
  for (std::uint32_t i = 0; i < options_.shards; ++i) {
    shard_thread& shard = *shards_[i];
    shard.serve(*handlers[i], options_.connections, options_.peers, options_.listeners,
                [&shard, i, acceptor = acceptor_.get()](const accepted_socket& socket) {
                  shard.run_at(shard_id{0}, [acceptor, i, serial = socket.serial, ip = socket.ip, use = socket.use] {
                    acceptor->on_closed(shard_id{i}, serial, ip, use);
                  });
                });
    shard.connections_of(shard_id{i})
        .set_node_sink([&shard, acceptor = acceptor_.get()](const accepted_socket& socket) {
          shard.run_at(shard_id{0}, [acceptor, serial = socket.serial, ip = socket.ip, use = socket.use] {
            acceptor->on_node_identified(serial, ip, use);
          });
        });
  }
  shards_.front()->set_connection_acceptor(*acceptor_);
  loops_->start();
}

result<void> server::open() {
  for (std::size_t i = 0; i < bound_.size(); ++i) {
    const auto listening = start_listening(bound_[i], options_.listeners[i], options_.sockets.backlog);
    if (!listening) return listening.error();
  }
  shards_.front()->run_here([this, bound = std::move(bound_)]() mutable {
    opens_ = std::move(bound);
    open_listeners();
  });
  bound_.clear();
  return {};
}

void server::open_listeners() {
  if (looking_up_ == 0 && !is_stopping_) acceptor_->open(std::exchange(opens_, {}));
}

void server::set_admission(admission_options options) {
  const auto number = ++admissions_;
  if (options.per_ip_overrides.empty() && options.ip_new_per_second_overrides.empty())
    return acceptor_->set_limits(limits_of(options));
  struct look_up {
    admission_options options;
    admission::limits found{};
  };
  auto job = std::make_shared<look_up>(look_up{std::move(options)});
  ++looking_up_;
  shards_.front()->run_on_worker(
      broker::work_class::bulk, [job] { job->found = limits_of(job->options); },
      [this, job, number]() {
        --looking_up_;
        if (number == admissions_) acceptor_->set_limits(job->found);
        open_listeners();
      });
}

void server::close_connections(const std::string& listener) {
  for (std::uint32_t i = 0; i < options_.shards; ++i) {
    run_at(shard_id{i}, [shard = shards_[i].get(), i, listener] {
      shard->connections_of(shard_id{i}).close_on_listener(listener, "the listener's TLS settings changed");
    });
  }
}

void server::stop() {
  if (is_stopping_.exchange(true)) return;
  shards_.front()->run_here([this] {
    acceptor_->close();
    parting_ = shards_.size();
    for (const auto& shard : shards_) {
      shard->run_here([this, s = shard.get()] {
        s->part_with_clients(farewell, [this] { shards_.front()->run_here([this] { shard_parted(); }); });
      });
    }
  });
}

void server::shard_parted() {
  if (--parting_ != 0) return;
  for (const auto& shard : shards_) shard->run_here([s = shard.get()] { s->stop_reading(); });
  stop_handlers_([this] { stop_shards(); });
}

void server::stop_shards() {
  for (const auto& shard : shards_) {
    shard->run_here([s = shard.get(), grace = options_.stop_grace] { s->drain_and_stop(grace); });
  }
}

void server::join() { loops_->join(); }

}  // namespace jackdaw::net
