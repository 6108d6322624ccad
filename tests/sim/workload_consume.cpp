// Consumers that read every partition from its beginning, with a fetch session for each node (KIP-227). Some ask only
// for what is committed, and leave out what answers say is of aborted transactions (KIP-98).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "aborted_transactions.hpp"
#include "cluster_view.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "numbered_records.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr std::int16_t fetch_version = 12;
constexpr auto longest_answer = std::chrono::seconds(3);

constexpr option_rule consume_options[] = {{"clients", option_type::count, "1"},
                                           {"sessions", option_type::word, "yes", "yes no"},
                                           {"isolation", option_type::word, "any", "any committed"},
                                           {"resets", option_type::word, "no", "yes no"},
                                           {"starts", option_type::wait, "0ms"},
                                           {"wait", option_type::wait, "100ms-500ms"},
                                           {"every", option_type::wait, "1ms-20ms"}};

class reader {
 public:
  reader(world& w, const option_values& options, std::uint64_t seed)
      : world_(w),
        options_(options),
        random_(w.source(seed)),
        client_(w.time(), w.net(), w.next_client()),
        view_(w, client_, w.source(seed + 1)),
        number_(w.next_reader()),
        only_committed_(options.word("isolation") == "committed"),
        next_(w.log_count(), offset{0}),
        caught_up_(w.log_count(), false) {}

  void start() {
    if (resets()) world_.facts().add(reader_may_lag{number_});
    if (options_.range("starts").high == 0) return begin();
    world_.time().after(options_.wait("starts", random_), [this] { begin(); });
  }
  // A reader that starts after the faults must not see the last unclean election.
  void begin() {
    if (world_.are_faults_over() && !world_.is_whole())
      return world_.time().after(std::chrono::milliseconds(100), [this] { begin(); });
    view_.refresh([this] {
      for (const auto& n : world_.brokers()) fetch(n->id());
    });
  }
  void finish() { is_finishing_ = true; }
  void close() {
    is_closed_ = true;
    client_.close();
  }
  // One that it hasn't read to the end.
  std::optional<log_number> unfinished() const {
    const auto found = std::find(caught_up_.begin(), caught_up_.end(), false);
    if (is_closed_ || found == caught_up_.end()) return std::nullopt;
    return static_cast<log_number>(found - caught_up_.begin());
  }

 private:
  struct session {
    std::int32_t id = 0;
    std::int32_t epoch = 0;
    std::map<log_number, std::pair<offset, leader_epoch>> told;  // what the node knows of it
    std::uint64_t source = 0;
    bool is_last = false;  // begun when nothing was to come any more
  };

