// Producers. Idempotent ones as the clients that people use: at most five batches in flight for each partition, those
// that failed sent again in order with their old sequence. Plain ones send each batch once.
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <set>

#include "cluster_view.hpp"
#include "final_look.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "numbered_records.hpp"
#include "overtaken_batches.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr std::int16_t produce_version = 9;
constexpr std::int16_t init_version = 4;
constexpr std::size_t in_flight_max = 5;
constexpr auto answer_max = std::chrono::seconds(2);

constexpr option_rule produce_options[] = {{"clients", option_type::count, "2"},
                                           {"kind", option_type::word, "idempotent", "idempotent plain"},
                                           {"acks", option_type::word, "all", "all one"},
                                           {"every", option_type::wait, "5ms-50ms"},
                                           {"records", option_type::count, "1-5"},
                                           {"bytes", option_type::count, "20"},
                                           {"skew", option_type::percent, "0%"},
                                           {"lives", option_type::wait, "0ms"},  // under one producer ID; 0: forever
                                           {"refreshes", option_type::percent, "0%"},
                                           {"keys", option_type::count, "0"}};  // of records in compacted topics

struct batch {
  numbered_batch records;
  std::int32_t sequence = -1;
  bool is_in_flight = false;
  std::size_t attempts = 0;
};

// One partition of one producer.
struct lane {
  log_number log = 0;
  std::int32_t next_sequence = 0;
  offset last_acknowledged = no_offset;
  std::deque<batch> unacknowledged;  // in order
  bool is_stalled = false;           // something failed: all in flight come back, then all goes out again
  bool is_shown = false;             // something was acknowledged after faults
  std::set<std::int32_t> acknowledged_sequences;
};

class producer {
 public:
  producer(world& w, const option_values& options, std::uint64_t seed)
      : world_(w),
        options_(options),
        random_(w.source(seed)),
        client_(w.time(), w.net(), w.next_client()),
        view_(w, client_, w.source(seed + 1)),
        is_idempotent_(options.word("kind") == "idempotent"),
        acks_(options.word("acks") == "all" ? std::int16_t{-1} : std::int16_t{1}) {
    for (log_number log = 0; log < w.log_count(); ++log) lanes_.emplace_back().log = log;
    for (log_number log = 0; log < w.log_count() && keys() != 0; ++log) w.facts().add(log_compacted{log, keys()});
    next_record_ = w.next_producer();
  }

  void start() {
    view_.refresh([this] { get_id(); });
  }
  void finish() {
    is_finishing_ = true;
    for (auto& l : lanes_) show(l);
  }
  const lane* unfinished() const {
    const auto found = std::find_if(lanes_.begin(), lanes_.end(),
                                    [](const lane& l) { return !l.is_shown || !l.unacknowledged.empty(); });
    return found == lanes_.end() ? nullptr : &*found;
  }

 private:
  std::uint64_t keys() const { return static_cast<std::uint64_t>(options_.count("keys")); }
  bool is_durable(log_number log) const {
    return acks_ == -1 || world_.topic_of(log).replicas == 1 || world_.scenario().must_keep_acks_one;
  }
  void get_id() {
    if (!is_idempotent_) return is_ready();
    protocol::init_producer_id_request asked;
    asked.transactional_id.reset();
    asked.transaction_timeout_ms = INT32_MAX;
    client_.call<protocol::init_producer_id_response>(
        view_.any_broker(), init_version, asked, answer_max, [this](const protocol::init_producer_id_response* r) {
          if (r == nullptr || r->error_code != error_code::none) return view_.refresh([this] { get_id(); });
          world_.facts().add(producer_id_given{r->producer_id.value(), {}});
          id_ = r->producer_id;
          epoch_ = r->producer_epoch;
          is_ready();
        });
  }
  void is_ready() {
    has_id_ = true;
    if (options_.range("lives").high > 0) closes_at_ = world_.time().now() + options_.wait("lives", random_);
    if (!std::exchange(is_ticking_, true)) tick();
    if (is_finishing_) finish();
  }
  void tick() {
    if (is_finishing_) return;
    if (has_id_) world_.time().now() < closes_at_ ? send_new(pick_lane()) : restart_when_flushed();
    if (options_.count("refreshes") > 0 && options_.happens("refreshes", random_)) view_.refresh([] {});
    world_.time().after(options_.wait("every", random_), [this] { tick(); });
  }

