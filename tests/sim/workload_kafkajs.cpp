// An idempotent producer modeled on KafkaJS 2. Concurrent sends take turns on each broker's connection. Every attempt
// takes the partition's next sequence and is encoded again, and a failed attempt returns its sequence.
#include <fmt/format.h>

#include <deque>
#include <map>
#include <memory>
#include <set>

#include "cluster_view.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "numbered_records.hpp"
#include "transactional_requests.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr option_rule kafkajs_options[] = {{"every", option_type::wait, "10ms-100ms"},
                                           {"sends", option_type::count, "1-5"},
                                           {"records", option_type::count, "1"}};

class kafkajs final : public workload {
 public:
  kafkajs(world& w, const scenario_line& line)
      : world_(w),
        options_(line.options),
        random_(w.source(static_cast<std::uint64_t>(line.number) * 1000)),
        client_(w.time(), w.net(), w.next_client()),
        view_(w, client_, w.source(static_cast<std::uint64_t>(line.number) * 1000 + 1)),
        next_record_(w.next_producer()) {}

  void start() override {
    view_.refresh([this] { init(); });
  }
  void finish() override {
    is_finishing_ = true;
    for (log_number log = 0; log < world_.log_count(); ++log) unconfirmed_.insert(log);
  }
  bool is_writer() const override { return true; }
  bool is_finished() const override { return is_finishing_ && unconfirmed_.empty() && pending_ == 0; }
  std::string what_is_left() const override {
    return fmt::format("{} sends are pending, and {} logs have acknowledged nothing", pending_, unconfirmed_.size());
  }

 private:
  // With this version and no ApiVersions request, the broker recognizes KafkaJS.
  static constexpr std::int16_t kafkajs_produce_version = 7;
  static constexpr auto request_timeout = std::chrono::seconds(2);
  static constexpr int pending_max = 20;

  struct pending_send {
    log_number log = 0;
    numbered_batch records{};  // numbered at the first attempt, so that the numbers show the order of the requests
  };

  void init() {
    protocol::init_producer_id_request request;
    request.transactional_id.reset();
    request.transaction_timeout_ms = INT32_MAX;
    client_.call<protocol::init_producer_id_response>(
        view_.any_broker(), 1, request, request_timeout, [this](const protocol::init_producer_id_response* r) {
          if (r == nullptr || r->error_code != error_code::none) return start();
          world_.facts().add(producer_id_given{r->producer_id.value(), {}});
          identity_.producer_id = r->producer_id;
          identity_.producer_epoch = r->producer_epoch;
          sequences_.clear();
          must_restart_ = false;
          tick();
        });
  }

  void tick() {
    if (is_finished()) return;
    if (must_restart_ && pending_ == 0) return init();
    if (!must_restart_) start_sends();
    world_.time().after(options_.wait("every", random_), [this] { tick(); });
  }

  void start_sends() {
    if (pending_ >= pending_max) return;
    const auto log = is_finishing_ && !unconfirmed_.empty()
                         ? *unconfirmed_.begin()
                         : static_cast<log_number>(random_.below(world_.log_count()));
    const auto sends = is_finishing_ ? std::int64_t{pending_ == 0 ? 1 : 0} : options_.range("sends").draw(random_);
    for (std::int64_t i = 0; i < sends; ++i) {
      ++pending_;
      enqueue({log});
    }
  }

  void enqueue(const pending_send& send) {
    const auto leader = view_.of(send.log).leader;
    if (leader.value() < 0) return retry(send);
    auto& queue = queues_[leader];
    queue.push_back(send);
    if (queue.size() == 1) attempt(leader, queue.front());
  }

  void retry(const pending_send& send) {
    view_.refresh([this, send] {
      world_.time().after(std::chrono::milliseconds(1 + random_.below(30)), [this, send] { enqueue(send); });
    });
  }

  void attempt(broker_id leader, pending_send& send) {
    if (send.records.count == 0) {
      send.records = {next_record_, static_cast<std::uint32_t>(options_.range("records").draw(random_))};
      next_record_ += send.records.count;
      world_.facts().add(records_sent{send.log, send.records.first, send.records.count});
    }
    auto header = identity_;
    header.base_sequence = sequences_[send.log];
    sequences_[send.log] += static_cast<std::int32_t>(send.records.count);
    const timestamp_ms now{1'700'000'000'000 + world_.time().now() / std::chrono::milliseconds(1)};
    const auto batch = encode(send.records, 20, now, header);
    protocol::produce_request request;
    request.acks = -1;
    request.timeout_ms = 1'500;
    auto& topic = request.topic_data.emplace_back();
    topic.name = world_.topic_of(send.log).name;
    auto& partition = topic.partition_data.emplace_back();
    partition.index = partition_id{world_.partition_of(send.log).second};
    partition.records = protocol::records_view::of(batch);
    client_.call<protocol::produce_response>(
        leader, kafkajs_produce_version, request, request_timeout,
        [this, leader](const protocol::produce_response* r) { on_response(leader, results_in(r, 1).at(0)); });
  }

  void on_response(broker_id leader, const produce_result& response) {
    auto& queue = queues_[leader];
    const auto send = queue.front();
    queue.pop_front();
    if (response.code == error_code::none) {
      world_.facts().add(records_acknowledged{send.log, send.records.first, send.records.count, response.base, true});
      unconfirmed_.erase(send.log);
      --pending_;
    } else {
      on_failure(send, response.code);
    }
    if (!queue.empty()) attempt(leader, queue.front());
  }

  void on_failure(const pending_send& send, error_code code) {
    world_.facts().add(error_told{client_kind::idempotent_producer, code});
    world_.facts().add(sequence_released{send.records.first, send.records.count});
    sequences_[send.log] -= static_cast<std::int32_t>(send.records.count);
    if (protocol::is_retriable(code)) return retry(send);
    // KafkaJS never repairs its sequence, so the application eventually replaces the producer.
    --pending_;
    if (random_.one_in(4)) must_restart_ = true;
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  cluster_view view_;
  std::uint64_t next_record_;
  protocol::batch_options identity_;
  std::map<log_number, std::int32_t> sequences_;
  std::map<broker_id, std::deque<pending_send>> queues_;  // the first send of each is in flight
  std::set<log_number> unconfirmed_;                      // without an acknowledgement since the faults
  int pending_ = 0;                                       // queued, or waiting for a retry
  bool must_restart_ = false;
  bool is_finishing_ = false;
};

}  // namespace

const workload_kind kafkajs_workload{{"kafkajs", kafkajs_options},
                                     [](world& w, const scenario_line& line) -> std::unique_ptr<workload> {
                                       return std::make_unique<kafkajs>(w, line);
                                     }};

}  // namespace jackdaw::sim
