#include "quorum_recovery.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "cluster_member.hpp"
#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/log/orphans.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/metadata/partition_visits.hpp"
#include "jackdaw/raft/recovery.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t epoch_changes_per_entry = 10'000;

// Returns the records for one entry, or none when the work is complete.
std::vector<metadata::record> records_to_skip_ids(const metadata::image& image, std::int64_t generation) {
  std::vector<metadata::record> records;
  if (!metadata::must_skip_producer_ids(image, generation)) return records;
  const auto first_id = metadata::first_producer_id_of(generation);
  const leader_epoch first_epoch{static_cast<std::int32_t>(generation * recovery_epoch_step)};
  metadata::visit_partitions(image,
                             [&](const metadata::topic& topic, partition_id p, const metadata::partition_state& state) {
                               if (state.leader_epoch >= first_epoch || records.size() == epoch_changes_per_entry)
                                 return;
                               auto next = state;
                               next.leader_epoch = first_epoch;
                               ++next.partition_epoch;
                               records.emplace_back(metadata::partition_changed{topic.id(), p, std::move(next)});
                             });
  // This record comes last because it also marks the work as complete.
  if (records.empty()) records.emplace_back(metadata::producer_ids_allocated{broker_id{}, broker_epoch{}, first_id});
  return records;
}

// A broker that lost its disk still appears to be in sync until it registers again, and could be elected meanwhile.
// Fencing all former processes at once keeps the replicas that survived eligible.
std::vector<metadata::record> records_to_fence_absent(const metadata::image& image, const std::vector<uuid>& running) {
  std::vector<metadata::record> records;
  for (const auto& [id, b] : image.brokers()) {
    if (!b->fenced && std::find(running.begin(), running.end(), b->incarnation) == running.end())
      records.emplace_back(metadata::broker_changed{id, b->epoch, true, false});
  }
  return records;
}

result<void> apply_to_image(const raft::entry& e, state_parts& parts, metadata::image_builder& builder) {
  if (e.kind != raft::entry_kind::data) return {};
  const auto records = metadata::decode(e.bytes());
  if (!records) return records.error();
  for (const auto& r : *records) {
    if (parts.replay_committed(r)) continue;
    if (auto applied = builder.apply(r); !applied) return applied;
  }
  return {};
}

// Concatenated payloads are one payload, so only a few records are in memory at a time.
std::vector<std::byte> encode_omitted_records(const coordinator::group_table& full) {
  std::vector<std::byte> payload;
  full.for_each_record([&payload](const metadata::record& r) {
    if (!metadata::is_omitted_from_partial_copy(r)) return;
    const auto bytes = metadata::encode(std::span(&r, 1), metadata::offset_encoding::packed);
    payload.insert(payload.end(), bytes.begin(), bytes.end());
  });
  return payload;
}

result<coordinator::group_table> with_omitted_records(const coordinator::group_table& partial, bytes_view payload) {
  const auto records = metadata::decode(payload);
  if (!records) return fail(errc::invalid_argument, "invalid offsets: " + records.error().detail);
  coordinator::group_table full;
  partial.for_each_record([&full](const metadata::record& r) {
    if (!metadata::is_omitted_from_partial_copy(r)) full.replay_committed(r);
  });
  for (const auto& r : *records) {
    if (!metadata::is_omitted_from_partial_copy(r))
      return fail(errc::invalid_argument, fmt::format("invalid offsets: unexpected {} record", metadata::name_of(r)));
    full.replay_committed(r);
  }
  if (const auto broken = full.take_broken(); !broken.empty())
    return fail(errc::invalid_argument, "invalid offsets: " + broken.front().why);
  return full;
}

}  // namespace

const uuid& quorum_recovery::directory_id() const { return member_.quorum_.directory_id(); }