  void restart_when_flushed() {
    if (std::ranges::all_of(lanes_, [](const lane& l) { return l.unacknowledged.empty(); })) begin_anew();
  }

  lane& pick_lane() {
    // Without skew no random number is drawn for it, because tests depend on the outcomes of fixed seeds.
    const bool is_hot = options_.count("skew") > 0 && options_.happens("skew", random_);
    const auto first_topic = static_cast<std::size_t>(world_.scenario().topics.front().partitions);
    return lanes_[random_.below(is_hot ? first_topic : lanes_.size())];
  }

  void send_new(lane& l) {
    if (l.is_stalled || l.unacknowledged.size() >= in_flight_max) return;
    if (!is_idempotent_) next_record_ = world_.next_producer();
    batch b;
    b.records = {next_record_, static_cast<std::uint32_t>(options_.range("records").draw(random_))};
    next_record_ += b.records.count;
    if (is_idempotent_) b.sequence = l.next_sequence;
    l.next_sequence += static_cast<std::int32_t>(b.records.count);
    world_.facts().add(records_sent{l.log, b.records.first, b.records.count});
    l.unacknowledged.push_back(b);
    send(l, l.unacknowledged.back());
  }

  void send(lane& l, batch& b) {
    const auto& at = view_.of(l.log);
    b.is_in_flight = true;
    if (at.leader.value() < 0) {
      world_.time().after(std::chrono::milliseconds(1), [this, &l, first = b.records.first, round = round_] {
        if (round == round_) answered(l, first, error_code::leader_not_available, no_offset);
      });
      return;
    }
    protocol::batch_options options;
    options.producer_id = is_idempotent_ ? id_ : producer_id{};
    options.producer_epoch = is_idempotent_ ? epoch_ : producer_epoch{};
    options.base_sequence = b.sequence;
    const auto wall_ms = std::chrono::duration_cast<std::chrono::milliseconds>(world_.time().now()).count();
    const auto bytes = encode(b.records, static_cast<std::size_t>(options_.count("bytes")),
                              timestamp_ms{1'700'000'000'000 + wall_ms}, options, keys());
    protocol::produce_request asked;
    asked.acks = acks_;
    asked.timeout_ms = 1'500;
    auto& topic = asked.topic_data.emplace_back();
    topic.name = world_.topic_of(l.log).name;
    auto& row = topic.partition_data.emplace_back();
    row.index = partition_id{world_.partition_of(l.log).second};
    row.records = protocol::records_view::of(bytes);
    call(l, b, at.leader, asked);
  }

  void call(lane& l, batch& b, broker_id leader, const protocol::produce_request& request) {
    const auto has_sequence_error = [](const protocol::produce_response* r) {
      return r != nullptr &&
             r->responses.at(0).partition_responses.at(0).error_code == error_code::out_of_order_sequence_number;
    };
    const bool is_next = &b == &l.unacknowledged.front();
    const batch_attempt sent{b.sequence, ++b.attempts > 1};
    const auto was_overtaken = std::make_shared<bool>(false);
    client_.call<protocol::produce_response>(
        leader, produce_version, request, answer_max,
        [=, this, &l, first = b.records.first, round = round_](const protocol::produce_response* r) {
          if (round != round_) return;
          if (r == nullptr) return answered(l, first, error_code::network_exception, no_offset);
          const auto& answer = r->responses.at(0).partition_responses.at(0);
          const auto who = is_idempotent_ ? client_kind::idempotent_producer : client_kind::plain_producer;
          if (answer.error_code != error_code::none) world_.facts().add(error_told{who, answer.error_code});
          if (has_sequence_error(r) && is_next && is_durable(l.log) && !*was_overtaken)
            world_.facts().add(sequence_rejected{l.log, l.last_acknowledged, false});
          answered(l, first, answer.error_code, answer.base_offset);
        },
        // By the time the response arrives, the broker may have truncated its log or fetched from a new leader.
        [=, this, &l](const protocol::produce_response* r) {
          if (!is_next || !has_sequence_error(r)) return;
          const auto stored = sequences_in(stored_batches(world_, world_.node(leader), l.log), id_, epoch_);
          *was_overtaken = is_overtaken(sent, {l.acknowledged_sequences, stored});
        });
  }

