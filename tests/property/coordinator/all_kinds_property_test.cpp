// Members of every kind, offsets and transactions that all name the same two groups and say what they like, over a log
// that refuses some of it, and coordinators that come and go. Whoever waits is answered exactly once, a snapshot is
// worth the log that led to it, and the generations of a group don't fall.
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "jackdaw/protocol/messages/consumer_protocol_subscription.hpp"
#include "late_world.hpp"
#include "support/streams_application.hpp"

namespace jackdaw::coordinator::all_kinds_properties {
namespace {

const std::array<std::string, 2> group_names{"g", "h"};
const std::array<std::string, 3> member_names{"a", "b", "c"};
const std::array<std::string, 2> producer_names{"x", "y"};

class world : private late_world {
 public:
  explicit world(std::uint64_t seed) : late_world(seed) {
    for (const auto* name : {"lines", "app-words", "app-counts"}) topics_.create(name, 4);
    settings_.classic.initial_rebalance_delay_ms = 0;
    lead();
  }

  void step() {
    if (random_.one_in(80)) return lose_leadership();
    if (random_.one_in(30)) return check_snapshot();
    coordinator_effects out;
    switch (random_.below(9)) {
      case 0: consume(out); break;
      case 1: join(out); break;
      case 2: go_on(out); break;
      case 3: stream(out); break;
      case 4: share(out); break;
      case 5: commit(out); break;
      case 6: remove(out); break;
      default: transact(out); break;
    }
    take(out);
    while (!in_flight_.empty() && random_.one_in(2)) random_.one_in(12) ? refuse_all_but(0) : write_next();
    while (!markers_.empty() && random_.one_in(2)) write_marker();
    advance(static_cast<std::int64_t>(random_.below(3000)));
    check_newest();
  }

 private:
  struct told_member {
    std::string id;
    std::int32_t epoch = 0;
  };

  template <class List>
  const auto& one_of(const List& list) {
    return list[random_.below(list.size())];
  }
  const std::string& group() { return one_of(group_names); }
  // What it was told last, or anything.
  std::int32_t epoch_of(const std::string& group, const std::string& member) {
    constexpr std::array<std::int32_t, 5> others{0, leaving_epoch, away_epoch, 1, 7};
    return random_.one_in(4) ? one_of(others) : epochs_[group + member];
  }
  std::vector<partition_id> partitions() {
    std::vector<partition_id> all;
    for (const std::int32_t p : {-1, 0, 1, 3, 4, INT32_MAX}) {
      if (random_.one_in(3)) all.emplace_back(p);
    }
    return all;
  }

  void lead() {
    late_world::lead(settings_, topics_.publish());
    generations_.clear();  // one that wasn't stored may be given again
  }
  void lose_leadership() {
    end_leadership();
    some_survive();
    markers_.clear();
    lead();
    coordinator_effects out;
    core_->transactions.resume(now_, out);
    take(out);
  }

  // ---- members

  void consume(coordinator_effects& out) {
    consumer_heartbeat r;
    r.group = group();
    r.member_id = one_of(member_names);
    r.epoch = epoch_of(r.group, r.member_id);
    if (random_.one_in(5)) r.instance_id = "i";
    if (r.epoch == joining_epoch || random_.one_in(3)) r.owned.emplace();
    const auto owned = partitions();
    if (r.epoch > joining_epoch && r.owned && !owned.empty()) r.owned->push_back({{9, 1}, owned});
    if (r.epoch == joining_epoch) r.rebalance_timeout_ms = 5000;
    if (r.epoch == joining_epoch || random_.one_in(5)) r.topics = {"lines"};
    who_[last_waiter_ + 1] = r.group + r.member_id;
    core_->consumer.heartbeat(r, waits(), now_, out);
  }
  void join(coordinator_effects& out) {
    protocol::consumer_protocol_subscription said;
    said.topics = {"lines"};
    said.owned_partitions.push_back({"lines", partitions()});
    blob bytes(2 + said.encoded_size(1));
    protocol::writer to(bytes);
    to.fixed(std::int16_t{1});
    said.encode(to, 1);
    const auto& name = group();
    join_request r;
    if (random_.one_in(2)) r.member_id = classic_[name].id;
    if (random_.one_in(5)) r.instance_id = "i";
    r.session_timeout_ms = 10'000;
    r.rebalance_timeout_ms = 4000;
    r.protocol_type = "consumer";
    r.protocols = {{"range", bytes}};
    who_[last_waiter_ + 1] = name;
    core_->classic.join(name, std::move(r), waits(), "m" + std::to_string(last_waiter_), now_, out);
  }
  void go_on(coordinator_effects& out) {
    const auto& name = group();
    const auto& m = classic_[name];
    if (random_.one_in(3)) {
      (void)core_->classic.leave(name, m.id, std::nullopt, "", now_, out);
    } else if (random_.one_in(3)) {
      (void)core_->classic.heartbeat(name, {m.id, {}, m.epoch}, now_);
    } else {
      sync_request r;
      r.member_id = m.id;
      r.generation = m.epoch;
      r.assignments = {{m.id, blob(3)}};
      core_->classic.sync(name, std::move(r), waits(), now_, out);
    }
  }
  void stream(coordinator_effects& out) {
    const auto& name = group();
    const auto& member = one_of(member_names);
    testing::streams_instance i{member, "p"};
    i.epoch = epoch_of(name, member);
    for (const auto p : partitions()) i.running.push_back({{"0", p}, metadata::task_role::active, 0});
    auto r = i.next();
    if (i.epoch == joining_epoch) r.owned.emplace();
    who_[last_waiter_ + 1] = name + member;
    core_->streams.heartbeat(name, std::move(r), waits(), now_, out);
  }
  void share(coordinator_effects& out) {
    const auto& name = group();
    if (random_.one_in(4)) {
      const uuid lines{9, 1};
      return core_->share.alter_offsets(name, {{lines, partition_id{0}, offset{5}}}, waits(), now_, out);
    }
    const auto& member = one_of(member_names);
    share_heartbeat r;
    r.member_id = member;
    r.member_epoch = std::max(epoch_of(name, member), -1);
    if (r.member_epoch == 0) r.topics = {"lines"};
    who_[last_waiter_ + 1] = name + member;
    core_->share.heartbeat(name, std::move(r), waits(), now_, out);
  }

