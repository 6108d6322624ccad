// Kafka's internal topics. Here they show the replicated state: created when a client first asks for them, and read
// through `writer`.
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

  internal_topic_writer writer;

 private:
  task<state_report> next_report() override;
  void leave() override;
  task<std::optional<state_report>> fetch_report(state_report previous, coordinator::state_filter filter,
                                                 bool is_awaited) override;

  shard_state& shard_;
};

// Waits until the internal topics among `names`, or all, exist. A missing topic is created if it would have records, or
// `always`; if that fails or takes long, the wait ends without it. A delegated request creates none.
task<> ensure_internal_topics(const request& r, const std::optional<std::vector<std::string_view>>& names, bool always);

}  // namespace jackdaw::broker
