#include "final_look.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "entry/shard_state.hpp"
#include "files_of_logs.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "member/cluster_member.hpp"
#include "numbered_records.hpp"
#include "store_audit.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

// Of entries: each node writes them with its own clock's time, so that batches differ.
std::uint32_t checksum_of_values(const protocol::batch_view& batch, protocol::record_reader& reader, bool reduces) {
  std::uint32_t sum = 0;
  if (!reader.open(batch)) return sum;
  protocol::record_view record;
  for (auto more = reader.next(record); more && *more; more = reader.next(record)) {
    const bool is_data = record.key && !record.key->empty() &&
                         static_cast<raft::entry_kind>(record.key->front()) == raft::entry_kind::data;
    const auto reduced = reduces && is_data && record.value ? metadata::partial_copy_of(*record.value) : std::nullopt;
    if (record.value) sum = sum * 31 + crc32c(reduced ? bytes_view(*reduced) : *record.value);
    if (record.key) sum = sum * 31 + crc32c(*record.key);
  }
  return sum;
}

// Those from `begin` up to `end`: what lies before was deleted, and goes from each replica at its own time.
void add_batches(world& w, sim_node& n, log_number log, bytes_view bytes, offset begin, offset end) {
  protocol::batch_iterator at(bytes);
  protocol::record_reader reader;
  for (auto batch = at.next(); batch && *batch; batch = at.next()) {
    if ((*batch)->next_offset() > end) return;
    if ((*batch)->base_offset() < begin) continue;
    if ((*batch)->computed_crc() != (*batch)->crc()) {
      w.violated("replicas are equal", "the batch at offset " + std::to_string((*batch)->base_offset().value()) +
                                           " of log " + std::to_string(log) + " is damaged on node " +
                                           std::to_string(n.id().value()));
    }
    const auto crc = log >= partial_metadata_log ? checksum_of_values(**batch, reader, log == partial_metadata_log)
                                                 : (*batch)->crc();
    w.facts().add(batch_kept{n.id().value(), log, (*batch)->base_offset(), (*batch)->last_offset(),
                             (*batch)->leader_epoch(), crc});
  }
}

void look_at_metadata(world& w, sim_node& n) {
  const auto* raft = n.state(0).metadata->raft();
  if (raft == nullptr) return;
  const auto bytes = bytes_of_log(n.disk(), n.state(0).storage().metadata_directory() + "/__cluster_metadata-0");
  const offset end{raft->commit_index().value()};
  const bool has_observers = w.layout().shape != cluster_shape::combined;
  if (has_observers) add_batches(w, n, partial_metadata_log, bytes, offset{0}, end);
  if (raft->is_partial()) return;
  // The segments of an earlier partial copy are deleted only after its replacement by a snapshot.
  const bool may_have_been_partial = has_observers && n.id().value() <= w.layout().brokers;
  const offset begin{may_have_been_partial ? raft->log().first_index().value() - 1 : 0};
  add_batches(w, n, metadata_log, bytes, begin, end);
}

// A partition, who leads it, and how far it is committed.
struct led_log {
  const metadata::partition_state& state;
  sim_node& leader;
  uuid topic;
  std::string name;
  std::int32_t partition;
  log_number number;
  offset begin;
  offset end;
};

// Calls `f` for each one that has a leader; `f` gets a led_log.
template <class F>
void for_each_log(world& w, F f) {
  // No single node's: another one may know of a newer state, and have removed what it has no more.
  const auto image_then = w.newest_image();
  const auto& image = *image_then;
  for (const auto& known : w.topics()) {
    const auto* t = image.find_topic(known.id);
    if (t == nullptr) {
      w.violated("changes of topics are kept", "the topic " + known.name + " is gone");
      continue;
    }
    for (std::int32_t p = 0; p < known.partitions; ++p) {
      const auto& state = t->partition(partition_id{p});
      if (state.leader.value() < 0) continue;
      auto& leader = w.node(state.leader);
      const auto* hosted = leader.find_log(known.id, partition_id{p});
      const auto begin = hosted == nullptr ? offset{0} : hosted->log().log_start_offset();
      const auto end = hosted == nullptr ? offset{INT64_MAX} : hosted->high_watermark();
      f(led_log{state, leader, known.id, known.name, p, known.first + static_cast<log_number>(p), begin, end});
    }
  }
}

std::vector<std::byte> bytes_on(world& w, sim_node& n, const led_log& l) {
  // A log that has just moved to another data directory is for a moment still where it was, without what came since.
  const auto* open = n.find_log(l.topic, partition_id{l.partition});
  auto bytes = bytes_of_log(n.disk(), open != nullptr ? open->log().directory() : n.path_of(l.name, l.partition));
  w.revert_injected_bits(n, bytes);
  return bytes;
}

std::vector<std::byte> with_tiered_batches(world& w, const uuid& topic, std::int32_t partition,
                                           std::vector<std::byte> local) {
  if (w.audit() == nullptr) return local;
  auto all = w.audit()->batches_before(topic, partition_id{partition}, local);
  all.insert(all.end(), local.begin(), local.end());
  return all;
}

// Includes what the replica would read from tiered storage.
std::vector<std::byte> whole_log_on(world& w, sim_node& n, const led_log& l) {
  return with_tiered_batches(w, l.topic, l.partition, bytes_on(w, n, l));
}

