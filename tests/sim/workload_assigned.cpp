// Groups whose coordinator assigns: consumers (KIP-848) and instances of Kafka Streams (KIP-1071). Members take what
// they are given, give back what they are asked for, leave and come again, and now and then fall silent.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>

#include "cluster_view.hpp"
#include "jackdaw/protocol/messages/consumer_group_heartbeat.hpp"
#include "jackdaw/protocol/messages/streams_group_heartbeat.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;
using log_set = std::set<log_number>;

constexpr auto assigned_answer_max = std::chrono::seconds(2);
constexpr std::int32_t joining = 0;
constexpr std::int32_t leaving = -1;

constexpr option_rule assigned_options[] = {
    {"groups", option_type::count, "1"},         {"members", option_type::count, "3"},
    {"session", option_type::wait, "45s"},  // as the brokers have it set
    {"gives_back", option_type::wait, "0ms-3s"}, {"leaves", option_type::percent, "1%"},
    {"dies", option_type::percent, "0%"}};

// How a protocol says these things.
struct consumers {
  using request = protocol::consumer_group_heartbeat_request;
  using response = protocol::consumer_group_heartbeat_response;
  static constexpr std::int16_t version = 1;

  static void join(const world& w, request& to) {
    to.rebalance_timeout_ms = 60'000;
    auto& topics = to.subscribed_topic_names.emplace();
    for (const auto& t : w.scenario().topics) topics.emplace_back(t.name);
  }
  static void has(const world& w, const cluster_view& view, const log_set& owned, request& to) {
    auto& rows = to.topic_partitions.emplace();
    for (const auto log : owned) {
      const auto& topic = view.of(log).topic;
      if (rows.empty() || rows.back().topic_id != topic) rows.emplace_back().topic_id = topic;
      rows.back().partitions.emplace_back(w.partition_of(log).second);
    }
  }
  static std::optional<log_set> told(const world& w, const cluster_view& view, const response& r) {
    if (!r.assignment) return std::nullopt;
    log_set all;
    for (log_number log = 0; log < w.log_count(); ++log) {
      for (const auto& t : r.assignment->topic_partitions) {
        const partition_id p{w.partition_of(log).second};
        const bool is_there = std::find(t.partitions.begin(), t.partitions.end(), p) != t.partitions.end();
        if (t.topic_id == view.of(log).topic && is_there) all.insert(log);
      }
    }
    return all;
  }
};

// One subtopology that reads all topics: task 3 has partition 3 of each.
struct streams {
  using request = protocol::streams_group_heartbeat_request;
  using response = protocol::streams_group_heartbeat_response;
  static constexpr std::int16_t version = 0;

  static void join(const world& w, request& to) {
    to.rebalance_timeout_ms = 60'000;
    to.process_id = to.member_id;
    to.client_tags.emplace();
    auto& s = to.topology.emplace(request::topology_entry{}).subtopologies.emplace_back();
    s.subtopology_id = "0";
    for (const auto& t : w.scenario().topics) s.source_topics.emplace_back(t.name);
  }
  static void has(const world& w, const cluster_view&, const log_set& owned, request& to) {
    to.standby_tasks.emplace();
    to.warmup_tasks.emplace();
    auto& tasks = to.active_tasks.emplace();
    std::set<std::int32_t> numbers;
    for (const auto log : owned) numbers.insert(w.partition_of(log).second);
    if (numbers.empty()) return;
    tasks.emplace_back().subtopology_id = "0";
    for (const auto n : numbers) tasks.back().partitions.emplace_back(n);
  }
  static std::optional<log_set> told(const world& w, const cluster_view&, const response& r) {
    if (!r.active_tasks) return std::nullopt;
    log_set all;
    for (log_number log = 0; log < w.log_count(); ++log) {
      for (const auto& t : *r.active_tasks) {
        const partition_id p{w.partition_of(log).second};
        if (std::find(t.partitions.begin(), t.partitions.end(), p) != t.partitions.end()) all.insert(log);
      }
    }
    return all;
  }
};

template <class Protocol>
class assigned_member {
 public:
  assigned_member(world& w, const option_values& options, std::uint64_t seed, std::uint32_t group, std::size_t number)
      : world_(w),
        options_(options),
        random_(w.source(seed)),
        client_(w.time(), w.net(), w.next_client()),
        view_(w, client_, w.source(seed + 1)),
        group_(group),
        group_name_("assigned-" + std::to_string(group)),
        name_("member-" + std::to_string(number)) {}

  void start() {
    view_.refresh([this] { begin_anew(); });
  }
  void finish() {
    is_finishing_ = true;
    must_leave_ = true;
  }
  // It was told what it is to have after faults.
  bool is_finished() const { return is_shown_; }

