// Produce: each partition's batch goes to the shard that owns the partition; the answer leaves when all are back.
#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <map>

#include "cluster_view.hpp"
#include "entry/forwarding.hpp"
#include "entry/group_coordinators.hpp"
#include "handlers.hpp"
#include "internal_topics.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "leader_hints.hpp"
#include "partitions/partition_jobs.hpp"
#include "produce_batches.hpp"
#include "produce_gap_exemption.hpp"
#include "produce_relay.hpp"
#include "produce_topics.hpp"
#include "transaction_verification.hpp"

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

// A request that waits for replication keeps its payload this long, so that a controlled shutdown can relay it. The
// relay saves the client its retry backoff, which matters little after a wait of the same length.
constexpr duration payload_retention = std::chrono::milliseconds(100);
constexpr std::size_t min_released_bytes = 8192;  // smaller payloads aren't worth a timer

class produce_operation {
 public:
  explicit produce_operation(request_ptr r) : r_(std::move(r)) {}

  using ptr = std::shared_ptr<produce_operation>;

  static void start(const ptr& op) {
    if (!op->r_->decode(op->request_)) return op->end_turn();  // it may have lost its permission while it waited
    if (op->must_wait()) return op->r_->home().forwarding->leaders().wait(std::move(op->r_), handle_produce);
    op->make_rows();
    const auto acks = op->request_.acks;
    if (!op->request_.transactional_id && has_transactional_records(op->request_)) {
      // A producer without a transactional id may not write to a transaction.
      op->fail_all(error_code::transactional_id_authorization_failed);
    } else if (acks != 0 && acks != 1 && acks != -1) {
      op->fail_all(error_code::invalid_required_acks);
    } else {
      op->sort_by_owner();
    }
    if (op->jobs_.empty()) return op->finish_produce();
    if (op->r_->frame_bytes() >= min_released_bytes && acks == -1) schedule_release(op);
    send_jobs(op);
  }

 private:
  // A partition's leader has died: this broker may lead it next, and the client may have heard of that sooner. Later
  // requests of the same connection wait behind this one.
  bool must_wait() const {
    auto* from = connection();
    const bool is_blocked = awaits_admission(*r_, request_) || has_lost_leader(*r_, request_);
    return from == nullptr ? is_blocked : !from->produces.try_dispatch(r_.get(), is_blocked);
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
    auto* from = connection();
    const bool is_pipelined = from == nullptr || !from->produces.is_first(r_.get());
    if (from != nullptr) gap_check_ = gap_check_for(*r_->home().image, *from, r_->version(), rows_.size());
    if (from != nullptr && !is_relay(*from)) from->retries.note_request(is_pipelined, rows_.size());
    batches_.reserve(rows_.size());
    std::size_t at = 0;
    const bool are_mixed = request_.transactional_id && has_records_of_two_producers(request_);
    for (const auto& topic : request_.topic_data) {
      const bool by_id = r_->version() >= 13;
      const auto* known = topic_of(*r_->home().image, topic.topic_id, topic.name);
      const bool is_internal = is_internal_topic(known != nullptr ? std::string_view(known->name()) : topic.name) ||
                               (known != nullptr && r_->home().internal->writer.is_one(known->id()));
      for (const auto& part : topic.partition_data) {
        auto& row = *rows_[at];
        const auto& batch = batches_.emplace_back(sequenced_batch_of(topic, part));
        if (is_internal) {
          row.error_code = error_code::invalid_topic_exception;
        } else if (known == nullptr) {
          row.error_code = by_id ? error_code::unknown_topic_id : error_code::unknown_topic_or_partition;
        } else if (!known->has(part.index)) {
          row.error_code = error_code::unknown_topic_or_partition;
        } else if (are_mixed && is_transactional(part)) {
          row.error_code = error_code::invalid_producer_id_mapping;
        } else {
          add_item(known->id(), part, at,
                   from == nullptr || track_gap(from->retries, gap_check_, is_pipelined, batch, r_->home().now.steady));
        }
        ++at;
      }
    }
    JD_ASSERT(at == rows_.size(), at, rows_.size());
  }

  void add_item(const uuid& topic_id, const produce_request::partition_produce_data& part, std::size_t at,
                bool may_follow_failure) {
    append_item item;
    item.topic_id = topic_id;
    item.partition = part.index;
    item.answer_at = at;
    item.is_from_unordered_relay = gap_check_ == gap_check::unordered_relay;
    item.may_follow_failure = may_follow_failure;
    if (is_transactional(part)) item.transaction = transaction_part::unverified;
    if (part.records) {
      // The request owns its frame and may write into it; decoding showed it as const.
      item.records = {const_cast<std::byte*>(part.records->data), part.records->size};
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
    }
    item.bypasses_dead_letter_queue = r_->is_delegated();
    job->items.push_back(std::move(item));
  }

