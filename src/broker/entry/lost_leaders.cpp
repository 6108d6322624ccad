#include "lost_leaders.hpp"

#include <chrono>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"

namespace jackdaw::broker {
namespace {

// Longer than two elections take. Answers behind such a request wait, too, so not for ever.
constexpr duration leader_patience = std::chrono::milliseconds(1000);
// The transport will say soon whether a broker that didn't answer is dead.
constexpr duration patience_with_suspects = std::chrono::milliseconds(100);
constexpr duration check_at_most = std::chrono::milliseconds(50);

}  // namespace

lost_leaders::~lost_leaders() {
  for (const auto& [id, timer] : lost_) shard_.timers.cancel(timer);
  for (const auto& [number, c] : checks_) shard_.timers.cancel(c.limit);
}

void lost_leaders::died(broker_id id) { lose(id, leader_patience); }

void lost_leaders::lose(broker_id id, duration for_so_long) {
  if (has_stopped_) return;
  auto& timer = lost_[id];
  shard_.timers.cancel(timer);
  timer = shard_.timers.schedule(shard_.now.steady + for_so_long, [this, id] {
    lost_.erase(id);
    look_again();
  });
}

void lost_leaders::is_back(broker_id id) {
  const auto found = lost_.extract(id);
  if (!found) return;
  shard_.timers.cancel(found.mapped());
  look_again();
}

void lost_leaders::wait(request_ptr r, handler again) { waiting_.push_back({std::move(r), again, shard_.now.steady}); }

void lost_leaders::make_sure(request_ptr r, const std::set<broker_id>& leaders, handler then) {
  const auto number = ++last_check_;
  std::vector<std::pair<broker_id, peer_address>> others;
  for (const broker_id id : leaders) {
    if (const auto at = shard_.address_of_broker(id); at && id != shard_.node_id() && !is_lost(id))
      others.emplace_back(id, *at);
  }
  if (others.empty() || has_stopped_) return then(std::move(r));
  const auto limit =
      shard_.timers.schedule(shard_.now.steady + check_at_most, [this, number] { finish_check(number); });
  checks_.emplace(number, check{std::move(r), then, others.size(), shard_.now.steady, limit});
  for (const auto& [id, at] : others) {
    auto frame = protocol::encode_request_frame({}, protocol::api_versions_request{});
    JD_ASSERT(frame, id.value());
    shard_.env.call_peer(
        at, peer_lane::relay, std::move(*frame),
        [this, number, id = id, alive = std::weak_ptr(alive_)](const result<std::shared_ptr<buffer>>& came) {
          if (alive.expired()) return;
          const auto found = checks_.find(number);
          if (found == checks_.end()) return;
          if (!came && !is_lost(id)) lose(id, patience_with_suspects);
          if (!came || --found->second.left == 0) finish_check(number);
        });
  }
}

void lost_leaders::finish_check(std::uint64_t number) {
  auto found = checks_.extract(number);
  if (!found) return;
  auto& c = found.mapped();
  shard_.timers.cancel(c.limit);
  c.r->did_wait(shard_.now.steady - c.since);
  c.then(std::move(c.r));
}

void lost_leaders::look_again() {
  for (auto& w : std::exchange(waiting_, {})) {
    w.r->did_wait(shard_.now.steady - w.since);
    w.again(std::move(w.r));
  }
}

void lost_leaders::stop() {
  has_stopped_ = true;
  for (const auto& [id, timer] : std::exchange(lost_, {})) shard_.timers.cancel(timer);
  while (!checks_.empty()) finish_check(checks_.begin()->first);
  look_again();
}

}  // namespace jackdaw::broker
