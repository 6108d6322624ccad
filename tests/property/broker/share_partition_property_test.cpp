// Members of a share group that fetch, acknowledge, forget and disappear; locks that end; writes that are lost, or
// whose answers are; leaders that change. Beside it a model with one entry for each record. A record is with one member
// at a time; it is given out at least once, counted rightly and never beyond the limit; what was accepted never comes
// back; the start only rises.
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "jackdaw/base/random.hpp"
#include "jackdaw/coordinator/share/stored_share_group.hpp"
#include "shares/share_partition.hpp"

namespace jackdaw::broker {
namespace {

using metadata::share_record_state;

struct known_record {
  share_record_state state = share_record_state::available;
  int deliveries = 0;
  int member = -1;
  time_point lock_ends{};
};

class world {
 public:
  explicit world(std::uint64_t seed) : random_(seed) {
    limits_.delivery_count = 2 + static_cast<std::int32_t>(random_.below(6));
    limits_.records_in_flight = 5 + static_cast<std::int32_t>(random_.below(60));
    limits_.lock = std::chrono::milliseconds(100);
    limits_.has_dead_letters = random_.one_in(3);
    lead();
  }

  void step() {
    switch (random_.below(12)) {
      case 0:
      case 1: append(); break;
      case 2:
      case 3:
      case 4: fetch(static_cast<int>(random_.below(3))); break;
      case 5:
      case 6:
      case 7: acknowledge(static_cast<int>(random_.below(3))); break;
      case 8: advance(random_.below(120)); break;
      case 9: end_session(static_cast<int>(random_.below(3))); break;
      case 10:
        if (random_.one_in(5)) lead();
        break;
      default: write(random_.below(4)); break;
    }
    write_dead_letters();
    check();
  }

  // Everybody works well from now on.
  void finish() {
    for (int rounds = 0; core_->start() < log_end_; ++rounds) {
      RC_ASSERT(rounds < 100'000);
      for (int m = 0; m < 3; ++m) {
        fetch(m);
        accept_all(m);
      }
      write_dead_letters();
      write(1);
      check();
    }
    for (const auto& b : log_) {
      for (auto at = b.first; b.is_for_consumers && at <= b.last; ++at) RC_ASSERT(was_given_.contains(at));
    }
  }

 private:
  // A new leader begins with what is stored.
  void lead() {
    const auto* stored = group_.find(coordinator::share_partition_key{});
    if (stored == nullptr) {
      core_ = std::make_unique<share_partition>(offset{0}, std::vector<metadata::share_batch>{}, limits_);
      known_.clear();
    } else {
      core_ = std::make_unique<share_partition>(stored->start, stored->batches, limits_);
      known_ = durable_;
    }
    RC_ASSERT(core_->start() >= durable_start_);
    last_start_ = durable_start_;
  }

  void append() {
    if (random_.one_in(8)) log_end_ = log_end_ + static_cast<std::int64_t>(random_.below(4));  // compacted away
    const auto count = 1 + static_cast<std::int64_t>(random_.below(12));
    log_.push_back({log_end_, log_end_ + (count - 1), !random_.one_in(6)});
    log_end_ = log_end_ + count;
  }

  void fetch(int member) {
    const auto from = core_->next_offset(limits_);
    if (!from || *from >= log_end_) return;
    std::vector<log_batch> read;
    for (const auto& b : log_) {
      if (b.last >= *from && read.size() < 4) read.push_back(b);
    }
    const share_take take{holders_[static_cast<std::size_t>(member)], *from,
                          1 + static_cast<std::int64_t>(random_.below(20)), random_.one_in(2)};
    const auto got = core_->acquire(read, take, limits_, now_);
    std::int64_t count = 0;
    for (const auto& range : got) {
      for (auto at = range.first; at <= range.last; ++at, ++count) {
        auto& r = known_[at];
        RC_ASSERT(r.state == share_record_state::available && r.member < 0);
        RC_ASSERT(!accepted_.contains(at));
        ++r.deliveries;
        RC_ASSERT(r.deliveries == range.delivery_count);
        RC_ASSERT(r.deliveries <= limits_.delivery_count);
        r.state = share_record_state::acquired;
        r.member = member;
        r.lock_ends = now_ + limits_.lock;
        was_given_.insert(at);
      }
    }
    if (take.is_strict) RC_ASSERT(count <= take.max_records);
    RC_ASSERT(count <= take.max_records + 12);
  }

  std::vector<offset> held_by(int member) const {
    std::vector<offset> all;
    for (const auto& [at, r] : known_) {
      if (r.member == member) all.push_back(at);
    }
    return all;
  }

  void acknowledge(int member) {
    std::vector<acknowledgement> all;
    for (const auto at : held_by(member)) {
      if (random_.one_in(2)) all.push_back({at, at, static_cast<acknowledge_type>(random_.below(5))});
    }
    const auto& id = holders_[static_cast<std::size_t>(member)]->member_id;
    if (random_.one_in(10)) {
      // Of somebody else, or nobody.
      const offset at{static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(log_end_.value()) + 5))};
      const auto found = known_.find(at);
      const bool is_theirs = at < core_->start() || (found != known_.end() && found->second.member == member);
      const acknowledgement one{at, at, acknowledge_type::accept};
      RC_ASSERT(core_->has_acquired(id, std::span(&one, 1)) == is_theirs);
    }
    RC_ASSERT(core_->has_acquired(id, all));
    core_->acknowledge(all, limits_, now_);
    for (const auto& a : all) took_back(a.first, a.type);
  }
  void accept_all(int member) {
    std::vector<acknowledgement> all;
    for (const auto at : held_by(member)) all.push_back({at, at, acknowledge_type::accept});
    core_->acknowledge(all, limits_, now_);
    for (const auto& a : all) took_back(a.first, a.type);
  }