  // The jobs in flight own `op`, and take it home with them, so that it is never destroyed on another thread.
  static void send_jobs(const ptr& op) {
    auto& shard = op->r_->home();
    op->jobs_left_ = op->jobs_.size();
    for (auto& [owner, job] : std::exchange(op->jobs_, {})) {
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
    if (--op->jobs_left_ != 0) return;
    op->unverified_.empty() ? conclude(op) : verify(op);
  }

  void on_appended(append_item& item) {
    JD_ASSERT(item.answer_at < rows_.size(), item.answer_at, rows_.size());
    auto& row = *rows_[item.answer_at];
    JD_ASSERT(row.index == item.partition, row.index.value(), item.partition.value());
    item.must_be_verified ? unverified_.push_back(std::move(item)) : fill_row(row, item);
  }

  // A batch that begins a transaction in its partition is appended once the coordinator knows that the partition takes
  // part.
  static void verify(const ptr& op) {
    verify_transaction(op->r_->home(), *op->request_.transactional_id, op->r_->version(), op->unverified_,
                       [op](const std::vector<error_code>& verdicts) {
                         JD_ASSERT(verdicts.size() == op->unverified_.size(), verdicts.size(), op->unverified_.size());
                         auto items = std::exchange(op->unverified_, {});
                         // Refused batches go back to their partitions, too: later batches wait behind them.
                         for (std::size_t i = 0; i < items.size(); ++i) {
                           items[i].verdict = verdicts[i];
                           op->add_item(std::move(items[i]));
                         }
                         send_jobs(op);
                       });
  }

  static void schedule_release(const ptr& op) {
    auto& shard = op->r_->home();
    op->release_timer_ = shard.timers.schedule(shard.now.steady + payload_retention, [weak = std::weak_ptr(op)] {
      const auto waiting = weak.lock();
      if (!waiting) return;
      waiting->release_timer_ = {};
      // Each job holds the frame until its batches are appended.
      const bool is_appended = waiting->unverified_.empty() && waiting->r_->frame().use_count() == 1;
      is_appended ? waiting->release_payload() : schedule_release(waiting);
    });
  }

  void release_payload() {
    if (!r_->can_release_frame()) return;
    for (auto& topic : answer_.responses) topic.name = r_->keep(std::string(topic.name));
    request_.topic_data.clear();
    request_.transactional_id.reset();
    r_->release_frame();
  }

  static void conclude(const ptr& op) {
    auto& shard = op->r_->home();
    shard.timers.cancel(std::exchange(op->release_timer_, {}));
    if (op->request_.acks == 0 || !is_leaving(*shard.image, shard.node_id())) return op->finish_produce();
    auto* from = op->connection();
    if (from == nullptr || from->produces.is_first(op->r_.get())) return pass_on(op);
    from->produces.wait(op->r_.get(), [op] { pass_on(op); });
  }

  static void pass_on(const ptr& op) {
    auto& shard = op->r_->home();
    auto* from = op->connection();
    const bool is_released = !op->r_->frame();
    const auto is_rejected = [](const answer_row* row) {
      return row->error_code == error_code::not_leader_or_follower;
    };
    if (from != nullptr && is_released && std::ranges::any_of(op->rows_, is_rejected)) from->produces.note_failure();
    // An idempotent producer's next batch waits for the result: its leader may be another one, which sees no gap.
    const bool is_ordered = std::ranges::any_of(op->batches_, [](const auto& b) { return b.sequence.is_set(); });
    if (is_released || (from == nullptr ? is_ordered : !from->produces.may_relay())) return op->finish_produce();
    auto relaying = relay_refused(shard, op->request_, op->r_->version(), op->answer_, op->relayed_);
    shard.tasks.spawn(then_call(std::move(relaying), [op] { op->finish_produce(); }));
    if (!is_ordered) op->end_turn();
  }

  broker::connection* connection() const { return r_->home().find_connection(r_->connection()); }

  void end_turn() const {
    auto* from = connection();
    auto next = from != nullptr ? from->produces.end(r_.get()) : nullptr;
    // A direct call would recurse once for each queued request.
    if (next) r_->home().env.post(r_->home().id(), [next = std::move(next)](broker::shard&) mutable { next(); });
  }

  void fill_row(answer_row& row, append_item& item) {
    // A newer leader may have the missing batches, and a sequence error is fatal for producers.
    if (item.error == error_code::out_of_order_sequence_number && may_be_replaced(r_->home(), item))
      item.error = error_code::not_leader_or_follower;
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

  void note_results(broker::connection& from) const {
    for (std::size_t i = 0; i < batches_.size(); ++i) {
      const auto& [key, sequence] = batches_[i];
      if (!sequence.is_set()) continue;
      if (rows_[i]->error_code == error_code::none) {
        from.retries.note_acknowledged(key, sequence);
      } else if (can_leave_gap(rows_[i]->error_code)) {
        if (gap_check_ != gap_check::none) from.produces.note_failure();
        from.retries.note_rejected(key, sequence, r_->home().now.steady);
      }
    }
  }

  void finish_produce() {
    JD_ASSERT(jobs_left_ == 0 && jobs_.empty(), jobs_left_, jobs_.size());
    r_->charge(security::quota_kind::produce, static_cast<double>(r_->frame_bytes()));
    if (auto* from = connection()) note_results(*from);
    answer();
    end_turn();
  }

  void answer() {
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
  metadata::image_ptr image_;                     // the answer has views of it
  std::vector<std::shared_ptr<buffer>> relayed_;  // and of these frames
  std::vector<answer_row*> rows_;                 // of all topics, in order
  std::map<shard_id, append_job_ptr> jobs_;
  std::vector<append_item> unverified_;  // not appended yet: the coordinator has to confirm them
  std::size_t jobs_left_ = 0;
  gap_check gap_check_ = gap_check::after_failure;
  boost::container::small_vector<sequenced_batch, 4> batches_;  // in the order of rows_
  timer_queue::handle release_timer_{};
};

}  // namespace

void handle_produce(request_ptr r) { produce_operation::start(std::make_shared<produce_operation>(std::move(r))); }

}  // namespace jackdaw::broker
