#include "transaction_markers.hpp"

#include <algorithm>
#include <memory>

#include "context/calls.hpp"
#include "coordinator/active_coordinator.hpp"
#include "handlers/handlers.hpp"
#include "handlers/partition_answers.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "marker_tag.hpp"
#include "marker_timestamps.hpp"
#include "member/cluster_member.hpp"
#include "operator_marker.hpp"
#include "partitions/requests/marker_batch.hpp"
#include "partitions/requests/marker_ranges.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using protocol::write_txn_markers_request;
using protocol::write_txn_markers_response;

// A leader that is gone is followed by another one within milliseconds.
constexpr duration try_again_after = std::chrono::milliseconds(20);
constexpr duration marker_leader_check_interval = std::chrono::milliseconds(200);

constexpr std::uint32_t marker_partitions_tag = 10'001;  // of each marker
constexpr std::size_t tag_attempt_bytes = 16;
constexpr std::size_t tag_partition_bytes = 20;

// Whether the partition has the marker, or needs none any more.
bool is_settled(error_code code) {
  return code == error_code::none || code == error_code::invalid_producer_epoch ||
         code == error_code::transaction_coordinator_fenced;
}

// In the order of the request. Empty if the response is missing or invalid.
std::vector<error_code> marker_results(const call_result<write_txn_markers_response>& response) {
  std::vector<error_code> codes;
  if (!response) return codes;
  for (const auto& marker : response->body.markers) {
    for (const auto& topic : marker.topics) {
      for (const auto& p : topic.partitions) codes.push_back(p.error_code);
    }
  }
  return codes;
}

}  // namespace

std::vector<std::byte> marker_tag::encode() const {
  std::vector<std::byte> bytes(tag_attempt_bytes + partitions.size() * tag_partition_bytes);
  store_be(bytes.data(), attempt.term.value());
  store_be(bytes.data() + 8, attempt.number);
  auto* at = bytes.data() + tag_attempt_bytes;
  for (const auto& p : partitions) {
    store_be(at, p.topic_id.high);
    store_be(at + 8, p.topic_id.low);
    store_be(at + 16, p.epoch.value());
    at += tag_partition_bytes;
  }
  return bytes;
}

std::optional<marker_tag> marker_tag::decode(bytes_view bytes, std::size_t partition_count) {
  if (bytes.size() < tag_attempt_bytes + partition_count * tag_partition_bytes) return std::nullopt;
  marker_tag tag{{raft_term{load_be<std::int64_t>(bytes.data())}, load_be<std::int64_t>(bytes.data() + 8)}, {}};
  for (std::size_t i = 0; i < partition_count; ++i) {
    const auto* at = bytes.data() + tag_attempt_bytes + i * tag_partition_bytes;
    tag.partitions.push_back(
        {{load_be<std::uint64_t>(at), load_be<std::uint64_t>(at + 8)}, leader_epoch{load_be<std::int32_t>(at + 16)}});
  }
  return tag;
}

void transaction_markers::write(coordinator::marker_order order) {
  const auto term = control_shard_.metadata->raft()->term();
  if (std::exchange(term_, term) != term) forget_all();
  if (!queue_) queue_ = std::make_shared<marker_queue>();
  queue_->add(std::move(order));
}

// This abandons the requests in flight.
void transaction_markers::forget_all() {
  queue_.reset();
  for (auto& [leader, attempt] : attempts_) ++attempt;
}

void transaction_markers::end_of_batch() {
  if (!queue_) return;
  if (control_shard_.groups() == nullptr || control_shard_.metadata->raft()->term() != term_) return forget_all();
  if (is_paused_ || !queue_->has_ready()) return;
  // The committed image, because this shard's own may be older: after a restart a topic that isn't in it yet would pass
  // for a deleted one, and get no marker.
  const auto image = control_shard_.metadata->committed();
  // After a recovery, leaders must see that the producers are fenced (partitions/requests/fenced_transactions.hpp).
  const bool is_recovered = !control_shard_.metadata->raft()->voters().forks.empty();
  if (is_recovered && metadata::must_skip_producer_ids(*image, recovery_generation(term_))) return;
  for (auto& [leader, markers] : queue_->take(*image))
    send(*image, std::make_shared<call>(call{leader, std::move(markers), queue_}));
  report_completed();
  schedule_next();
}

void transaction_markers::resume() {
  is_paused_ = false;
  if (!queue_) return;
  report_completed();
  schedule_next();
}

