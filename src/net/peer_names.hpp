// Addresses of other nodes by name. A look-up may take seconds, so a worker does it, and what it found is used for a
// short time. While DNS fails or is slow, the last addresses stay in use.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <memory>
#include <mutex>
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/base/timer_queue.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "jackdaw/net/ip_address.hpp"

struct sockaddr_storage;

namespace jackdaw::net {

// The last result for each name. All shards share it, because one may first need a name while DNS is down.
class last_addresses {
 public:
  std::vector<ip_address> get(const std::string& host) {
    const std::lock_guard lock(mutex_);
    return by_host_[host];
  }
  void set(const std::string& host, std::vector<ip_address> addresses) {
    const std::lock_guard lock(mutex_);
    by_host_[host] = std::move(addresses);
  }

 private:
  std::mutex mutex_;
  std::map<std::string, std::vector<ip_address>> by_host_;
};

// One shard's, on its thread.
class peer_names {
 public:
  using found = result<std::vector<ip_address>>;
  // Runs `work` on a worker, then `done` on the shard's thread.
  using run_function = unique_function<void(unique_function<void()> work, unique_function<void()> done)>;

  using resolve_function = found (*)(const std::string& host);

  peer_names(timer_queue& timers, run_function run_on_worker, resolve_function resolver,
             std::shared_ptr<last_addresses> last = std::make_shared<last_addresses>())
      : timers_(timers), run_(std::move(run_on_worker)), resolve_(resolver), last_(std::move(last)) {}

  // `done` runs at once when `host` is an address, or was looked up a moment ago; else in a later batch.
  void find(const std::string& host, time_point now, unique_function<void(const found&)> done);

 private:
  struct name {
    std::vector<ip_address> addresses;  // of the last successful lookup
    time_point good_until{};
    bool is_resolving = false;
    timer_queue::handle fallback{};
    std::vector<unique_function<void(const found&)>> waiting;
  };
  void looked_up(const std::string& host, const found& outcome, time_point good_until);
  static void notify(name& n, const found& outcome);

  timer_queue& timers_;
  run_function run_;
  resolve_function resolve_;
  std::shared_ptr<last_addresses> last_;
  std::map<std::string, name> names_;
};

// For connect(); the size of what was written to `out`.
std::uint32_t socket_address_of(const ip_address& ip, std::uint16_t port, sockaddr_storage& out) noexcept;

}  // namespace jackdaw::net
