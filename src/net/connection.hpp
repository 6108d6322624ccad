// One client's connection: requests in, answers out in the same order. Lives on one shard's thread.
#pragma once

#include <string>
#include <utility>

#include "accepted_socket.hpp"
#include "byte_stream.hpp"
#include "frame_reader.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/broker/shard.hpp"
#include "jackdaw/net/idle_list.hpp"
#include "memory_budget.hpp"
#include "node_claim.hpp"
#include "reply_queue.hpp"
#include "reply_writer.hpp"

namespace jackdaw::net {

class connection_table;
class connection;

// The right to answer one request. Whoever drops it unused closes the connection, since the answers behind it could
// never be sent.
class reply_ticket {
 public:
  reply_ticket(connection& c, reply_queue::ticket t) noexcept;
  reply_ticket(reply_ticket&& other) noexcept
      : connection_(std::exchange(other.connection_, nullptr)),
        ticket_(other.ticket_),
        has_turn_(other.has_turn_),
        cost_(other.cost_) {}
  reply_ticket& operator=(reply_ticket&&) = delete;
  ~reply_ticket();
  void operator()(broker::reply answer);

 private:
  void let_pass();
  // Its place among the answers: the one that it has, or a new one at the end.
  reply_queue::ticket take_place();

  connection* connection_;
  reply_queue::ticket ticket_;
  bool has_turn_ = true;  // false: others go first, until there is an answer
  std::size_t cost_ = 0;  // of the request, while it has no turn
};

// Reads on while earlier requests wait, until it holds as much as it may; then reading stops, which costs nothing:
// no system call, and the peer's kernel makes the peer wait. The same holds while it is muted for a quota, but for one
// timer. Never closes itself inside a call from the handler. Once closed it lives until the batch is over and the last
// ticket is gone.
class connection final : public stream_watcher, public idle_hook, public budget_hook {
 public:
  // A stranger is known to the handler from the end of its greeting on.
  connection(connection_table& table, broker::connection_id id, accepted_socket from,
             std::unique_ptr<byte_stream> stream, bool is_stranger);

  void on_ready(readiness what) override;
  // Goes on reading what an earlier turn or a limit left.
  void read();
  // Sends what is ready; at the end of a batch.
  void flush();
  // Queues a frame that is not a response. Drops it if the peer does not read.
  void send(bytes_view frame);
  // It closes at the first moment at which it asks nothing: a client that is cut off while it waits for an answer tries
  // again only after a pause of its own.
  void part();
  // No new requests from now on. It closes once what came before is answered: who waits for an answer that doesn't come
  // would learn of this node's end only when everything else has ended, too.
  void stop_reading();

  broker::connection_id id() const noexcept { return id_; }
  // Without its descriptor.
  const accepted_socket& socket() const noexcept { return socket_; }
  bool is_inside_frame() const noexcept { return reader_.is_inside_frame(); }
  bool has_requests() const noexcept { return !replies_.empty() || tickets_ != 0; }
  bool has_unsent() noexcept { return !replies_.empty() && replies_.front().is_ready; }
  // It is the peer's turn: to send the rest of a frame, or to take an answer.
  bool waits_for_peer() noexcept {
    return has_unsent() || (is_inside_frame() && !is_gated_ && !is_waiting && !is_paused_ && !is_readable_);
  }
  std::size_t held_bytes() const noexcept { return held_bytes_; }

 private:
  friend class connection_table;
  friend class reply_ticket;

  // connection_origin.cpp
  void identify();
  // Whether it reads regardless of the limits, because it may turn out to be a node.
  bool is_identifying() const noexcept;
  // Whether the limits allow handling what it read while identifying.
  bool pass_gate();
  void set_slot(slot_state slot);
  void change_budget(memory_budget& to);

  // connection_pongs.cpp
  void send_pong();
  void acknowledge_bytes();

