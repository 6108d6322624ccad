#include "sole_user.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "store_audit.hpp"

namespace jackdaw::sim {

using protocol::error_code;

namespace {

constexpr std::int64_t earliest = -2;
constexpr std::int64_t latest = -1;

std::int64_t wall_ms(world& w) { return 1'700'000'000'000 + w.time().now() / std::chrono::milliseconds(1); }

}  // namespace

sole_user::sole_user(world& w, const option_values& options, std::uint64_t seed, std::string name)
    : world_(w),
      options_(options),
      random_(w.source(seed)),
      client_(w.time(), w.net(), w.next_client()),
      name_(std::move(name)),
      next_record_(w.next_producer()),
      group_(w.next_group()) {}

// ---- asking

void sole_user::tell(const std::string& what, error_code code) {
  world_.told().say(0, world_.time().now(), fmt::format("{}: {}: {}", name_, what, protocol::name_of(code)));
}

void sole_user::begin(const char* what, std::size_t partition, timeline::task then) {
  doing_ = what;
  at_ = partition;
  then_ = std::move(then);
}

void sole_user::again(step next) {
  protocol::metadata_request asked;
  asked.topics.emplace().emplace_back().topic_id = id_;
  asked.allow_auto_topic_creation = false;
  ask<protocol::metadata_response>(anybody(), 12, asked, [this, next](const protocol::metadata_response* r) {
    if (r != nullptr) learn(r->topics.at(0));
    after_a_while([this, next] { (this->*next)(); });
  });
}

void sole_user::learn(const topic_row& t) {
  if (t.topic_id != id_) return;
  for (const auto& p : t.partitions) {
    const auto i = static_cast<std::size_t>(p.partition_index.value());
    if (i < partitions_.size()) partitions_[i].leader = p.leader_id;
  }
}

template <class Response, class Request>
void sole_user::ask_leader(std::int16_t version, const Request& asked,
                           unique_function<void(const Response*)> answered) {
  if (now().leader.value() > 0) return ask<Response>(now().leader, version, asked, std::move(answered));
  world_.time().after({}, [answered = std::move(answered)]() mutable { answered(nullptr); });
}

// ---- topics come and go

void sole_user::get_producer_id(timeline::task then) {
  protocol::init_producer_id_request asked;
  asked.transactional_id.reset();
  asked.transaction_timeout_ms = INT32_MAX;
  ask<protocol::init_producer_id_response>(
      anybody(), 4, asked, [this, then = std::move(then)](const protocol::init_producer_id_response* r) mutable {
        if (r == nullptr || r->error_code != error_code::none)
          return after_a_while([this, then = std::move(then)]() mutable { get_producer_id(std::move(then)); });
        producer_ = r->producer_id;
        epoch_ = r->producer_epoch;
        then();
      });
}

void sole_user::adopt(const topic_row& t) {
  id_ = t.topic_id;
  partitions_.assign(t.partitions.size(), {});
  learn(t);
  tell(fmt::format("is {} now, with {} partitions", to_string(id_), partitions_.size()), error_code::none);
  first_log_ = world_.add_topic(name_, id_, static_cast<std::int32_t>(partitions_.size()));
  for (at_ = 0; at_ < partitions_.size(); ++at_) {
    if (keys() != 0) world_.facts().add(log_compacted{log(), keys()});
    if (const auto late = late_deletions_.find(at_); late != late_deletions_.end()) note_deletion(late->second);
  }
}

void sole_user::give_up() {
  for (at_ = 0; at_ < partitions_.size(); ++at_) world_.facts().add(log_deleted{log()});
  world_.forget_topic(id_);
}

void sole_user::expire(duration older_than) {
  may_be_gone_after_ = older_than;
  const auto oldest = wall_ms(world_) - older_than / std::chrono::milliseconds(1);
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    auto& p = partitions_[i];
    while (!p.batches.empty() && p.batches.front().second < oldest) p.batches.pop_front();
    const auto begin = p.batches.empty() ? p.end : p.batches.front().first;
    if (begin <= p.begin) continue;
    p.begin = begin;
    world_.facts().add(records_deleted{first_log_ + static_cast<log_number>(i), begin});
  }
}

// ---- records

void sole_user::write(std::size_t partition, timeline::task then) {
  begin("write to", partition, std::move(then));
  sent_ = {next_record_, static_cast<std::uint32_t>(options_.range("records").draw(random_))};
  next_record_ += sent_.count;
  protocol::batch_options how;
  how.producer_id = producer_;
  how.producer_epoch = epoch_;
  how.base_sequence = now().next_sequence;
  now().next_sequence += static_cast<std::int32_t>(sent_.count);
  // Not in the order of their times.
  time_ = timestamp_ms{wall_ms(world_) + static_cast<std::int64_t>(random_.below(500))};
  batch_ = encode(sent_, static_cast<std::size_t>(options_.count("bytes")), time_, how, keys());
  world_.facts().add(records_sent{log(), sent_.first, sent_.count});
  send_records();
}

