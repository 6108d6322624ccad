// Injected bugs of tiered storage. The linker puts these functions between the broker and its cores (--wrap).
#include "jackdaw/log/local_retention.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/tier/cleanup.hpp"
#include "jackdaw/tier/deletion_queue.hpp"
#include "jackdaw/tier/ownership.hpp"
#include "jackdaw/tier/reconciliation.hpp"
#include "plants.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

enum class tiering_bug : std::uint8_t {
  none,
  deletes_early,
  ignores_divergence,
  omits_aborted,
  skips_sweep,
  skips_grace,
  skips_undo,
  ignores_rival,
  ignores_move
};
tiering_bug injected = tiering_bug::none;  // a process has one run at a time

class tiering_mistake final : public mistake {
 public:
  explicit tiering_mistake(tiering_bug bug) { injected = bug; }
  ~tiering_mistake() override { injected = tiering_bug::none; }
};

template <tiering_bug Bug>
std::unique_ptr<mistake> inject() {
  return std::make_unique<tiering_mistake>(Bug);
}

constexpr plant tiering_plants[] = {
    {"delete-before-upload", "local retention doesn't wait for the upload", "tiered-transactions",
     inject<tiering_bug::deletes_early>},
    {"ignore-remote-epoch", "a leader keeps a local log that has diverged from the remote log", "tiered-diverged",
     inject<tiering_bug::ignores_divergence>},
    {"omit-later-aborts", "remote reads omit aborted transactions whose markers are in later segments",
     "tiered-transactions", inject<tiering_bug::omits_aborted>},
    {"skip-sweep", "uploads that were never committed stay in the bucket", "tiered-transactions",
     inject<tiering_bug::skips_sweep>},
    {"skip-grace-period", "orphans are deleted regardless of their age", "tiered-unclean",
     inject<tiering_bug::skips_grace>},
    {"skip-undo-period", "marked objects are deleted regardless of the mark's age", "tiered-lifecycle",
     inject<tiering_bug::skips_undo>},
    {"ignore-rival", "a cluster renews its claim although the root has a newer one", "tiered-clones",
     inject<tiering_bug::ignores_rival>},
    {"ignore-new-addresses", "a copy with other addresses takes the root of a stopped original", "tiered-clones",
     inject<tiering_bug::ignores_move>},
};

}  // namespace

std::span<const plant> plants_of_tiering() { return tiering_plants; }

using construct_retention = void(log::local_retention_job*, const log::partition_log&, const log::local_limits&);
construct_retention true_retention asm("__real_" JACKDAW_LOCAL_RETENTION);
construct_retention seen_retention asm("__wrap_" JACKDAW_LOCAL_RETENTION);
decltype(tier::relation_to) true_relation asm("__real_" JACKDAW_RELATION_TO);
decltype(tier::relation_to) seen_relation asm("__wrap_" JACKDAW_RELATION_TO);
decltype(tier::load_index) true_index asm("__real_" JACKDAW_LOAD_INDEX);
decltype(tier::load_index) seen_index asm("__wrap_" JACKDAW_LOAD_INDEX);
decltype(tier::cleanup_job::of_orphans) true_orphans asm("__real_" JACKDAW_OF_ORPHANS);
decltype(tier::cleanup_job::of_orphans) seen_orphans asm("__wrap_" JACKDAW_OF_ORPHANS);
decltype(tier::find_rival) true_rival asm("__real_" JACKDAW_FIND_RIVAL);
decltype(tier::find_rival) seen_rival asm("__wrap_" JACKDAW_FIND_RIVAL);
decltype(metadata::has_claimed_address) true_address asm("__real_" JACKDAW_HAS_CLAIMED_ADDRESS);
decltype(metadata::has_claimed_address) seen_address asm("__wrap_" JACKDAW_HAS_CLAIMED_ADDRESS);
using due_rule = bool(const tier::deletion_schedule*, tier::deletion_wait, timestamp_ms, timestamp_ms) noexcept;
due_rule true_due asm("__real_" JACKDAW_IS_DUE);
due_rule seen_due asm("__wrap_" JACKDAW_IS_DUE);

bool seen_due(const tier::deletion_schedule* schedule, tier::deletion_wait wait, timestamp_ms since,
              timestamp_ms purged_at) noexcept {
  return (injected == tiering_bug::skips_undo && since.value >= 0) || true_due(schedule, wait, since, purged_at);
}

const tier::remote_claim* seen_rival(const tier::remote_claim& own,
                                     std::span<const tier::remote_claim> listed) noexcept {
  return injected == tiering_bug::ignores_rival ? nullptr : true_rival(own, listed);
}

bool seen_address(const metadata::image& cluster, const metadata::broker_registered& broker) {
  return injected == tiering_bug::ignores_move || true_address(cluster, broker);
}

void seen_retention(log::local_retention_job* job, const log::partition_log& local, const log::local_limits& limits) {
  auto seen = limits;
  if (injected == tiering_bug::deletes_early) seen.tiered_end = limits.high_watermark;
  true_retention(job, local, seen);
}

tier::log_relation seen_relation(const metadata::remote_log& remote, const log::leader_epochs& epochs,
                                 offset log_end) noexcept {
  if (injected == tiering_bug::ignores_divergence && log_end >= remote.end) return tier::log_relation::continues;
  return true_relation(remote, epochs, log_end);
}

result<tier::segment_index> seen_index(tier::object_store& store, const tier::log_location& where,
                                       const metadata::remote_range& segment) {
  auto index = true_index(store, where, segment);
  if (index && injected == tiering_bug::omits_aborted)
    std::erase_if(index->aborted, [&segment](const auto& aborted) { return aborted.last_offset >= segment.end; });
  return index;
}

tier::cleanup_job seen_orphans(const tier::log_location& where, tier::sweep_view view, offset from,
                               tier::sweep_remainder& kept) {
  if (injected == tiering_bug::skips_grace) view.schedule.store_time = timestamp_ms{INT64_MAX};
  return true_orphans(where, std::move(view), injected == tiering_bug::skips_sweep ? offset{INT32_MAX} : from, kept);
}

}  // namespace jackdaw::sim