// Calls `f(batch, offset, record)` for what readers may see.
template <class F>
void for_each_record(world& w, const led_log& l, bytes_view bytes, F f) {
  protocol::record_reader reader;
  const bool is_sound =
      for_each_number(bytes, reader, [&](const auto& batch, offset at, std::optional<std::uint64_t> record) {
        if (record && at >= l.begin && at < l.end) f(batch, at, *record);
      });
  if (!is_sound)
    w.violated("no record is invented", "log " + std::to_string(l.number) + " holds bytes that nobody sent");
}

// Returns the records of open transactions, by producer.
std::map<producer_id, std::vector<std::uint64_t>> resolve_transactions(const led_log& l, bytes_view bytes,
                                                                       replica_transactions& out) {
  std::map<producer_id, std::vector<std::uint64_t>> open;
  std::map<offset, batch_role> roles;
  for (const auto& batch : summarize(bytes, l.begin, l.end).batches) roles[batch.base] = batch.role;
  protocol::record_reader reader;
  for_each_number(bytes, reader, [&](const auto& batch, offset, std::optional<std::uint64_t> record) {
    const auto role = roles.find(batch.base_offset());
    if (role == roles.end() || role->second == batch_role::plain) return;
    if (record) return open[batch.producer_id()].push_back(*record);
    const auto ended = open.extract(batch.producer_id());
    auto& to = role->second == batch_role::commit_marker ? out.committed : out.aborted;
    if (ended) to.insert(to.end(), ended.mapped().begin(), ended.mapped().end());
  });
  return open;
}

// Compaction is the only reason for which replicas can have different markers.
void look_at_transactions(world& w, sim_node& n, const led_log& l) {
  const auto& log = n.find_log(l.topic, partition_id{l.partition})->log();
  if (!log.config().cleanup_compact) return;
  replica_transactions found{n.id().value(), l.number};
  const auto open = resolve_transactions(l, bytes_on(w, n, l), found);
  w.facts().add(found);
  if (open.empty() || log.log_end_offset() < l.end || w.has_removed_segments(l.leader, l.number)) return;
  replica_transactions at_leader;
  const auto open_at_leader = resolve_transactions(l, bytes_on(w, l.leader, l), at_leader);
  for (const auto& [producer, records] : open) {
    if (open_at_leader.contains(producer)) continue;
    w.violated("replicas agree on transactions", "record " + std::to_string(records.front()) + " of log " +
                                                     std::to_string(l.number) + " is in an open transaction on node " +
                                                     std::to_string(n.id().value()) + ", but not on the leader");
  }
}

void look_at_replica(world& w, sim_node& n, const led_log& l) {
  // After a power cut there is more on the disk than what counts, until it is checked.
  if (n.find_log(l.topic, partition_id{l.partition}) == nullptr || w.has_removed_segments(n, l.number)) return;
  log_read found{n.id().value(), l.number, {}};
  for_each_record(w, l, whole_log_on(w, n, l),
                  [&](const auto&, offset at, std::uint64_t record) { found.records.emplace_back(at, record); });
  w.facts().add(found);
  look_at_transactions(w, n, l);
}

}  // namespace

void look_at_replicas(world& w) {
  for_each_log(w, [&w](const led_log& l) {
    // A new leader hears from the others only a moment later that its last records are committed.
    const auto* led = l.leader.find_log(l.topic, partition_id{l.partition});
    if (led != nullptr && l.end < led->log().log_end_offset()) return;
    for (const auto replica : l.state.isr) look_at_replica(w, w.node(replica), l);
  });
}

log_summary summary_of(world& w, log_number log) {
  log_summary out;
  for_each_log(w, [&](const led_log& l) {
    if (l.number == log) out = summarize(whole_log_on(w, l.leader, l), l.begin, l.end);
  });
  return out;
}

std::vector<std::byte> stored_batches(world& w, sim_node& n, log_number log) {
  const auto [topic, partition] = w.partition_of(log);
  const auto path = n.path_of(w.topics().at(topic).name, partition);
  if (path.empty()) return {};
  return with_tiered_batches(w, w.topics().at(topic).id, partition, bytes_of_log(n.disk(), path));
}

void look_at_disks(world& w) {
  for (auto& n : w.nodes()) look_at_metadata(w, *n);
  for_each_log(w, [&w](const led_log& l) {
    for (const auto replica : l.state.replicas)
      add_batches(w, w.node(replica), l.number, bytes_on(w, w.node(replica), l), l.begin, l.end);
    if (auto* audit = w.audit())
      add_batches(w, l.leader, l.number, audit->batches_before(l.topic, partition_id{l.partition}, {}), l.begin, l.end);
    for_each_record(w, l, whole_log_on(w, l.leader, l), [&](const auto& batch, offset at, std::uint64_t record) {
      w.facts().add(record_kept{l.number, at, record});
      if (batch.has_producer_id() && at == batch.base_offset())
        w.facts().add(sequence_kept{l.number, at, batch.producer_id(), batch.base_sequence(), record});
    });
  });
  if (w.scenario().must_be_in_sync) look_at_replicas(w);
}

}  // namespace jackdaw::sim
