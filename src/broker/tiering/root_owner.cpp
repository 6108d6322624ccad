#include "root_owner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/metadata/format_version.hpp"
#include "jackdaw/tier/restart_grace.hpp"
#include "root_creation.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

// The position of this broker among those that can hold the claim.
std::int64_t rank_among_candidates(const shard_context& shard) {
  std::int64_t rank = 0;
  for (const auto& [id, broker] : shard.image->brokers()) {
    if (id < shard.node_id() && !broker->fenced && metadata::has_remote_store(*broker)) ++rank;
  }
  return rank;
}

bool has_seen_rival(shard_context& shard) { return tiering_pools_of(shard).remote_root.lock()->has_seen_rival; }

bool has_claimed_address(const shard_context& shard) {
  const auto* broker = shard.image->find_broker(shard.node_id());
  return broker != nullptr && metadata::has_claimed_address(*shard.image, *broker);
}

}  // namespace

void root_owner::apply(const metadata::delta& change) {
  if (is_stopped_) return;
  const auto& image = *shard_.image;
  const bool is_first = tasks_.is_idle();
  const auto root = image.remote_roots().empty() ? std::string_view() : image.remote_roots().back();
  if (is_first || root != view_.root || image.claim() != view_.claim) {
    const bool is_new_root = root != view_.root;
    if (is_new_root) view_ = {std::string(root), {}, is_first ? image.claim().sequence : 0};
    view_.claim = image.claim();
    changed_at_ = shard_.now.steady;
    stagger_ = claim_interval(shard_) / 200 * static_cast<std::int64_t>(20 + shard_.random.below(80));
    silent_since_ = rival_since_ = std::nullopt;
    const auto status = tiering_pools_of(shard_).remote_root.lock();
    if (is_new_root) *status = {};
    status->view = view_;
  } else if (change.brokers.empty() && change.configs.empty() && !change.features) {
    return;
  }
  // A broker that has just started trusts only a claim that follows its registration.
  has_new_broker_ = has_new_broker_ || !change.brokers.empty();
  if (!root.empty() && !rival_since_ && view_.is_trusted()) set_state(owner_state::owned);
  if (is_first) return tasks_.spawn(run());
  changes_.wake_all();
}

void root_owner::stop() {
  is_stopped_ = true;
  tasks_.cancel();
}

bool root_owner::needs_root() const { return view_.root.empty() || view_.root == shard_.dynamic.remote.read_only_root; }

bool root_owner::may_be_original() const {
  return view_.is_trusted() || (guard_.origin() != disk_origin::copied && has_claimed_address(shard_));
}

time_point root_owner::renewal_due() const {
  const auto interval = claim_interval(shard_);
  if (needs_root()) return changed_at_ + rank_among_candidates(shard_) * interval;
  if (metadata::is_below_level_4(*shard_.image)) return time_point::max();
  if (!view_.is_trusted()) {
    const auto intervals = tier::claim_expiry_intervals + static_cast<int>(guard_.origin());
    const auto expiry = intervals * duration_of_ms(view_.claim.interval_ms);
    return silent_since_ ? *silent_since_ + expiry : time_point::max();
  }
  const auto holder_interval = std::max(interval, duration_of_ms(view_.claim.interval_ms));
  if (metadata::maintenance_broker(*shard_.image) != shard_.node_id())
    return changed_at_ + 2 * holder_interval + stagger_;
  return stored_token_ != view_.claim.token || view_.claim.sequence == 0 || has_new_broker_ ? changed_at_
                                                                                            : changed_at_ + interval;
}

task<> root_owner::run() {
  store_retries retries;
  co_await guard_.load();
  for (auto next_check = time_point::min();;) {
    co_await next_turn(shard_);
    // Below level 4 the image has no claim, so it cannot show that this disk is the original.
    if (!view_.root.empty() && view_.is_trusted() && !rival_since_ && !metadata::is_below_level_4(*shard_.image))
      co_await guard_.confirm(view_);
    const auto interval = claim_interval(shard_);
    const bool is_due = shard_.now.steady >= renewal_due();
    // An untrusted claim and a rival are watched. A rival that a job has seen may only mean that this broker lags.
    const bool is_watching = !needs_root() && (!view_.is_trusted() || has_seen_rival(shard_));
    if (is_due && needs_root()) {
      co_await create_root(shard_, &commits_);
    } else if (is_due || (is_watching && shard_.now.steady >= next_check)) {
      const auto outcome = co_await step();
      retries.record(shard_, "Remote root claim", "root=" + view_.root, outcome);
      next_check = shard_.now.steady + interval;
      if (!outcome) co_await pause_until(shard_, std::min(retries.retry_at(), next_check));
    } else {
      auto until = std::min(renewal_due(), is_watching ? next_check : shard_.now.steady + interval);
      if (view_.root.empty()) until = std::min(renewal_due(), shard_.now.steady + longest_wait);
      co_await changes_.wait_until(shard_, until);
    }
  }
}

