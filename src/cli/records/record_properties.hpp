// The properties of Kafka's producer and consumer, as options of ours. One that would change where records go, or
// which are read, and that can't be followed, is a failure.
#pragma once

#include "jackdaw/net/client_producer.hpp"
#include "topic_reader.hpp"

namespace jackdaw::cli {

enum class partitioning { by_key, ignoring_keys, round_robin };

struct writing_options {
  net::producer_options producer;
  partitioning partitioner = partitioning::by_key;
  std::chrono::milliseconds block_max{60'000};  // for the topic to be there
  std::chrono::milliseconds transaction_timeout{60'000};
};

writing_options writing_options_of(const client_settings& all);
// Without topics and limits.
reading_options reading_options_of(const client_settings& all);

// As Java reads a switch: all but "true", in any case, is false.
bool is_true(const client_settings& all, std::string_view key, bool otherwise = false);

}  // namespace jackdaw::cli