  void took_back(offset at, acknowledge_type how) {
    auto& r = known_[at];
    if (how == acknowledge_type::renew) {
      r.lock_ends = now_ + limits_.lock;
      return;
    }
    r.member = -1;
    const auto given_up = limits_.has_dead_letters ? share_record_state::archiving : share_record_state::archived;
    switch (how) {
      case acknowledge_type::accept: r.state = share_record_state::acknowledged; break;
      case acknowledge_type::gap: r.state = share_record_state::archived; break;
      case acknowledge_type::reject: r.state = given_up; break;
      default: r.state = r.deliveries >= limits_.delivery_count ? given_up : share_record_state::available; break;
    }
  }

  void advance(std::uint64_t ms) {
    now_ += std::chrono::milliseconds(ms);
    core_->on_time(now_, limits_);
    for (auto& [at, r] : known_) {
      if (r.member >= 0 && r.lock_ends <= now_) took_back(at, acknowledge_type::release);
    }
  }
  void end_session(int member) {
    if (!random_.one_in(3)) return;
    auto& holder = holders_[static_cast<std::size_t>(member)];
    core_->release(holder->session, limits_);
    for (const auto at : held_by(member)) took_back(at, acknowledge_type::release);
    holder = std::make_shared<const share_holder>(share_holder{holder->member_id, {shard_id{0}, ++sessions_}});
  }
  void write_dead_letters() {
    for (const auto& d : core_->take_dead()) {
      core_->buried(d);
      for (auto at = d.first; at <= d.last; ++at) known_[at].state = share_record_state::archived;
    }
  }

  // 0: it is lost; 2: its answer is.
  void write(std::uint64_t fate) {
    if (!core_->has_changes()) return;
    auto change = core_->take_changes();
    if (fate == 0) return core_->changes_lost();
    metadata::share_group_change c;
    c.partitions = {std::move(change)};
    group_.replay(edit_, c);
    durable_ = known_;
    for (auto& [at, r] : durable_) {
      if (r.state == share_record_state::acknowledged) accepted_.insert(at);
      if (r.state != share_record_state::acquired) continue;
      r = {share_record_state::available, r.deliveries - 1, -1, {}};
    }
    durable_start_ = core_->start();
    fate == 2 ? core_->changes_lost() : core_->changes_stored();
  }

  void check() {
    core_->check();
    RC_ASSERT(core_->start() >= last_start_);
    last_start_ = core_->start();
    for (const auto& [at, r] : known_) {
      const bool is_done = r.state == share_record_state::acknowledged || r.state == share_record_state::archived;
      RC_ASSERT(is_done || at >= core_->start());
    }
  }

  random_source random_;
  share_limits limits_;
  time_point now_{std::chrono::hours(1)};
  std::vector<log_batch> log_;
  offset log_end_{0};
  std::unique_ptr<share_partition> core_;
  std::uint64_t sessions_ = 3;
  std::vector<std::shared_ptr<const share_holder>> holders_{
      std::make_shared<const share_holder>(share_holder{"a", {shard_id{0}, 1}}),
      std::make_shared<const share_holder>(share_holder{"b", {shard_id{0}, 2}}),
      std::make_shared<const share_holder>(share_holder{"c", {shard_id{1}, 3}})};
  std::map<offset, known_record> known_;
  std::map<offset, known_record> durable_;  // known_ as a new leader will find it
  offset durable_start_{0};
  offset last_start_{0};
  std::set<offset> accepted_;  // for good
  std::set<offset> was_given_;
  coordinator::stored_share_group group_;
  metadata::edit_id edit_ = metadata::edit_id::fresh();
};

TEST(share_partition_property, records_are_shared_one_by_one) {
  EXPECT_TRUE(rc::check("random members, locks, writes and leaders", [](std::uint64_t seed) {
    world w(seed);
    for (int i = 0; i < 400; ++i) w.step();
    w.finish();
  }));
}

}  // namespace
}  // namespace jackdaw::broker
