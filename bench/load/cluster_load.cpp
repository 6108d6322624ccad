#include "cluster_load.hpp"

#include <fmt/format.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <ctime>
#include <deque>
#include <functional>
#include <random>
#include <thread>

#include "connection.hpp"
#include "jackdaw/protocol/record_batch.hpp"
#include "topic_reader.hpp"

namespace jackdaw::bench {
namespace {

constexpr int timeout_s = 30;
constexpr std::int64_t first_producer_id = 1'000'000;  // brokers accept IDs that they did not assign

double monotonic_s() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

class cluster_load {
 public:
  explicit cluster_load(const cluster_options& options)
      : options_(options), brokers_(static_cast<int>(options.ports.size())) {
    options_.shape.timestamp = timestamp_ms{std::time(nullptr) * 1000};  // retention must not delete the records
    batches_.assign(static_cast<std::size_t>(options_.partitions), batch_of(options_.shape));
    for (int broker = 0; broker < brokers_; ++broker) write_to_all_partitions(broker);
    for (int client = 0; client < options_.clients; ++client) {
      producers_.push_back({0, std::vector<std::int32_t>(batches_.size()), {}});
      for (int broker = 0; broker < brokers_; ++broker) connect(client, broker);
    }
    watch(timer_, [this] { produce_due_requests(); });
    watch(STDIN_FILENO, [this] { read_input(); });
  }

  void run() {
    due_ = monotonic_s();
    produce_due_requests();
    while (is_producing_) poll();
    const std::int64_t expected = sent_ * options_.batches * options_.groups;
    for (const double deadline = monotonic_s() + timeout_s; acknowledged_ != sent_ || consumed_ != expected; poll()) {
      if (monotonic_s() < deadline) continue;
      give_up(fmt::format("incomplete delivery: {} of {} requests acknowledged, {} of {} batches consumed",
                          acknowledged_, sent_, consumed_, expected));
    }
  }

 private:
  struct leader_connection {
    explicit leader_connection(int port) : socket(port) {}
    connection socket;
    std::deque<double> due;  // the scheduled time of each request in flight
  };
  struct producer {
    std::int32_t partition;
    std::vector<std::int32_t> sequences;      // by partition
    std::vector<leader_connection*> leaders;  // by broker
  };

  int port_of(int broker) const { return options_.ports[static_cast<std::size_t>(broker)]; }