  // ---- offsets and transactions

  std::vector<metadata::committed_offset> offsets() {
    metadata::committed_offset o;
    o.topic = "lines";
    o.partition = partition_id{static_cast<std::int32_t>(random_.below(4))};
    o.offset = offset{static_cast<std::int64_t>(random_.below(100))};
    return {o, o};
  }
  void commit(coordinator_effects& out) {
    commit_request r;
    r.group = group();
    if (random_.one_in(2)) {
      r.member_id = one_of(member_names);
      r.generation = epoch_of(r.group, r.member_id);
    }
    r.offsets = offsets();
    core_->offsets.commit(std::move(r), waits(), now_, out);
  }
  void remove(coordinator_effects& out) {
    const auto& name = group();
    if (random_.one_in(3)) return core_->offsets.remove(name, {{"lines", partition_id{0}}}, waits(), out);
    generations_.clear();
    if (random_.one_in(2)) return core_->groups.remove_groups({name, name}, waits(), out);
    core_->offsets.expire({}, waits(), now_, out);
  }
  void transact(coordinator_effects& out) {
    const auto& name = one_of(producer_names);
    const auto known = producers_.find(name);
    const producer_id next{++last_producer_};
    if (known == producers_.end() || random_.one_in(8)) {
      who_[last_waiter_ + 1] = name;
      return core_->transactions.init({{name, {}, {}}, 5000, next}, waits(), now_, out);
    }
    const producer_claim claim{name, known->second.id, known->second.epoch};
    if (random_.one_in(3)) {
      who_[last_waiter_ + 1] = name;
      return core_->transactions.end({claim, random_.one_in(2), epoch_per_transaction, next}, waits(), now_, out);
    }
    if (random_.one_in(3)) {
      return core_->transactions.add(claim, epoch_per_transaction, {{"lines", {9, 1}, partition_id{0}}}, waits(), now_,
                                     out);
    }
    pending_offsets_request r;
    r.claim = claim;
    r.version = epoch_per_transaction;
    r.group = group();
    r.offsets = offsets();
    core_->transactions.commit_offsets(std::move(r), waits(), now_, out);
  }
  void ordered(const marker_order& m) override { markers_.push_back(m); }
  void write_marker() {
    const auto m = std::move(markers_.front());
    markers_.pop_front();
    coordinator_effects out;
    core_->transactions.markers_written(m.transactional_id, m.epoch, now_, out);
    take(out);
  }

  // ---- answers

  void heard(waiter w, const answer& a) override {
    const auto who = who_.extract(w);
    if (!who) return;
    const auto& name = who.mapped();
    if (const auto* consumer = std::get_if<consumer_answer>(&a)) {
      if (consumer->error == protocol::error_code::none) epochs_[name] = consumer->epoch;
    } else if (const auto* streams = std::get_if<streams_answer>(&a)) {
      if (streams->error == protocol::error_code::none) epochs_[name] = streams->member_epoch;
    } else if (const auto* shares = std::get_if<share_answer>(&a)) {
      if (shares->error == protocol::error_code::none) epochs_[name] = shares->member_epoch;
    } else if (const auto* producer = std::get_if<producer_answer>(&a)) {
      if (producer->error == protocol::error_code::none) producers_[name] = *producer;
    } else if (const auto* joined = std::get_if<join_answer>(&a); joined->error == protocol::error_code::none) {
      classic_[name] = {joined->member_id, joined->generation};
      const auto* kind = std::as_const(core_->groups).find(name);
      if (kind == nullptr || !std::holds_alternative<classic_group>(*kind)) return;
      RC_ASSERT(joined->generation >= generations_[name]);
      generations_[name] = joined->generation;
    }
  }

  testing::topics_of_cluster topics_;
  coordinator_settings settings_;
  std::map<waiter, std::string> who_;  // members as "group" and "member" in one, or the producer
  std::map<std::string, std::int32_t> epochs_;
  std::map<std::string, told_member> classic_;       // the last one that joined, by group
  std::map<std::string, std::int32_t> generations_;  // the highest that was told
  std::map<std::string, producer_answer> producers_;
  std::deque<marker_order> markers_;
  std::int64_t last_producer_ = 0;
};

void run() {
  world w(*rc::gen::arbitrary<std::uint64_t>().as("seed of the world"));
  for (int i = 0; i < 400; ++i) w.step();
}

// Printed by RapidCheck with its seed.
TEST(all_kinds_property, every_request_is_answered_whatever_others_ask) {
  ASSERT_TRUE(rc::check("all kinds of groups, offsets and transactions", run));
}

}  // namespace
}  // namespace jackdaw::coordinator::all_kinds_properties
