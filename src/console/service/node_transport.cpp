#include "node_transport.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>

#include "jackdaw/broker/delegated_request.hpp"
#include "jackdaw/broker/node.hpp"
#include "jackdaw/net/server.hpp"
#include "jackdaw/protocol/messages/describe_statistics.hpp"
#include "jackdaw/protocol/statistics_parts.hpp"

namespace jackdaw::console {
namespace {

// Joins the response's memory and its file slices. Can block on the disk.
result<buffer> read_whole_frame(const broker::delegated_response& response) {
  std::size_t size = response.bytes.size();
  for (const auto& s : response.slices) size += s.slice.size;
  buffer frame(size);
  std::byte* out = frame.data();
  std::size_t copied = 0;
  for (const auto& [at, slice] : response.slices) {
    out = std::ranges::copy(response.bytes.subspan(copied, at - copied), out).out;
    copied = at;
    const auto count = slice.file->read_at({out, slice.size}, slice.position);
    if (!count) return count.error();
    if (*count != slice.size) return fail(errc::closed, "the log was truncated during the read; try again");
    out += slice.size;
  }
  std::ranges::copy(response.bytes.subspan(copied), out);
  return frame;
}

// True for per-topic and per-group sums. admin::read_statistics adds each response to the catalog and frees it.
bool requests_only_sums(protocol::api_key key, bytes_view frame) {
  using message = protocol::describe_statistics_request;
  if (key != static_cast<protocol::api_key>(message::api_key)) return false;
  protocol::reader in(frame);
  const auto header = protocol::decode_request_header(in);
  if (!header) return false;
  const auto decoded = protocol::decode_message<message>(in, header->api_version);
  if (!decoded) return false;
  const auto& query = *decoded;
  const bool lists_partitions = (query.include_topics && query.topic) || (query.include_groups && query.group);
  return protocol::statistics_part{query.part} == protocol::statistics_part::usage && !lists_partitions;
}

class node_transport final : public net::client_transport {
 public:
  node_transport(broker_id self, delegate_function delegate, node_transport_options options)
      : self_(self), delegate_(std::move(delegate)), options_(std::move(options)) {}

  void send(net::raw_request request, broker_id to) override;
  bool poll(std::chrono::milliseconds wait, int also_fd) override;
  bool is_idle() const noexcept override { return pending_.empty(); }
  bool has_expired() const noexcept override { return is_stopping() || clock::now() >= options_.deadline; }

 private:
  using clock = std::chrono::steady_clock;
  using outcome = result<broker::delegated_response>;

  // A stalled disk or controller must leave time for the rest of the page.
  static constexpr std::chrono::seconds local_timeout{5};
  static constexpr std::chrono::seconds throttle_max{1};
  static constexpr std::chrono::milliseconds stop_check_interval{50};

  // Shards hold it weakly, because a response can outlive the transport.
  struct mailbox {
    std::mutex mutex;
    std::condition_variable filled;
    std::vector<std::pair<correlation_id, outcome>> outcomes;
  };

  struct pending_request {
    unique_function<void(result<net::raw_reply>)> done;
    bool is_fetch = false;
    broker_id to;
    std::int16_t version = 0;
    bool may_change = false;
    bool is_for_controller = false;
    bool is_transient = false;  // the response is freed before the next one is delivered
    clock::time_point due{};    // when to deliver `received`, or to time out without it
    std::optional<outcome> received{};
  };

  bool is_stopping() const noexcept { return options_.stop != nullptr && options_.stop->load(); }
  error timeout_error(const pending_request& p) const;
  bool charge(const pending_request& p, std::size_t bytes);
  result<void> start(correlation_id id, net::raw_request& request, pending_request& p);
  void post(correlation_id id, broker::delegated_request delegated);
  void receive(clock::time_point until);
  bool deliver_due();
  result<net::raw_reply> reply_for(const pending_request& p);

