#include "transaction_markers.hpp"

#include <algorithm>
#include <memory>

#include "entry/broker_calls.hpp"
#include "handlers.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "partition_answers.hpp"
#include "partitions/marker_batch.hpp"
#include "quorum/active_coordinator.hpp"
#include "quorum/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using protocol::write_txn_markers_request;
using protocol::write_txn_markers_response;

constexpr std::int16_t markers_version = 2;
// A leader that is gone is followed by another one within milliseconds.
constexpr duration try_again_after = std::chrono::milliseconds(20);
constexpr duration marker_leader_check_interval = std::chrono::milliseconds(200);
// Partitions of one transaction that are asked at a time: their leaders have other requests to serve, too.
constexpr std::size_t sent_at_a_time = 1'000;

// Whether the partition has the marker, or needs none any more.
bool is_settled(error_code code) {
  return code == error_code::none || code == error_code::invalid_producer_epoch ||
         code == error_code::transaction_coordinator_fenced;
}

}  // namespace

std::int64_t transaction_markers::term() const {
  return static_cast<std::int64_t>(control_shard_.metadata->raft()->term().value());
}

void transaction_markers::write(coordinator::marker_order order) {
  const order_key key{term(), order.transactional_id, order.epoch};
  std::erase_if(open_, [&key](const auto& o) { return o.first.term != key.term; });
  open_order o;
  o.unsent.insert(order.partitions.begin(), order.partitions.end());
  o.what = std::move(order);
  open_[key] = std::move(o);
  to_send_.insert(key);
}

void transaction_markers::end_of_batch() {
  if (to_send_.empty()) return;
  if (control_shard_.groups() == nullptr) {
    open_.clear();
    to_send_.clear();
    return;
  }
  std::map<broker_id, share> shares;
  for (const auto& key : std::exchange(to_send_, {})) {
    const auto at = open_.find(key);
    if (at != open_.end()) add_to_shares(key, at->second, shares);
  }
  for (auto& [leader, s] : shares) send(leader, std::move(s));
}

void transaction_markers::add_to_shares(const order_key& key, open_order& o, std::map<broker_id, share>& shares) {
  // The committed image, because this shard's own may be older: after a restart a topic that isn't in it yet would pass
  // for a deleted one, and get no marker.
  const auto image = control_shard_.metadata->committed();
  std::map<broker_id, std::vector<partition>> by_leader;
  auto at = o.unsent.begin();
  while (at != o.unsent.end() && o.sent.size() < sent_at_a_time) {
    const auto* topic = image->find_topic(at->topic_id);
    if (topic == nullptr || !topic->has(at->partition)) {
      at = o.unsent.erase(at);  // the partition is deleted
      continue;
    }
    const broker_id leader = topic->partition(at->partition).leader;
    if (leader == broker_id{}) {
      ++at;
      continue;
    }
    by_leader[leader].push_back(*at);
    o.sent.insert(*at);
    at = o.unsent.erase(at);
  }
  if (o.unsent.empty() && o.sent.empty()) return complete_order(key);
  if (!o.unsent.empty() && at == o.unsent.end()) try_later();  // else the next partitions follow when these answer
  for (auto& [leader, partitions] : by_leader) {
    auto& s = shares[leader];
    auto& m = s.request.markers.emplace_back();
    m.producer_id = o.what.id;
    m.producer_epoch = o.what.epoch;
    m.transaction_result = o.what.commit;
    m.coordinator_epoch = static_cast<std::int32_t>(term());
    m.transaction_version = static_cast<std::int8_t>(o.what.version);
    for (const auto& p : partitions) {
      const auto* topic = image->find_topic(p.topic_id);
      if (m.topics.empty() || m.topics.back().name != topic->name()) m.topics.emplace_back().name = topic->name();
      m.topics.back().partition_indexes.push_back(p.partition);
    }
    s.parts.emplace_back(key, std::move(partitions));
  }
}

void transaction_markers::send(broker_id leader, share s) {
  auto shared = std::make_shared<share>(std::move(s));
  check_leader_later(leader, shared);
  call_broker(control_shard_, leader, markers_version, protocol::message_ref::of(shared->request),
              [this, shared](bytes_view frame) {
                control_shard_.timers.cancel(shared->leader_check);
                if (!shared->is_abandoned) on_response(*shared, frame);
              });
}

// A request to a lost broker fails only after a long timeout, but its partitions get new leaders much sooner.
void transaction_markers::check_leader_later(broker_id leader, const std::shared_ptr<share>& s) {
  s->leader_check =
      control_shard_.timers.schedule(control_shard_.now.steady + marker_leader_check_interval, [this, leader, s] {
        if (control_shard_.groups() == nullptr) return;
        if (!is_replaced(leader, *s)) return check_leader_later(leader, s);
        s->is_abandoned = true;
        on_response(*s, {});
      });
}