  bool resets() const { return options_.word("resets") == "yes"; }
  // If this fails, the next Fetch is out of range again.
  void reset_to_earliest(broker_id leader, log_number log) {
    protocol::list_offsets_request request;
    request.replica_id = broker_id{-1};
    auto& topic = request.topics.emplace_back();
    topic.name = world_.topic_of(log).name;
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = partition_id{world_.partition_of(log).second};
    partition.current_leader_epoch = view_.of(log).epoch;
    partition.timestamp = -2;
    client_.call<protocol::list_offsets_response>(
        leader, 5, request, longest_answer, [this, log](const protocol::list_offsets_response* r) {
          if (r == nullptr) return;
          const auto& earliest = r->topics.at(0).partitions.at(0);
          if (earliest.error_code != error_code::none || earliest.offset <= next_[log]) return;
          next_[log] = earliest.offset;
          world_.struck("link: consumer offset reset");
        });
  }
  void fetch_later(broker_id from) {
    world_.time().after(options_.wait("every", random_), [this, from] { fetch(from); });
  }
  void fetch(broker_id from) {
    if (is_closed_) return;
    auto& s = sessions_[from];
    std::vector<log_number> led;
    for (log_number log = 0; log < world_.log_count(); ++log) {
      if (view_.of(log).leader == from) led.push_back(log);
    }
    const bool has_lost_some = std::any_of(s.told.begin(), s.told.end(), [&](const auto& t) {
      return std::find(led.begin(), led.end(), t.first) == led.end();
    });
    // The answers of a new one tell of every partition, changed or not.
    const bool must_tell_all = is_finishing_ && world_.are_transactions_over() && !s.is_last;
    if (has_lost_some || must_tell_all || options_.word("sessions") == "no") s = {};
    s.is_last = s.is_last || must_tell_all;
    if (led.empty()) {
      view_.refresh([this, from] { fetch_later(from); });
      return;
    }
    send(from, s, led);
  }
  void send(broker_id from, session& s, const std::vector<log_number>& led) {
    protocol::fetch_request asked;
    asked.max_wait_ms = static_cast<std::int32_t>(options_.wait("wait", random_).count() / 1'000'000);
    asked.min_bytes = 1;
    asked.max_bytes = 1 << 20;
    asked.isolation_level = only_committed_ ? 1 : 0;
    asked.session_id = s.id;
    asked.session_epoch = options_.word("sessions") == "no" ? -1 : s.epoch;
    for (const auto log : led) {
      const auto known = s.told.find(log);
      const std::pair wanted(next_[log], view_.of(log).epoch);
      if (s.epoch > 0 && known != s.told.end() && known->second == wanted) continue;
      s.told[log] = wanted;
      add(asked, log);
    }
    client_.call<protocol::fetch_response>(from, fetch_version, asked, longest_answer,
                                           [this, from](const protocol::fetch_response* r) { answered(from, r); });
    s.source = client_.connection_to(from);
  }
  void add(protocol::fetch_request& to, log_number log) {
    const std::string_view topic = world_.topic_of(log).name;
    if (to.topics.empty() || to.topics.back().topic != topic) to.topics.emplace_back().topic = topic;
    auto& row = to.topics.back().partitions.emplace_back();
    row.partition = partition_id{world_.partition_of(log).second};
    row.current_leader_epoch = view_.of(log).epoch;
    row.fetch_offset = next_[log];
    row.partition_max_bytes = 1 << 16;
  }