void transaction_markers::send(const metadata::image& image, const std::shared_ptr<call>& c) {
  write_txn_markers_request message;
  marker_tag tag{{term_, attempts_[c->leader]}, {}};
  marker_timestamps timestamps;
  const marker_queue::transaction* previous = nullptr;
  for (const auto& [of, key] : c->markers) {
    if (std::exchange(previous, of.get()) != of.get()) {
      auto& m = message.markers.emplace_back();
      m.producer_id = of->order.id;
      m.producer_epoch = of->order.epoch;
      m.transaction_result = of->order.commit;
      m.coordinator_epoch = static_cast<std::int32_t>(term_.value());
      m.transaction_version = static_cast<std::int8_t>(of->order.version);
      timestamps.add(m.unknown_tags, of->order);
      if (!of->listed.empty()) m.unknown_tags.add({marker_partitions_tag, of->listed});
    }
    auto& topics = message.markers.back().topics;
    const auto& topic = *image.find_topic(key.topic_id);
    if (topics.empty() || topics.back().name != topic.name()) topics.emplace_back().name = topic.name();
    topics.back().partition_indexes.push_back(key.partition);
    tag.partitions.push_back({key.topic_id, topic.partition(key.partition).leader_epoch});
  }
  const auto encoded = tag.encode();
  message.unknown_tags.add({marker_tag::number, encoded});
  check_leader_later(c);
  start_call(control_shard_, to_broker(c->leader), message, [this, c](const auto& response) {
    control_shard_.timers.cancel(c->leader_check);
    on_response(*c, marker_results(response));
  });
}

// A request to a lost broker fails only after a long timeout, but its partitions get new leaders much sooner.
void transaction_markers::check_leader_later(const std::shared_ptr<call>& c) {
  c->leader_check = control_shard_.timers.schedule(control_shard_.now.steady + marker_leader_check_interval, [this, c] {
    if (c->queue.expired()) return;
    is_replaced(*c) ? on_response(*c, {}) : check_leader_later(c);
  });
}

bool transaction_markers::is_replaced(const call& c) const {
  const auto& image = *control_shard_.metadata->committed();
  const auto* broker = image.find_broker(c.leader);
  if (broker != nullptr && !broker->fenced && !broker->unreachable && !broker->is_excluded()) return false;
  return std::ranges::any_of(c.markers, [&](const marker_queue::marker& m) {
    const auto* state = image.find_partition(m.partition.topic_id, m.partition.partition);
    return state == nullptr || (state->leader != c.leader && state->leader != broker_id{});
  });
}

void transaction_markers::on_response(call& c, const std::vector<error_code>& codes) {
  const auto markers = std::exchange(c.markers, {});
  if (markers.empty() || c.queue.expired()) return;
  const bool has_response = codes.size() == markers.size();
  // The request may still arrive.
  if (!has_response) ++attempts_[c.leader];
  for (std::size_t i = 0; i < markers.size(); ++i)
    queue_->finish(c.leader, markers[i], has_response && is_settled(codes[i]));
  report_completed();
  schedule_next();
}

void transaction_markers::report_completed() {
  if (is_paused_) return;
  for (const auto& t : queue_->take_completed()) {
    auto* active = control_shard_.groups();
    if (active != nullptr && term_ == control_shard_.metadata->raft()->term())
      active->markers_written(t->order.transactional_id, t->order.epoch);
  }
}

// end_of_batch() follows each message and timer.
void transaction_markers::schedule_next() {
  const auto now = control_shard_.now.steady;
  if (queue_->has_ready()) control_shard_.env.post(control_shard_id, [](broker::shard&) {});
  if (!queue_->has_delayed() || retry_ != timer_queue::handle{}) return;
  retry_ = control_shard_.timers.schedule(now + try_again_after, [this] {
    retry_ = {};
    if (queue_) queue_->retry_some();
  });
}

// ---- WriteTxnMarkers: what a leader does with them

