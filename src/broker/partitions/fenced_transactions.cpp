#include "fenced_transactions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "context/waits.hpp"
#include "jackdaw/log/marker_lookup.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/protocol/record_reader.hpp"
#include "marker_batch.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration fenced_check_interval = std::chrono::milliseconds(200);
constexpr duration marker_lookup_backoff = std::chrono::seconds(5);

std::vector<log::producer_description> open_fenced_transactions(const hosted_partition& p, producer_id first_unfenced) {
  if (first_unfenced == producer_id{0} || p.as_leading() == nullptr || p.is_mirror()) return {};
  auto producers = p.log->describe_producers();
  std::erase_if(producers, [&](const log::producer_description& producer) {
    if (producer.transaction_start == no_offset || producer.id >= first_unfenced) return true;
    // After a rollback, the coordinator lets fenced IDs begin new transactions.
    const auto began_in = p.log->epochs().epoch_at(producer.transaction_start).value_or(leader_epoch{});
    return recovery_generation(began_in) >= first_unfenced.value() / recovery_producer_id_step;
  });
  return producers;
}

// The coordinator epoch, or nothing for an abort marker.
std::optional<raft_term> committed_in_term(const protocol::batch_view& marker) {
  protocol::record_reader reader;
  protocol::record_view record;
  if (!reader.open(marker) || !reader.next(record)) return std::nullopt;
  const auto key = protocol::parse_control_key(record);
  const auto epoch = protocol::parse_marker_coordinator_epoch(record);
  const bool commits = key && static_cast<protocol::control_type>(key->type) == protocol::control_type::commit;
  return commits && epoch ? std::optional(raft_term{*epoch}) : std::nullopt;
}

// The first markers after a recovery can arrive before the metadata that fences their producers.
bool predates_recovery(const metadata::image& image, producer_id producer, raft_term coordinator_term) {
  return metadata::must_skip_producer_ids(image, recovery_generation(coordinator_term)) ||
         producer < metadata::first_unfenced_producer_id(image);
}

}  // namespace

void fenced_transactions::check(const hosted_partition& p) {
  if (open_fenced_transactions(p, metadata::first_unfenced_producer_id(*shard_.image)).empty()) return;
  pending_.insert(p.key());
  if (!std::exchange(is_running_, true)) tasks_.spawn(abort_pending());
}

void fenced_transactions::apply(const metadata::delta& change) {
  if (metadata::first_unfenced_producer_id(*change.before) != metadata::first_unfenced_producer_id(*change.after))
    table_.for_each([this](const hosted_partition& p) { check(p); });
}

// A partition stays pending until it has no such transaction, whether this or the coordinator completes it.
task<> fenced_transactions::abort_pending() {
  while (!pending_.empty() && !is_closed_) {
    co_await pause(shard_, fenced_check_interval);
    const auto first_unfenced = metadata::first_unfenced_producer_id(*shard_.image);
    const auto known = co_await lookup_(first_unfenced);
    // A second recovery may have fenced more producers meanwhile.
    if (!known || is_closed_ || first_unfenced != metadata::first_unfenced_producer_id(*shard_.image)) continue;
    for (const auto& key : std::exchange(pending_, {})) {
      const auto* p = table_.find(key);
      if (p == nullptr) continue;
      for (const auto& producer : open_fenced_transactions(*p, first_unfenced)) {
        pending_.insert(key);
        if (!p->is_held && !known->contains({producer.id, key})) abort(*p, producer);
      }
    }
  }
  is_running_ = false;
}

void fenced_transactions::abort(const hosted_partition& p, const log::producer_description& producer) {
  auto job = std::make_unique<append_job>();
  job->frame =
      marker_batch({producer.id, producer.epoch, std::max(producer.coordinator_epoch, 0), false}, shard_.now.wall);
  auto& item = job->items.emplace_back();
  item.topic_id = p.topic_id;
  item.partition = p.name.partition;
  item.records = {job->frame->data(), job->frame->size()};
  item.transaction = transaction_part::marker;
  job->done = [&shard = shard_, name = p.name, producer](const append_job_ptr& filled) {
    if (filled->items.front().error != protocol::error_code::none) return;
    shard.log(log_level::warning,
              fmt::format("Aborted a transaction from before a quorum recovery or restore (partition={} producer_id={} "
                          "producer_epoch={} first_offset={})",
                          log::directory_name(name), producer.id.value(), producer.epoch.value(),
                          producer.transaction_start.value()));
  };
  append_(std::move(job));
}

// A recovered log can show a commit as prepared that was completed long ago. With transaction.version 0 or 1, its
// marker would also match a later transaction. Such markers have the time of the coordinator's decision, so an earlier
// marker that is at least as recent shows that the open transaction is a later one.
bool fenced_transactions::intercepts(const hosted_partition& p, append_item& marker) {
  if (marker.transaction != transaction_part::marker) return false;
  const protocol::batch_view batch(marker.records);
  const auto term = committed_in_term(batch);
  if (!term || !predates_recovery(*shard_.image, batch.producer_id(), *term)) return false;
  if (!p.log->progress_of(batch.producer_id(), batch.producer_epoch()).is_open) return false;
  const auto producers = p.log->describe_producers();
  const auto start =
      std::ranges::find(producers, batch.producer_id(), &log::producer_description::id)->transaction_start;
  const lookup_key key{p.key(), p.epoch, start};
  const auto [at, is_new] = earlier_markers_.try_emplace(key);
  if (const auto is_duplicate = at->second) {
    earlier_markers_.erase(at);
    return *is_duplicate;
  }
  if (is_new)
    tasks_.spawn(
        find_marker(key, log::prepare_marker_lookup(*p.log, batch.producer_id(), batch.max_timestamp(), start)));
  marker.error = protocol::error_code::concurrent_transactions;
  return true;
}

task<> fenced_transactions::find_marker(lookup_key key, unique_function<result<bool>(log::disk&)> job) {
  const auto found = co_await on_worker(shard_, work_class::bulk, [&job, &disk = shard_.disk()] { return job(disk); });
  if (found) {
    earlier_markers_[key] = *found;
    co_return;
  }
  shard_.log(log_level::warning, "Failed to search a log for a transaction marker: " + to_string(found.error()));
  co_await pause(shard_, marker_lookup_backoff);
  earlier_markers_.erase(key);
}

}  // namespace jackdaw::broker
