// Share groups (KIP-932): members get records from all partitions, accept most of them, and give some back.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "cluster_view.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/alter_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/describe_share_group_offsets.hpp"
#include "jackdaw/protocol/messages/share_fetch.hpp"
#include "jackdaw/protocol/messages/share_group_heartbeat.hpp"
#include "numbered_records.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr std::int16_t share_fetch_version = 2;
constexpr auto share_answer_max = std::chrono::seconds(3);

constexpr option_rule share_options[] = {
    {"groups", option_type::count, "1"},       {"members", option_type::count, "3"},
    {"every", option_type::wait, "1ms-50ms"},  {"wait", option_type::wait, "100ms-500ms"},
    {"releases", option_type::percent, "10%"}, {"holds", option_type::percent, "1%"}};  // records for seconds

class sharer {
 public:
  sharer(world& w, const option_values& options, std::uint64_t seed, std::uint32_t group, std::string group_name,
         std::size_t number)
      : world_(w),
        options_(options),
        random_(w.source(seed)),
        client_(w.time(), w.net(), w.next_client()),
        view_(w, client_, w.source(seed + 1)),
        group_(group),
        group_name_(std::move(group_name)),
        id_("sharer-" + std::to_string(number)) {}

  void start() {
    beat();
    view_.refresh([this] {
      for (const auto& n : world_.brokers()) fetch(n->id());
    });
  }

 private:
  // ---- membership

  void beat() {
    protocol::share_group_heartbeat_request asked;
    asked.group_id = group_name_;
    asked.member_id = id_;
    asked.member_epoch = epoch_;
    if (epoch_ == 0) {
      auto& topics = asked.subscribed_topic_names.emplace();
      for (const auto& t : world_.scenario().topics) topics.emplace_back(t.name);
    }
    client_.call<protocol::share_group_heartbeat_response>(
        view_.any_broker(), 1, asked, share_answer_max, [this](const protocol::share_group_heartbeat_response* r) {
          const bool is_over = r != nullptr && (r->error_code == error_code::unknown_member_id ||
                                                r->error_code == error_code::fenced_member_epoch ||
                                                r->error_code == error_code::group_id_not_found);
          if (is_over) leave();
          if (r != nullptr && r->error_code == error_code::none) epoch_ = r->member_epoch;
          world_.time().after(std::chrono::milliseconds(500 + random_.below(500)), [this] { beat(); });
        });
  }

  // Whoever is no member any more has no records either.
  void leave() {
    epoch_ = 0;
    for (const auto& n : world_.brokers()) world_.facts().add(share_session_seen{group_, id_, n->id().value(), true});
  }

  // ---- records

  struct handled {
    offset first;
    std::vector<std::int8_t> types;
  };
  using handled_map = std::map<log_number, std::vector<handled>>;
  struct session {
    std::int32_t epoch = 0;
    std::set<log_number> told;  // what the node knows that it reads
    handled_map acks;           // to go with the next fetch
  };
  // What is under way at a node.
  struct question {
    duration since{};
    handled_map acks{};
    std::map<log_number, leader_epoch> epochs{};  // as they were then
  };

