#include "remote_commits.hpp"

#include <algorithm>
#include <list>

#include "context/waits.hpp"
#include "jackdaw/base/backoff.hpp"
#include "jackdaw/controller/remote_logs.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration remote_commit_timeout = std::chrono::seconds(30);
constexpr backoff remote_commit_backoff(std::chrono::milliseconds(50), std::chrono::seconds(1));
constexpr std::size_t remote_commits_per_request = 2'000;

struct root_proposal {
  std::string current;
  std::string root;
};
struct claim_proposal {
  std::string current;
  metadata::remote_claim claim;
};
using tail_removal = std::pair<uuid, partition_id>;
using remote_proposal = std::variant<metadata::remote_update, metadata::remote_deletion, root_proposal, claim_proposal,
                                     tail_removal, controller::leader_transfer>;

// Nothing while the proposal can still be committed.
std::optional<commit_outcome> outcome_of_proposal(const metadata::image& image, const remote_proposal& proposal) {
  const auto root = image.remote_roots().empty() ? std::string_view() : image.remote_roots().back();
  if (const auto* added = std::get_if<root_proposal>(&proposal)) {
    if (root == added->current) return std::nullopt;
    return root == added->root ? commit_outcome::committed : commit_outcome::rejected;
  }
  if (const auto* renewal = std::get_if<claim_proposal>(&proposal)) {
    if (root == renewal->current && image.claim().sequence < renewal->claim.sequence) return std::nullopt;
    return image.claim().token == renewal->claim.token ? commit_outcome::committed : commit_outcome::rejected;
  }
  if (const auto* tail = std::get_if<tail_removal>(&proposal)) {
    if (image.restored_tails().find(*tail) != nullptr) return std::nullopt;
    return commit_outcome::committed;
  }
  if (const auto* deletion = std::get_if<metadata::remote_deletion>(&proposal)) {
    if (image.remote_deletions().find(*deletion) != nullptr) return std::nullopt;
    return commit_outcome::committed;
  }
  if (const auto* transfer = std::get_if<controller::leader_transfer>(&proposal)) {
    const auto* state = image.find_partition(transfer->topic, transfer->partition);
    if (state == nullptr || !state->isr.contains(transfer->successor)) return commit_outcome::rejected;
    if (state->leader_epoch == transfer->epoch) return std::nullopt;
    return state->leader == transfer->successor ? commit_outcome::committed : commit_outcome::rejected;
  }
  switch (metadata::evaluate(image, std::get<metadata::remote_update>(proposal)).status) {
    case metadata::update_status::applied: return commit_outcome::committed;
    case metadata::update_status::rejected: return commit_outcome::rejected;
    case metadata::update_status::hidden: return commit_outcome::unknown;
    default: return std::nullopt;
  }
}

void add_proposal(protocol::alter_remote_logs_request& message, const remote_proposal& proposal) {
  if (const auto* added = std::get_if<root_proposal>(&proposal)) {
    message.current_root = added->current;
    message.proposed_root = added->root;
  } else if (const auto* renewal = std::get_if<claim_proposal>(&proposal)) {
    message.current_root = renewal->current;
    message.claim_sequence = renewal->claim.sequence;
    message.claim_token = renewal->claim.token;
    message.claim_interval_ms = renewal->claim.interval_ms;
    message.owns_inherited = renewal->claim.owns_inherited;
    message.restarted_from = renewal->claim.restarted_from;
    message.since_restart_ms = renewal->claim.since_restart_ms;
    message.restart_token = renewal->claim.restart_token;
  } else if (const auto* tail = std::get_if<tail_removal>(&proposal)) {
    auto& entry = message.completed_tails.emplace_back();
    entry.topic_id = tail->first;
    entry.partition_index = tail->second;
  } else if (const auto* deletion = std::get_if<metadata::remote_deletion>(&proposal)) {
    auto& entry = message.completed_deletions.emplace_back();
    entry.topic_id = deletion->topic;
    entry.generation = deletion->generation.value();
  } else if (const auto* transfer = std::get_if<controller::leader_transfer>(&proposal)) {
    message.updates.push_back(controller::to_transfer_entry(*transfer));
  } else {
    message.updates.push_back(controller::to_request_entry(std::get<metadata::remote_update>(proposal)));
  }
}

}  // namespace

// One request is in flight at a time, and the next one carries everything that has accumulated.
class remote_commits::queue {
 public:
  queue(shard_context& shard, sender send) : shard_(shard), send_(std::move(send)) {}

  task<commit_outcome> submit(remote_proposal proposal) {
    const auto deadline = shard_.now.steady + remote_commit_timeout;
    co_return co_await wait_at_most<commit_outcome>(shard_, deadline, [&](first_of<commit_outcome> done) {
      pending_.push_back({std::move(proposal), std::move(done)});
      has_unsent_ = true;
      backoff_.wake_all();
      if (tasks_.is_idle()) tasks_.spawn(run());
    });
  }

 private:
  struct entry {
    remote_proposal proposal;
    first_of<commit_outcome> done;
  };

  task<> run() {
    auto retries = remote_commit_backoff;
    while (!pending_.empty()) {
      co_await next_turn(shard_);
      complete_decided();
      if (pending_.empty()) break;
      has_unsent_ = false;
      protocol::alter_remote_logs_request message;
      std::size_t count = 0;
      for (auto at = pending_.begin(); at != pending_.end() && count < remote_commits_per_request; ++at, ++count)
        add_proposal(message, at->proposal);
      co_await send_(&message);
      if (complete_decided()) {
        retries.reset();
      } else if (!has_unsent_) {
        co_await backoff_.wait_until(shard_, shard_.now.steady + retries.next());
      }
    }
  }

  // Returns whether any entry was removed. Callers resume inside this call, and can submit more.
  bool complete_decided() {
    bool has_removed = false;
    auto at = pending_.begin();
    for (auto left = pending_.size(); left > 0; --left) {
      if (const auto outcome = outcome_of_proposal(*shard_.image, at->proposal)) at->done(*outcome);
      has_removed = has_removed || at->done.has_ended();
      at = at->done.has_ended() ? pending_.erase(at) : std::next(at);
    }
    return has_removed;
  }

  shard_context& shard_;
  sender send_;
  std::list<entry> pending_;
  bool has_unsent_ = false;
  wait_list backoff_;
  task_scope tasks_{shard_.tasks};
};

remote_commits::remote_commits(shard_context& shard, sender send)
    : queue_(std::make_unique<queue>(shard, std::move(send))) {}

remote_commits::~remote_commits() = default;

task<commit_outcome> remote_commits::commit(metadata::remote_update update) { return queue_->submit(update); }

task<commit_outcome> remote_commits::propose_root(std::string current, std::string root) {
  return queue_->submit(root_proposal{std::move(current), std::move(root)});
}

task<commit_outcome> remote_commits::propose_claim(std::string current, metadata::remote_claim claim) {
  return queue_->submit(claim_proposal{std::move(current), std::move(claim)});
}

task<commit_outcome> remote_commits::remove_restored_tail(uuid topic, partition_id partition) {
  return queue_->submit(tail_removal(topic, partition));
}

task<commit_outcome> remote_commits::transfer_leader(uuid topic, partition_id partition, leader_epoch epoch,
                                                     broker_id successor) {
  return queue_->submit(controller::leader_transfer{topic, partition, epoch, successor});
}

task<commit_outcome> remote_commits::clear_deletion(metadata::remote_deletion deletion) {
  return queue_->submit(deletion);
}

}  // namespace jackdaw::broker
