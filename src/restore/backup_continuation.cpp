#include "jackdaw/restore/backup_continuation.hpp"

#include <algorithm>
#include <utility>

#include "tails.hpp"

namespace jackdaw::restore {
namespace {

// -1 if the chain lacks that offset.
leader_epoch backup_epoch_at(const tier::backup_chain& chain, offset at) {
  const auto index = std::ranges::partition_point(chain.segments, [at](const auto& s) { return s.range.end <= at; });
  if (index == chain.segments.end() || index->range.base > at) return {};
  return index->epochs.empty() ? index->range.last_epoch : log::epoch_at(index->epochs, at).value_or(leader_epoch{});
}

// The log must be a prefix of the chain. If the rest was compacted, it can lack a tombstone or transaction marker for
// one of the log's records.
bool can_append_backup(const tier::backup_chain& chain, const tier::tail_plan& plan, const elected_log& local) {
  if (local.end < plan.start) return false;
  if (local.start == local.end) return true;
  return backup_epoch_at(chain, local.end - 1) == local.last_epoch &&
         std::ranges::none_of(chain.segments, [&](const auto& index) { return index.cleaned_to > local.end; });
}

// The chain then has another history, for example that of a copy of the cluster. It must not replace acknowledged
// records.
bool contradicts_committed(const tier::backup_chain& chain, const tier::tail_plan& plan, const elected_log& local) {
  return local.high_watermark > std::max(local.start, plan.start) &&
         backup_epoch_at(chain, local.high_watermark - 1) != local.committed_epoch;
}

std::optional<backup_continuation> continuation_from(std::span<const tier::backup_chain> chains,
                                                     const elected_log& local) {
  const auto latest = latest_backup(chains, std::nullopt);
  if (!latest || !latest->tail || latest->end() <= local.start) return std::nullopt;
  const auto chain = std::ranges::find_if(chains, [&](const tier::backup_chain& one) {
    const auto own = latest_backup(std::span(&one, 1), std::nullopt);
    return own && own->tail == latest->tail;
  });
  auto plan = *latest->tail;
  if (std::pair(backup_epoch_at(*chain, plan.end - 1), plan.end) <= std::pair(local.last_epoch, local.end))
    return std::nullopt;
  if (contradicts_committed(*chain, plan, local)) return std::nullopt;
  const bool appends = can_append_backup(*chain, plan, local);
  plan.start = appends ? local.start : std::max(plan.start, local.start);
  return backup_continuation{std::move(plan), !appends};
}

}  // namespace

result<std::optional<backup_continuation>> find_backup_continuation(tier::object_store& store,
                                                                    const tier::log_location& where,
                                                                    const elected_log& local) {
  // An empty listing of the wrong store proves nothing.
  if (const auto marker = tier::check_marker(store, where.roots.back()); !marker) return marker.error();
  // This loads one index per chain. Most elections need no more.
  const auto listing = tier::list_backup(store, where);
  if (!listing) return listing.error();
  const auto may_be_ahead = [&](const auto& tip) { return tip.end > local.end || tip.last_epoch > local.last_epoch; };
  // A backup with this leader epoch or a later one belongs to a successor, or to a copy of the cluster.
  if (listing->newest_epoch >= local.elected_in || std::ranges::none_of(listing->tips, may_be_ahead))
    return std::optional<backup_continuation>();
  auto chains = tier::load_backup_chains(store, where);
  if (!chains) return chains.error();
  // An earlier leader has continued without such a chain, and may have reused its offsets.
  std::erase_if(*chains, [&](const auto& chain) {
    return std::ranges::find(listing->tips, chain.where.backup_chain, &tier::backup_listing::tip::chain) ==
           listing->tips.end();
  });
  return continuation_from(*chains, local);
}

}  // namespace jackdaw::restore
