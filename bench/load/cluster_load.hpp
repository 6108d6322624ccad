// Idempotent producers and consumer groups on a replicated topic, without a client library, so that the floor and the
// brokers get the same requests. Produce requests arrive at random times (a Poisson process with a fixed seed).
#pragma once

#include <cstdint>
#include <vector>

#include "request_template.hpp"

namespace jackdaw::bench {

struct cluster_options {
  std::vector<int> ports;  // the leader of partition p listens on ports[p % ports.size()]
  produce_shape shape;     // of one batch
  std::int32_t partitions = 0;
  int clients = 0;  // the number of producers, and of consumers in each group
  double rate = 0;  // Produce requests per second
  int groups = 1;
  int batches = 1;  // partitions per Produce request
  int sticky = 1;   // the mean number of requests before a producer chooses another partition
};

// Prints counters as JSON for each line on standard input. At the end of the input, stops producing and waits until
// every group has received every batch. Exits with status 1 if a request fails or a batch is missing.
void run_cluster_load(const cluster_options& options);

}  // namespace jackdaw::bench
