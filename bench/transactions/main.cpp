// Transactions of one record to one partition, committed one after the other by as many producers as asked (KIP-890's
// newer protocol: Produce 12, EndTxn 5), and how long each took. One thread, one epoll.
#include <fmt/format.h>
#include <sys/epoll.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "../load/connection.hpp"
#include "../load/request_template.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/find_coordinator.hpp"
#include "jackdaw/protocol/messages/init_producer_id.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/record_builder.hpp"

namespace jackdaw::bench {
namespace {

using clock = std::chrono::steady_clock;
using protocol::error_code;

constexpr std::int16_t find_version = 2;
constexpr std::int16_t init_version = 4;
constexpr std::int16_t transactional_produce_version = 12;
constexpr std::int16_t end_version = 5;

struct transaction_options {
  int port = 9092;
  std::string topic;
  std::int32_t partitions = 6;
  int producers = 1;
  int record_bytes = 100;
  double seconds = 10;
};

bool may_be_asked_again(error_code code) {
  return code == error_code::concurrent_transactions || code == error_code::coordinator_load_in_progress ||
         code == error_code::coordinator_not_available || code == error_code::not_coordinator ||
         code == error_code::not_leader_or_follower || code == error_code::unknown_topic_or_partition;
}

// Produce and EndTxn in turn; each waits for the answer to the one before.
class producer {
 public:
  producer(const transaction_options& o, int number)
      : options_(o), id_(fmt::format("{}-{}", o.topic, number)), partition_(number % o.partitions), socket_(o.port) {
    protocol::find_coordinator_request find;
    find.key = id_;
    find.key_type = 1;
    while (ask<protocol::find_coordinator_response>(find, find_version).error_code != error_code::none) {
    }
    protocol::init_producer_id_request init;
    init.transactional_id = id_;
    init.transaction_timeout_ms = 60'000;
    for (;;) {
      const auto answer = ask<protocol::init_producer_id_response>(init, init_version);
      if (answer.error_code != error_code::none) continue;
      is_now(answer.producer_id, answer.producer_epoch);
      return;
    }
  }

  int descriptor() const noexcept { return socket_.descriptor(); }
  void begin() {
    began_ = clock::now();
    write();
  }
  // True: a transaction has ended, and the next may begin.
  bool answered() {
    socket_.receive();
    const bytes_view frame = socket_.next_frame();
    if (frame.empty()) return false;
    return is_ending_ ? ended(frame) : written(frame);
  }
  double took_us() const { return std::chrono::duration<double, std::micro>(clock::now() - began_).count(); }

 private:
  template <class Response, class Request>
  Response ask(const Request& request, std::int16_t version) {
    socket_.send(frame_of(request, version));
    for (;;) {
      const bytes_view frame = socket_.next_frame();
      if (!frame.empty()) return decoded<Response>(frame, version);
      socket_.receive();
    }
  }
  template <class Response>
  static Response decoded(bytes_view frame, std::int16_t version) {
    auto response = protocol::decode_response<Response>(frame, version);
    if (!response) give_up(to_string(response.error()));
    return std::move(response->body);
  }
  static bool is_done(error_code code) {
    if (code != error_code::none && !may_be_asked_again(code)) give_up(protocol::name_of(code));
    return code == error_code::none;
  }

