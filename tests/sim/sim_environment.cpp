#include "sim_environment.hpp"

#include <algorithm>

#include "entry/shard_state.hpp"
#include "jackdaw/base/assert.hpp"
#include "plant_frames.hpp"
#include "sim_node.hpp"
#include "sim_store.hpp"
#include "transport/transport.hpp"

namespace jackdaw::sim {
namespace {

// A check of very many partitions after every step would dominate the run.
void check_partitions(broker::partition_store& partitions) {
  if (partitions.open_count() <= 64) partitions.for_each([](const broker::partition& p) { p.check(); });
}

}  // namespace

sim_environment::sim_environment(sim_node& n, shard_id id)
    : owner_(n), id_(id), transport_(std::make_unique<transport>(n, *this, id)) {}

sim_environment::~sim_environment() { leave(false); }

// ---- batches

void sim_environment::put(unique_function<void(broker::shard&)> message) {
  inbox_.push_back(std::move(message));
  plan_batch();
}

void sim_environment::plan_batch() {
  if (std::exchange(is_batch_planned_, true)) return;
  owner_.after_on_cpu([this] { batch(); });
}

void sim_environment::batch() {
  is_batch_planned_ = false;
  const auto now = owner_.now();
  auto& s = owner_.at(id_.value());
  owner_.note("batch", id_.value(), inbox_.size());
  transport_->begin_batch(now);
  s.set_now(now);
  transport_->take_turns();
  if (wake_ <= now.steady) {
    wake_ = time_point::max();
    s.on_wake(now);
  }
  for (auto left = 1 + owner_.random().below(8); left > 0 && !inbox_.empty(); --left) {
    auto message = std::move(inbox_.front());
    inbox_.pop_front();
    s.begin_event();
    message(s);
  }
  transport_->run_timers(now.steady);
  s.end_of_batch(now);
  check_partitions(s.state().partitions);
  if (transport_->end_batch() || !inbox_.empty()) plan_batch();
  plan_wake();
}

void sim_environment::post(shard_id to, unique_function<void(broker::shard&)> message) {
  owner_.environment_at(to).put(std::move(message));
}

// ---- time

void sim_environment::wake_at(time_point when) {
  wake_ = when;
  plan_wake();
}

time_point sim_environment::next_wake() const noexcept {
  return transport_ ? std::min(wake_, transport_->next_timer()) : wake_;
}

void sim_environment::plan_wake() {
  if (next_wake() == time_point::max()) return;
  const auto due = owner_.world_time_of(next_wake());
  if (due >= wake_planned_) return;
  wake_planned_ = due;
  owner_.at_time(due, [this, due] {
    if (wake_planned_ != due) return;
    wake_planned_ = duration::max();
    if (next_wake() <= owner_.now().steady) {
      plan_batch();
    } else {
      plan_wake();
    }
  });
}

time_point sim_environment::read_clock() const { return owner_.now().steady; }

// ---- workers: those of one class overtake each other, and what they did comes home in a batch of its own

void sim_environment::run_on_worker(broker::work_class what, unique_function<void()> work,
                                    unique_function<void()> done) {
  if (owner_.has_failed()) return;
  const auto number = ++last_job_;
  using enum broker::work_class;
  const bool is_remote = what == remote_write || what == remote_read || what == remote_control;
  auto& around = owner_.around();
  jobs_.emplace(number, job{std::move(work), std::move(done), is_remote ? around.store->next_delay() : duration{}});
  if (is_remote)
    return owner_.at_time(around.time.now() + around.store->next_delay(), [this, number] { this->work(number); });
  owner_.after_on_disk(what, [this, number] { this->work(number); });
}

void sim_environment::work(std::uint64_t number) {
  auto found = jobs_.extract(number);
  if (!found || owner_.has_failed()) return;
  owner_.note("worked", id_.value(), number);
  const auto count_syncs = [&disk = owner_.disk()] {
    return disk.operations(testing::disk_operation::sync) + disk.operations(testing::disk_operation::sync_directory);
  };
  const auto before = count_syncs();
  if (const auto& store = owner_.around().store) store->caller = {owner_.id(), owner_.life()};
  found.mapped().work();
  const auto delay =
      std::exchange(found.mapped().store_delay, {}) +
      static_cast<std::int64_t>(count_syncs() - before) * owner_.net().conditions.fsync_time(owner_.id().value());
  if (delay == duration{}) return put([done = std::move(found.mapped().done)](broker::shard&) mutable { done(); });
  // The job stays in jobs_ while it waits, so that it is destroyed with its process.
  found.mapped().work = [] {};
  jobs_.insert(std::move(found));
  owner_.at_time(owner_.around().time.now() + delay, [this, number] { work(number); });
}

// ---- other nodes

bool sim_environment::is_online() const noexcept { return transport_ && !owner_.has_failed(); }

void sim_environment::send_to_peer(const broker::peer_address& to, broker::peer_lane lane,
                                   std::vector<std::byte> frame) {
  if (!is_online()) return;
  transport_->before_send(to, lane);
  transport_->links().send(to, lane, std::move(frame));
}

void sim_environment::call_peer(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame,
                                answer_function done) {
  if (!is_online()) return;
  transport_->before_send(to, lane);
  transport_->links().call(to, lane, std::move(frame), std::move(done));
}

void sim_environment::send_on_connection(broker::connection_id id, std::vector<std::byte> frame) {
  if (is_online()) owner_.send_on_connection(id, unsized_copy(frame));
}

bool sim_environment::connect_peer(const broker::peer_address& to, broker::peer_lane lane) {
  return is_online() && transport_->links().connect(to, lane);
}

void sim_environment::renew_connection(broker_id peer, broker::peer_lane lane) {
  if (is_online()) transport_->links().renew(peer, lane);
}

void sim_environment::expect_shutdown(broker_id peer) {
  if (is_online()) transport_->links().expect_shutdown(peer);
}

void sim_environment::probe_host(const broker::peer_address& to, duration timeout,
                                 unique_function<void(broker::host_state)> done) {
  if (is_online()) transport_->links().knock(to, timeout, std::move(done));
}

std::shared_ptr<broker::source_connection> sim_environment::connect_source(const broker::source_address& to) {
  return transport_ ? transport_->links().connect_source(to) : nullptr;
}

void sim_environment::leave(bool is_told) {
  if (transport_) transport_->is_host_up = is_told;
  transport_.reset();
}

// ---- people

void sim_environment::log(broker::log_level level, broker::log_component, const std::string& sentence) const {
  if (level != broker::log_level::debug) owner_.say(sentence);
  // What a node set aside and went on without is a mistake all the same.
  JD_ASSERT(sentence.find("broken invariant") == std::string::npos, sentence);
}

void sim_environment::fail(const error& why) { owner_.fail(to_string(why)); }

}  // namespace jackdaw::sim
