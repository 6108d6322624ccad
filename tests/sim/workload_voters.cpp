// What operators do to the quorum (KIP-853): a controller votes no longer, and then again; or brokers that are
// controllers, too, hand the quorum over to controllers of their own, and take it back.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "jackdaw/protocol/messages/add_raft_voter.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"
#include "jackdaw/protocol/messages/remove_raft_voter.hpp"
#include "workload_stepwise.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

// The quorum as its leader describes it.
struct quorum_view {
  std::map<broker_id, uuid> voters;  // with their directories
  std::map<broker_id, uuid> observers;
};

class voter_steps : public stepwise {
 protected:
  using stepwise::stepwise;

  // The quorum has been described, or there was no answer.
  virtual void seen(const quorum_view& now) = 0;
  // A change of the voters was answered; not `is_done`: by a refusal, or it may have come about without an answer.
  virtual void changed(bool is_done) = 0;

  void look() {
    protocol::describe_quorum_request request;
    auto& t = request.topics.emplace_back();
    t.topic_name = "__cluster_metadata";
    t.partitions.emplace_back().partition_index = partition_id{0};
    ask<protocol::describe_quorum_response>(2, request, [this](const protocol::describe_quorum_response* r) {
      const bool has_row = r != nullptr && !r->topics.empty() && !r->topics[0].partitions.empty();
      if (!has_row || r->topics[0].partitions[0].error_code != error_code::none) return look_again();
      quorum_view now;
      for (const auto& v : r->topics[0].partitions[0].current_voters) now.voters[v.replica_id] = v.replica_directory_id;
      for (const auto& o : r->topics[0].partitions[0].observers) {
        if (!now.voters.contains(o.replica_id)) now.observers[o.replica_id] = o.replica_directory_id;
      }
      seen(now);
    });
  }
  void look_again() {
    again([this] { look(); });
  }
  void remove(broker_id id, const uuid& directory) {
    protocol::remove_raft_voter_request request;
    request.cluster_id.reset();
    request.voter_id = id;
    request.voter_directory_id = directory;
    ask<protocol::remove_raft_voter_response>(0, request,
                                              [this](const protocol::remove_raft_voter_response* r) { answered(r); });
  }
  void add(broker_id id, const uuid& directory) {
    protocol::add_raft_voter_request request;
    request.cluster_id.reset();
    request.voter_id = id;
    request.voter_directory_id = directory;
    request.timeout_ms = 2'000;
    const auto host = world_.layout().host_name(id);
    auto& l = request.listeners.emplace_back();
    l.name = "CONTROLLER";
    l.host = host;
    l.port = quorum_port;
    ask<protocol::add_raft_voter_response>(1, request,
                                           [this](const protocol::add_raft_voter_response* r) { answered(r); });
  }

  std::string refusal_;  // the last one

 private:
  template <class Response>
  void answered(const Response* r) {
    if (r != nullptr && r->error_code != error_code::none && r->error_message) refusal_ = *r->error_message;
    changed(r != nullptr && r->error_code == error_code::none);
  }
};

// ---- one controller at a time votes no longer, and then again

constexpr option_rule voters_options[] = {{"every", option_type::wait, "200ms-2s"}};

class voters final : public voter_steps {
 public:
  voters(world& w, const scenario_line& line) : voter_steps(w, line) {}
  std::string what_is_left() const override { return "not every controller votes again: " + refusal_; }

 private:
  void next() override { look(); }
  void seen(const quorum_view& now) override {
    bool is_complete = true;
    for (const auto id : world_.electorate()) {
      if (now.voters.contains(id)) continue;
      if (const auto o = now.observers.find(id); o != now.observers.end()) return add(id, o->second);
      is_complete = false;
    }
    if (!is_complete) {
      refusal_ = "a controller that doesn't vote doesn't follow either";
      return look_again();
    }
    if (now.voters.size() < 2) return done();
    if (is_last() && has_changed_) return done();
    const auto at = std::next(now.voters.begin(), static_cast<std::ptrdiff_t>(random_.below(now.voters.size())));
    remove(at->first, at->second);
  }
  // In the end one of them has left and come back.
  void changed(bool is_done) override {
    has_changed_ = is_last() && (has_changed_ || is_done);
    is_last() ? look_again() : done();
  }