  void is_now(producer_id id, producer_epoch epoch) {
    sequence_ = epoch == epoch_ && id == producer_ ? sequence_ : 0;
    producer_ = id;
    epoch_ = epoch;
  }
  void write() {
    is_ending_ = false;
    protocol::batch_options how;
    how.producer_id = producer_;
    how.producer_epoch = epoch_;
    how.base_sequence = sequence_;
    how.is_transactional = true;
    protocol::batch_builder builder(how);
    const std::vector<std::byte> value(static_cast<std::size_t>(options_.record_bytes));
    protocol::new_record record;
    record.timestamp = timestamp_ms{
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch())
            .count()};
    record.value = bytes_view(value);
    builder.add(record);
    const auto batch = builder.finish().value().bytes();
    protocol::produce_request request;
    request.transactional_id = id_;
    request.acks = -1;
    request.timeout_ms = 30'000;
    // By name up to version 12.
    auto& topic = request.topic_data.emplace_back();
    topic.name = options_.topic;
    auto& row = topic.partition_data.emplace_back();
    row.index = partition_id{partition_};
    row.records = protocol::records_view::of(batch);
    socket_.send(frame_of(request, transactional_produce_version));
  }
  bool written(bytes_view frame) {
    const auto answer = decoded<protocol::produce_response>(frame, transactional_produce_version);
    if (is_done(answer.responses.at(0).partition_responses.at(0).error_code)) {
      ++sequence_;
      end();
    } else {
      write();
    }
    return false;
  }
  void end() {
    is_ending_ = true;
    protocol::end_txn_request request;
    request.transactional_id = id_;
    request.producer_id = producer_;
    request.producer_epoch = epoch_;
    request.committed = true;
    socket_.send(frame_of(request, end_version));
  }
  bool ended(bytes_view frame) {
    const auto answer = decoded<protocol::end_txn_response>(frame, end_version);
    if (!is_done(answer.error_code)) {
      end();
      return false;
    }
    is_now(answer.producer_id, answer.producer_epoch);
    return true;
  }

  const transaction_options& options_;
  std::string id_;
  std::int32_t partition_;
  connection socket_;
  producer_id producer_;
  producer_epoch epoch_;
  std::int32_t sequence_ = 0;
  bool is_ending_ = false;
  clock::time_point began_;
};

void run(const transaction_options& o) {
  {
    connection first(o.port);
    bytes_view frame;
    do {
      first.send(metadata_frame(o.topic));
      while ((frame = first.next_frame()).empty()) first.receive();
    } while (!all_led(frame, o.partitions));
  }
  const int epoll = ::epoll_create1(EPOLL_CLOEXEC);
  std::vector<std::unique_ptr<producer>> all;
  for (int i = 0; i < o.producers; ++i) {
    all.push_back(std::make_unique<producer>(o, i));
    epoll_event event{};
    event.events = EPOLLIN;
    event.data.u64 = static_cast<std::uint64_t>(i);
    ::epoll_ctl(epoll, EPOLL_CTL_ADD, all.back()->descriptor(), &event);
  }
  const auto start = clock::now();
  const auto end = start + std::chrono::duration_cast<clock::duration>(std::chrono::duration<double>(o.seconds));
  std::vector<double> took_us;
  int open = o.producers;
  for (auto& p : all) p->begin();
  while (open > 0) {
    epoll_event events[64];
    const int count = ::epoll_wait(epoll, events, 64, -1);
    for (int i = 0; i < count; ++i) {
      auto& p = *all[events[i].data.u64];
      if (!p.answered()) continue;
      took_us.push_back(p.took_us());
      clock::now() < end ? p.begin() : static_cast<void>(--open);
    }
  }
  const double seconds = std::chrono::duration<double>(clock::now() - start).count();
  std::sort(took_us.begin(), took_us.end());
  const auto at = [&](double share) {
    return took_us[static_cast<std::size_t>(share * static_cast<double>(took_us.size() - 1))] / 1000;
  };
  fmt::print(
      R"({{"transactions": {}, "seconds": {:.3f}, "transactions_per_s": {:.1f}, "p50_ms": {:.4f}, "p99_ms": {:.4f}}})",
      took_us.size(), seconds, static_cast<double>(took_us.size()) / seconds, at(0.5), at(0.99));
  fmt::print("\n");
}

}  // namespace
}  // namespace jackdaw::bench

int main(int argc, char** argv) {
  jackdaw::bench::transaction_options o;
  CLI::App app{"Commits transactions of one record at a broker on 127.0.0.1 and prints rate and latency as JSON."};
  app.add_option("--port", o.port)->required();
  app.add_option("--topic", o.topic)->required();
  app.add_option("--partitions", o.partitions, "Partition count; producer i writes to partition i modulo this");
  app.add_option("--producers", o.producers, "Number of producers, each with one transaction at a time");
  app.add_option("--record-bytes", o.record_bytes);
  app.add_option("--seconds", o.seconds);
  CLI11_PARSE(app, argc, argv);
  jackdaw::bench::run(o);
}