task<result<std::vector<tier::remote_claim>>> root_owner::check_claims() {
  const auto before = view_.claim;
  auto listed = co_await read_claims(shard_);
  if (!listed) {
    silent_since_.reset();
    co_return listed;
  }
  if (view_.claim != before) co_return fail(errc::closed, "another broker has renewed the claim");
  const auto* rival = tier::find_rival(view_.claim, *listed);
  if (rival == nullptr) {
    rival_since_.reset();
    silent_since_ = silent_since_.value_or(shard_.now.steady);
    set_state(view_.is_trusted() ? owner_state::owned : owner_state::unverified);
    co_return listed;
  }
  // A claim of this cluster reaches the image well within an interval.
  silent_since_.reset();
  rival_since_ = rival_since_.value_or(shard_.now.steady);
  if (shard_.now.steady >= *rival_since_ + claim_interval(shard_)) {
    // The dispute comes first, because the operator's move to a new root ends these checks.
    if (may_be_original() && !needs_root()) co_await guard_.dispute(view_, *rival);
    if (rival_since_) set_state(owner_state::other);
  }
  co_return fail(errc::closed, "the root has a newer claim");
}

task<result<void>> root_owner::step() {
  auto listed = co_await check_claims();
  if (!listed) co_return listed.error();
  if (shard_.now.steady < renewal_due() || needs_root()) co_return result<void>();
  if (may_be_original()) co_return co_await renew(std::move(*listed));
  // Such a broker either renews the claim or, if its registration is only a copied one, is fenced soon.
  const bool is_copied = guard_.origin() == disk_origin::copied;
  if (!is_copied && !metadata::has_moved_since_claim(*shard_.image))
    co_return fail(errc::closed, "another broker has its earlier address");
  // The original may only be stopped, for example for the backup that this cluster was started from.
  shard_.log(
      log_level::warning,
      fmt::format("Remote root left to its previous owner (root={}): {}, so this "
                  "cluster may be a copy. It uploads to a new root, and deletes nothing in the old one. If it is the "
                  "original, run: jackdaw config set broker default jackdaw.remote.storage.delete.inherited=true",
                  view_.root, is_copied ? "the data files were copied" : "no broker has its earlier address"));
  co_await create_root(shard_, &commits_);
  co_return result<void>();
}

task<result<void>> root_owner::renew(std::vector<tier::remote_claim> listed) {
  auto view = view_;
  // The last holder may not have stored its claim. This also keeps a broker that cannot write from taking over.
  if (view.claim.sequence != 0 && (stored_token_ != view.claim.token || !tier::is_listed(view.claim, listed))) {
    const std::vector<tier::remote_claim> none;
    const auto stored = co_await store(view, none);
    if (!stored) co_return stored;
    const auto confirmed = co_await check_claims();
    if (!confirmed) co_return confirmed.error();
  }
  bool owns_inherited = wants_inherited_roots(shard_);
  if (owns_inherited && !view.claim.owns_inherited) owns_inherited = co_await takeover_.advance();
  const auto interval = std::chrono::duration_cast<std::chrono::milliseconds>(claim_interval(shard_));
  const bool is_unproven = !view.is_trusted() && guard_.origin() != disk_origin::same;
  ++view.claim.sequence;
  view.claim.token = static_cast<std::int64_t>(shard_.random.next());
  view.claim.interval_ms = static_cast<std::int32_t>(interval.count());
  view.claim.owns_inherited = owns_inherited;
  tier::record_running_time(view.claim, shard_.now.steady - changed_at_);
  if (is_unproven) tier::record_restart(view.claim, shard_.dynamic.remote.restart_grace_ms);
  has_new_broker_ = false;
  const auto committed = co_await commits_.propose_claim(view.root, view.claim);
  if (committed == commit_outcome::unknown) co_return uncommitted_error();
  if (committed == commit_outcome::rejected) co_return result<void>();
  co_return co_await store(std::move(view), std::move(listed));
}

// Also deletes the earlier claims in `listed`, except the last: a listing is not atomic, and must always find one.
// The second claim also tells a listing that it has seen all of the newest.
task<result<void>> root_owner::store(tier::root_view view, std::vector<tier::remote_claim> listed) {
  std::vector<std::string> obsolete;
  for (const auto& claim : listed) {
    if (claim.sequence < view.claim.sequence - 1) obsolete.push_back(tier::claim_key(view.root, claim));
  }
  // Every renewal deletes a claim, which has no data.
  for (const auto& key : obsolete)
    shard_.log(log_level::debug, fmt::format("Deleting remote object (reason=\"claim renewed\" key={})", key));
  const auto bucket = shard_.server().remote_store;
  const auto stored = co_await on_worker(shard_, work_class::remote_control, [&] {
    auto outcome = tier::store_claim(*bucket, view.root, view.claim);
    // The next renewal tries again.
    if (outcome && !obsolete.empty()) static_cast<void>(bucket->remove(obsolete));
    return outcome;
  });
  if (stored) stored_token_ = view.claim.token;
  co_return stored;
}

void root_owner::set_state(owner_state state) {
  const auto before = tiering_pools_of(shard_).remote_owner.exchange(state);
  if (before == state) return;
  if (before == owner_state::other)
    shard_.log(log_level::info, "Remote root ownership restored (root=" + view_.root + ")");
  if (state != owner_state::other) return;
  shard_.log(
      log_level::error,
      fmt::format("Remote root is owned by another cluster (url={0} root={1}): this cluster uploads and deletes "
                  "nothing. It was started from copied or older disks, or this broker is cut off from its "
                  "controllers. To upload to a new root, run: jackdaw config set broker default "
                  "jackdaw.remote.storage.read.only.root={1}. To take over the old root as well, see \"Copies of "
                  "a cluster\" in docs/operations/tiered-storage.md",
                  shard_.server().remote_store->url(), view_.root));
}

}  // namespace jackdaw::broker
