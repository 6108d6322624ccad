#include "replica_comparisons.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::int16_t compared_version = 18;
// The first batch of a piece may be larger, up to batch_bytes_max.
constexpr std::uint32_t compared_bytes = 64 << 10;
constexpr std::size_t batch_bytes_max = 1 << 20;
constexpr duration patience = std::chrono::minutes(1);
// Going through all partitions has to be rare, and short where few can be compared.
constexpr duration turns_every = std::chrono::minutes(1);
constexpr int looked_at_max = 100;

// The marks of whole batches that end at `end` or before.
std::vector<replica::batch_mark> marks_of(bytes_view records, offset end) {
  std::vector<replica::batch_mark> marks;
  if (records.size() > batch_bytes_max) return marks;
  protocol::batch_iterator batches(records);
  for (auto b = batches.next(); b && *b && protocol::validate(**b); b = batches.next()) {
    const auto& batch = **b;
    if (batch.next_offset() > end) break;
    const bool is_whole = batch.record_count() == batch.last_offset_delta() + 1 && !batch.has_delete_horizon();
    marks.push_back({batch.base_offset(), batch.last_offset(), batch.leader_epoch(), batch.crc(), is_whole});
  }
  return marks;
}

// Those that a reassignment adds don't count before they are in sync.
std::size_t replicas_of(const metadata::partition_state& state) {
  return std::max(state.isr.size(), state.replicas.size() - state.adding_replicas.size());
}

std::size_t place_of(broker_id id, const std::vector<broker_id>& among) {
  return static_cast<std::size_t>(std::find(among.begin(), among.end(), id) - among.begin());
}

// Up to where all replicas have told what they have. An answer ends with a segment, and those aren't the same
// everywhere. Who has nothing there doesn't count, since he may never have more.
offset told_up_to(const replica::compared_pieces& pieces, offset end) {
  for (const auto& marks : pieces.of) end = marks.empty() ? end : std::min(end, marks.back().last + 1);
  return end;
}

}  // namespace

struct replica_comparisons::piece {
  partition_key key;
  metadata::partition_epoch state;  // it changes with the leader, and with the replicas in sync
  std::uint32_t truncations = 0;
  offset at;
  offset committed;
  log::read_outcome found;
  std::vector<broker_id> in_sync;
  replica::compared_pieces compared;  // `of` has the order of `in_sync`
  std::size_t awaited = 0;            // answers
  bool has_all = true;                // of the answers so far

  // On a worker.
  void read() {
    if (found.cold) {
      auto slice = found.cold->run();
      if (!slice) return;
      found.slice = std::move(*slice);
    }
    if (found.slice.empty() || found.slice.size_bytes > batch_bytes_max) return;
    std::vector<std::byte> bytes(found.slice.size_bytes);
    const auto got = found.slice.file->read_at(bytes, found.slice.position);
    if (got && *got == bytes.size()) compared.of[compared.self] = marks_of(bytes, committed);
  }
};

// Internal topics are left out: brokers write them only when a client reads them, and this would look like one.
const metadata::partition_state* replica_comparisons::state_of(const hosted_partition& p) const {
  const bool has_role = p.is_following() || p.as_leading() != nullptr;
  if (!has_role || p.log->is_truncating() || p.log->needs_repair() || p.damaged_at) return nullptr;
  if (p.high_watermark() <= p.log->log_start_offset() || controller::is_internal_topic(p.name.topic)) return nullptr;
  const auto* state = shard_.image->find_partition(p.topic_id, p.name.partition);
  const bool is_current = state != nullptr && state->leader_epoch == p.epoch && state->isr.contains(state->leader);
  return is_current && state->isr.size() > 1 && state->isr.contains(shard_.node_id()) ? state : nullptr;
}

hosted_partition* replica_comparisons::choose() {
  if (turn_.empty() && shard_.now.steady >= next_turn_) {
    next_turn_ = shard_.now.steady + turns_every;
    table_.for_each([this](const hosted_partition& p) {
      const auto* l = p.as_leading();
      if (p.is_following() || (l != nullptr && l->core.isr().size() > 1)) turn_.push_back(p.key());
    });
  }
  for (int looked_at = 0; looked_at < looked_at_max && !turn_.empty(); ++looked_at) {
    auto* p = table_.find(turn_.back());
    turn_.pop_back();
    if (p != nullptr && state_of(*p) != nullptr) return p;
  }
  return nullptr;
}

void replica_comparisons::next() {
  if (shard_.now.steady < busy_until_ || is_closed_) return;
  auto* p = choose();
  if (p == nullptr) return;
  const auto& state = *state_of(*p);
  auto mine = std::make_shared<piece>();
  mine->key = p->key();
  mine->state = state.partition_epoch;
  mine->truncations = p->log->truncations();
  mine->committed = p->high_watermark();
  mine->in_sync.assign(state.isr.begin(), state.isr.end());
  mine->compared = {std::vector<std::vector<replica::batch_mark>>(state.isr.size()),
                    place_of(shard_.node_id(), mine->in_sync), place_of(state.leader, mine->in_sync),
                    replicas_of(state)};
  // The pieces of a log are compared one after the other, and then again from its start on.
  const auto start = p->log->log_start_offset();
  if (p->compared_to < start || p->compared_to >= mine->committed) p->compared_to = start;
  mine->at = *replica::place_to_compare(p->compared_to, mine->committed, shard_.random.next());
  files_.use(*p);
  auto found = p->log->read_checked(mine->at, compared_bytes, mine->committed, true);
  if (!found) return;
  mine->found = std::move(*found);
  busy_until_ = time_point::max();
  shard_.env.run_on_worker(
      work_class::upkeep, [mine] { mine->read(); }, [this, mine] { ask_others(mine); });
}