result<loaded_snapshot> quorum_recovery::state_after(raft_index last) const {
  loaded_snapshot state{{}, member_.committed(), member_.state_.parts().share()};
  auto position = state.image->position();
  if (position.index >= last) return state;
  metadata::image_builder builder(state.image);
  while (position.index < last) {
    const auto entries = member_.raft()->log().entries(position.index + 1, last, 1 << 20);
    if (!entries) return entries.error();
    for (const auto& e : *entries) {
      if (auto applied = apply_to_image(e, state.parts, builder); !applied) return applied.error();
    }
    position = {entries->back().index, entries->back().term};
  }
  state.image = builder.finish(position).after;
  return state;
}

result<metadata::image_ptr> quorum_recovery::latest_image() const {
  const auto state = state_after(member_.raft()->last_index());
  if (!state) return state.error();
  return state->image;
}

result<std::vector<std::byte>> quorum_recovery::read_offsets(raft_index last) const {
  const auto& node = *member_.raft();
  if (node.is_partial()) return fail(errc::invalid_argument, "this node has a partial copy of the metadata log");
  if (last < node.commit_index() || last > node.last_index())
    return fail(errc::invalid_argument, "expected an index between the commit index and the end of the metadata log");
  const auto state = state_after(last);
  if (!state) return state.error();
  return encode_omitted_records(state->parts.groups);
}

result<void> quorum_recovery::quarantine_unused_log(const uuid& new_log) {
  auto& q = member_.quorum_;
  const auto image = latest_image();
  if (!image) return image.error();
  if (new_log.is_zero()) return fail(errc::invalid_argument, "expected a new log ID");
  if (!(*image)->cluster_id().empty()) return fail(errc::invalid_argument, "this node's metadata log is in use");
  if (q.disk_trouble_) return *q.disk_trouble_;
  if (!q.is_open() || q.syncing_ || q.transfer_.is_busy() || member_.snapshots_.is_running() ||
      !member_.state_.is_published())
    return fail(errc::busy, "the metadata log is being written");
  member_.give_up_roles(fail(errc::not_leader, "the metadata quorum is being recovered"));
  if (auto replaced = replace_log(new_log); !replaced) {
    q.fail(replaced.error());
    return replaced;
  }
  member_.state_.restore(metadata::image::empty(), {});
  member_.published_ = {};
  member_.on_leadership({raft::node_role::observer, {}, {}});
  return {};
}

// Blocks shard 0, which has no brokers or groups to serve.
result<void> quorum_recovery::replace_log(const uuid& new_log) {
  auto& q = member_.quorum_;
  auto& shard = member_.shard_;
  const auto target = shard.storage().metadata_directory() + '/' +
                      log::orphan_directory_name({"__cluster_metadata", partition_id{0}},
                                                 log::orphan_reason::quorum_recovery, shard.now.wall);
  if (auto renamed = shard.disk().rename(q.directory(), target); !renamed) return renamed;
  raft_log::restored empty;
  auto opened = raft_log::open(shard.disk(), q.log_options({}), empty);
  if (!opened) return opened.error();
  if (empty.unsynced) return *empty.unsynced;
  // The ID keeps this node from following the controllers that still have the unused log.
  empty.state.hard_state.log = new_log;
  empty.state.hard_state.is_replaced = true;
  if (auto written = (*opened)->begin_anew(q.directory_id(), empty.state.hard_state); !written) return written;
  q.raft_.reset();
  q.log_ = std::move(*opened);
  q.persist_taken_ = q.persist_wanted_ = q.persist_done_ = 0;
  q.applied_ = {};
  q.raft_ = std::make_unique<raft::raft_node>(q.settings(), std::move(empty.state), *q.log_,
                                              random_source(shard.random.next()), shard.now.steady);
  shard.log(log_level::warning, "Unused metadata log quarantined for a quorum recovery (path=" + target + ")");
  return {};
}

