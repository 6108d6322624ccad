// Asks the active controller until the image shows what was asked for. All news of a batch of work go into one request,
// and one request is out at a time, so an answer always belongs to the last request.
//
//   news --end of the batch--> round --all is settled--> idle
//     ^                          '--something is open--> pause --.
//     '-----------------------------------------------------------'
#pragma once

#include <optional>
#include <utility>

#include "context/waits.hpp"

namespace jackdaw::broker {

// Used on one shard's thread. The last member of its owner, since it cancels the round that is under way.
class request_rounds {
 public:
  // The time until the next round. Nothing: only news begin one.
  using next_round = std::optional<duration>;
  // A round drops what the image shows, asks for the rest, and waits for the answer.
  using round_function = unique_function<task<next_round>()>;

  request_rounds(shard_context& shard, round_function round) : shard_(shard), round_(std::move(round)) {}

  void note_news() noexcept { has_news_ = true; }
  // In a round: whether news came since it began.
  bool has_news() const noexcept { return has_news_; }
  void end_pause() { pause_.wake_all(); }
  void end_of_batch() {
    if (has_news_ && tasks_.is_idle()) tasks_.spawn(run_round());
  }

 private:
  task<> run_round() {
    has_news_ = false;
    const next_round next = co_await round_();
    if (!next) co_return;
    has_news_ = true;
    co_await pause_.wait_until(shard_, shard_.now.steady + *next);
  }

  shard_context& shard_;
  round_function round_;
  bool has_news_ = false;
  wait_list pause_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