namespace {

struct marker_question : partition_question {
  std::shared_ptr<buffer> frame{};  // the batch
  transaction_part part = transaction_part::marker;
  bool commits = false;
  std::optional<marker_origin> origin{};
  std::optional<operator_marker> by_operator{};
};

// Operators send no tag.
void apply_marker_tag(const write_txn_markers_request& asked, std::vector<marker_question>& items) {
  const auto* raw = asked.unknown_tags.find(marker_tag::number);
  if (raw == nullptr) return;
  const auto tag = marker_tag::decode(raw->value, items.size());
  for (std::size_t i = 0; i < items.size(); ++i) {
    auto& q = items[i];
    if (q.error != error_code::none) continue;
    if (!tag) {
      q.error = error_code::invalid_request;
    } else if (tag->partitions[i].topic_id != q.topic_id) {
      q.error = error_code::unknown_topic_id;
    } else {
      q.origin = marker_origin{tag->attempt, tag->partitions[i].epoch};
    }
  }
}

// The coordinator does not repeat an acknowledged marker. With write caching, a power failure could lose an abort
// marker, and the producer's next commit would expose the aborted records. Only this response waits for the sync, not
// the partition's other writes.
void sync_abort_marker(shard_state& owner, append_job_ptr job, unique_function<void(append_job_ptr)> done) {
  auto& item = job->items.front();
  auto* p = owner.partitions.find_open({item.topic_id, item.partition});
  if (item.error == error_code::none && (p == nullptr || p->as_leading() == nullptr))
    item.error = error_code::not_leader_or_follower;
  if (item.error != error_code::none || !has_cached_records(*p)) return done(std::move(job));
  job->done = std::move(done);
  owner.partitions.await_flush(*p, std::move(job));
}

// Finished once every in-sync replica has the marker: the next leader has it then, too, whichever replica that is.
void append_marker(shard_state& owner, marker_question& q, unique_function<void()> finished) {
  if (q.error != error_code::none) return finished();
  auto job = std::make_unique<append_job>();
  job->frame = q.frame;
  job->wait_for_all = true;
  job->timeout_ms = 30'000;
  auto& item = job->items.emplace_back();
  item.topic_id = q.topic_id;
  item.partition = q.partition;
  item.records = {q.frame->data(), q.frame->size()};
  item.transaction = q.part;
  job->marker_from = q.origin;
  job->done = [&q, finished = std::move(finished)](const append_job_ptr& filled) mutable {
    q.error = filled->items.front().error;
    finished();
  };
  if (!q.commits) {
    job->done = [&owner, done = std::move(job->done)](append_job_ptr replicated) mutable {
      sync_abort_marker(owner, std::move(replicated), std::move(done));
    };
  }
  owner.partitions.append(std::move(job));
}

void check_and_append_marker(shard_state& owner, marker_question& q, unique_function<void()> finished) {
  if (!q.by_operator) return append_marker(owner, q, std::move(finished));
  auto append = [&owner, &q](unique_function<void()> done) { append_marker(owner, q, std::move(done)); };
  owner.tasks.spawn(run_operator_marker(owner, &q, *q.by_operator, append),
                    [finished = std::move(finished)](bool has_finished) mutable {
                      if (has_finished) finished();
                    });
}

// Coordinators use the relay lane's client ID, or none.
bool is_sent_by_operator(const request& r) { return !r.client_id().empty() && r.client_id() != relay_client_id; }

// A client may omit its ID too. Only coordinators send the tag.
bool may_be_from_operator(const request& r, const write_txn_markers_request& asked) {
  return asked.unknown_tags.find(marker_tag::number) == nullptr &&
         (is_sent_by_operator(r) || (r.came_directly() && r.client_id().empty()));
}

void report_marker(const request& r, producer_id producer, bool commits, std::string_view topic,
                   partition_id partition) {
  if (!is_sent_by_operator(r)) return;
  events::event written(commits ? events::event_type::transaction_committed : events::event_type::transaction_aborted);
  written.with("topic", topic).with("partition", partition.value()).with("producer_id", producer.value());
  r.home().report_event(written.with(origin_of(r)));
}

void answer_markers(request& r, const write_txn_markers_request& asked, const std::vector<marker_question>& filled) {
  write_txn_markers_response message;
  auto at = filled.begin();
  for (const auto& m : asked.markers) {
    auto& marker = message.markers.emplace_back();
    marker.producer_id = m.producer_id;
    for (const auto& t : m.topics) {
      auto& topic = marker.topics.emplace_back();
      topic.name = t.name;
      for (const auto partition : t.partition_indexes) {
        JD_ASSERT(at != filled.end(), filled.size());
        auto& row = topic.partitions.emplace_back();
        row.partition_index = partition;
        row.error_code = at++->error;
        if (row.error_code == error_code::none)
          report_marker(r, m.producer_id, m.transaction_result, t.name, partition);
      }
    }
  }
  r.respond(message);
}

}  // namespace

void handle_write_txn_markers(request_ptr r) {
  write_txn_markers_request asked;
  if (!r->decode(asked)) return;
  auto& shard = r->home();
  std::vector<marker_question> items;
  for (const auto& m : asked.markers) {
    const auto part = m.transaction_version >= coordinator::epoch_per_transaction ? transaction_part::last_marker
                                                                                  : transaction_part::marker;
    marker_fields fields{m.producer_id, m.producer_epoch, m.coordinator_epoch, m.transaction_result};
    const auto* listed = m.unknown_tags.find(marker_partitions_tag);
    marker_ranges ranges(listed != nullptr ? listed->value : bytes_view{});
    for (const auto& t : m.topics) {
      for (const auto partition : t.partition_indexes) {
        auto& q = items.emplace_back(ask_partition<marker_question>(*shard.image, t.name, partition));
        const bool is_possible = m.producer_id >= producer_id{0} && m.producer_epoch >= producer_epoch{0};
        if (!is_possible && q.error == error_code::none) q.error = error_code::invalid_request;
        // A mirror ignores markers, so success would tell the operator of an abort that never happened.
        if (is_sent_by_operator(*r) && metadata::is_read_only_mirror(*shard.image, q.topic_id))
          q.error = error_code::policy_violation;
        if (q.error != error_code::none) continue;
        fields.partitions = ranges.of({q.topic_id, partition});
        q.frame = marker_batch(fields, marker_timestamps::read(m.unknown_tags, shard.now.wall));
        q.part = part;
        q.commits = m.transaction_result;
        if (may_be_from_operator(*r, asked))
          q.by_operator = {m.producer_id, m.producer_epoch, m.coordinator_epoch, part == transaction_part::last_marker,
                           m.transaction_result};
      }
    }
  }
  apply_marker_tag(asked, items);
  scatter<marker_question>::run(shard, std::move(items), check_and_append_marker,
                                [r = std::move(r), asked = std::move(asked)](std::vector<marker_question> filled) {
                                  answer_markers(*r, asked, filled);
                                });
}

}  // namespace jackdaw::broker