  // A new leader can reject writes briefly, and creates its files on the first one.
  void write_to_all_partitions(int broker) const {
    std::vector<partition_batch> entries;
    for (int p = broker; p < options_.partitions; p += brokers_) entries.emplace_back(p, batches_.front());
    connection socket(port_of(broker));
    for (const double deadline = monotonic_s() + timeout_s;;) {
      socket.send(produce_frame(options_.shape, entries));
      const request_outcome outcome = read_produce_response(socket.wait_for_frame());
      if (outcome.error.empty()) return;
      if (monotonic_s() > deadline) give_up(outcome.error);
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
  }

  // The consumers of a group get consecutive ranges of partitions, as with the range assignor.
  void connect(int client, int broker) {
    leader_connection& leader = leaders_.emplace_back(port_of(broker));
    producers_.back().leaders.push_back(&leader);
    watch(leader.socket.descriptor(), [this, &leader] { read_responses(leader); });
    std::vector<std::int32_t> assigned;
    for (int p = broker; p < options_.partitions; p += brokers_) {
      if (p * options_.clients / options_.partitions == client) assigned.push_back(p);
    }
    for (int group = 0; group < options_.groups && !assigned.empty(); ++group) {
      topic_reader& reader = readers_.emplace_back(port_of(broker), options_.shape.topic, assigned, true);
      watch(reader.descriptor(), [this, &reader] { consumed_ += std::ssize(reader.receive()); });
    }
  }

  void watch(int descriptor, std::function<void()> on_readable) {
    epoll_event event{};
    event.events = EPOLLIN;
    event.data.ptr = &handlers_.emplace_back(std::move(on_readable));
    if (::epoll_ctl(epoll_, EPOLL_CTL_ADD, descriptor, &event) != 0) {
      give_up(fmt::format("cannot poll descriptor {}: standard input must be a pipe or a terminal", descriptor));
    }
  }

  void poll() const {
    epoll_event events[64];
    const int count = ::epoll_wait(epoll_, events, 64, 1000);
    for (int i = 0; i < count; ++i) (*static_cast<std::function<void()>*>(events[i].data.ptr))();
  }

  void produce_due_requests() {
    for (const double now = monotonic_s(); is_producing_ && due_ <= now;) {
      produce(static_cast<std::size_t>(random_below(options_.clients)));
      due_ += std::exponential_distribution<double>(options_.rate)(random_);
    }
    const std::int64_t due_ns = is_producing_ ? static_cast<std::int64_t>(due_ * 1e9) : 0;  // 0 stops the timer
    itimerspec next{};
    next.it_value.tv_sec = due_ns / 1'000'000'000;
    next.it_value.tv_nsec = due_ns % 1'000'000'000;
    ::timerfd_settime(timer_, TFD_TIMER_ABSTIME, &next, nullptr);
  }

  int random_below(int end) { return std::uniform_int_distribution<int>(0, end - 1)(random_); }

  void produce(std::size_t client) {
    producer& from = producers_[client];
    if (random_below(options_.sticky) == 0) from.partition = random_below(options_.partitions);
    const int broker = from.partition % brokers_;
    std::vector<partition_batch> entries;
    for (int p = from.partition; std::ssize(entries) < options_.batches; p += brokers_) {
      if (p >= options_.partitions) p = broker;
      std::vector<std::byte>& batch = batches_[entries.size()];
      std::int32_t& sequence = from.sequences[static_cast<std::size_t>(p)];
      protocol::mutable_batch(batch).set_producer(producer_id{first_producer_id + static_cast<std::int64_t>(client)},
                                                  producer_epoch{0}, sequence);
      sequence += options_.shape.records;
      entries.emplace_back(p, batch);
    }
    leader_connection& leader = *from.leaders[static_cast<std::size_t>(broker)];
    leader.due.push_back(due_);
    leader.socket.send(produce_frame(options_.shape, entries));
    ++sent_;
  }

  void read_responses(leader_connection& from) {
    from.socket.receive();
    for (bytes_view frame = from.socket.next_frame(); !frame.empty(); frame = from.socket.next_frame()) {
      if (const request_outcome outcome = read_produce_response(frame); !outcome.error.empty()) give_up(outcome.error);
      latencies_ms_.push_back((monotonic_s() - from.due.front()) * 1000);
      from.due.pop_front();
      ++acknowledged_;
    }
  }

  void read_input() {
    char next = 0;
    is_producing_ = ::read(STDIN_FILENO, &next, 1) == 1;
    if (!is_producing_) ::epoll_ctl(epoll_, EPOLL_CTL_DEL, STDIN_FILENO, nullptr);
    if (next != '\n') return;
    std::ranges::sort(latencies_ms_);
    const auto percentile = [this](std::size_t percent) {
      return latencies_ms_.empty() ? 0 : latencies_ms_[latencies_ms_.size() * percent / 100];
    };
    fmt::print(R"({{"seconds": {}, "cpu_seconds": {}, "requests": {}, "records": {}, "errors": 0, )"
               "\"publish_p50\": {}, \"publish_p99\": {}}}\n",
               monotonic_s(), static_cast<double>(std::clock()) / CLOCKS_PER_SEC, acknowledged_,
               consumed_ * options_.shape.records, percentile(50), percentile(99));
    std::fflush(stdout);
    latencies_ms_.clear();
  }

  cluster_options options_;
  int brokers_;
  int epoll_ = ::epoll_create1(EPOLL_CLOEXEC);
  int timer_ = ::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
  std::deque<std::function<void()>> handlers_;
  std::vector<std::vector<std::byte>> batches_;  // one for each entry of a request
  std::vector<producer> producers_;
  std::deque<leader_connection> leaders_;
  std::deque<topic_reader> readers_;
  std::mt19937 random_{1};
  bool is_producing_ = true;
  double due_ = 0;  // the scheduled time of the next request
  std::int64_t sent_ = 0;
  std::int64_t acknowledged_ = 0;
  std::int64_t consumed_ = 0;         // batches, by all groups
  std::vector<double> latencies_ms_;  // since the previous report
};

}  // namespace

void run_cluster_load(const cluster_options& options) {
  if (options.rate <= 0 || options.clients < 1) give_up("--cluster needs a positive --rate and --connections");
  if (options.batches * std::ssize(options.ports) > options.partitions) {
    give_up(fmt::format("--batches {} exceeds the partitions of one broker; raise --partitions", options.batches));
  }
  cluster_load(options).run();
}

}  // namespace jackdaw::bench
