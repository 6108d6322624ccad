// For workloads that do one thing after the other, and one more in the end.
#pragma once

#include <utility>

#include "client.hpp"
#include "jackdaw/base/random.hpp"
#include "workload.hpp"
#include "world.hpp"

namespace jackdaw::sim {

// Options: every.
class stepwise : public workload {
 public:
  void start() override { go_on(); }
  void finish() override { is_finishing_ = true; }
  bool is_finished() const override { return is_finished_; }

 protected:
  stepwise(world& w, const scenario_line& line)
      : world_(w),
        options_(line.options),
        random_(w.source(static_cast<std::uint64_t>(line.number) * 1000)),
        client_(w.time(), w.net(), w.next_client()) {}

  // Begins the next thing; done() ends it. The last one, after faults, ends only when it has its effect.
  virtual void next() = 0;
  void done() {
    if (is_last_) is_finished_ = true;
    if (!is_last_) go_on();
  }
  bool is_last() const noexcept { return is_last_; }
  // What came to nothing.
  void again(timeline::task t) {
    world_.time().after(std::chrono::microseconds(1'000 + random_.below(100'000)), std::move(t));
  }
  broker_id somebody() { return world_.any_broker(random_); }
  template <class Response, class Request>
  void ask(std::int16_t version, const Request& request, unique_function<void(const Response*)> answered) {
    ask_broker<Response>(somebody(), version, request, std::move(answered));
  }
  template <class Response, class Request>
  void ask_broker(broker_id to, std::int16_t version, const Request& request,
                  unique_function<void(const Response*)> answered) {
    client_.call<Response>(to, version, request, request_timeout_, std::move(answered));
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  duration request_timeout_ = std::chrono::seconds(3);

 private:
  void go_on() {
    world_.time().after(options_.wait("every", random_), [this] {
      is_last_ = is_finishing_;
      next();
    });
  }

  client client_;
  bool is_finishing_ = false;
  bool is_last_ = false;
  bool is_finished_ = false;
};

}  // namespace jackdaw::sim