  void answered(lane& l, std::uint64_t first, error_code code, offset base) {
    const auto found = std::find_if(l.unacknowledged.begin(), l.unacknowledged.end(),
                                    [&](const batch& b) { return b.records.first == first; });
    if (found == l.unacknowledged.end()) return;
    found->is_in_flight = false;
    const bool is_done = code == error_code::none || code == error_code::duplicate_sequence_number;
    if (is_done) {
      if (base != no_offset) l.last_acknowledged = std::max(l.last_acknowledged, base + (found->records.count - 1));
      l.acknowledged_sequences.insert(found->sequence);
      world_.facts().add(records_acknowledged{l.log, first, found->records.count, base, is_durable(l.log)});
      l.unacknowledged.erase(found);
      if (is_finishing_) l.is_shown = true;
    } else if (!is_idempotent_) {
      l.unacknowledged.erase(found);
      view_.refresh([this, &l] { show(l); });
      return;
    } else if (is_fatal(code, found == l.unacknowledged.begin())) {
      return begin_anew();
    } else {
      l.is_stalled = true;
    }
    go_on(l);
  }
  // What stands before it was lost, or the broker doesn't know this producer: it goes on under a new id.
  static bool is_fatal(error_code code, bool is_first) {
    if (code == error_code::out_of_order_sequence_number) return is_first;
    return code == error_code::unknown_producer_id || code == error_code::invalid_producer_epoch ||
           code == error_code::invalid_record || code == error_code::message_too_large;
  }
  void begin_anew() {
    ++round_;
    has_id_ = false;
    next_record_ = world_.next_producer();
    for (auto& l : lanes_) {
      l.unacknowledged.clear();
      l.next_sequence = 0;
      l.last_acknowledged = no_offset;
      l.acknowledged_sequences.clear();
      l.is_stalled = false;
    }
    view_.refresh([this] { get_id(); });
  }
  void go_on(lane& l) {
    const bool is_quiet =
        std::none_of(l.unacknowledged.begin(), l.unacknowledged.end(), [](const batch& b) { return b.is_in_flight; });
    if (l.is_stalled && is_quiet) {
      view_.refresh([this, &l, round = round_] {
        if (round != round_ || !l.is_stalled) return;
        l.is_stalled = false;
        for (auto& b : l.unacknowledged) send(l, b);
        show(l);
      });
      return;
    }
    show(l);
  }
  // One more batch, once faults are over.
  void show(lane& l) {
    if (is_finishing_ && has_id_ && !l.is_shown && l.unacknowledged.empty()) send_new(l);
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  cluster_view view_;
  bool is_idempotent_;
  std::int16_t acks_;
  std::deque<lane> lanes_;
  producer_id id_;
  producer_epoch epoch_;
  std::uint64_t next_record_ = 0;
  std::uint64_t round_ = 0;  // counts ids
  duration closes_at_ = duration::max();
  bool has_id_ = false;
  bool is_ticking_ = false;
  bool is_finishing_ = false;
};

class produce final : public workload {
 public:
  produce(world& w, const scenario_line& line) {
    for (std::int64_t i = 0; i < line.options.count("clients"); ++i) {
      const auto seed = static_cast<std::uint64_t>(line.number) * 1000 + static_cast<std::uint64_t>(i) * 2;
      producers_.push_back(std::make_unique<producer>(w, line.options, seed));
    }
  }
  void start() override {
    for (auto& p : producers_) p->start();
  }
  void finish() override {
    for (auto& p : producers_) p->finish();
  }
  bool is_writer() const override { return true; }
  bool is_finished() const override {
    return std::all_of(producers_.begin(), producers_.end(), [](const auto& p) { return p->unfinished() == nullptr; });
  }
  std::string what_is_left() const override {
    for (const auto& p : producers_) {
      if (const auto* l = p->unfinished()) return fmt::format("nothing is acknowledged on log {}", l->log);
    }
    return {};
  }

 private:
  std::vector<std::unique_ptr<producer>> producers_;
};

}  // namespace

const workload_kind produce_workload{{"produce", produce_options},
                                     [](world& w, const scenario_line& line) -> std::unique_ptr<workload> {
                                       return std::make_unique<produce>(w, line);
                                     }};

}  // namespace jackdaw::sim
