// Who sends requests to the nodes of a test_cluster, as structs, and gets structs back: a connection to each shard.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/protocol/frames.hpp"
#include "test_cluster.hpp"

namespace jackdaw::testing {

template <class Response>
struct cluster_answer {
  std::shared_ptr<buffer> frame;  // that `body` has views of
  Response body;
  bool arrived = false;
  int times = 0;       // that anything came back
  std::string closed;  // why the connection was to be closed
  duration muted{};
};

class cluster_client {
 public:
  explicit cluster_client(test_cluster& cluster, std::string listener = "PLAINTEXT", std::string address = "client:1")
      : cluster_(cluster), listener_(std::move(listener)), address_(std::move(address)) {}

  template <class Response, class Request>
  std::shared_ptr<cluster_answer<Response>> send(broker_id to, std::uint32_t shard, std::int16_t version,
                                                 const Request& request) {
    auto answer = std::make_shared<cluster_answer<Response>>();
    protocol::request_header header;
    header.api_version = version;
    const correlation_id number{++last_correlation_};
    header.correlation_id = number;
    header.client_id = client_id_;
    const auto frame = protocol::encode_request_frame(std::move(header), request);
    EXPECT_TRUE(frame) << to_string(frame.error());
    auto bytes = std::make_shared<buffer>(frame->size() - sizeof(std::int32_t));
    std::copy(frame->begin() + sizeof(std::int32_t), frame->end(), bytes->data());
    cluster_.handle(to, shard, connection_to(to, shard), std::move(bytes),
                    [answer, version, number](const broker::reply& r) {
                      if (r.what != broker::reply::action::release) take(*answer, r, version, number);
                    });
    return answer;
  }
  void set_client_id(std::string id) { client_id_ = std::move(id); }
  // The node has died: its connections with it.
  void forget(broker_id id) {
    std::erase_if(connections_, [id](const auto& c) { return c.first.first == id; });
  }
  void disconnect(broker_id id, std::uint32_t shard) {
    const auto gone = connections_.extract({id, shard});
    if (gone) cluster_.disconnect(id, shard, gone.mapped());
  }

 private:
  template <class Response>
  static void take(cluster_answer<Response>& answer, const broker::reply& r, std::int16_t version,
                   correlation_id number) {
    ++answer.times;
    answer.muted = r.mute_for;
    if (r.what == broker::reply::action::close) answer.closed = r.reason;
    if (r.what != broker::reply::action::send) return;
    answer.frame = test_cluster::bytes_of(r);
    auto decoded = protocol::decode_response<Response>(answer.frame->view(), version);
    EXPECT_TRUE(decoded) << to_string(decoded.error());
    if (!decoded) return;
    EXPECT_EQ(decoded->id, number);
    answer.body = std::move(decoded->body);
    answer.arrived = true;
  }

  broker::connection_id connection_to(broker_id id, std::uint32_t shard) {
    auto& c = connections_[{id, shard}];
    if (c == broker::connection_id{}) c = cluster_.connect(id, shard, listener_, address_);
    return c;
  }

  test_cluster& cluster_;
  std::string listener_;
  std::string address_;
  std::string client_id_ = "client";
  std::map<std::pair<broker_id, std::uint32_t>, broker::connection_id> connections_;
  std::int32_t last_correlation_ = 0;
};

}  // namespace jackdaw::testing
