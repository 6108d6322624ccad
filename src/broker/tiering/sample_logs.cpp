// SampleLogs: a leader's part of a checkpoint (tier/checkpoint.hpp).
#include "jackdaw/protocol/messages/sample_logs.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "backup_leaders.hpp"
#include "handlers/partition_answers.hpp"
#include "jackdaw/log/tiered.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "partitions/replication/stale_replicas.hpp"
#include "tiering.hpp"
#include "tiering_feature.hpp"

namespace jackdaw::broker {
namespace {

struct sample_item : partition_question {
  leader_epoch epoch{};
  tier::checkpoint_id id{};
  tier::checkpoint_id restorable{};
  bool is_local = false;
  std::optional<tier::log_sample> sample{};
};

// After a quorum recovery, leaders complete such a transaction themselves, so the controller's pause does not apply.
bool has_open_fenced_transaction(const metadata::image& image, const partition& p) {
  const auto first_unfenced = metadata::first_unfenced_producer_id(image);
  if (first_unfenced == producer_id{0} || p.is_mirror() || p.last_stable_offset() >= p.high_watermark()) return false;
  return std::ranges::any_of(p.log().describe_producers(), [&](const log::producer_description& producer) {
    return producer.transaction_start != no_offset && producer.id < first_unfenced;
  });
}

// False if the partition is neither tiered nor backed up.
bool add_stored_offsets(shard_state& owner, const partition& p, const sample_item& item, tier::log_sample& sample) {
  const auto& image = *owner.image;
  if (image.is_tiered(p.topic_id())) {
    const auto& config = p.log().config();
    sample.has_objective = config.remote_max_local_only_ms >= 0 && !config.remote_log_copy_disable;
    sample.is_copy_disabled = config.remote_log_copy_disable;
    if (const auto* remote = image.find_remote_log(p.topic_id(), item.partition)) {
      sample.stored_from = remote->start;
      sample.stored_to = remote->end;
    }
    return true;
  }
  if (const auto* tiers = tiering_of(owner);
      tiers != nullptr && tiers->backups->sample(sample, item.id, item.restorable))
    return true;
  // A backup that cannot run must keep the checkpoint incomplete.
  const auto* topic = image.find_topic(p.topic_id());
  sample.is_backup = sample.has_objective = topic != nullptr && is_backed_up(image, owner.config(), *topic);
  return sample.is_backup;
}

// Transactions that are already uploaded count too, unless they alone would make the checkpoint wait for the partition.
bool has_sampled_transactions(const partition& p, const tier::log_sample& sample) {
  const bool is_uploaded_soon = sample.has_objective || sample.stored_to >= sample.end;
  const offset from = is_uploaded_soon ? sample.start : std::max(sample.start, sample.stored_to);
  return sample.last_stable < sample.end || log::transactions_end(p.log()) > from;
}

// Enough to compare a sample with one from a few elections ago.
std::vector<log::epoch_start> last_epochs_below(const log::partition_log& local, offset end) {
  constexpr std::ptrdiff_t sampled_epochs_max = 4;
  const auto& all = local.epochs().entries();
  const auto last = std::ranges::lower_bound(all, end, {}, &log::epoch_start::start_offset);
  return {last - std::min(sampled_epochs_max, last - all.begin()), last};
}

// Records of `epoch` can be from after the checkpoint, except below `end`. A log that is not open can open again in the
// same leader epoch, so the epoch's end is no limit.
tier::log_sample missing_sample(const metadata::image& image, const partition* p, const sample_item& item) {
  auto sample = tier::log_sample::missing(item.topic_id, item.partition);
  const auto* state = image.find_partition(item.topic_id, item.partition);
  sample.epoch = item.epoch;
  sample.is_local = item.is_local;
  // Uploads end at or below the last stable offset.
  if (const auto* remote = image.find_remote_log(item.topic_id, item.partition))
    sample.last_stable = sample.end = remote->end;
  if (p == nullptr || (state != nullptr && state->leader_epoch > item.epoch)) return sample;
  if (p->as_leading() != nullptr) {
    sample.epoch = std::min(item.epoch, p->epoch());
    sample.last_stable = p->last_stable_offset();
    sample.end = p->high_watermark();
  } else if (p->log().epochs().epoch_at(p->log().log_end_offset() - 1).value_or(leader_epoch{}) == item.epoch) {
    // The high watermark of an offline log can be stale.
    sample.last_stable = p->last_stable_offset();
    sample.end = p->log().log_end_offset();
  }
  return sample;
}

void sample_open_log(shard_state& owner, const partition* p, sample_item* item) {
  const auto* leader = p->as_leading();
  item->error =
      leader != nullptr ? check_leader_epoch(item->epoch, p->epoch()) : protocol::error_code::not_leader_or_follower;
  if (leader == nullptr || item->error != protocol::error_code::none) return;
  // The previous leader may have acknowledged records up to the start of this epoch.
  if (p->high_watermark() < leader->core.epoch_start()) {
    item->error = protocol::error_code::offset_not_available;
    return;
  }
  if (has_open_fenced_transaction(*owner.image, *p)) item->error = protocol::error_code::concurrent_transactions;
  tier::log_sample sample{item->topic_id,          item->partition,     p->epoch(), p->log().log_start_offset(),
                          p->last_stable_offset(), p->high_watermark(), offset{0},  offset{0}};
  sample.is_local = item->is_local || !add_stored_offsets(owner, *p, *item, sample);
  sample.is_transactional = has_sampled_transactions(*p, sample);
  sample.epochs = last_epochs_below(p->log(), sample.end);
  sample.lacks_acknowledged = !leader->core.has_enough_replicas() && p->log().log_end_offset() > sample.end;
  item->sample = std::move(sample);
}

task<> sample_log(shard_state& owner, sample_item* item) {
  // A checkpoint does not wait for a local log to open.
  if (!item->is_local) co_await open_partition(owner, item);
  const auto* p = owner.partitions.find_readable({item->topic_id, item->partition});
  if (item->error == protocol::error_code::none) {
    if (p == nullptr || is_stale_replica(owner, p->key(), p)) {
      item->error = protocol::error_code::not_leader_or_follower;
    } else {
      sample_open_log(owner, p, item);
    }
  }
  if (item->error != protocol::error_code::none) item->sample = missing_sample(*owner.image, p, *item);
}

bool is_local_topic(shard_state& home, const uuid& id) {
  const auto* topic = home.image->find_topic(id);
  return topic != nullptr && !home.image->is_tiered(id) && !is_backed_up(*home.image, home.config(), *topic);
}

}  // namespace

task<> handle_sample_logs(request_ptr r) {
  protocol::sample_logs_request message;
  if (!r->decode(message)) co_return;
  std::vector<sample_item> items;
  for (const auto& topic : message.topics) {
    const bool is_local = is_local_topic(r->home(), topic.topic_id);
    for (const auto& p : topic.partitions) {
      auto& item = items.emplace_back();
      item.topic_id = topic.topic_id;
      item.partition = p.partition_index;
      item.epoch = p.leader_epoch;
      item.is_local = is_local;
      item.id = tier::checkpoint_id{message.checkpoint_id};
      item.restorable = tier::checkpoint_id{message.restorable_id};
    }
  }
  co_await on_owners(r->home(), &items, sample_log);
  protocol::sample_logs_response response;
  tier::checkpoint part{tier::checkpoint_id{message.checkpoint_id}, {}};
  for (auto& item : items) {
    if (item.sample) {
      part.logs.push_back(std::move(*item.sample));
    } else {
      // This abandons the checkpoint. A restore would treat an omitted partition as empty.
      response.error_code =
          item.error != protocol::error_code::none ? item.error : protocol::error_code::not_leader_or_follower;
    }
  }
  const auto encoded = tier::encode_checkpoint(part);
  response.samples = encoded;
  r->respond(response);
}

}  // namespace jackdaw::broker