  void answered(broker_id from, const protocol::fetch_response* r) {
    auto& s = sessions_[from];
    if (r == nullptr || r->error_code != error_code::none) {
      if (r != nullptr) world_.facts().add(error_told{client_kind::consumer, r->error_code});
      s = {};
      view_.refresh([this, from] { fetch_later(from); });
      return;
    }
    s.id = r->session_id;
    s.epoch = s.id == 0 ? 0 : s.epoch + 1;
    // As Kafka's consumers do, it asks for metadata again while a partition has no leader.
    bool is_outdated = false;
    for (log_number log = 0; log < world_.log_count(); ++log)
      is_outdated = is_outdated || view_.of(log).leader == broker_id{};
    for (const auto& topic : r->responses) {
      for (const auto& row : topic.partitions) is_outdated = !take(from, s, topic.topic, row) || is_outdated;
    }
    if (!is_outdated) return fetch_later(from);
    view_.refresh([this, from] { fetch_later(from); });
  }
  // False: the node isn't the one to ask.
  bool take(broker_id from, session& s, std::string_view topic, const protocol::fetch_response::partition_data& row) {
    const auto& topics = world_.scenario().topics;
    const auto t = std::find_if(topics.begin(), topics.end(), [&](const auto& plan) { return plan.name == topic; });
    if (t == topics.end()) return false;
    const auto log = world_.log_of(static_cast<std::size_t>(t - topics.begin()), row.partition_index.value());
    if (row.error_code == error_code::offset_out_of_range && resets()) {
      world_.facts().add(reader_thrown_back{number_, log, s.told[log].first});
      reset_to_earliest(from, log);
    } else if (row.error_code == error_code::offset_out_of_range) {
      world_.facts().add(reader_thrown_back{number_, log, next_[log]});
      next_[log] = offset{0};
    }
    if (row.error_code != error_code::none) {
      world_.facts().add(error_told{client_kind::consumer, row.error_code});
      return false;
    }
    const auto epoch = static_cast<std::uint64_t>(view_.of(log).epoch.value());
    const auto when = world_.scenario().must_remember ? world_.time().now() : duration{};
    world_.facts().add(watermark_seen{number_, log, s.source << 20 | epoch, row.high_watermark, when});
    const auto bound = only_committed_ ? row.last_stable_offset : row.high_watermark;
    if (row.records) read(log, bound, row);
    // What was asked before all was over says nothing, however late its answer comes: of one that led before, too.
    if (s.is_last) caught_up_[log] = next_[log] >= row.high_watermark;
    if (only_committed_ && !std::exchange(is_done_, !unfinished()) && is_done_)
      world_.facts().add(committed_reader_done{number_});
    return true;
  }
  void read(log_number log, offset bound, const protocol::fetch_response::partition_data& row) {
    aborted_transactions aborted(row);
    const bool is_sound = for_each_number(
        row.records->bytes(), records_,
        [&](const protocol::batch_view& batch, offset at, std::optional<std::uint64_t> record) {
          const bool is_wanted = !only_committed_ || aborted.may_read(batch);
          if (at < next_[log]) return;  // the batch begins earlier
          if (at >= bound) {
            world_.violated(
                "readers see what is committed",
                fmt::format("log {}: offset {} is read, the answer's bound is {}", log, at.value(), bound.value()));
          }
          if (record) world_.facts().add(record_read{number_, log, at, *record});
          if (!record) world_.facts().add(marker_read{number_, log, at});
          if (record && only_committed_ && is_wanted) world_.facts().add(committed_record_read{number_, *record});
          next_[log] = at + 1;
        });
    if (!is_sound)
      return world_.violated("no record is invented", fmt::format("log {}: bytes that aren't what was sent", log));
    // Compaction may have left the last batches without records; consumers go on behind them all the same.
    protocol::batch_iterator batches(row.records->bytes());
    for (auto b = batches.next(); b && *b; b = batches.next()) next_[log] = std::max(next_[log], (*b)->next_offset());
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  cluster_view view_;
  std::uint32_t number_;
  bool only_committed_;
  bool is_done_ = false;
  std::vector<offset> next_;
  std::vector<bool> caught_up_;
  std::map<broker_id, session> sessions_;
  protocol::record_reader records_;
  bool is_finishing_ = false;
  bool is_closed_ = false;
};

class consume final : public workload {
 public:
  consume(world& w, const scenario_line& line) {
    for (std::int64_t i = 0; i < line.options.count("clients"); ++i) {
      const auto seed = static_cast<std::uint64_t>(line.number) * 1000 + static_cast<std::uint64_t>(i) * 2;
      readers_.push_back(std::make_unique<reader>(w, line.options, seed));
    }
  }
  void start() override {
    for (auto& r : readers_) r->start();
  }
  void finish() override {
    for (auto& r : readers_) r->finish();
  }
  void close() override {
    for (auto& r : readers_) r->close();
  }
  bool is_finished() const override {
    return std::all_of(readers_.begin(), readers_.end(), [](const auto& r) { return !r->unfinished(); });
  }
  std::string what_is_left() const override {
    for (const auto& r : readers_) {
      if (const auto log = r->unfinished()) return fmt::format("log {} isn't read to its end", *log);
    }
    return {};
  }

 private:
  std::vector<std::unique_ptr<reader>> readers_;
};

}  // namespace

const workload_kind consume_workload{{"consume", consume_options},
                                     [](world& w, const scenario_line& line) -> std::unique_ptr<workload> {
                                       return std::make_unique<consume>(w, line);
                                     }};

}  // namespace jackdaw::sim
