// Produce: each partition's batch goes to the shard that owns the partition; the answer leaves when all are back.
#include <algorithm>
#include <map>

#include "entry/forwarding.hpp"
#include "entry/group_coordinators.hpp"
#include "entry/kafkajs.hpp"
#include "handlers/cluster_view.hpp"
#include "handlers/handlers.hpp"
#include "handlers/leader_hints.hpp"
#include "handlers/topics/internal_topics.hpp"
#include "handlers/transactions/transaction_verification.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/software_name.hpp"
#include "jackdaw/writeback/device.hpp"
#include "partitions/requests/partition_jobs.hpp"
#include "produce_batches.hpp"
#include "produce_relay.hpp"
#include "produce_topics.hpp"

namespace jackdaw::broker {
namespace {

// The metadata may also have caught up since the append.
bool may_be_replaced(const shard_state& shard, const append_item& item) {
  const auto* state = shard.image->find_partition(item.topic_id, item.partition);
  return shard.forwarding->currency().may_be_stale() || (state && state->leader != shard.node_id());
}

using protocol::error_code;
using protocol::produce_request;
using protocol::produce_response;
using answer_row = produce_response::partition_produce_response;

constexpr std::size_t min_released_bytes = 8192;  // releasing a smaller payload early is not worth a message

// A relay hides the client.
bool may_be_kafkajs(const request& r) {
  const auto* from = r.client();
  return r.version() == 7 && from != nullptr &&
         (has_kafkajs_handshake(r) || protocol::is_node_software(from->software_name, from->software_version));
}

class produce_operation {
 public:
  explicit produce_operation(request_ptr r) : r_(std::move(r)) {}

  using ptr = std::shared_ptr<produce_operation>;

  // A partition's leader has died: this broker may lead it next, and the client may have heard of that sooner. Later
  // requests of the same connection wait behind this one.
  static void start_in_order(request_ptr r, bool has_waited) {
    auto* from = r->home().find_connection(r->connection());
    auto* queue = from != nullptr ? &from->waiting_produces : nullptr;
    if (queue != nullptr && !queue->empty() && queue->front() != r.get()) {
      if (!has_waited) queue->push_back(r.get());
      return wait(std::move(r));
    }
    if (queue != nullptr && has_waited) queue->pop_front();
    const auto op = std::make_shared<produce_operation>(std::move(r));
    if (!op->r_->decode(op->request_)) return;  // it may have lost its permission while it waited
    if (!awaits_admission(*op->r_, op->request_) && !has_lost_leader(*op->r_, op->request_)) return start(op);
    if (queue != nullptr) queue->push_front(op->r_.get());
    wait(std::move(op->r_));
  }

 private:
  static void wait(request_ptr r) {
    auto& leaders = r->home().forwarding->leaders();
    leaders.wait(std::move(r), [](request_ptr again) { start_in_order(std::move(again), true); });
  }

  static void start(const ptr& op) {
    op->make_rows();
    op->begin_relay_order();
    const auto acks = op->request_.acks;
    if (acks == 0 && op->r_->client() != nullptr) op->r_->client()->must_stay_open = true;
    if (op->request_.transactional_id && op->r_->client() != nullptr) op->r_->client()->has_transactions = true;
    if (!op->request_.transactional_id && has_transactional_records(op->request_)) {
      // A producer without a transactional id may not write to a transaction.
      op->fail_all(error_code::transactional_id_authorization_failed);
    } else if (acks != 0 && acks != 1 && acks != -1) {
      op->fail_all(error_code::invalid_required_acks);
    } else {
      op->sort_by_owner();
    }
    if (op->jobs_.empty()) return op->finish_produce();
    send_jobs(op);
  }

