// A client's side of connections: requests go out as frames, answers come back as structs, or don't come back. One that
// gets no answer in time gives up the connection, and all that waited on it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "network.hpp"

namespace jackdaw::sim {

class client final : link_user {
 public:
  client(timeline& time, network& net, host_id self, port to = port::clients)
      : time_(time), net_(net), self_(self), port_(to) {}
  ~client() { close(); }
  client(const client&) = delete;
  client& operator=(const client&) = delete;

  host_id self() const noexcept { return self_; }

  // `done` gets the answer, whose views live as long as the call, or null; never inside this function. `inspect`
  // gets it when the broker creates it, so that a checker can compare it with the broker's state at that time.
  template <class Response, class Request>
  void call(broker_id to, std::int16_t version, const Request& request, duration at_most,
            unique_function<void(const Response*)> done, unique_function<void(const Response*)> inspect = {}) {
    protocol::request_header header;
    header.api_version = version;
    header.correlation_id = correlation_id{++last_correlation_};
    header.client_id = "sim";
    send(to, header.correlation_id, *protocol::encode_request_frame(header, request), at_most,
         {decoding(version, std::move(done)), decoding(version, std::move(inspect))});
  }
  // Nothing waits any more; nobody is told.
  void close();
  // The connection's number; 0: there is none.
  std::uint64_t connection_to(broker_id to) const;

 private:
  using answer_function = unique_function<void(bytes_view frame)>;  // empty: none came
  struct pending_call {
    answer_function done;
    answer_function inspect;  // may be null
  };
  struct connection {
    link_ptr link;
    std::map<std::int32_t, pending_call> waiting;
  };

  template <class Response>
  static answer_function decoding(std::int16_t version, unique_function<void(const Response*)> take) {
    if (!take) return {};
    return [version, take = std::move(take)](bytes_view frame) mutable {
      if (frame.empty()) return take(nullptr);
      const auto decoded = protocol::decode_response<Response>(frame, version);
      take(decoded ? &decoded->body : nullptr);
    };
  }

  void send(broker_id to, correlation_id number, std::vector<std::byte> frame, duration at_most, pending_call call);
  void give_up(broker_id to, std::uint64_t link_number, std::int32_t call);
  void end(broker_id to);
  void on_answer(link& l, const frame_ptr& answer) override;
  void on_response_created(link& l, const frame_ptr& response) override;
  void on_closed(link& l, bool was_open) override;

  timeline& time_;
  network& net_;
  host_id self_;
  port port_;
  std::map<broker_id, connection> connections_;
  std::int32_t last_correlation_ = 0;
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace jackdaw::sim