  broker_id self_;
  delegate_function delegate_;
  node_transport_options options_;
  std::int32_t last_id_ = 0;
  std::size_t transient_bytes_ = 0;
  std::shared_ptr<mailbox> mailbox_ = std::make_shared<mailbox>();
  std::map<correlation_id, pending_request> pending_;
  // Such a broker delays a call only once.
  std::map<broker_id, error> failed_brokers_;
  // Set once the outcome of a change is unknown, so that no retry can apply it twice.
  std::optional<error> lost_change_;
};

error node_transport::timeout_error(const pending_request& p) const {
  if (is_stopping()) return fail(errc::timed_out, "this node is shutting down");
  if (has_expired()) return fail(errc::timed_out, "the console request timed out");
  if (p.is_for_controller) return fail(errc::timed_out, "the request to the active controller timed out");
  return fail(errc::timed_out, fmt::format("the request to broker {} timed out", p.to.value()));
}

// Transient responses share one charge, that of the largest.
bool node_transport::charge(const pending_request& p, std::size_t bytes) {
  if (p.is_fetch || !options_.charge) return true;
  if (!p.is_transient) return options_.charge(bytes);
  if (bytes > transient_bytes_ && !options_.charge(bytes - transient_bytes_)) return false;
  transient_bytes_ = std::max(transient_bytes_, bytes);
  return true;
}

// Failures are delivered by poll() too, so a callback that retries cannot recurse.
void node_transport::send(net::raw_request request, broker_id to) {
  const correlation_id id{++last_id_};
  pending_request p{std::move(request.done), request.key == protocol::api_key::fetch,
                    to == net::client::any_broker ? self_ : to};
  if (auto started = start(id, request, p); !started) p.received = started.error();
  pending_.emplace(id, std::move(p));
}

result<void> node_transport::start(correlation_id id, net::raw_request& request, pending_request& p) {
  if (has_expired()) return timeout_error(p);
  const auto version = broker::delegated_version(request.key, request.version_max);
  if (!version || !request.has_reply) return fail(errc::unsupported, "the request is not available to the console");
  auto frame = request.encode(*version, id);
  if (!frame) return frame.error();
  const auto message = bytes_view(*frame).subspan(sizeof(std::int32_t));
  const auto traits = broker::inspect_delegated(message);
  if (!traits) return traits.error();
  if (traits->may_change && options_.is_read_only)
    return fail(errc::unsupported, "a read-only route cannot send a request that changes the cluster");
  if (traits->may_change && lost_change_) return *lost_change_;
  if (traits->is_for_any_broker) p.to = self_;
  if (const auto failed = failed_brokers_.find(p.to); failed != failed_brokers_.end()) return failed->second;
  p.version = *version;
  p.may_change = traits->may_change;
  p.is_for_controller = traits->is_for_any_broker;
  p.is_transient = requests_only_sums(request.key, message);
  const auto read_timeout = traits->max_wait + (p.to == self_ ? local_timeout : options_.remote_timeout);
  p.due = p.may_change ? options_.deadline : clock::now() + read_timeout;
  if (p.may_change && options_.sent_changes != nullptr) ++*options_.sent_changes;
  post(id, {options_.caller, p.to, std::move(*frame)});
  return {};
}

void node_transport::post(correlation_id id, broker::delegated_request delegated) {
  delegate_(std::move(delegated), [id, weak = std::weak_ptr(mailbox_)](outcome response) {
    const auto box = weak.lock();
    if (!box) return;
    const std::lock_guard lock(box->mutex);
    box->outcomes.emplace_back(id, std::move(response));
    box->filled.notify_one();
  });
}

bool node_transport::poll(std::chrono::milliseconds wait, int /*also_fd*/) {
  const auto until = std::min(clock::now() + wait, options_.deadline);
  while (true) {
    auto wake = has_expired() ? clock::time_point{} : std::min(until, clock::now() + stop_check_interval);
    for (const auto& [id, p] : pending_) wake = std::min(wake, p.due);
    receive(wake);
    if (deliver_due() || is_stopping() || clock::now() >= until) return false;
  }
}

void node_transport::receive(clock::time_point until) {
  std::unique_lock lock(mailbox_->mutex);
  mailbox_->filled.wait_until(lock, until, [this] { return !mailbox_->outcomes.empty(); });
  auto outcomes = std::exchange(mailbox_->outcomes, {});
  lock.unlock();
  for (auto& [id, response] : outcomes) {
    const auto found = pending_.find(id);
    if (found == pending_.end()) continue;
    auto& p = found->second;
    p.due = clock::now();
    // A throttled Fetch has no records. Without the delay, the caller would repeat it immediately.
    if (response && p.is_fetch) p.due += std::min<duration>(response->throttle, throttle_max);
    // A broker that is starting, or is too old, is as unavailable as one that is down.
    if (!response && response.error().code == errc::unsupported)
      response = fail(errc::unreachable, response.error().detail);
    p.received = std::move(response);
  }
}

bool node_transport::deliver_due() {
  const auto limit = has_expired() ? clock::time_point::max() : clock::now();
  std::vector<correlation_id> due;
  for (const auto& [id, p] : pending_) {
    if (p.due <= limit) due.push_back(id);
  }
  for (const auto id : due) {
    if (auto entry = pending_.extract(id)) entry.mapped().done(reply_for(entry.mapped()));
  }
  return !due.empty();
}

result<net::raw_reply> node_transport::reply_for(const pending_request& p) {
  if (p.received && *p.received) {
    const auto& response = **p.received;
    if (!charge(p, response.bytes.size())) return fail(errc::busy, "the console's memory budget is exhausted");
    auto frame = read_whole_frame(response);
    if (!frame) return frame.error();
    return net::raw_reply{std::move(*frame), p.version};
  }
  error problem = p.received ? p.received->error() : timeout_error(p);
  const bool is_lost = !p.received || problem.code == errc::closed;
  if (!is_lost && problem.code != errc::unreachable) return problem;
  // For a client, errc::unreachable means a certificate problem.
  if (problem.code == errc::unreachable) problem.code = errc::closed;
  if (p.to != self_) failed_brokers_.emplace(p.to, problem);
  if (!p.may_change) return problem;
  if (is_lost) return lost_change_.emplace(fail(errc::timed_out, problem.detail));
  if (options_.sent_changes != nullptr) --*options_.sent_changes;
  return problem;
}

}  // namespace

net::client make_node_client(broker::node& node, broker::node_host& host, node_transport_options options) {
  auto delegate = [&node, &host, alive = std::make_shared<char>()](broker::delegated_request delegated,
                                                                   broker::delegated_sink sink) {
    auto& shard = node.at(broker::shard_for_delegated(node.info(), net::system_now().steady));
    host.run_at(shard.id(), [&shard, weak = std::weak_ptr(alive), request = std::move(delegated),
                             done = std::move(sink)]() mutable {
      // A shard that was stalled must not start a change that its caller has abandoned.
      if (!weak.expired()) shard.ask(request, std::move(done), net::system_now());
    });
  };
  return make_node_client(node.info().config.node_id, std::move(delegate), std::move(options));
}

net::client make_node_client(broker_id self, delegate_function delegate, node_transport_options options) {
  net::client_options settings;
  settings.client_id = events::console_client_id;

  const auto remaining = options.deadline - std::chrono::steady_clock::now();
  settings.request_timeout =
      std::max(std::chrono::ceil<std::chrono::milliseconds>(remaining), std::chrono::milliseconds(1));
  return {std::move(settings), std::make_unique<node_transport>(self, std::move(delegate), std::move(options))};
}

}  // namespace jackdaw::console
