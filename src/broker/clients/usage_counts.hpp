// What a connection and a request hold for the usage tables (usage_table.hpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "jackdaw/base/ids.hpp"

namespace jackdaw::broker {

// The position of a connection's last entry in a usage table. It saves a lookup; a stale hint is harmless.
struct usage_hint {
  std::uint32_t slot = UINT32_MAX;
};

struct usage_hints {
  usage_hint principal;
  usage_hint client;
  usage_hint topic;
};

// Both counts are 0 for a consumer that received no records.
struct topic_bytes {
  uuid topic;
  std::uint64_t in = 0;
  std::uint64_t out = 0;
};

// The record bytes of one request and its response, by topic. A request for one topic allocates nothing.
class request_topics {
 public:
  void add(const topic_bytes& more) {
    if (first_.topic == uuid{}) first_.topic = more.topic;
    auto& last = others_.empty() ? first_ : others_.back();
    auto& entry = first_.topic == more.topic ? first_ : last;
    if (entry.topic != more.topic) return others_.push_back(more);
    entry.in += more.in;
    entry.out += more.out;
  }

  // Visits each topic once, although a fetch session can interleave the partitions of its topics.
  template <class Visit>
  void for_each(const Visit& visit) {
    if (first_.topic == uuid{}) return;
    visit(first_);
    std::ranges::sort(others_, {}, &topic_bytes::topic);
    for (auto at = others_.begin(); at != others_.end();) {
      topic_bytes sum{at->topic};
      for (; at != others_.end() && at->topic == sum.topic; ++at) {
        sum.in += at->in;
        sum.out += at->out;
      }
      visit(sum);
    }
  }

 private:
  topic_bytes first_;
  std::vector<topic_bytes> others_;
};

}  // namespace jackdaw::broker