  void fetch_later(broker_id from) {
    const bool holds = !sessions_[from].acks.empty() && options_.happens("holds", random_);
    // Until half a second before the lock ends.
    const auto longest = static_cast<std::uint64_t>(std::max(lock_ms_, 1'000)) - 500;
    const auto wait = holds ? std::chrono::milliseconds(random_.below(longest)) : options_.wait("every", random_);
    world_.time().after(wait, [this, from] { fetch(from); });
  }
  // Of the leader that the node is to this partition; -1: it isn't.
  leader_epoch epoch_at(broker_id node, log_number log) {
    auto& n = world_.node(node);
    const partition_id p{world_.partition_of(log).second};
    const auto* hosted = n.is_serving() ? n.find_log(view_.of(log).topic, p) : nullptr;
    return hosted != nullptr && hosted->as_leading() != nullptr ? hosted->epoch() : leader_epoch{};
  }
  void look_and_fetch(broker_id from) {
    view_.refresh([this, from] { fetch_later(from); });
  }
  template <class Topics>
  auto& row_of(Topics& topics, log_number log) {
    const auto& id = view_.of(log).topic;
    if (topics.empty() || topics.back().topic_id != id) topics.emplace_back().topic_id = id;
    return topics.back().partitions;
  }

  void fetch(broker_id from) {
    auto& s = sessions_[from];
    std::set<log_number> led;
    for (log_number log = 0; log < world_.log_count(); ++log) {
      if (view_.of(log).leader == from) led.insert(log);
    }
    if (led.empty() && s.told.empty()) return look_and_fetch(from);
    protocol::share_fetch_request asked;
    asked.group_id = group_name_;
    asked.member_id = id_;
    asked.share_session_epoch = s.epoch;
    asked.max_wait_ms = static_cast<std::int32_t>(options_.wait("wait", random_).count() / 1'000'000);
    asked.min_bytes = 1;
    asked.max_bytes = 1 << 18;
    asked.max_records = static_cast<std::int32_t>(1 + random_.below(100));
    asked.batch_size = asked.max_records;
    for (log_number log = 0; log < world_.log_count(); ++log) {
      const auto acks = s.acks.find(log);
      if (acks == s.acks.end() && (!led.contains(log) || s.told.contains(log))) continue;
      auto& row = row_of(asked.topics, log).emplace_back();
      row.partition_index = partition_id{world_.partition_of(log).second};
      if (acks == s.acks.end()) continue;
      for (const auto& h : acks->second) {
        const auto last = h.first + (static_cast<std::int64_t>(h.types.size()) - 1);
        for (auto at = h.first; at <= last; at = at + 1)
          world_.facts().add(shared_record_returned{group_, log, at, id_});
        row.acknowledgement_batches.push_back({h.first, last, h.types, {}});
      }
    }
    for (const auto log : s.told) {
      if (led.contains(log)) continue;
      row_of(asked.forgotten_topics_data, log).push_back(partition_id{world_.partition_of(log).second});
    }
    s.told = std::move(led);
    question q{world_.time().now(), std::exchange(s.acks, {})};
    for (log_number log = 0; log < world_.log_count(); ++log) q.epochs[log] = epoch_at(from, log);
    client_.call<protocol::share_fetch_response>(
        from, share_fetch_version, asked, share_answer_max,
        [this, from, q = std::move(q)](const protocol::share_fetch_response* r) mutable { answered(from, q, r); });
  }

  void answered(broker_id from, question& q, const protocol::share_fetch_response* r) {
    auto& s = sessions_[from];
    const bool is_over = r == nullptr || r->error_code != error_code::none;
    world_.facts().add(share_session_seen{group_, id_, from.value(), is_over || s.epoch == 0});
    if (is_over) {
      s = {};
      return look_and_fetch(from);
    }
    ++s.epoch;
    for (auto& [log, epoch] : q.epochs) {
      if (epoch_at(from, log) != epoch) epoch = leader_epoch{};
    }
    lock_ms_ = r->acquisition_lock_timeout_ms;
    const auto lock = std::chrono::milliseconds(lock_ms_);
    bool is_outdated = false;
    for (const auto& topic : r->responses) {
      for (const auto& row : topic.partitions) {
        const auto log = log_of(topic.topic_id, row.partition_index);
        if (!log) continue;
        if (const auto acks = q.acks.find(*log); acks != q.acks.end() && row.acknowledge_error_code == error_code::none)
          accepted(from, *log, acks->second, q.epochs[*log]);
        is_outdated = is_outdated || row.error_code != error_code::none;
        if (!row.acquired_records.empty())
          take({group_, *log, {}, from.value(), q.since, q.epochs[*log], id_, world_.time().now(), q.since + lock},
               row);
      }
    }
    is_outdated ? look_and_fetch(from) : fetch_later(from);
  }
  std::optional<log_number> log_of(const uuid& topic, partition_id partition) const {
    for (log_number log = 0; log < world_.log_count(); ++log) {
      if (view_.of(log).topic == topic && world_.partition_of(log).second == partition.value()) return log;
    }
    return std::nullopt;
  }
  void accepted(broker_id by, log_number log, const std::vector<handled>& all, leader_epoch epoch) {
    for (const auto& h : all) {
      for (std::size_t i = 0; i < h.types.size(); ++i) {
        if (h.types[i] != accept) continue;
        const auto at = h.first + static_cast<std::int64_t>(i);
        world_.facts().add(shared_record_accepted{group_, log, at, by.value(), world_.time().now(), epoch});
      }
    }
  }
  // `given` is what is the same of all records.
  void take(shared_record_given given, const protocol::share_fetch_response::partition_data& row) {
    std::set<offset> there;
    const auto bytes = row.records.bytes();
    const bool is_sound = for_each_number(
        bytes, records_,
        [&](const protocol::batch_view&, offset at, std::optional<std::uint64_t>) { there.insert(at); });
    if (!is_sound)
      world_.violated("no record is invented", fmt::format("log {}: bytes that aren't what was sent", given.log));
    auto& acks = sessions_[broker_id{given.node}].acks[given.log];
    for (const auto& r : row.acquired_records) {
      auto& h = acks.emplace_back(handled{r.first_offset, {}});
      for (auto at = r.first_offset; at <= r.last_offset; at = at + 1) {
        h.types.push_back(options_.happens("releases", random_) ? release : accept);
        if (there.contains(at)) {
          given.offset = at;
          world_.facts().add(given);
        } else {
          world_.violated(
              "who is given a record has it",
              fmt::format("group {} was given offset {} of log {} without it", group_, at.value(), given.log));
        }
      }
    }
  }

  static constexpr std::int8_t accept = 1;
  static constexpr std::int8_t release = 2;

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  cluster_view view_;
  std::uint32_t group_;
  std::string group_name_;
  std::string id_;
  std::int32_t epoch_ = 0;
  std::int32_t lock_ms_ = 0;
  std::map<broker_id, session> sessions_;
  protocol::record_reader records_;
};

// Begins at the first record of each partition, and is asked now and then how far it is.
class share_queue {
 public:
  share_queue(world& w, const option_values& options, std::uint64_t seed)
      : world_(w),
        random_(w.source(seed)),
        client_(w.time(), w.net(), w.next_client()),
        number_(w.next_group()),
        name_("queue-" + std::to_string(number_)) {
    for (std::int64_t i = 0; i < options.count("members"); ++i) {
      seed += 2;
      members_.push_back(std::make_unique<sharer>(w, options, seed, number_, name_, members_.size()));
    }
  }

  void start() {
    protocol::alter_share_group_offsets_request asked;
    asked.group_id = name_;
    for (log_number log = 0; log < world_.log_count(); ++log) {
      const std::string_view topic = world_.topic_of(log).name;
      if (asked.topics.empty() || asked.topics.back().topic_name != topic)
        asked.topics.emplace_back().topic_name = topic;
      asked.topics.back().partitions.push_back({partition_id{world_.partition_of(log).second}, offset{0}, {}});
    }
    client_.call<protocol::alter_share_group_offsets_response>(
        anybody(), 0, asked, share_answer_max, [this](const protocol::alter_share_group_offsets_response* r) {
          if (r == nullptr || r->error_code != error_code::none) return later([this] { start(); });
          for (auto& m : members_) m->start();
          look();
        });
  }
  void finish() { is_finishing_ = true; }
  // After faults, everything that was there was done with.
  bool is_finished() const { return is_shown_; }

 private:
  broker_id anybody() { return world_.any_broker(random_); }
  void later(timeline::task t) {
    world_.time().after(std::chrono::milliseconds(50 + random_.below(500)), std::move(t));
  }
  void look() {
    protocol::describe_share_group_offsets_request asked;
    auto& g = asked.groups.emplace_back();
    g.group_id = name_;
    g.topics.reset();
    client_.call<protocol::describe_share_group_offsets_response>(
        anybody(), 1, asked, share_answer_max, [this](const protocol::describe_share_group_offsets_response* r) {
          if (r != nullptr && r->groups.at(0).error_code == error_code::none) told(r->groups[0].topics);
          later([this] { look(); });
        });
  }
  template <class Topics>
  void told(const Topics& all) {
    std::size_t done = 0;
    for (std::size_t i = 0; i < world_.scenario().topics.size(); ++i) {
      for (const auto& t : all) {
        if (t.topic_name != world_.scenario().topics[i].name) continue;
        for (const auto& p : t.partitions) {
          const auto log = world_.log_of(i, p.partition_index.value());
          world_.facts().add(shared_records_done{number_, log, p.start_offset});
          if (p.lag == 0) ++done;
        }
      }
    }
    is_shown_ = is_shown_ || (is_finishing_ && done == world_.log_count());
  }

  world& world_;
  random_source random_;
  client client_;
  std::uint32_t number_;
  std::string name_;
  std::vector<std::unique_ptr<sharer>> members_;
  bool is_finishing_ = false;
  bool is_shown_ = false;
};

class shares final : public workload {
 public:
  shares(world& w, const scenario_line& line) {
    for (std::int64_t i = 0; i < line.options.count("groups"); ++i) {
      const auto seed = static_cast<std::uint64_t>(line.number) * 1000 + static_cast<std::uint64_t>(i) * 100;
      groups_.push_back(std::make_unique<share_queue>(w, line.options, seed));
    }
  }
  void start() override {
    for (auto& g : groups_) g->start();
  }
  void finish() override {
    for (auto& g : groups_) g->finish();
  }
  bool is_finished() const override {
    return std::all_of(groups_.begin(), groups_.end(), [](const auto& g) { return g->is_finished(); });
  }
  std::string what_is_left() const override { return "a share group doesn't come to the end of its partitions"; }

 private:
  std::vector<std::unique_ptr<share_queue>> groups_;
};

}  // namespace

const workload_kind share_workload{
    {"share", share_options},
    [](world& w, const scenario_line& line) -> std::unique_ptr<workload> { return std::make_unique<shares>(w, line); }};

}  // namespace jackdaw::sim