bool transaction_markers::is_replaced(broker_id leader, const share& s) const {
  const auto& image = *control_shard_.metadata->committed();
  const auto* broker = image.find_broker(leader);
  if (broker != nullptr && !broker->fenced && !broker->unreachable) return false;
  const auto has_moved = [&](const partition& p) {
    const auto* state = image.find_partition(p.topic_id, p.partition);
    return state == nullptr || (state->leader != leader && state->leader != broker_id{});
  };
  return std::any_of(s.parts.begin(), s.parts.end(),
                     [&](const auto& part) { return std::any_of(part.second.begin(), part.second.end(), has_moved); });
}

// Rows are in the order asked. Without an answer all markers are sent again.
void transaction_markers::on_response(const share& s, bytes_view frame) {
  const auto answer = protocol::decode_response<write_txn_markers_response>(frame, markers_version);
  for (std::size_t i = 0; i < s.parts.size(); ++i) {
    const auto& [key, partitions] = s.parts[i];
    const auto at = open_.find(key);
    if (at == open_.end()) continue;
    std::vector<error_code> codes;
    if (answer && i < answer->body.markers.size()) {
      for (const auto& topic : answer->body.markers[i].topics) {
        for (const auto& p : topic.partitions) codes.push_back(p.error_code);
      }
    }
    auto& o = at->second;
    bool is_refused = false;
    for (std::size_t j = 0; j < partitions.size(); ++j) {
      if (o.sent.erase(partitions[j]) == 0) continue;
      if (j < codes.size() && is_settled(codes[j])) continue;
      o.unsent.insert(partitions[j]);
      is_refused = true;
    }
    if (is_refused) {
      try_later();
    } else if (!o.unsent.empty()) {
      to_send_.insert(key);
    } else if (o.sent.empty()) {
      complete_order(key);
    }
  }
}

void transaction_markers::complete_order(const order_key& key) {
  const order_key done = key;
  open_.erase(key);
  auto* active = control_shard_.groups();
  if (active != nullptr && done.term == term()) active->markers_written(done.transactional_id, done.epoch);
}

void transaction_markers::try_later() {
  if (again_ != timer_queue::handle{}) return;
  again_ = control_shard_.timers.schedule(control_shard_.now.steady + try_again_after, [this] {
    again_ = {};
    for (const auto& [key, o] : open_) {
      if (!o.unsent.empty()) to_send_.insert(key);
    }
  });
}

// ---- WriteTxnMarkers: what a leader does with them

namespace {

struct marker_question : partition_question {
  std::shared_ptr<buffer> frame{};  // the batch
  transaction_part part = transaction_part::marker;
};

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
  job->done = [&q, finished = std::move(finished)](const append_job_ptr& filled) mutable {
    q.error = filled->items.front().error;
    finished();
  };
  owner.partitions.append(std::move(job));
}

// Coordinators use the relay lane's client ID, or none.
bool is_sent_by_operator(const request& r) { return !r.client_id().empty() && r.client_id() != relay_client_id; }

void report_abort(const request& r, producer_id producer, std::string_view topic, partition_id partition) {
  if (!is_sent_by_operator(r)) return;
  events::event aborted(events::event_type::transaction_aborted);
  aborted.with("topic", topic).with("partition", partition.value()).with("producer_id", producer.value());
  r.home().report_event(aborted.with(origin_of(r)));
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
        if (row.error_code == error_code::none && !m.transaction_result)
          report_abort(r, m.producer_id, t.name, partition);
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
    for (const auto& t : m.topics) {
      for (const auto partition : t.partition_indexes) {
        auto& q = items.emplace_back(ask_partition<marker_question>(*shard.image, t.name, partition));
        const bool is_possible = m.producer_id >= producer_id{0} && m.producer_epoch >= producer_epoch{0};
        if (!is_possible && q.error == error_code::none) q.error = error_code::invalid_request;
        // A mirror ignores markers, so success would tell the operator of an abort that never happened.
        if (is_sent_by_operator(*r) && metadata::is_read_only_mirror(*shard.image, q.topic_id))
          q.error = error_code::policy_violation;
        if (q.error != error_code::none) continue;
        q.frame =
            marker_batch({m.producer_id, m.producer_epoch, m.coordinator_epoch, m.transaction_result}, shard.now.wall);
        q.part = part;
      }
    }
  }
  scatter<marker_question>::run(shard, std::move(items), append_marker,
                                [r = std::move(r), asked = std::move(asked)](std::vector<marker_question> filled) {
                                  answer_markers(*r, asked, filled);
                                });
}

}  // namespace jackdaw::broker
