// Answers requests to the schema registry on worker threads, since schemas are parsed and compared there. Requests that
// come meanwhile make the next round. With a way into the log it decides changes, too, and answers a round when all of
// it is committed: so each round is decided on committed schemas, and its failure concerns no other round.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "jackdaw/registry/rest_interface.hpp"
#include "proposer.hpp"
#include "state/cluster_state.hpp"

namespace jackdaw::broker {

struct registry_answer {
  protocol::error_code error = protocol::error_code::none;  // else no answer came: not_controller, kafka_storage_error
  std::string why;
  bool may_be_done = false;  // although no answer came: a change was on its way into the log
  registry::rest_answer answer = {};
};

// Shard 0's thread only.
class registry_requests {
 public:
  using answer_function = unique_function<void(registry_answer)>;

  // All three outlive this. `log`: null if only requests are answered that change nothing.
  registry_requests(shard_context& control_shard, cluster_state& state, proposer* log)
      : shard_(control_shard), state_(state), log_(log) {}
  registry_requests(const registry_requests&) = delete;
  registry_requests& operator=(const registry_requests&) = delete;
  // Callers that wait get not_controller.
  ~registry_requests();

  // `may` is asked on a worker thread. `done` runs once, on this thread, later.
  void ask(registry::rest_call call, registry::right_check may, answer_function done, const events::origin& from = {});

 private:
  struct asked {
    registry::rest_call call;
    registry::right_check may;
    answer_function done;
    events::origin from;  // valid as long as `done` is
  };
  struct round {
    std::vector<asked> calls;
    std::vector<registry::rest_answer> answers;  // in the order of the calls
    std::vector<metadata::record> changes;
    events::event_list derived;
  };

  void begin();
  void decided(const std::shared_ptr<round>& r);
  void end(const std::shared_ptr<round>& r, const result<void>& outcome);

  shard_context& shard_;
  cluster_state& state_;
  proposer* log_;
  std::shared_ptr<registry::rest_interface> interface_;  // from the first call on; one round at a time uses it
  std::vector<asked> waiting_;
  std::shared_ptr<round> running_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // for jobs that end when this is gone
};

}  // namespace jackdaw::broker
