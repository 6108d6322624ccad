// One request from its arrival to its answer. It owns everything that the answer needs: the frame that decoded views
// point into, text made for the answer, the sink.
#pragma once

#include <algorithm>
#include <boost/intrusive/list_hook.hpp>
#include <forward_list>
#include <memory>
#include <string>
#include <utility>

#include "audit_notes.hpp"
#include "clients/caller.hpp"
#include "clients/client_quotas.hpp"
#include "clients/connection.hpp"
#include "clients/request_times.hpp"
#include "controller/request_fence.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/buffer.hpp"
#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/shared_budget.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/broker/reply.hpp"
#include "jackdaw/broker/shard.hpp"
#include "jackdaw/protocol/error_fields.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/headers.hpp"
#include "jackdaw/protocol/wire.hpp"
#include "rights.hpp"

namespace jackdaw::broker {

class request;

// A request's entry in commit_timeouts. It removes itself when the request is destroyed.
struct commit_timeout : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
  request* owner = nullptr;
  std::uint64_t number = 0;
  time_point deadline{};
  budget_lease memory;           // once the commit is overdue
  std::shared_ptr<void> client;  // the same; its use count is the number of that client's overdue commits
  bool has_expired = false;      // the handler must fail the request instead of submitting it
};

// Lives on the shard that took it, or travels inside a message that comes back there; answered and destroyed at home.
class request {
 public:
  request(shard_state& shard, connection_id connection, caller_ptr from, const protocol::api_description& api,
          protocol::request_header header, std::shared_ptr<buffer> frame, std::size_t body_at, reply_sink sink);

  shard_state& home() const noexcept { return *shard_; }
  connection_id connection() const noexcept { return connection_; }
  // The connection of the client that sent it; null once that is closed.
  broker::connection* client() const noexcept;
  // The caller that sent it, as it was then.
  const caller& from() const noexcept { return *from_; }
  const caller_ptr& shared_from() const noexcept { return from_; }
  std::int16_t version() const noexcept { return header_.api_version; }
  const protocol::api_description& api() const noexcept { return *api_; }
  const std::shared_ptr<buffer>& frame() const noexcept { return frame_; }
  std::size_t frame_bytes() const noexcept { return frame_bytes_; }
  // Frees the frame before the response and returns its memory to the connection's budget. Decoded views become
  // invalid.
  void release_frame();
  bool can_release_frame() const noexcept { return came_directly() && client() != nullptr && !has_denied_rows(); }
  // When this shard began to work on it, by the clock.
  time_point begun() const noexcept { return begun_; }

  // Decodes the body into `message`, without the rows that its sender has no right to: the answer will have their
  // errors. False when this finished the request: its bytes are wrong, and the connection is closed; or its sender has
  // no right to it, and was told.
  template <class T>
  bool decode(T& message) {
    protocol::reader in(frame_->view().subspan(body_at_));
    message.decode(in, version());
    if (!in.ok()) {
      refuse_bytes(in);
      return false;
    }
    if (refusal_ != protocol::error_code::none) return refuse_whole(message, refusal_, true);
    return (from_->may_do_everything && !is_traced_) || is_admitted(message);
  }
  // The handler that decodes the request answers it with this error, whatever the request asks for.
  void refuse_with(protocol::error_code why) noexcept { refusal_ = why; }
  // Null unless the audit log records this request, and after the response.
  audit_notes* notes() const noexcept { return notes_.get(); }
  // Whether allowed operations are reported too: to the audit log or to kafka.authorizer.logger.
  bool is_traced() const noexcept { return is_traced_; }
  // Whether rows were taken out of what was decoded.
  bool has_denied_rows() const noexcept { return struck_ != nullptr; }

  // Decodes the body for a first look; the handler will find out what is wrong with it.
  template <class T>
  bool peek(T& message) const {
    protocol::reader in(frame_->view().subspan(body_at_));
    message.decode(in, version());
    return in.ok();
  }

