#include "isr_changes.hpp"

#include <chrono>
#include <utility>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/partitions.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "metadata_submit.hpp"
#include "own_epoch.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::int16_t alter_partition_version = 3;
constexpr duration ask_again_after = std::chrono::milliseconds(50);
// A change that was refused would be refused again at once.
constexpr duration want_again_after = std::chrono::milliseconds(100);
// The most that one request names.
constexpr std::size_t partitions_max = 10'000;

}  // namespace

void decide_isr(shard_state& shard, std::shared_ptr<isr_decision> d, unique_function<void()> done) {
  submit_metadata(
      shard,
      [d, server = shard.options.server](const metadata::image& image, random_source&) {
        auto decided = controller::alter_partition(image, d->asked, server->config);
        d->reply = std::move(decided.reply);
        return std::move(decided.records);
      },
      [d, done = std::move(done)](const result<void>& outcome) mutable {
        if (!outcome) {
          d->reply = {};
          d->reply.error_code = error_code::not_controller;
        }
        done();
      });
}

void isr_changes::propose(const partition_key& key, leader_epoch epoch, const replica::isr_proposal& isr) {
  JD_ASSERT(isr.isr.size() == isr.epochs.size(), isr.isr.size(), isr.epochs.size());
  open_.insert_or_assign(key, proposal{epoch, isr});
  has_news_ = true;
}

void isr_changes::end_of_batch() {
  if (has_news_ && !is_asking_ && pause_ == timer_queue::handle{}) ask();
}

// Whether the partition's state that the proposal is to change is still the newest.
bool isr_changes::is_open(const partition_key& key, const proposal& p) const {
  const auto* state = shard_.image->find_partition(key.topic_id, key.partition);
  return state != nullptr && state->leader == shard_.node_id() && state->leader_epoch == p.epoch &&
         state->partition_epoch.value() == p.isr.partition_epoch;
}

// False if there is nothing to ask.
bool isr_changes::gather(protocol::alter_partition_request& request) {
  has_news_ = false;
  request.broker_id = shard_.node_id();
  request.broker_epoch = epoch_of_this_process(shard_);
  std::size_t named = 0;
  for (auto at = open_.begin(); at != open_.end();) {
    auto& [key, p] = *at;
    if (!is_open(key, p)) {
      at = open_.erase(at);
      continue;
    }
    p.is_asked = named < partitions_max;
    if (named++ == partitions_max) {
      has_news_ = true;
      break;
    }
    auto& topics = request.topics;
    if (topics.empty() || topics.back().topic_id != key.topic_id) topics.emplace_back().topic_id = key.topic_id;
    auto& row = topics.back().partitions.emplace_back();
    row.partition_index = key.partition;
    row.leader_epoch = p.epoch;
    row.partition_epoch = p.isr.partition_epoch;
    for (std::size_t i = 0; i < p.isr.isr.size(); ++i) {
      auto& member = row.new_isr_with_epochs.emplace_back();
      member.broker_id = p.isr.isr[i];
      member.broker_epoch = member.broker_id == shard_.node_id() ? request.broker_epoch : p.isr.epochs[i];
    }
    ++at;
  }
  return !request.topics.empty();
}

void isr_changes::ask() {
  protocol::alter_partition_request request;
  if (!gather(request)) return;
  const auto& at = shard_.controller;
  if (request.broker_epoch == broker_epoch{} || (!at.is_here && !at.elsewhere)) return ask_again_later();
  is_asking_ = true;
  at.is_here ? ask_here(std::move(request)) : ask_elsewhere(request);
}

void isr_changes::ask_here(protocol::alter_partition_request request) {
  auto d = std::make_shared<isr_decision>();
  d->asked = std::move(request);
  decide_isr(shard_, d, [this, d] { take(d->reply); });
}

void isr_changes::ask_elsewhere(const protocol::alter_partition_request& request) {
  protocol::request_header header;
  header.api_version = alter_partition_version;
  auto frame = protocol::encode_request_frame(std::move(header), request);
  JD_ASSERT(frame, to_string(frame.error()));
  shard_.env.call_peer(*shard_.controller.elsewhere, peer_lane::forward, std::move(*frame),
                       [this](const result<std::shared_ptr<buffer>>& answer) { answered(answer); });
}

// ---- answers

void isr_changes::answered(const result<std::shared_ptr<buffer>>& frame) {
  if (frame) {
    const auto decoded = protocol::decode_response<reply>((*frame)->view(), alter_partition_version);
    if (decoded) return take(decoded->body);
    shard_.log(log_level::error, "the active controller's answer can't be read: " + to_string(decoded.error()));
  }
  is_asking_ = false;
  ask_again_later();
}

void isr_changes::take(const reply& answer) {
  is_asking_ = false;
  if (answer.error_code != error_code::none) return ask_again_later();
  std::vector<partition_key> refused;
  for (const auto& topic : answer.topics) {
    for (const auto& row : topic.partitions) take({topic.topic_id, row.partition_index}, row.error_code, refused);
  }
  if (!refused.empty()) refuse_later(std::move(refused));
  if (!open_.empty()) ask_again_later();
}

// The image tells what was decided, or what another request changed meanwhile, or has told it already: the leader may
// want something else by then.
void isr_changes::take(const partition_key& key, error_code code, std::vector<partition_key>& refused) {
  const auto found = open_.find(key);
  if (found == open_.end() || !found->second.is_asked) return;
  switch (code) {
    case error_code::none:
    case error_code::fenced_leader_epoch:
    case error_code::invalid_update_version:
    case error_code::new_leader_elected:
    case error_code::unknown_topic_id:
    case error_code::unknown_topic_or_partition: open_.erase(key); return;
    case error_code::not_controller: return;  // the controller doesn't know the newest state yet: it is asked again
    default: refused.push_back(key); return;
  }
}

void isr_changes::refuse_later(std::vector<partition_key> refused) {
  struct row {
    partition_key key;
    leader_epoch epoch;
    std::uint64_t number;
  };
  std::vector<row> rows;
  for (const auto& key : refused) {
    const auto found = open_.extract(key);
    if (found) rows.push_back({key, found.mapped().epoch, found.mapped().isr.number});
  }
  shard_.timers.schedule(shard_.now.steady + want_again_after, [this, rows = std::move(rows)] {
    for (const auto& r : rows) shard_.partitions.isr_refused(r.key, r.epoch, r.number);
  });
}

void isr_changes::ask_again_later() {
  has_news_ = true;
  if (pause_ != timer_queue::handle{}) return;
  pause_ = shard_.timers.schedule(shard_.now.steady + ask_again_after, [this] { pause_ = {}; });
}

}  // namespace jackdaw::broker
