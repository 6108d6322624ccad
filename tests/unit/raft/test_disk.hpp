// The disk of a raft node: its log, its snapshots, and what a crash leaves of them.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/raft/raft_node.hpp"

namespace jackdaw::raft::testing {

// What survives a crash, and the writes that may not.
class test_disk : public log_reader {
 public:
  explicit test_disk(snapshot_info first) : snapshot_(std::move(first)) {}

  result<std::vector<entry>> entries(raft_index from, raft_index to, std::size_t max_bytes) override {
    std::vector<entry> out;
    std::size_t bytes = 0;
    ++reads;
    for (const entry& e : log_) {
      if (e.index < from || e.index > to) continue;
      bytes += e.size_bytes();
      if (!out.empty() && bytes > max_bytes) break;
      out.push_back(e);
    }
    return out;
  }

  struct write {
    std::uint64_t id = 0;
    std::optional<raft::hard_state> hard_state;
    std::optional<log_position> reset;
    std::optional<raft_index> truncate_from;
    std::vector<entry> append;
    std::optional<raft_index> drop_before;
  };
  void queue(write w) { pending_.push_back(std::move(w)); }
  bool idle() const { return pending_.empty(); }
  // Makes the first `count` writes durable; the id of the last one.
  std::uint64_t sync(std::size_t count) {
    std::uint64_t id = 0;
    for (; count > 0 && !pending_.empty(); --count) {
      perform(pending_.front());
      id = pending_.front().id;
      pending_.pop_front();
    }
    return id;
  }
  std::uint64_t sync() { return sync(pending_.size()); }
  // A crash: of what wasn't synced the first `kept` writes are there all the same.
  void crash(std::size_t kept) {
    sync(kept);
    pending_.clear();
    incoming.clear();
  }
  std::size_t pending() const { return pending_.size(); }

  // After the writes that came before it.
  void drop_before(raft_index index) {
    if (pending_.empty()) {
      drop_now(index);
    } else {
      pending_.back().drop_before = index;
    }
  }
  void drop_now(raft_index index) {
    while (!log_.empty() && log_.front().index < index) {
      base_ = log_.front().position();
      log_.pop_front();
    }
  }
  // A durable snapshot; the log goes when it doesn't reach it.
  void save(snapshot_info info, std::vector<std::string> state) {
    snapshot_ = std::move(info);
    state_ = std::move(state);
    saved_[snapshot_.position.index] = state_;
  }
  // Of the older snapshots only those stay that a follower is being sent.
  void remove_old_snapshots(const std::map<broker_id, progress>& followers) {
    std::erase_if(saved_, [&](const auto& saved) {
      return saved.first != snapshot_.position.index &&
             std::none_of(followers.begin(), followers.end(), [&saved](const auto& f) {
               return f.second.state == progress::mode::snapshot && f.second.snapshot.position.index == saved.first;
             });
    });
  }
  // Null if that snapshot is gone.
  const std::vector<std::string>* saved_at(raft_index index) const {
    const auto found = saved_.find(index);
    return found == saved_.end() ? nullptr : &found->second;
  }

  restored_state restore() {
    if (!matches_snapshot()) {
      log_.clear();
      base_ = snapshot_.position;
    }
    restored_log log(base_);
    for (const entry& e : log_) log.add(e);
    return {hard_state_, snapshot_, log};
  }
  const std::vector<std::string>& state() const { return state_; }
  const snapshot_info& snapshot() const { return snapshot_; }
  const std::deque<entry>& log() const { return log_; }
  bool is_partial() const { return hard_state_.is_partial; }

  std::vector<std::byte> incoming;  // pieces of a snapshot on their way
  int reads = 0;

 private:
  bool matches_snapshot() const {
    if (base_ == snapshot_.position) return true;
    for (const entry& e : log_) {
      if (e.position() == snapshot_.position) return true;
    }
    return false;
  }
  void perform(const write& w) {
    if (w.hard_state) hard_state_ = *w.hard_state;
    if (w.reset) {
      log_.clear();
      base_ = *w.reset;
    }
    if (w.truncate_from) {
      while (!log_.empty() && log_.back().index >= *w.truncate_from) log_.pop_back();
    }
    for (const entry& e : w.append) {
      const raft_index last = log_.empty() ? base_.index : log_.back().index;
      JD_ASSERT(e.index == last + 1, e.index.value(), last.value());
      log_.push_back(e);
    }
    if (w.drop_before) drop_now(*w.drop_before);
  }

  raft::hard_state hard_state_;
  snapshot_info snapshot_;
  std::vector<std::string> state_;
  std::map<raft_index, std::vector<std::string>> saved_;
  log_position base_;
  std::deque<entry> log_;
  std::deque<write> pending_;
};

}  // namespace jackdaw::raft::testing