hosted_partition* replica_comparisons::find(const piece& of) const {
  auto* p = is_closed_ ? nullptr : table_.find(of.key);
  const auto* state = p == nullptr ? nullptr : state_of(*p);
  const bool is_same =
      state != nullptr && state->partition_epoch == of.state && p->log->truncations() == of.truncations;
  return is_same ? p : nullptr;
}

void replica_comparisons::ask_others(const piece_ptr& mine) {
  busy_until_ = {};
  auto* p = find(*mine);
  if (p == nullptr) return;
  const auto& compared = mine->compared;
  if (compared.of[compared.self].empty()) {  // a batch that is too large to be compared
    if (mine->at == p->compared_to) p->compared_to = std::max(p->compared_to, mine->found.slice.end);
    return;
  }
  protocol::fetch_request request;
  request.replica_state.replica_id = broker_id{-2};
  request.session_epoch = -1;
  request.max_bytes = compared_bytes;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = mine->key.topic_id;
  auto& row = topic.partitions.emplace_back();
  row.partition = mine->key.partition;
  row.current_leader_epoch = p->epoch;
  row.fetch_offset = mine->at;
  row.partition_max_bytes = compared_bytes;
  mine->awaited = mine->in_sync.size() - 1;
  busy_until_ = shard_.now.steady + patience;
  for (std::size_t i = 0; i < mine->in_sync.size(); ++i) {
    if (i == compared.self) continue;
    const auto take_answer = [this, mine, i](const result<std::shared_ptr<buffer>>& answer) {
      if (!answer || !take(*mine, i, **answer)) mine->has_all = false;
      if (--mine->awaited > 0) return;
      busy_until_ = {};
      settle(*mine);
    };
    protocol::request_header header;
    header.api_version = compared_version;
    const auto to = shard_.address_of_broker(mine->in_sync[i]);
    auto frame = protocol::encode_request_frame(std::move(header), request);
    if (!to || !frame) {
      take_answer(fail(errc::unreachable, "no address"));
    } else {
      shard_.env.call_peer(*to, peer_lane::relay, std::move(*frame), take_answer);
    }
  }
}

// Another replica may have records that aren't committed, and that it will cut: only those count that it knows to be
// committed. False: it didn't say what it has.
bool replica_comparisons::take(piece& mine, std::size_t from, const buffer& answer) {
  const auto told = protocol::decode_response<protocol::fetch_response>(answer.view(), compared_version);
  if (!told || told->body.responses.size() != 1 || told->body.responses[0].partitions.size() != 1) return false;
  const auto& row = told->body.responses[0].partitions[0];
  if (row.error_code == protocol::error_code::offset_out_of_range) return true;  // deleted there
  if (row.error_code != protocol::error_code::none) return false;
  if (row.records) mine.compared.of[from] = marks_of(row.records->bytes(), row.high_watermark);
  return true;
}

void replica_comparisons::settle(const piece& mine) {
  auto* p = find(mine);
  if (p == nullptr) return;
  if (mine.at == p->compared_to && mine.has_all) p->compared_to = told_up_to(mine.compared, mine.found.slice.end);
  const auto found = replica::find_difference(mine.compared);
  if (!found) return;
  if (found->what == replica::remedy::ask_operator) return say_unclear(*p, mine, found->from);
  const auto from = std::max(found->from, p->log->log_start_offset());
  shard_.log(log_level::error,
             fmt::format("{} has other records from offset {} on than most of its replicas: {}they are copied again",
                         log::directory_name(p->name), from.value(),
                         p->as_leading() != nullptr ? "another broker leads, and " : ""));
  p->odd_from = from;
  roles_.found_damage(*p, from);
}

// Once in each leader epoch, and by one broker.
void replica_comparisons::say_unclear(hosted_partition& p, const piece& mine, offset at) {
  if (p.as_leading() == nullptr || std::exchange(p.unclear_in, p.epoch) == p.epoch) return;
  std::string brokers;
  for (const auto id : mine.in_sync) brokers += (brokers.empty() ? "" : ", ") + std::to_string(id.value());
  shard_.log(log_level::error,
             fmt::format("{} has different records from offset {} on at brokers {}, and no majority tells which are "
                         "right: nothing is changed. Look at its files with 'jackdaw log dump', and reassign it to a "
                         "broker that has the right ones, then to the others again",
                         log::directory_name(p.name), at.value(), brokers));
}

}  // namespace jackdaw::broker
