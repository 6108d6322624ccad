#include "connection_acceptor.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "accepted_socket.hpp"
#include "jackdaw/net/log.hpp"
#include "shard_thread.hpp"

namespace jackdaw::net {

namespace {
// Connections accepted before requests get their turn.
constexpr int turn = 64;
// Descriptors that connections which come too fast may hold; more are refused at once.
constexpr std::size_t refused_later_max = 1000;
// While connections have all their descriptors, those of clients that were idle for so long give way to new ones.
constexpr duration forgotten_after = std::chrono::seconds(10);
constexpr std::size_t give_way_at_once = 8;  // on each shard
constexpr duration pause_without_descriptors = std::chrono::milliseconds(100);
}  // namespace

// One listening socket.
class connection_acceptor::listener final : stream_watcher {
 public:
  listener(connection_acceptor& owner, std::uint16_t of, listener_use its_use)
      : number(of), use(its_use), owner_(owner), socket_(owner.shard_.loop().sockets()) {}

  // Returns 0, or an errno.
  int adopt(unique_fd socket) { return socket_.adopt(std::move(socket)); }
  void accept_all() {
    for (int i = 0; socket_.is_open() && i < turn; ++i) {
      const auto came = owner_.accept_one(socket_.fd(), *this);
      if (came == outcome::not_now) return begin_wait();
      end_wait();
      if (came == outcome::nobody) return wait();
    }
    if (socket_.is_open()) owner_.resume_accepting(*this);
  }
  // The listener stays until its owner goes: a timer may name it.
  void close() { socket_.close(); }

  // Of a connection that comes, while no more may be accepted.
  duration waited() const {
    return waited_ + (waits_since_ != time_point::max() ? owner_.shard_.now().steady - waits_since_ : duration{});
  }

  bool has_caller() const noexcept { return somebody_knocks_; }

  const std::uint16_t number;
  const listener_use use;
  bool is_inter_broker = false;

 private:
  void wait() { socket_.wait(readiness::readable, *this); }
  void on_ready(readiness) override {
    somebody_knocks_ = true;
    accept_all();
  }

  void begin_wait() {
    if (!somebody_knocks_) return wait();  // to know from when on
    waits_since_ = std::min(waits_since_, owner_.shard_.now().steady);
  }
  void end_wait() {
    somebody_knocks_ = false;
    if (waits_since_ == time_point::max()) return;
    waited_ += owner_.shard_.now().steady - std::exchange(waits_since_, time_point::max());
  }

