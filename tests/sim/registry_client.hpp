// Calls the schema registry of simulated nodes, as the HTTP service in their process does for its clients.
#pragma once

#include <memory>
#include <string>

#include "jackdaw/base/random.hpp"
#include "jackdaw/broker/reply.hpp"
#include "jackdaw/registry/rest.hpp"
#include "world.hpp"

namespace jackdaw::sim {

class registry_client {
 public:
  registry_client(world& w, random_source random) : world_(w), random_(random) {}

  struct answer {
    int node = 0;  // that answered by what it knows; 0: the active controller did
    int status = 0;
    std::string body;
  };
  // `done` runs once, later: with null if no response came. The request may still take effect then, but not after a
  // later change of this client.
  using answer_function = unique_function<void(const answer*)>;
  void call(broker_id to, registry::rest_call asked, answer_function done);

 private:
  struct pending_call;
  using call_ptr = std::shared_ptr<pending_call>;

  void time_out_after(const call_ptr& c, duration timeout);
  void ask(const call_ptr& c);
  void answered(const call_ptr& c, const broker::reply& came);
  void tell(const call_ptr& c, answer told);
  duration way() { return std::chrono::microseconds(50 + random_.below(400)); }

  world& world_;
  random_source random_;
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // for answers that come after its end
};

}  // namespace jackdaw::sim
