#include "replica_comparisons.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "context/calls.hpp"
#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/protocol/record_batch.hpp"

namespace jackdaw::broker {
namespace {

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
// everywhere. A replica that has nothing there doesn't count, since it may never have more.
offset reported_up_to(const replica::compared_pieces& pieces, offset end) {
  for (const auto& marks : pieces.of) end = marks.empty() ? end : std::min(end, marks.back().last + 1);
  return end;
}

protocol::fetch_request comparing_fetch(const partition& p, offset from) {
  protocol::fetch_request request;
  request.replica_state.replica_id = broker_id{-2};
  request.session_epoch = -1;
  request.max_bytes = compared_bytes;
  auto& topic = request.topics.emplace_back();
  topic.topic_id = p.topic_id();
  auto& row = topic.partitions.emplace_back();
  row.partition = p.name().partition;
  row.current_leader_epoch = p.epoch();
  row.fetch_offset = from;
  row.partition_max_bytes = compared_bytes;
  return request;
}

}  // namespace

struct replica_comparisons::piece {
  explicit piece(partition& p) : lease(p, operation::read), committed(p.high_watermark()) {}

  log_lease lease;
  metadata::partition_epoch state;  // it changes with the leader, and with the replicas in sync
  offset at;
  offset committed;
  log::read_outcome found;
  std::vector<broker_id> in_sync;
  replica::compared_pieces compared;  // `of` has the order of `in_sync`
  bool has_all = true;                // of the answers so far

  // On a worker.
  void read() {
    if (found.cold) {
      auto slice = found.cold->run();
      if (!slice && slice.error().code == errc::corrupt) found.slice.damaged_at = at;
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
const metadata::partition_state* replica_comparisons::state_of(const partition& p) const {
  const bool has_role = p.is_following() || p.as_leading() != nullptr;
  if (!has_role || !p.may_start(operation::read) || p.health().missing().has(missing_range::cause::refetch))
    return nullptr;
  if (p.high_watermark() <= p.log().local_log_start_offset() || controller::is_internal_topic(p.name().topic))
    return nullptr;
  const auto* state = shard_.image->find_partition(p.topic_id(), p.name().partition);
  const bool is_current = state != nullptr && state->leader_epoch == p.epoch() && state->isr.contains(state->leader);
  return is_current && state->isr.size() > 1 && state->isr.contains(shard_.node_id()) ? state : nullptr;
}

partition* replica_comparisons::choose() {
  if (turn_.empty() && shard_.now.steady >= next_turn_) {
    next_turn_ = shard_.now.steady + turns_every;
    table_.for_each([this](const partition& p) {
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
  if (auto* p = choose()) tasks_.spawn(compare(p));
}

task<> replica_comparisons::compare(partition* p) {
  const auto& state = *state_of(*p);
  piece mine(*p);
  mine.state = state.partition_epoch;
  mine.in_sync.assign(state.isr.begin(), state.isr.end());
  mine.compared = {std::vector<std::vector<replica::batch_mark>>(state.isr.size()),
                   place_of(shard_.node_id(), mine.in_sync), place_of(state.leader, mine.in_sync), replicas_of(state)};
  // The pieces of a log are compared one after the other, and then again from its start on.
  auto& compared_to = p->notes().comparison.compared_to;
  const auto start = p->log().local_log_start_offset();
  if (compared_to < start || compared_to >= mine.committed) compared_to = start;
  mine.at = *replica::place_to_compare(compared_to, mine.committed, shard_.random.next());
  auto found = p->read_checked(mine.at, compared_bytes, mine.committed, true);
  if (!found) co_return;
  mine.found = std::move(*found);
  busy_until_ = time_point::max();
  co_await on_worker(shard_, work_class::upkeep, [&] { mine.read(); });
  busy_until_ = {};
  if (!is_unchanged(mine)) co_return;
  if (const offset corrupt = mine.found.slice.damaged_at; corrupt >= p->log().local_log_start_offset()) {
    p->report_corrupt(corrupt);
    co_return;
  }
  if (mine.compared.of[mine.compared.self].empty()) {  // a batch that is too large to be compared
    if (mine.at == compared_to) compared_to = std::max(compared_to, mine.found.slice.end);
    co_return;
  }
  std::vector<task<>> requests;
  for (std::size_t i = 0; i < mine.in_sync.size(); ++i) {
    if (i != mine.compared.self) requests.push_back(ask_replica(&mine, i));
  }
  busy_until_ = shard_.now.steady + patience;
  co_await when_all(std::move(requests));
  busy_until_ = {};
  if (is_unchanged(mine)) settle(*p, mine);
}

bool replica_comparisons::is_unchanged(const piece& mine) const {
  const auto* state = !is_closed_ && mine.lease.is_uncut() ? state_of(*mine.lease) : nullptr;
  return state != nullptr && state->partition_epoch == mine.state;
}

task<> replica_comparisons::ask_replica(piece* mine, std::size_t place) {
  const auto request = comparing_fetch(*mine->lease, mine->at);
  const auto response = co_await call(shard_, to_other_broker(mine->in_sync[place]), request);
  if (!response || !note_response(*mine, place, response->body)) mine->has_all = false;
}

// Another replica may have records that aren't committed, and that it will cut: only those count that it knows to be
// committed. False: it didn't say what it has.
bool replica_comparisons::note_response(piece& mine, std::size_t from, const protocol::fetch_response& response) {
  if (response.responses.size() != 1 || response.responses[0].partitions.size() != 1) return false;
  const auto& row = response.responses[0].partitions[0];
  if (row.error_code == protocol::error_code::offset_out_of_range) return true;  // deleted there
  if (row.error_code == protocol::error_code::offset_moved_to_tiered_storage) return true;
  if (row.error_code != protocol::error_code::none) return false;
  if (row.records) mine.compared.of[from] = marks_of(row.records->bytes(), row.high_watermark);
  return true;
}

void replica_comparisons::settle(partition& p, const piece& mine) {
  auto& compared_to = p.notes().comparison.compared_to;
  if (mine.at == compared_to && mine.has_all) compared_to = reported_up_to(mine.compared, mine.found.slice.end);
  const auto found = replica::find_difference(mine.compared);
  if (!found) return;
  if (found->what == replica::remedy::ask_operator) return say_unclear(p, mine, found->from);
  const auto from = std::max(found->from, p.log().local_log_start_offset());
  shard_.log(log_level::error,
             fmt::format("Replica diverges from the majority (partition={} offset={}): {}fetching the records again",
                         log::directory_name(p.name()), from.value(),
                         p.as_leading() != nullptr ? "resigning leadership and " : ""));
  p.report_missing({from, from + 1, missing_range::cause::diverged});
  p.report_corrupt(from);
}

// Once in each leader epoch, and by one broker.
void replica_comparisons::say_unclear(partition& p, const piece& mine, offset at) {
  if (p.as_leading() == nullptr || std::exchange(p.notes().comparison.unclear_in, p.epoch()) == p.epoch()) return;
  std::string brokers;
  for (const auto id : mine.in_sync) brokers += (brokers.empty() ? "" : ", ") + std::to_string(id.value());
  shard_.log(log_level::error,
             fmt::format("Replicas diverge with no majority (partition={} offset={}): brokers {} have different "
                         "records. Nothing was changed. Inspect the segments with 'jackdaw log dump', reassign the "
                         "partition to a broker with the correct records, then add the other replicas back",
                         log::directory_name(p.name()), at.value(), brokers));
}

}  // namespace jackdaw::broker