  bool has_changed_ = false;  // after faults
};

// ---- from a combined cluster to one whose controllers run apart, and back

constexpr option_rule move_options[] = {{"every", option_type::wait, "200ms-2s"},
                                        {"lasts", option_type::wait, "10ms-500ms"}};

//   combined --lone controllers join the voters, brokers leave them--> brokers restart as brokers only --> apart
//   apart --brokers restart as controllers, too--> they join the voters, lone controllers leave them --> combined
class move final : public voter_steps {
 public:
  move(world& w, const scenario_line& line) : voter_steps(w, line) {}
  std::string what_is_left() const override {
    const auto to = goes_apart_ ? "controllers of their own" : "combined nodes";
    return restarted_ < world_.brokers().size()
               ? fmt::format("{} of the brokers have restarted on the way to {}", restarted_, to)
               : fmt::format("not all votes have moved to {}: {}", to, refusal_);
  }

 private:
  void next() override {
    if (world_.layout().lone_controllers == 0) return done();
    goes_apart_ = !goes_apart_;
    restarted_ = goes_apart_ ? world_.brokers().size() : 0;
    goes_apart_ ? move_votes() : restart_next();
  }

  // ---- votes

  void move_votes() {
    std::vector<broker_id> controllers;
    for (const auto& n : world_.nodes()) {
      if ((n->id().value() > world_.layout().brokers) == goes_apart_) controllers.push_back(n->id());
    }
    world_.set_electorate(std::move(controllers));
    look();
  }
  // Every new voter takes the place of an old one, so that there are never fewer than before.
  void seen(const quorum_view& now) override {
    const auto& wanted = world_.electorate();
    const auto is_wanted = [&wanted](broker_id id) {
      return std::find(wanted.begin(), wanted.end(), id) != wanted.end();
    };
    const auto missing =
        std::find_if(wanted.begin(), wanted.end(), [&](broker_id id) { return !now.voters.contains(id); });
    std::vector<broker_id> old_voters;
    for (const auto& [id, directory] : now.voters) {
      if (!is_wanted(id)) old_voters.push_back(id);
    }
    if (missing == wanted.end() && old_voters.empty()) return votes_moved();
    if (!old_voters.empty() && (missing == wanted.end() || now.voters.size() > wanted.size())) {
      const auto id = old_voters[random_.below(old_voters.size())];
      return remove(id, now.voters.at(id));
    }
    const auto observer = now.observers.find(*missing);
    if (observer != now.observers.end()) return add(observer->first, observer->second);
    refusal_ = fmt::format("node {} doesn't follow", missing->value());
    look_again();
  }
  void changed(bool) override { look_again(); }
  void votes_moved() {
    if (!goes_apart_) return done();
    restarted_ = 0;
    restart_next();
  }

  // ---- process.roles

  void restart_next() {
    if (restarted_ == world_.brokers().size()) return goes_apart_ ? done() : move_votes();
    auto& n = *world_.brokers()[restarted_];
    const node_roles wanted{true, !goes_apart_};
    if (n.roles() == wanted) {
      ++restarted_;
      return restart_next();
    }
    // At once, since a node that is down may be started by anybody.
    const auto change = [this, &n, wanted] {
      n.set_roles(wanted);
      world_.time().after(options_.wait("lasts", random_), [&n, life = n.life()] {
        if (n.life() == life) n.start();
      });
    };
    if (!n.is_up()) {
      change();
    } else if (world_.is_whole()) {
      n.stop(change);
    }
    again([this] { restart_next(); });
  }

  bool goes_apart_ = false;
  std::size_t restarted_ = 0;
};

template <class Workload>
std::unique_ptr<workload> made_of_voter_steps(world& w, const scenario_line& line) {
  return std::make_unique<Workload>(w, line);
}

}  // namespace

const workload_kind voters_workload{{"voters", voters_options}, made_of_voter_steps<voters>};
const workload_kind move_workload{{"move", move_options}, made_of_voter_steps<move>};

}  // namespace jackdaw::sim
