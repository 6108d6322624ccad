// A consumer that reads a topic's partitions at their ends, with one fetch in flight: in a fetch session, as Java
// clients do, or without one, as librdkafka does.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "connection.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::bench {

class topic_reader {
 public:
  // Reads what the partitions hold already, then begins to wait for more. Ends the program when the broker refuses.
  topic_reader(int port, std::string topic, std::span<const std::int32_t> partitions, bool uses_session);

  int descriptor() const noexcept { return socket_.descriptor(); }
  // Once the socket is readable: the partition of each batch that has come. The next fetch is under way afterwards.
  const std::vector<std::int32_t>& receive();

 private:
  void fetch(std::int32_t max_wait_ms);
  // False: the answer isn't whole yet.
  bool take_answer();

  connection socket_;
  std::string topic_;
  protocol::fetch_request request_;
  std::map<std::int32_t, offset> positions_;  // by partition
  std::vector<std::int32_t> delivered_;
};

}  // namespace jackdaw::bench
