// The records of Kafka's internal topics, which are views of the replicated state. Connects their writer to that state.
#pragma once

#include <optional>

#include "entry/shard_feature.hpp"
#include "internal_topic_writer.hpp"

namespace jackdaw::broker {

class views_feature final : public shard_feature, private state_reporter {
 public:
  static const feature_definition definition;

  explicit views_feature(shard_state& shard);

  void apply(const metadata::delta& change) override { writer.apply(*change.after); }
  void stop() override { writer.stop(); }

  internal_topic_writer writer;

 private:
  task<state_report> next_report() override;
  void leave() override;
  task<std::optional<state_report>> fetch_report(state_report previous, coordinator::state_filter filter,
                                                 bool is_awaited) override;

  shard_state& shard_;
};

}  // namespace jackdaw::broker