 private:
  void own(log_set logs) {
    owned_ = std::move(logs);
    const auto until = heard_ + options_.wait("session", random_);
    world_.facts().add(partitions_owned{group_, id_, {owned_.begin(), owned_.end()}, world_.time().now(), until});
  }
  void beat_in(duration d) {
    world_.time().after(d, [this] { beat(); });
  }
  void begin_anew() {
    if (epoch_ > joining) own({});
    target_.reset();
    id_ = name_ + '-' + std::to_string(++lives_);
    epoch_ = joining;
    tells_ = true;
    beat_in(std::chrono::microseconds(1'000 + random_.below(50'000)));
  }
  // As a process that is killed: what it had is nobody's until its session is over.
  void die() {
    id_ = name_ + '-' + std::to_string(++lives_);
    owned_.clear();
    target_.reset();
    epoch_ = joining;
    tells_ = true;
    beat_in(std::chrono::milliseconds(random_.below(10'000)));
  }

  void beat() {
    if (epoch_ > joining && (std::exchange(must_leave_, false) || options_.happens("leaves", random_))) {
      own({});
      epoch_ = leaving;
    } else if (!is_finishing_ && options_.happens("dies", random_)) {
      return die();
    }
    typename Protocol::request asked;
    asked.group_id = group_name_;
    asked.member_id = id_;
    asked.member_epoch = epoch_;
    if (epoch_ == joining) Protocol::join(world_, asked);
    if (tells_ && epoch_ != leaving) Protocol::has(world_, view_, owned_, asked);
    client_.template call<typename Protocol::response>(
        view_.any_broker(), Protocol::version, asked, assigned_answer_max,
        [this, since = world_.time().now()](const typename Protocol::response* r) { answered(since, r); });
  }

  void answered(duration since, const typename Protocol::response* r) {
    if (epoch_ == leaving) return begin_anew();
    const auto code = r == nullptr ? error_code::network_exception : r->error_code;
    if (code == error_code::fenced_member_epoch || code == error_code::unknown_member_id ||
        code == error_code::group_id_not_found)
      return begin_anew();
    if (code != error_code::none) {
      tells_ = true;  // who asks again says all
      return beat_in(std::chrono::milliseconds(20 + random_.below(200)));
    }
    heard_ = since;
    epoch_ = r->member_epoch;
    if (auto told = Protocol::told(world_, view_, *r)) {
      if (is_finishing_ && !must_leave_) is_shown_ = true;
      const bool gives_back = !std::includes(told->begin(), told->end(), owned_.begin(), owned_.end());
      if (!target_ && gives_back) free_at_ = world_.time().now() + options_.wait("gives_back", random_);
      target_ = std::move(*told);
    }
    // Until its application has ended its work it has what it had, and says so by heartbeats that say nothing new.
    const bool is_free = target_ && world_.time().now() >= free_at_;
    tells_ = is_free && *target_ != owned_;
    own(is_free ? *std::exchange(target_, std::nullopt) : owned_);
    beat_in(tells_ ? std::chrono::microseconds(random_.below(20'000))
                   : std::chrono::milliseconds(r->heartbeat_interval_ms));
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  cluster_view view_;
  std::uint32_t group_;
  std::string group_name_;
  std::string name_;
  std::string id_;
  std::uint32_t lives_ = 0;
  std::int32_t epoch_ = joining;
  log_set owned_;
  std::optional<log_set> target_;  // what it is to have once it has given back what isn't among these
  duration free_at_{};             // then it has
  duration heard_{};               // when that heartbeat left which was answered last
  bool tells_ = true;              // the next one says what it has
  bool is_finishing_ = false;
  bool must_leave_ = false;
  bool is_shown_ = false;
};

template <class Protocol>
class assigned_groups final : public workload {
 public:
  assigned_groups(world& w, const scenario_line& line) {
    auto seed = static_cast<std::uint64_t>(line.number) * 1000;
    for (std::int64_t g = 0; g < line.options.count("groups"); ++g) {
      const auto number = w.next_group();
      for (std::int64_t i = 0; i < line.options.count("members"); ++i, seed += 2) {
        members_.push_back(
            std::make_unique<assigned_member<Protocol>>(w, line.options, seed, number, static_cast<std::size_t>(i)));
      }
    }
  }
  void start() override {
    for (auto& m : members_) m->start();
  }
  void finish() override {
    for (auto& m : members_) m->finish();
  }
  bool is_finished() const override {
    return std::all_of(members_.begin(), members_.end(), [](const auto& m) { return m->is_finished(); });
  }
  std::string what_is_left() const override { return "a member isn't told what it is to have"; }

 private:
  std::vector<std::unique_ptr<assigned_member<Protocol>>> members_;
};

template <class Protocol>
std::unique_ptr<workload> make_assigned(world& w, const scenario_line& line) {
  return std::make_unique<assigned_groups<Protocol>>(w, line);
}

}  // namespace

const workload_kind consumers_workload{{"consumers", assigned_options}, make_assigned<consumers>};
const workload_kind streams_workload{{"streams", assigned_options}, make_assigned<streams>};

}  // namespace jackdaw::sim