void sole_user::send_records() {
  protocol::produce_request asked;
  asked.acks = -1;
  asked.timeout_ms = 1'500;
  auto& topic = asked.topic_data.emplace_back();
  topic.topic_id = id_;
  auto& row = topic.partition_data.emplace_back();
  row.index = number();
  row.records = protocol::records_view::of(batch_);
  ask_leader<protocol::produce_response>(13, asked, [this](const protocol::produce_response* r) {
    const auto* answer = r == nullptr ? nullptr : &r->responses.at(0).partition_responses.at(0);
    const auto code = answer == nullptr ? error_code::network_exception : answer->error_code;
    if (code == error_code::none) return written(answer->base_offset);
    tell(fmt::format("write to partition {}", at_), code);
    again(&sole_user::send_records);
  });
}

void sole_user::written(offset base) {
  note_dropped_records();
  world_.facts().add(records_timed{log(), base, sent_.first, sent_.count, time_.value});
  world_.facts().add(records_acknowledged{log(), sent_.first, sent_.count, base, true});
  // An earlier topic's late deletion may reach further than this one's records did when it began.
  if (base < now().begin) world_.facts().add(records_deleted{log(), now().begin});
  now().end = std::max(now().end, base + sent_.count);
  now().batches.emplace_back(base, time_.value);
  // A write that was refused for long may have expired when it is taken.
  if (may_be_gone_after_) expire(*may_be_gone_after_);
  done();
}

void sole_user::delete_records(std::size_t partition, timeline::task then) {
  begin("delete records of", partition, std::move(then));
  const auto there = now().end - now().begin;
  if (there <= 0) return done();
  delete_before_ = now().begin + 1 + static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(there)));
  note_deletion(delete_before_);
  send_deletion();
}

void sole_user::note_deletion(offset before) {
  now().begin = std::max(now().begin, before);
  world_.facts().add(records_deleted{log(), before});
}

void sole_user::send_deletion() {
  protocol::delete_records_request asked;
  asked.timeout_ms = 1'500;
  auto& topic = asked.topics.emplace_back();
  topic.name = name_;
  auto& row = topic.partitions.emplace_back();
  row.partition_index = number();
  row.offset = delete_before_;
  ask_leader<protocol::delete_records_response>(2, asked, [this](const protocol::delete_records_response* r) {
    // The request has no topic id: if it comes late, it is the next topic's.
    if (r == nullptr) late_deletions_[at_] = std::max(late_deletions_[at_], delete_before_);
    const auto code = r == nullptr ? error_code::network_exception : r->topics.at(0).partitions.at(0).error_code;
    tell(fmt::format("delete records of partition {} before {}", at_, delete_before_.value()), code);
    code == error_code::none ? done() : again(&sole_user::send_deletion);
  });
}

// ---- a whole log

void sole_user::read(std::size_t partition, timeline::task then) {
  begin("read", partition, std::move(then));
  begin_reading();
}

void sole_user::begin_reading() {
  if (const auto end = world_.audit() != nullptr ? world_.audit()->gap_end(id_, number()) : std::nullopt) {
    delete_before_ = *end;
    note_deletion(delete_before_);
    return send_deletion();
  }
  ask_offset(earliest, false, [this](offset begin, leader_epoch epoch) {
    if (epoch.value() < 0) return again(&sole_user::begin_reading);
    read_ = {0, log(), {}};
    next_ = begin;
    fetch();
  });
}

void sole_user::fetch() {
  protocol::fetch_request asked;
  asked.max_wait_ms = 100;
  asked.min_bytes = 1;
  asked.max_bytes = 1 << 20;
  auto& topic = asked.topics.emplace_back();
  topic.topic_id = id_;
  auto& row = topic.partitions.emplace_back();
  row.partition = number();
  row.fetch_offset = next_;
  row.partition_max_bytes = 1 << 16;
  ask_leader<protocol::fetch_response>(13, asked, [this](const protocol::fetch_response* r) {
    const auto* found = r == nullptr || r->responses.empty() ? nullptr : &r->responses[0].partitions.at(0);
    // After a deletion of records another leader may begin later.
    if (found == nullptr || found->error_code != error_code::none) return again(&sole_user::begin_reading);
    take(*found);
    if (next_ < found->high_watermark) return fetch();
    // A leader that is new knows after a moment how far its log is committed.
    if (next_ < now().end) return again(&sole_user::fetch);
    note_dropped_records();
    world_.facts().add(read_);
    done();
  });
}

void sole_user::take(const protocol::fetch_response::partition_data& row) {
  if (!row.records) return;
  const bool is_sound =
      for_each_number(row.records->bytes(), records_, [&](const auto&, offset at, std::optional<std::uint64_t> record) {
        if (at < next_) return;
        if (record) read_.records.emplace_back(at, *record);
        next_ = at + 1;
      });
  if (!is_sound) world_.violated("no record is invented", name_ + ": bytes that aren't what was sent");
  // Like Kafka's consumers, continue after the whole batch: compaction may have removed its last records.
  protocol::batch_iterator batches(row.records->bytes());
  for (auto batch = batches.next(); batch && *batch; batch = batches.next())
    next_ = std::max(next_, (*batch)->last_offset() + 1);
}