// Blocks shard 0 while it writes the snapshot, so that no leader can append to the log in the meantime.
//
// The snapshot is then installed like a received one. A crash before it is durable changes nothing. After that, the
// next start discards the partial log, which ends before the snapshot. The partial flag is cleared last; a node that
// still has it needs the offsets again.
result<void> quorum_recovery::replace_partial_copy(const raft::voter_set& voters, raft_term highest_term,
                                                   bytes_view offsets) {
  auto& q = member_.quorum_;
  auto& shard = member_.shard_;
  if (!q.raft_->is_partial()) return fail(errc::invalid_argument, "this node has a full copy of the metadata log");
  if (q.transfer_.is_busy()) return fail(errc::busy, "a snapshot is being received");
  const auto info = raft::recovery_snapshot(*q.raft_, q.settings(), voters, highest_term, random_uuid(shard.random));
  if (!info) return info.error();
  auto state = state_after(q.raft_->last_index());
  if (!state) return state.error();
  auto groups = with_omitted_records(state->parts.groups, offsets);
  if (!groups) return groups.error();
  state->info = *info;
  state->image = metadata::image_builder(state->image).finish({info->position.index, info->position.term}).after;
  state->parts.groups = std::move(*groups);
  const auto size = write_snapshot(shard.disk(), q.directory(), *state->image, state->parts, *info);
  if (!size) return size.error();
  state->size_bytes = *size;
  shard.log(log_level::warning,
            fmt::format("Partial metadata log replaced for a quorum recovery (groups={} transactional_ids={})",
                        state->parts.groups.groups().size(), state->parts.groups.transactions().all().size()));
  q.raft_->snapshot_installed(*info, shard.now.steady);
  member_.on_installed(std::move(*state));
  q.transfer_.remove_old();
  return {};
}

result<void> quorum_recovery::recover(raft::voter_set voters, raft_term highest_term, const std::vector<uuid>& running,
                                      std::optional<bytes_view> offsets) {
  auto& q = member_.quorum_;
  if (!q.is_open()) return fail(errc::closed, "the node is shutting down");
  if (q.disk_trouble_) return *q.disk_trouble_;
  if (q.log_->needs_truncation()) return fail(errc::busy, "the metadata log is being truncated; try again");
  const auto image = latest_image();
  if (!image) return image.error();
  // A restore from the bucket skips leader epochs and producer IDs without raising the term.
  const auto skipped = (*image)->next_producer_id().value() / recovery_producer_id_step;
  highest_term = std::max(highest_term, raft_term{skipped * recovery_epoch_step});
  // A mirror's leader epochs follow those of its source, which may have been recovered or restored.
  for (const auto& [id, mirror] : (*image)->mirrors()) {
    const auto generation = recovery_generation((*image)->find_partition(id, partition_id{0})->leader_epoch);
    highest_term = std::max(highest_term, raft_term{generation * recovery_epoch_step});
  }
  if (offsets) {
    if (auto replaced = replace_partial_copy(voters, highest_term, *offsets); !replaced) return replaced;
    highest_term = q.raft_->snapshot().position.term;
  }
  std::vector<std::int32_t> ids;
  for (const auto& v : voters.voters) ids.push_back(v.id.value());
  if (auto started = q.raft_->recover(std::move(voters), highest_term, member_.shard_.now.steady); !started)
    return started;
  member_.shard_.log(
      log_level::warning,
      fmt::format("Recovering the metadata quorum from this node's log (end_offset={} epoch={} voters={})",
                  (*image)->position().index.value(), q.raft_->term().value(), fmt::join(ids, ",")));
  const auto fenced = records_to_fence_absent(**image, running);
  if (fenced.empty()) return {};
  const auto proposed = q.propose(raft::make_payload(metadata::encode(fenced)));
  return proposed ? result<void>() : result<void>(proposed.error());
}

void quorum_recovery::skip_lost_ids() {
  const auto& node = *member_.raft();
  if (node.voters().forks.empty()) return;
  const auto generation = recovery_generation(node.term());
  // The coordinator must not serve an old producer while the records below are in flight.
  if (metadata::must_skip_producer_ids(*member_.committed(), generation))
    member_.roles_->coordinator->fence_producers(metadata::first_producer_id_of(generation));
  // Each decision that has records appends an entry.
  for (raft_index before; before != node.last_index();) {
    before = node.last_index();
    member_.submit(
        [generation](const metadata::image& image, random_source&) { return records_to_skip_ids(image, generation); },
        [](const result<void>&) {});
  }
}

}  // namespace jackdaw::broker