  // A row of the answer for each partition, in the order asked.
  void make_rows() {
    answer_.responses.reserve(request_.topic_data.size());
    for (const auto& topic : request_.topic_data) {
      auto& row = answer_.responses.emplace_back();
      row.name = topic.name;
      row.topic_id = topic.topic_id;
      row.partition_responses.resize(topic.partition_data.size());
      for (std::size_t i = 0; i < topic.partition_data.size(); ++i) {
        row.partition_responses[i].index = topic.partition_data[i].index;
        row.partition_responses[i].base_offset = offset{-1};
        rows_.push_back(&row.partition_responses[i]);
      }
    }
  }

  void fail_all(error_code code) {
    for (auto* row : rows_) row->error_code = code;
  }

  void sort_by_owner() {
    std::size_t at = 0;
    const bool are_mixed = request_.transactional_id && has_records_of_two_producers(request_);
    for (const auto& topic : request_.topic_data) {
      const bool by_id = r_->version() >= 13;
      const auto* known = topic_of(*r_->home().image, topic.topic_id, topic.name);
      const bool is_internal = is_internal_topic(known != nullptr ? std::string_view(known->name()) : topic.name) ||
                               (known != nullptr && r_->home().internal->writer.is_one(known->id()));
      for (const auto& part : topic.partition_data) {
        auto& row = *rows_[at];
        if (is_internal) {
          row.error_code = error_code::invalid_topic_exception;
        } else if (known == nullptr) {
          row.error_code = by_id ? error_code::unknown_topic_id : error_code::unknown_topic_or_partition;
        } else if (!known->has(part.index)) {
          row.error_code = error_code::unknown_topic_or_partition;
        } else if (are_mixed && is_transactional(part)) {
          row.error_code = error_code::invalid_producer_id_mapping;
        } else {
          add_item(known->id(), part, at);
        }
        ++at;
      }
    }
    JD_ASSERT(at == rows_.size(), at, rows_.size());
  }

  void add_item(const uuid& topic_id, const produce_request::partition_produce_data& part, std::size_t at) {
    append_item item;
    item.topic_id = topic_id;
    item.partition = part.index;
    item.answer_at = at;
    if (is_transactional(part)) item.transaction = transaction_part::unverified;
    if (part.records) {
      // The request owns its frame and may write into it; decoding showed it as const.
      item.records = {const_cast<std::byte*>(part.records->data), part.records->size};
      if (part.records->size != 0) r_->count_topic({.topic = topic_id, .in = part.records->size});
    }
    add_item(std::move(item));
  }

  void add_item(append_item item) {
    auto& job = jobs_[r_->home().owner_of(item.topic_id, item.partition)];
    if (!job) {
      job = std::make_unique<append_job>();
      job->frame = r_->frame();
      job->wait_for_all = request_.acks == -1;
      job->timeout_ms = request_.timeout_ms;
      job->zstd_allowed = r_->version() >= 7;
      job->has_epoch_per_transaction = r_->version() >= 12;
      job->is_produce = true;
      job->sequences = sequence_policy_of(*job);
    }
    item.bypasses_dead_letter_queue = r_->is_delegated();
    job->items.push_back(std::move(item));
  }

  sequence_policy sequence_policy_of(const append_job& job) const {
    if (may_be_kafkajs(*r_)) return sequence_policy::reused;
    const bool starts_at_zero = job.has_epoch_per_transaction && request_.transactional_id;
    return request_.acks == 0 || starts_at_zero ? sequence_policy::log_only : sequence_policy::ordered;
  }

  // The jobs in flight own `op`, and take it home with them, so that it is never destroyed on another thread.
  static void send_jobs(const ptr& op) {
    auto& shard = op->r_->home();
    op->jobs_left_ = op->jobs_.size();
    for (auto& [owner, job] : std::exchange(op->jobs_, {})) {
      if (op->releases_payload()) job->frame_dropped = payload_releaser(op);
      if (owner == shard.id()) {
        job->done = [op](append_job_ptr filled) { on_appended(op, std::move(filled)); };
        shard.partitions.append(std::move(job));
      } else {
        post_job(shard, owner, std::move(job), op);
      }
    }
  }