// ---- offsets

// In which this node leads today's topic of that name. -1: another one does, or it hasn't heard of the topic yet, and
// tells of yesterday's.
leader_epoch sole_user::epoch_at(broker_id leader) {
  if (leader.value() < 0 || !world_.node(leader).is_serving()) return {};
  auto& n = world_.node(leader);
  const auto* t = n.state(0).image->find_topic(name_);
  const auto* newest = world_.newest_image()->find_partition(id_, number());
  const auto* hosted = n.state(n.state(0).owner_of(id_, number()).value()).partitions.find_readable({id_, number()});
  const bool leads = hosted != nullptr && hosted->as_leading() != nullptr;
  const bool is_today_s = t != nullptr && t->id() == id_ && newest != nullptr;
  return leads && is_today_s && hosted->epoch() >= newest->leader_epoch ? hosted->epoch() : leader_epoch{};
}

// By time, or one of the ends; `found` gets what is surely said of today's topic, else -1 as the epoch.
void sole_user::ask_offset(std::int64_t time, bool only_committed, found_function found) {
  protocol::list_offsets_request asked;
  asked.replica_id = broker_id{};
  asked.isolation_level = only_committed ? 1 : 0;
  auto& topic = asked.topics.emplace_back();
  topic.name = name_;
  auto& row = topic.partitions.emplace_back();
  row.partition_index = number();
  row.timestamp = time;
  const auto leader = now().leader;
  const auto epoch = epoch_at(leader);
  ask_leader<protocol::list_offsets_response>(
      7, asked, [this, leader, epoch, found = std::move(found)](const protocol::list_offsets_response* r) mutable {
        const auto* told = r == nullptr ? nullptr : &r->topics.at(0).partitions.at(0);
        const bool is_sure = told != nullptr && told->error_code == error_code::none && epoch_at(leader) == epoch;
        is_sure ? found(told->offset, epoch) : found(no_offset, leader_epoch{});
      });
}

void sole_user::look_up_time(std::size_t partition, timeline::task then) {
  begin("look up offsets of", partition, std::move(then));
  const auto time = wall_ms(world_) + 500 - static_cast<std::int64_t>(random_.below(3'000));
  ask_offset(time, false, [this, time](offset found, leader_epoch epoch) {
    if (epoch.value() < 0) return again(&sole_user::done);
    note_dropped_records();
    world_.facts().add(offset_by_time{log(), time, found});
    done();
  });
}

void sole_user::look_at_ends(std::size_t partition, timeline::task then) {
  begin("look up offsets of", partition, std::move(then));
  const bool only_committed = random_.one_in(2);
  ask_offset(earliest, only_committed, [this, only_committed](offset begin, leader_epoch epoch) {
    if (epoch.value() < 0) return again(&sole_user::done);
    ask_offset(latest, only_committed, [this, begin, epoch](offset end, leader_epoch later) {
      if (epoch == later) world_.facts().add(log_ends_told{log(), begin, end});
      done();
    });
  });
}

// ---- offsets of a group

void sole_user::commit_offset(std::size_t partition, timeline::task then) {
  begin("commit offsets of", partition, std::move(then));
  const auto value = now().committed = now().committed + 1;
  world_.facts().add(commit_sent{group_, log(), value});
  protocol::offset_commit_request asked;
  const auto group = "group-of-" + name_;
  asked.group_id = group;
  auto& topic = asked.topics.emplace_back();
  topic.topic_id = id_;
  auto& row = topic.partitions.emplace_back();
  row.partition_index = number();
  row.committed_offset = value;
  row.committed_metadata = "";
  ask<protocol::offset_commit_response>(anybody(), 10, asked, [this, value](const protocol::offset_commit_response* r) {
    const auto code = r == nullptr ? error_code::network_exception : r->topics.at(0).partitions.at(0).error_code;
    if (code == error_code::none) world_.facts().add(commit_acknowledged{group_, log(), value});
    if (code != error_code::none) world_.facts().add(commit_failed{group_, log(), value});
    done();
  });
}

void sole_user::fetch_offset(std::size_t partition, timeline::task then) {
  begin("fetch offsets of", partition, std::move(then));
  protocol::offset_fetch_request asked;
  asked.require_stable = true;
  const auto name = "group-of-" + name_;
  auto& group = asked.groups.emplace_back();
  group.group_id = name;
  auto& topic = group.topics.emplace().emplace_back();
  topic.topic_id = id_;
  topic.partition_indexes = {number()};
  ask<protocol::offset_fetch_response>(anybody(), 10, asked, [this](const protocol::offset_fetch_response* r) {
    const bool is_whole =
        r != nullptr && r->groups.at(0).error_code == error_code::none && !r->groups[0].topics.empty();
    const auto* row = is_whole ? &r->groups[0].topics[0].partitions.at(0) : nullptr;
    if (row != nullptr && row->error_code == error_code::none)
      world_.facts().add(commit_fetched{group_, log(), row->committed_offset});
    done();
  });
}

}  // namespace jackdaw::sim