  // Answers and finishes the request. `slices` holds one for each external records field, in order of writing.
  template <class T>
  void respond(const T& message, std::vector<file_slice> slices = {}) {
    respond_as(version(), message, std::move(slices));
  }
  // The same in another version than the request's: only ApiVersions does that.
  template <class T>
  void respond_as(std::int16_t v, const T& message, std::vector<file_slice> slices = {}) {
    if (const auto struck = std::exchange(struck_, nullptr)) {
      T all = message;
      struck->add_to(&all);
      return respond_as(v, all, std::move(slices));
    }
    wait_for_time();
    if constexpr (requires { message.throttle_time_ms; }) {
      if (throttle_ms_ != 0) {
        T throttled = message;
        throttled.throttle_time_ms = throttle_ms_;
        return encode(v, throttled, std::move(slices));
      }
    }
    encode(v, message, std::move(slices));
  }
  void respond_nothing();
  // For a handler that encodes the frame itself. complete() adds the denied entries and the throttle time.
  template <class T>
  void complete(T& message);
  correlation_id correlation() const noexcept { return header_.correlation_id; }
  void respond_frame(buffer bytes, std::vector<reply_slice> slices = {}) {
    reply r;
    r.bytes = std::move(bytes);
    r.slices = std::move(slices);
    deliver(std::move(r));
  }
  // The same with the bytes of a whole answer, header included, that another node made of this very request.
  void respond_bytes(bytes_view answer);
  // The answers of later requests needn't wait for this one's: only for requests of nodes, which can tell such answers
  // apart.
  void let_others_pass() { sink_(reply::others_first()); }
  // For bytes that no client of Kafka sends, or a failure that has no place in the answer: the log gets the reason.
  void close_connection(std::string reason);
  // The connection ends once the answer is sent.
  void close_after_answer(std::string reason) { last_words_ = keep(std::move(reason)); }

  // ---- quotas: what the answer says, and what the client is held to
  // Counts what the client used of a quota; it waits accordingly once it is answered.
  void charge(security::quota_kind kind, double amount);
  // The client is to wait at least this long.
  void throttle(std::int32_t wait_ms) noexcept { throttle_ms_ = std::max(throttle_ms_, wait_ms); }
  // Charges the client for the time that the request has taken so far. Returns how long the client has to wait in all.
  std::int32_t wait_for_time();
  // The client to charge for work on other shards.
  quota_payer payer();
  // The client whose quotas apply; null if none do.
  broker::connection* quota_client() const noexcept { return is_exempt_ ? nullptr : client(); }

  // Time that the client asked to wait, or that other members of its group took: it isn't counted as this broker's
  // slowness. The wait for a quota isn't told here: it begins after the answer (KIP-219), and requests that come
  // meanwhile are not read.
  void did_wait(duration time) noexcept { waited_ += time; }

  // ---- for a client that isn't connected to this broker
  // `client` is all that is known of that client.
  void on_behalf_of(std::unique_ptr<broker::connection> client) { spoken_for_ = std::move(client); }
  // Its client is connected to this broker, and chose it.
  bool came_directly() const noexcept { return spoken_for_ == nullptr; }
  // The console sent it on behalf of a user (jackdaw/broker/delegated_request.hpp).
  bool is_delegated() const noexcept { return spoken_for_ != nullptr && spoken_for_->is_delegated; }
  // Its client chose this broker; no broker forwarded or created the request.
  bool is_addressed_here() const noexcept { return came_directly() || is_delegated(); }
  // The request uses no quotas but those that handlers ask for by name: nodes have none, and other brokers charge what
  // they forward.
  void skip_quotas() noexcept { is_exempt_ = true; }
  // `activity` doesn't count the request.
  void skip_activity() noexcept { skips_activity_ = true; }
  void count_topic(const topic_bytes& bytes) { topics_.add(bytes); }
  // A follower fetches by this request, not a client.
  void be_of_follower() noexcept { is_of_follower_ = true; }

  // Its client has logged in by this very request.
  void admit_client() noexcept { has_logged_in_ = true; }

  // ---- without an active controller (forwarding.hpp)
  // `way` takes the request back if nothing was done for it; without one the client gets an error.
  void on_no_controller(unique_function<void(std::unique_ptr<request>)> way) { requeue_ = std::move(way); }
  bool can_requeue() const noexcept { return static_cast<bool>(requeue_); }
  static void requeue(std::unique_ptr<request> r) {
    auto way = std::exchange(r->requeue_, nullptr);
    way(std::move(r));
  }
  // From here on the handler does nothing for the request, and answers with the error that says that there is no
  // controller.
  void refuse() noexcept {
    is_refused_ = true;
    requeue_ = nullptr;
  }
  bool is_refused() const noexcept { return is_refused_; }
  fenced_request& fencing() noexcept { return fencing_; }
  commit_timeout& timeout() noexcept { return timeout_; }
  // Returns a copy that responds to the client. This request may be in use on shard 0; its own response is discarded.
  std::unique_ptr<request> split_off_response();

  // Keeps text alive until the answer is written; messages only hold views.
  std::string_view keep(std::string text) { return kept_.emplace_front(std::move(text)); }
  // The sender's client id; empty when it gave none.
  std::string_view client_id() const noexcept { return header_.client_id.value_or(std::string_view{}); }