  static void post_job(shard_state& shard, shard_id owner, append_job_ptr job, const ptr& op) {
    shard.env.post(owner,
                   [job = std::move(job), op = op, to = shard.id(), payer = op->r_->payer()](broker::shard& s) mutable {
                     auto& there = s.state();
                     for (const auto& item : job->items) {
                       JD_ASSERT(there.owner_of(item.topic_id, item.partition) == there.id(), item.partition.value());
                     }
                     const paid_time paid(there.quotas, std::move(payer));
                     job->done = [op = std::move(op), to, &there](append_job_ptr filled) mutable {
                       there.env.post(to, [op = std::move(op), filled = std::move(filled)](broker::shard&) mutable {
                         on_appended(op, std::move(filled));
                       });
                     };
                     there.partitions.append(std::move(job));
                   });
  }

  static void on_appended(const ptr& op, append_job_ptr filled) {
    JD_ASSERT(op->jobs_left_ != 0, filled->items.size());
    for (auto& item : filled->items) op->on_appended(item);
    if (--op->jobs_left_ != 0) return op->release_payload();
    if (!op->unverified_.empty()) return verify(op);
    if (!op->may_relay()) return op->finish_produce();
    auto& shard = op->r_->home();
    shard.tasks.spawn(then_call(relay_rejected(shard, &op->request_, op->r_->version(), &op->answer_),
                                [op] { op->finish_produce(); }));
  }

  // Other old clients can look like KafkaJS, and rely on the order of their requests.
  void begin_relay_order() {
    is_in_relay_order_ = may_be_kafkajs(*r_);
    is_relayable_ = is_in_relay_order_ && r_->client()->relays.begin() && request_.acks != 0;
  }

  void end_relay_order() {
    auto* from = is_in_relay_order_ ? r_->client() : nullptr;
    if (from == nullptr) return;
    const auto is_rejected = [](const answer_row* one) {
      return one->error_code == error_code::not_leader_or_follower;
    };
    from->relays.end(std::ranges::any_of(rows_, is_rejected) && is_leaving(*r_->home().image, r_->home().node_id()));
  }

  bool may_relay() const { return is_relayable_ && is_leaving(*r_->home().image, r_->home().node_id()); }

  void on_appended(append_item& item) {
    JD_ASSERT(item.answer_at < rows_.size(), item.answer_at, rows_.size());
    auto& row = *rows_[item.answer_at];
    JD_ASSERT(row.index == item.partition, row.index.value(), item.partition.value());
    item.must_be_verified ? unverified_.push_back(std::move(item)) : fill_row(row, item);
  }

  // A batch that begins a transaction in its partition is appended once the coordinator knows that the partition takes
  // part. In the old protocol, a client that has given up on the batch may have aborted, and the coordinator then
  // confirms its next transaction.
  static void verify(const ptr& op) {
    verify_transaction(op->r_->home(), *op->request_.transactional_id, op->r_->version(), op->unverified_,
                       [op](const std::vector<error_code>& verdicts) {
                         JD_ASSERT(verdicts.size() == op->unverified_.size(), verdicts.size(), op->unverified_.size());
                         auto items = std::exchange(op->unverified_, {});
                         const bool is_abandoned = op->r_->version() < 12 && op->r_->client() == nullptr;
                         // Refused batches go back to their partitions, too: later batches wait behind them.
                         for (std::size_t i = 0; i < items.size(); ++i) {
                           items[i].verdict = is_abandoned ? error_code::not_enough_replicas : verdicts[i];
                           op->add_item(std::move(items[i]));
                         }
                         send_jobs(op);
                       });
  }

  // A slow follower must not keep the node's request memory from other producers.
  static std::function<void(environment&)> payload_releaser(const ptr& op) {
    return [weak = std::weak_ptr(op), home = op->r_->home().id()](environment& owner) {
      owner.post(home, [weak](broker::shard&) {
        if (const auto waiting = weak.lock()) waiting->release_payload();
      });
    };
  }

