// Kafka's internal topics. Here they show the replicated state: created when a client first asks for them, and read
// through `views`.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "entry/request.hpp"
#include "views/internal_topic_writer.hpp"

namespace jackdaw::broker {

class internal_topics final : private state_reporter {
 public:
  explicit internal_topics(shard_state& shard);

  internal_topic_writer views;

 private:
  void ask(unique_function<void(state_report)> done) override;
  void leave() override;

  shard_state& shard_;
};

// Hands `r` to `next` once the internal topics exist that it asks for: those among `names`, or all. A missing topic is
// created if it would have records, or `always`; if that fails, `r` is answered without it.
void with_internal_topics(request_ptr r, const std::optional<std::vector<std::string_view>>& names, bool always,
                          void (*next)(request_ptr));

}  // namespace jackdaw::broker