  // connection_greeting.cpp
  void wait_for_name();
  // The TLS handshake, if there is one. True once it is over.
  bool greet();
  bool take_greeting(const io_result& outcome);
  void end_soon(const io_result& outcome);
  // No stranger any more.
  void admit();
  // Whether its client has to wait for a quota.
  bool is_muted() const noexcept { return muted_until_ != time_point::min(); }
  void mute(duration wait);
  void unmute();
  bool start_requests();
  bool is_from_node() const noexcept;
  bool may_start_request() const noexcept;
  void resume_if_drained();
  bool is_exempt_from_pool() const noexcept;
  bool may_read();
  std::size_t read_limit() const noexcept;
  void charge_reader();
  void note_progress(std::size_t received, bool was_inside_frame) noexcept;
  // Whether the peer is too slow to keep its memory under pressure.
  bool is_stalled() noexcept;
  void start(std::shared_ptr<buffer> frame);
  void complete_reply(reply_queue::ticket ticket, broker::reply answer);
  // What was ready in earlier batches: their times are told once they have left.
  void look_for_late();
  void tell_late(reply_queue::ticket first);
  void count_left(reply_queue::ticket first_before) noexcept;
  void ticket_gone();
  bool is_held() const noexcept { return tickets_ != 0; }
  // Only when nothing is known to be there: what is left of a turn is read without an event.
  void wait_until_readable() { stream_->wait(readiness::readable, *this); }
  // Makes what is held for a part of this connection, so far `charged`, `bytes`.
  void charge(std::size_t& charged, std::size_t bytes) noexcept;
  void end_after_flush(std::string why, bool is_protocol_error);
  void hold(std::size_t bytes) noexcept;
  void release_memory(std::size_t bytes) noexcept;

  connection_table& table_;
  broker::connection_id id_;
  accepted_socket socket_;
  std::shared_ptr<byte_stream> stream_;  // null once closed; a worker may have it for a step of the handshake
  memory_budget* budget_;                // one of the table's
  budget_lease node_slot_;
  frame_reader reader_;
  reply_queue replies_;
  reply_writer writer_;
  std::size_t held_bytes_ = 0;       // of `budget_`
  std::size_t reader_bytes_ = 0;     // of held_bytes_, what the reader holds
  std::size_t writer_bytes_ = 0;     // the same of the writer
  std::size_t unsent_bytes_ = 0;     // of held_bytes_, answers
  std::size_t overdraft_bytes_ = 0;  // of reader_bytes_
  std::size_t progress_bytes_ = 0;   // received since progress_at_
  time_point progress_at_{};
  time_point pong_due_ = time_point::max();  // max(): nothing was received since the last write
  std::uint32_t ready_ = 0;                  // answers that are not sent whole
  time_point last_left_{};                   // the batch in which the last answer left
  std::uint32_t place_in_table_ = 0;
  std::uint32_t tickets_ = 0;                       // not dropped yet; a step of the handshake has one, too
  std::uint16_t identification_bytes_left_ = 4096;  // enough for ApiVersions and SCRAM
  connection_origin origin_ = connection_origin::client;
  bool is_gated_ = false;         // until pass_gate() succeeds
  bool was_held_back_ = false;    // a limit ended its last read
  bool has_waited_long_ = false;  // for memory, during this request
  bool is_orphan_ = false;        // out of the table: goes with its last ticket
  bool is_reading_ = true;
  bool is_greeted_ = false;
  bool has_begun_handshake_ = false;
  bool is_in_handshake_queue_ = false;  // the stream may not be used
  bool is_stranger_ = false;
  bool is_refused_ = false;   // and told so: it has a moment to read that
  bool is_readable_ = false;  // as far as known: there may be bytes in the kernel
  bool is_quiet_ = false;     // nothing had come when it was last read
  bool has_pinged_ = false;   // so the peer accepts pongs at any time
  bool is_parting_ = false;
  bool is_blocked_ = false;  // the socket takes no more for now
  bool is_paused_ = false;   // by its own limits
  bool is_in_flush_list_ = false;
  bool is_in_turn_list_ = false;
  bool is_closed_ = false;
  bool is_ending_ = false;  // closes at the next flush, whatever is left
  bool is_protocol_error_ = false;
  std::string end_reason_;
  time_point muted_until_ = time_point::min();  // min(): it isn't
  timer_queue::handle mute_end_{};
  timer_queue::handle stranger_end_{};
};

}  // namespace jackdaw::net
