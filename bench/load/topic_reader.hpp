// A consumer that reads a topic's partitions at their ends, with one fetch under way and without a fetch session, as
// librdkafka does.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "connection.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"

namespace jackdaw::bench {

class topic_reader {
 public:
  // Reads what the partitions hold already, then begins to wait for more. Ends the program when the broker refuses.
  topic_reader(int port, std::string topic, std::int32_t partitions);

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
  std::vector<std::int32_t> delivered_;
};

}  // namespace jackdaw::bench