  connection_acceptor& owner_;
  waited_socket socket_;
  bool somebody_knocks_ = false;
  time_point waits_since_ = time_point::max();
  duration waited_{};
};

connection_acceptor::connection_acceptor(shard_thread& home, std::size_t shard_count, const admission::limits& limits)
    : shard_(home), admission_(limits), load_(shard_count), clients_(shard_count) {}

connection_acceptor::~connection_acceptor() = default;

void connection_acceptor::open(std::vector<bound_listener> listeners) {
  for (std::size_t i = 0; i < listeners.size(); ++i) {
    for (auto& fd : listeners[i].sockets) {
      listeners_.push_back(std::make_unique<listener>(*this, static_cast<std::uint16_t>(i), listeners[i].use));
      listeners_.back()->is_inter_broker = listeners[i].is_inter_broker;
      const int error = listeners_.back()->adopt(std::move(fd));
      if (error != 0)
        log_of(log_component::network).error("Listener failed to accept connections: {}", std::strerror(error));
    }
  }
  accept_everywhere();
}

void connection_acceptor::close() {
  for (const auto& l : listeners_) l->close();
}

void connection_acceptor::set_limits(const admission::limits& limits) {
  admission_.set_limits(limits);
  // Clients that wait may be let in now.
  is_full_ = false;
  if (std::exchange(is_paused_, false)) shard_.timers().cancel(pause_end_);
  accept_everywhere();
}

std::map<std::uint16_t, duration> connection_acceptor::waits() const {
  auto all = queue_waits_;
  if (queue_) all[queue_->first] += shard_.now().steady - queue_->second;
  for (const auto& l : listeners_) all[l->number] += l->waited();
  return all;
}

void connection_acceptor::accept_everywhere() {
  admit_queued();
  for (const auto& l : listeners_) l->accept_all();
}

void connection_acceptor::resume_accepting(listener& l) {
  shard_.run_at(shard_id{0}, [&l] { l.accept_all(); });
}

bool connection_acceptor::has_descriptor(listener_use use, bool has_caller) {
  const bool is_for_broker = use == listener_use::brokers;
  const auto uncounted = uncounted_.size() + (is_for_broker ? queued_.size() + rejected_.size() : 0);
  if (admission_.has_descriptor(is_for_broker, uncounted)) return true;
  is_full_ = true;
  if (!has_caller || is_paused_) return false;
  std::uint64_t left_out = 0;
  if (allow(line::full, left_out)) {
    log_of(log_component::network)
        .warn(
            "File descriptor limit for connections reached: new connections wait until others close or become idle "
            "(connections={}). The remaining file descriptors are reserved for logs. Raise the open file limit (ulimit "
            "-n)",
            admission_.open());
  }
  for (std::uint32_t i = 0; i < load_.size(); ++i)
    shard_.make_room(shard_id{i}, give_way_at_once, forgotten_after,
                     "a new connection needs its file descriptor (ulimit -n)");
  pause_until(shard_.now().steady + pause_without_descriptors);
  return false;
}

// As in Kafka a broker comes in beyond max.connections, and a client's connection is closed for it.
void connection_acceptor::make_room_for_broker() {
  const auto fullest = std::max_element(clients_.begin(), clients_.end());
  if (*fullest == 0) return;
  shard_.make_room(shard_id{static_cast<std::uint32_t>(fullest - clients_.begin())}, 1, duration::zero(),
                   "an inter-broker connection needs its slot (max.connections)");
}

bool connection_acceptor::may_accept(listener_use use, bool has_caller) {
  if (use == listener_use::controllers) return true;
  if (!has_descriptor(use, has_caller)) return false;
  if (use == listener_use::brokers) return true;
  std::uint64_t left_out = 0;
  if (is_paused_) return false;
  if (!admission_.has_room()) {
    if (!std::exchange(is_full_, true) && allow(line::full, left_out)) {
      log_of(log_component::network)
          .warn(
              "Connection limit reached: new connections wait until others close (connections={} "
              "setting=max.connections)",
              admission_.open());
    }
    return false;
  }
  if (admission_.next_allowed() > shard_.now().steady) {
    pause_until(admission_.next_allowed());
    return false;
  }
  return true;
}

connection_acceptor::outcome connection_acceptor::accept_one(int listening, const listener& at) {
  const auto may_be_node = [&] { return at.is_inter_broker && shard_.handler().has_peers(); };
  const bool must_wait = (at.is_inter_broker && !queued_.empty()) || !may_accept(at.use, at.has_caller());
  if (must_wait && !(may_be_node() && may_accept(listener_use::brokers, at.has_caller()))) return outcome::not_now;
  sockaddr_storage from{};
  socklen_t size = sizeof from;
  unique_fd fd(::accept4(listening, reinterpret_cast<sockaddr*>(&from), &size, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (!fd) return on_accept_failed(errno);
  accepted_socket socket{std::move(fd), ip_of(from), endpoint_text(from), at.number, at.use};
  socket.serial = ++last_serial_;
  const bool was_full = !admission_.has_room();
  const bool is_banned = admission_.limit_of(socket.ip) == 0;
  if (at.use == listener_use::controllers) {
    uncounted_.insert(socket.serial);
    hand_over(std::move(socket));
  } else if (must_wait && !is_banned) {
    accept_provisionally(std::move(socket), std::nullopt);
  } else if (const auto why = count(socket.ip, at.use); !why) {
    if (was_full) make_room_for_broker();
    hand_over(std::move(socket));
  } else if (!is_banned && may_be_node()) {
    accept_provisionally(std::move(socket), why);
  } else {
    log_rejection(socket.ip, socket.peer, *why);
    if (why->delay > duration::zero()) refuse_later(std::move(socket), why->delay);
  }
  return outcome::more;
}

shard_id connection_acceptor::hand_over(accepted_socket socket) {
  // The quorum and the controller run on shard 0, and must not depend on a shard that does data I/O.
  const shard_id to = socket.use == listener_use::controllers ? shard_id{0} : pick_shard();
  ++load_[to.value()];
  if (socket.use == listener_use::clients) ++clients_[to.value()];
  shard_.give_socket(to, std::move(socket));
  return to;
}

connection_acceptor::outcome connection_acceptor::on_accept_failed(int error) {
  if (error == EAGAIN || error == EWOULDBLOCK) return outcome::nobody;
  if (error != EMFILE && error != ENFILE && error != ENOBUFS && error != ENOMEM)
    return outcome::more;  // that one is gone
  std::uint64_t left_out = 0;
  if (allow(line::accept_failed, left_out)) {
    log_of(log_component::network)
        .error("Failed to accept new connections: {} (connections={}). Raise the open file limit (ulimit -n)",
               std::strerror(error), admission_.open());
  }
  pause_until(shard_.now().steady + pause_without_descriptors);
  return outcome::not_now;
}

std::optional<connection_acceptor::rejection> connection_acceptor::count(const ip_address& ip, listener_use use) {
  const auto now = shard_.now().steady;
  if (const auto delay = admission_.delay_of(ip, now); delay > duration::zero()) return rejection{delay};
  if (use == listener_use::brokers ? admission_.admit_beside_rate(ip) : admission_.admit(ip, now)) return std::nullopt;
  return rejection{};
}

void connection_acceptor::log_rejection(const ip_address& ip, const std::string& peer, rejection why) {
  const bool is_rate = why.delay > duration::zero();
  std::uint64_t left_out = 0;
  if (!allow(is_rate ? line::too_fast_of_ip : line::too_many_of_ip, left_out)) return;
  if (is_rate) {
    log_of(log_component::network)
        .warn("Connection rejected: connection_creation_rate exceeded (client={} limit={} suppressed={})", peer,
              admission_.rate_of(ip), left_out);
  } else {
    log_of(log_component::network)
        .warn("Connection rejected: max.connections.per.ip reached (client={} limit={} suppressed={})", peer,
              admission_.limit_of(ip), left_out);
  }
}

// As Kafka does (KIP-612): the peer is connected, hears nothing, and is cut off.
void connection_acceptor::refuse_later(accepted_socket socket, duration delay) {
  if (refused_later_ == refused_later_max) return;
  ++refused_later_;
  auto fd = std::make_unique<unique_fd>(std::move(socket.fd));
  shard_.timers().schedule(shard_.now().steady + delay, [this, fd = std::move(fd)] { --refused_later_; });
}

bool connection_acceptor::allow(line kind, std::uint64_t& left_out) {
  return limiter_.allow(static_cast<std::size_t>(kind), shard_.now().steady, left_out);
}

shard_id connection_acceptor::pick_shard() {
  // The next in turn among the responsive shards with the fewest connections.
  std::size_t best = 0;
  auto least = UINT32_MAX;
  for (std::size_t i = 0; i < load_.size(); ++i) {
    const auto candidate = static_cast<std::uint32_t>((next_shard_ + i) % load_.size());
    // As with partitions, a node with enough shards keeps clients off the controller's, unless all others are stalled.
    if (candidate == 0 && load_.size() >= 4) continue;
    if (load_[candidate] >= least || shard_.handler().is_stalled(shard_id{candidate})) continue;
    best = candidate;
    least = load_[candidate];
  }
  next_shard_ = (best + 1) % load_.size();
  return shard_id{static_cast<std::uint32_t>(best)};
}

void connection_acceptor::on_closed(shard_id shard, std::uint64_t serial, const ip_address& ip, listener_use use) {
  --load_[shard.value()];
  if (use == listener_use::clients) --clients_[shard.value()];
  release(serial, ip);
  if (std::exchange(is_full_, false)) accept_everywhere();
}

void connection_acceptor::pause_until(time_point when) {
  if (std::exchange(is_paused_, true)) shard_.timers().cancel(pause_end_);
  pause_end_ = shard_.timers().schedule(when, [this] {
    is_paused_ = false;
    accept_everywhere();
  });
}

}  // namespace jackdaw::net