 private:
  template <class T>
  bool is_admitted(T& message);

  // Puts the error into the answer's own field if there is one, else into each row; if it is about the cluster, into
  // both.
  template <class T>
  bool refuse_whole(const T& message, protocol::error_code why, bool is_of_cluster) {
    if (notes_) notes_->fail(why);
    if constexpr (requires { message.acks; }) {
      if (message.acks == 0) {
        close_connection("authorization failed for a request with acks=0");
        return false;
      }
    }
    typename T::response answer;
    const bool has_error_field = answer.set_error(why, version());
    if constexpr (requires { answer.refuse(message, why); }) {
      if (!has_error_field || is_of_cluster) answer.refuse(message, why);
    }
    respond(answer);
    return false;
  }

  template <class T>
  void count_errors(const T& message);

  template <class T>
  void encode(std::int16_t v, const T& message, std::vector<file_slice>&& slices) {
    count_errors(message);
    encode_reply(v, protocol::message_ref::of(message), std::move(slices));
  }
  void encode_reply(std::int16_t v, const protocol::message_ref& message, std::vector<file_slice>&& slices);
  void refuse_bytes(const protocol::reader& in);
  void deliver(reply r);
  void note_answer(const broker::connection& from, reply& r);
  void count_usage(broker::connection& from, const reply& r);
  void log_answer(const broker::connection& from, const reply& r) const;

  shard_state* shard_;
  connection_id connection_;
  caller_ptr from_;
  const protocol::api_description* api_;
  protocol::request_header header_;
  std::shared_ptr<buffer> frame_;
  std::size_t frame_bytes_ = frame_ ? frame_->size() : 0;
  std::size_t body_at_;
  reply_sink sink_;
  std::unique_ptr<audit_notes> notes_;
  std::forward_list<std::string> kept_;
  std::string_view last_words_;                 // why the connection ends after the answer; empty: it doesn't
  error_counts errors_;                         // of its answer
  std::shared_ptr<const struck_names> struck_;  // null: none
  protocol::error_code refusal_ = protocol::error_code::none;
  std::int32_t throttle_ms_ = 0;
  time_point arrived_;
  time_point begun_;  // later than `arrived_` by the time that other requests of the same batch took
  duration waited_{};
  std::unique_ptr<broker::connection> spoken_for_;
  unique_function<void(std::unique_ptr<request>)> requeue_;
  fenced_request fencing_;
  commit_timeout timeout_;
  request_topics topics_;
  bool is_exempt_ = false;
  bool skips_activity_ = false;
  bool is_of_follower_ = false;
  bool is_refused_ = false;
  bool is_split_off_ = false;
  bool has_logged_in_ = false;
  bool is_traced_ = false;
};

template <class T>
bool request::is_admitted(T& message) {
  struck_ = nullptr;
  name_rights rights(*this);
  if (const auto why = rights.why_not_on_cluster(); why != protocol::error_code::none)
    return refuse_whole(message, why, true);
  if constexpr (requires { message.look_at_names(rights); }) {
    if (const auto why = message.look_at_names(rights); why != protocol::error_code::none)
      return refuse_whole(message, why, false);
  }
  if constexpr (requires(protocol::struck_rows<T> rows) { message.strike(rights, rows); }) {
    struck_from<T> struck;
    message.strike(rights, struck.rows);
    if (!struck.rows.all.empty()) struck_ = std::make_shared<struck_from<T>>(std::move(struck));
  }
  if (notes_) note_request(*this, *notes_, std::as_const(message));
  return true;
}

template <class T>
void request::complete(T& message) {
  if (const auto struck = std::exchange(struck_, nullptr)) struck->add_to(&message);
  message.throttle_time_ms = wait_for_time();
  count_errors(message);
}

template <class T>
void request::count_errors(const T& message) {
  if (notes_) note_response(*this, *notes_, message);
  if (skips_activity_) return;
  protocol::error_fields<T>::visit(message,
                                   [this](protocol::error_code e) { errors_.add(static_cast<std::int16_t>(e)); });
}

using request_ptr = std::unique_ptr<request>;

// The client to report in the events that the request causes; empty for a node's own request. Valid as long as `r`.
inline events::origin origin_of(const request& r) noexcept {
  if (r.from().identity.type == node_principal_type) return {};
  return {r.from().name, r.from().host, r.client_id()};
}

// Records that the listener's advertised address works. Only for a request that clients send to a specific broker.
void confirm_listener(const request& r);

}  // namespace jackdaw::broker
