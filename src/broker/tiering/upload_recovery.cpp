#include "upload_recovery.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/tier/copy_uploads.hpp"
#include "jackdaw/tier/location.hpp"
#include "remote_commits.hpp"
#include "store_slots.hpp"
#include "tiering_pools.hpp"

namespace jackdaw::broker {
namespace {

constexpr const char* lost_uploads_failure = "Failed to recover uploads from before the quorum recovery";
constexpr const char* lost_uploads_advice =
    "The partition is offline, and the broker retries. Check jackdaw.remote.storage.url. To continue without the "
    "unavailable records, set jackdaw.remote.allow.missing.state=true on the topic; their offsets can then be reused";

// No offset can then be reused, and the leader fills a gap in the remote log while it serves.
bool has_discovered_records(const partition& p, const tier::discovered_segments& found) {
  if (found.segments.empty()) return true;
  const auto& last = found.segments.back();
  return tier::continues_remote_log(p.log(), {last.base, last.end, offset{0}, 0, 0, {last}});
}

std::string manifest_advice(const metadata::image& image) {
  return "The records are intact, and the partition is offline until this cluster can write to the store. If another "
         "cluster owns the root, run: jackdaw config set broker default jackdaw.remote.storage.read.only.root=" +
         image.remote_roots().back();
}

void log_recovered_uploads(shard_context& shard, const partition_key& key, const std::string& name, offset from,
                           const tier::discovered_segments& found) {
  if (found.segments.empty()) return;
  const auto& remote = metadata::log_or_empty(shard.image->find_remote_log(key.topic_id, key.partition));
  const offset to = std::min(remote.end, found.segments.back().end);
  if (to <= from) return;
  shard.log(log_level::info, fmt::format("Remote segments committed again (partition={} from={} to={})", name,
                                         from.value(), to.value()));
}

struct upload_search final : partition_attachment {
  leader_epoch done_in;  // this broker has looked for lost uploads as the leader of this epoch
};

// Any leader that has served since a recovery has searched.
std::int64_t served_generation(const metadata::image& image, const partition& p) {
  auto served = std::max(p.notes().fetched_in, p.log().epochs().latest().value_or(leader_epoch{}));
  if (const auto* search = p.find_attachment<upload_search>()) served = std::max(served, search->done_in);
  const auto& remote = metadata::log_or_empty(image.find_remote_log(p.topic_id(), p.name().partition));
  if (!remote.ranges.empty() && remote.ranges.back().level == 0)
    served = std::max(served, remote.ranges.back().upload_epoch);
  return std::max(recovery_generation(served), remote.searched_generation);
}

// The root that was current at the first recovery after which no leader has searched. Earlier roots can have the later
// uploads of a cluster that this one was copied from.
metadata::root_index first_trusted_root(const metadata::image& image, const partition& p) {
  const auto served = served_generation(image, p);
  const auto& generations = image.root_recovery_generations();
  auto root = generations.size() - 1;
  while (root > 0 && generations[root] > served) --root;
  return metadata::root_index{static_cast<std::int32_t>(root)};
}

}  // namespace

// A restore raises the leader epochs but not the term, so a restored cluster searches only after a recovery of its own.
bool upload_recovery::is_needed(const metadata::image& image, const partition& p) {
  const auto generation = recovery_generation(image.position().term);
  if (generation == 0 || recovery_generation(p.epoch()) < generation) return false;
  if (!image.is_tiered(p.topic_id()) || image.remote_roots().empty()) return false;
  return served_generation(image, p) < generation;
}

task<result<void>> upload_recovery::find_lost_uploads(partition_key key, leader_epoch epoch, tier::log_location where,
                                                      tier::discovered_segments* found) {
  const auto* p = reconciler_.find_idle(key, epoch);
  const auto known = metadata::log_or_empty(reconciler_.remote_log_of(*p));
  const tier::search_scope scope{first_trusted_root(*shard_.image, *p)};
  const auto claim = shard_.image->claim();
  const tier::local_offsets local{p->log().local_log_start_offset(), p->log().log_end_offset()};
  const auto name = log::directory_name(p->name());
  bool may_be_foreign = false;
  const leader_reconciler::store_read discover = [&](tier::object_store& store) -> result<void> {
    // An empty listing of the wrong store proves nothing.
    if (const auto marker = tier::check_marker(store, where.roots.back()); !marker) return marker;
    auto discovered = tier::discover_in_roots(store, where, known, scope);
    if (!discovered) return discovered.error();
    const auto is_copy = tier::keep_records_deleted_by_copy(store, where, known, claim, local, *discovered);
    if (!is_copy) return is_copy.error();
    may_be_foreign = *is_copy;
    *found = std::move(*discovered);
    return {};
  };
  const auto outcome = co_await reconciler_.read_store(discover);
  if (may_be_foreign && logged_.should_say(name + " has foreign uploads", shard_.now.steady)) {
    shard_.log(log_level::warning,
               fmt::format("Recovered uploads may be another cluster's (partition={} from={} to={}): a copy of this "
                           "cluster may have owned the root. They are added so that no offset is reused. Records that "
                           "were deleted meanwhile stay readable if their objects exist. Run: jackdaw cluster explain",
                           name, found->segments.front().base.value(), found->segments.back().end.value()));
  }
  co_return outcome;
}

task<> upload_recovery::take_step(partition_key key, leader_epoch epoch) {
  if (reconciler_.find_elected(key) == nullptr) co_return;
  auto slot = co_await acquire_store_slot(shard_, &tiering_pools_of(shard_).remote_restarts);
  const auto where = tier::location_of(*shard_.image, key.topic_id, key.partition);
  if (!where || reconciler_.find_idle(key, epoch) == nullptr) co_return;
  const metadata::mark_searched mark{recovery_generation(shard_.image->position().term)};
  const offset known_end = metadata::log_or_empty(shard_.image->find_remote_log(key.topic_id, key.partition)).end;
  tier::discovered_segments found;
  auto outcome = co_await find_lost_uploads(key, epoch, *where, &found);
  slot.reset();
  auto* p = reconciler_.find_idle(key, epoch);
  if (p == nullptr) co_return;
  found.drop_superseded(p->log().epochs(), p->log().log_end_offset());
  metadata::remote_update update{key.topic_id, key.partition, where->generation, epoch, {}};
  const auto name = log::directory_name(p->name());
  if (outcome) outcome = co_await commit_uploads(update, &found);
  // The commits are logged even if the leader epoch has ended, because the next search starts after them.
  log_recovered_uploads(shard_, key, name, known_end, found);
  p = reconciler_.find_elected(key);
  if (p == nullptr || p->epoch() != epoch || (!outcome && outcome.error().code == errc::closed)) co_return;
  if (!outcome && !p->log().config().remote_allow_missing_state) {
    co_await reconciler_.report_and_back_off(key, lost_uploads_failure, outcome.error(), lost_uploads_advice);
    co_return;
  }
  if (!outcome) {
    shard_.log(
        log_level::warning,
        fmt::format("{} (partition={}): {}. Their offsets can be reused (jackdaw.remote.allow.missing.state=true)",
                    lost_uploads_failure, name, outcome.error().detail));
  }
  // A later search would add what another cluster has uploaded meanwhile. remote_leaders repeats a failed commit.
  update.change = mark;
  const bool is_complete = !outcome || !found.next_commit(metadata::log_or_empty(reconciler_.remote_log_of(*p)));
  if (is_complete && commits_ != nullptr) {
    co_await commits_->commit(update);
    p = reconciler_.find_elected(key);
    if (p == nullptr || p->epoch() != epoch) co_return;
  }
  p->attachment<upload_search>().done_in = epoch;  // a log that is now behind yields to the other in-sync replicas
}

// Never returns with a commit in flight while this broker can lead: its log might not continue that range.
task<result<void>> upload_recovery::commit_uploads(metadata::remote_update update,
                                                   const tier::discovered_segments* found) {
  const partition_key key{update.topic, update.partition};
  for (const auto* p = reconciler_.find_elected(key); p != nullptr && p->epoch() == update.epoch;
       p = reconciler_.find_elected(key)) {
    const auto& remote = metadata::log_or_empty(reconciler_.remote_log_of(*p));
    const auto next = found->next_commit(remote);
    if (!next) co_return result<void>();
    update.change = next->change;
    const auto status = metadata::evaluate(*shard_.image, update).status;
    const bool is_full = status == metadata::update_status::blocked;
    if ((is_full || next->is_hole) && has_discovered_records(*p, *found)) co_return result<void>();
    const bool allows_missing = p->log().config().remote_allow_missing_state;
    if (next->is_hole && !allows_missing) {
      const auto& hole = std::get<metadata::append_range>(next->change).range;
      co_return fail(errc::not_found, fmt::format("the objects of offsets {} to {} are missing or corrupt",
                                                  hole.base.value(), hole.end.value() - 1));
    }
    if (is_full) {
      const auto why = fail(errc::busy, "the remote log needs a manifest, and this cluster has not uploaded one yet");
      // Nothing is missing, so jackdaw.remote.allow.missing.state does not apply.
      const auto advice = manifest_advice(*shard_.image);
      co_await reconciler_.report_and_back_off(key, "Failed to recover uploads without a writable root", why,
                                               advice.c_str());
    } else if (status == metadata::update_status::applicable && commits_ != nullptr) {
      co_await commits_->commit(update);
    } else {
      co_return fail(errc::fenced, "the segments in the bucket cannot be committed");
    }
  }
  co_return fail(errc::closed, "the leader has changed");
}

}  // namespace jackdaw::broker