  bool releases_payload() const { return request_.acks == -1 && r_->frame_bytes() >= min_released_bytes; }

  void release_payload() {
    if (!releases_payload() || may_relay()) return;
    // Each job holds the frame until its batches are appended.
    if (jobs_left_ == 0 || !unverified_.empty() || r_->frame().use_count() != 1 || !r_->can_release_frame()) return;
    for (auto& topic : answer_.responses) topic.name = r_->keep(std::string(topic.name));
    request_.topic_data.clear();
    request_.transactional_id.reset();
    r_->release_frame();
  }

  void fill_row(answer_row& row, append_item& item) {
    // A newer leader may have the missing batches, and a sequence error is fatal for producers.
    if (item.error == error_code::out_of_order_sequence_number && may_be_replaced(r_->home(), item))
      item.error = error_code::not_leader_or_follower;
    disk_delay_ += item.disk_delay;
    row.error_code = item.error;
    row.base_offset = item.base_offset;
    row.log_append_time_ms = item.log_append_time_ms;
    row.log_start_offset = item.log_start_offset;
    if (!item.error_message.empty()) row.error_message = r_->keep(std::move(item.error_message));
    if (is_about_leader(item.error) && r_->version() >= 10) tell_leader(row, item);
    for (auto& refusal : item.refusals) {
      auto& e = row.record_errors.emplace_back();
      e.batch_index = refusal.batch_index;
      e.batch_index_error_message = r_->keep(std::move(refusal.message));
    }
  }

  // The answer has views of the image, which the shard may replace before the last row is filled.
  void tell_leader(answer_row& row, const append_item& item) {
    const auto* from = r_->client();
    if (from == nullptr) return;
    if (!image_) image_ = r_->home().image;
    name_leader(answer_, row, *image_, item.topic_id, item.partition, from->info.listener);
  }

  // As for a quota, the connection is muted after the response. A waiting request would hold memory that heartbeats
  // and commits need.
  void throttle_for_disks() {
    auto* from = disk_delay_ > duration::zero() ? r_->quota_client() : nullptr;
    if (from == nullptr) return;
    const auto now = r_->home().now.steady;
    auto& until = from->disk_throttled_until;
    // Some clients send heartbeats on the same connection, behind several Produce requests.
    const auto longest = from->has_group_heartbeats ? writeback::device::delay_max / 10 : writeback::device::delay_max;
    until = std::min(std::max(until, now) + disk_delay_, now + longest);
    r_->throttle(static_cast<std::int32_t>(std::chrono::floor<std::chrono::milliseconds>(until - now).count()));
  }

  void finish_produce() {
    JD_ASSERT(jobs_left_ == 0 && jobs_.empty(), jobs_left_, jobs_.size());
    end_relay_order();
    r_->charge(security::quota_kind::produce, static_cast<double>(r_->frame_bytes()));
    throttle_for_disks();
    if (request_.acks != 0) return r_->respond(answer_);
    if (auto* notes = r_->notes()) note_response(*r_, *notes, std::as_const(answer_));
    for (const auto* row : rows_) {
      if (row->error_code == error_code::none) continue;
      // Without an answer, closing the connection is the only way to say that something went wrong.
      r_->close_connection("produce with acks=0 failed: " + std::string(protocol::name_of(row->error_code)));
      return;
    }
    r_->respond_nothing();
  }

  request_ptr r_;
  produce_request request_;
  produce_response answer_;
  metadata::image_ptr image_;      // the answer has views of it
  std::vector<answer_row*> rows_;  // of all topics, in order
  std::map<shard_id, append_job_ptr> jobs_;
  std::vector<append_item> unverified_;  // not appended yet: the coordinator has to confirm them
  std::size_t jobs_left_ = 0;
  duration disk_delay_{};
  bool is_in_relay_order_ = false;
  bool is_relayable_ = false;
};

}  // namespace

void handle_produce(request_ptr r) { produce_operation::start_in_order(std::move(r), false); }

}  // namespace jackdaw::broker
