#include "controlled_shutdown.hpp"

#include <chrono>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration quorum_at_most = std::chrono::seconds(2);

}  // namespace

void controlled_shutdown::begin(unique_function<void()> done) {
  if (!shard_.config().controlled_shutdown_enable) return hand_over_quorum(std::move(done));
  lifecycle_.begin_shutdown([this, done = std::move(done)]() mutable { hand_over_quorum(std::move(done)); });
}

void controlled_shutdown::hand_over_quorum(unique_function<void()> done) {
  JD_ASSERT(!done_, shard_.node_id().value());
  if (!quorum_.hand_over()) return done();
  done_ = std::move(done);
  limit_ = shard_.timers.schedule(shard_.now.steady + quorum_at_most, [this] { end(); });
  quorum_.pump();
}

void controlled_shutdown::end() {
  shard_.timers.cancel(limit_);
  if (done_) std::exchange(done_, nullptr)();
}

}  // namespace jackdaw::broker
