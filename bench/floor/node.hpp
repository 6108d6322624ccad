// What the floor does with each request, apart from sockets.
//
// A node leads every partition that clients write to on it. It forwards each Produce request to its followers, which
// store it like any other, and responds once all of them have responded. Consumers get the committed batches from
// memory, starting at their first Fetch request. They must use a fetch session and one topic, and no Fetch times out.
#pragma once

#include <cstdint>
#include <deque>
#include <list>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "answers.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "partition_files.hpp"

namespace jackdaw::bench {

struct connection {
  int descriptor = -1;
  std::vector<std::byte> in;
  std::size_t used = 0;
  std::vector<std::byte> out;
  std::size_t sent = 0;
  bool is_blocked = false;  // waiting for space in the socket's send buffer
};

// Keeps pointers to the connections that it is given.
class node {
 public:
  explicit node(const floor_options& options) : options_(options), files_(options.folder) {}

  void add_follower(connection& link) { followers_.push_back({&link, 0}); }
  // `frame` lacks its size field. An immediate response is added to `from.out`.
  result<void> handle(connection& from, mutable_bytes frame);
  // Call after each poll. Encodes the Fetch responses, and fills `to_flush` with the connections that got new output.
  void finish_pass(std::vector<connection*>& to_flush);

 private:
  struct follower {
    connection* link;
    std::uint64_t acknowledged;  // requests; the stream is ordered, so one count covers all partitions
  };
  struct uncommitted_request {
    connection* producer = nullptr;
    std::vector<std::byte> response;
    std::vector<std::pair<partition_id, std::vector<std::byte>>> batches;
  };
  struct subscription;
  struct consumer {
    connection* socket = nullptr;
    std::string topic;
    correlation_id id;  // of its latest Fetch request
    std::int16_t version = 0;
    bool is_waiting = false;
    std::vector<subscription*> ready;  // those with unsent batches
  };
  struct subscription {
    consumer* reader;
    partition_id partition;
    offset high_watermark;
    std::vector<std::byte> unsent;
  };

  void replicate(connection& producer, bytes_view frame, std::vector<std::byte> response);
  void commit();
  result<void> fetch(connection& from, bytes_view frame);
  void wake(consumer& reader);
  void respond(consumer& reader);
  void send(connection& to, bytes_view bytes);

  floor_options options_;
  partition_files files_;
  std::vector<std::pair<partition_id, bytes_view>> appended_;  // by the current request
  std::vector<follower> followers_;
  std::deque<uncommitted_request> uncommitted_;
  std::uint64_t committed_ = 0;
  std::unordered_map<connection*, consumer> consumers_;
  std::unordered_map<std::int32_t, std::list<subscription>> subscriptions_;  // by partition
  std::vector<consumer*> woken_;
  protocol::fetch_response fetch_response_;  // reused to avoid allocations
  std::vector<connection*> to_flush_;
};

}  // namespace jackdaw::bench
