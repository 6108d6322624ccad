// An operator's requests to one cluster. Each call runs the simulation, and repeats its request until it succeeds. It
// returns false if a rule was violated, which includes not succeeding within the scenario's `settle`.
#pragma once

#include <functional>
#include <string>

#include "jackdaw/link/requests.hpp"
#include "world.hpp"

namespace jackdaw::sim {

class link_operator {
 public:
  explicit link_operator(world& w);

  // The source is the other cluster.
  bool create_link();
  // Promotes, fails over, fails back or recopies all topics.
  bool switch_topics(jackdaw::link::action action);
  // Until DescribeClusterLinks reports no lag, or a stopped mirror.
  bool await_zero_lag();
  // Checks that a topic whose mirror lacks records is not reported as up to date. The source must have been idle.
  bool check_lag(const mirror_watch& watch);
  bool delete_records(log_number log, offset before);
  bool set_config(const topic_plan& topic, std::string_view name, std::string_view value);
  bool recreate_topic(const topic_plan& topic);
  // Checks that OffsetForLeaderEpoch agrees with the batches, so that consumers detect no truncation (KIP-320).
  bool check_epoch_ends(log_number log, const log_summary& stored);

 private:
  // `problem_of` returns an empty string for a success.
  template <class Response, class Request>
  bool repeat(const char* what, std::int16_t version, const Request& request,
              const std::function<std::string(const Response&)>& problem_of);
  void prefer_leader_of(log_number log);

  world& world_;
  random_source random_;
  client client_;
  broker_id next_;  // where the next request goes; -1: to any broker
};

}  // namespace jackdaw::sim
