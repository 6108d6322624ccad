// /metrics: the metrics of all shards, the process and the disks, in the requested format and encoding.
#pragma once

#include <atomic>
#include <mutex>
#include <string>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/broker/node.hpp"
#include "jackdaw/http/message.hpp"
#include "jackdaw/metrics/consumer_rates.hpp"
#include "jackdaw/metrics/packed_exposition.hpp"

namespace jackdaw::app {

class metrics_page {
 public:
  // `host` runs the node's shards, and outlives this.
  metrics_page(const broker_config& config, broker::node_host& host);

  // Called on the HTTP server's thread. The shards only take some short steps; a worker puts the page together. One
  // walk over the partitions runs at a time, and the next one serves the scrapes that came meanwhile.
  void answer(broker::node& node, const http::request& asked, http::responder respond);

  // From now on the broker's state is "handing over".
  void hands_over() noexcept { is_handing_over_ = true; }
  // Before the node stops: no further walk begins.
  void stop();

 private:
  struct wish {
    std::vector<std::string> names;  // empty: the usual metrics
    metrics::exposition_format format;
    bool is_packed;

    bool operator==(const wish&) const = default;
  };
  struct scrape {
    wish wanted;
    http::responder respond;
  };

  static wish read(const http::request& asked);
  void walk(broker::node& node);
  void hand_out(broker::node& node, http::response page, std::vector<scrape> served);
  void ask(broker::node& node, scrape one);
  void add_disks(metrics::samples& all);
  http::response written(broker::node::finish_metrics finish, const wish& wanted, const metrics::name_choice& chosen);

  broker::node_host& host_;
  const std::vector<std::string> directories_;
  const metrics::name_choice usual_;
  std::atomic<bool> is_handing_over_ = false;
  std::atomic<bool> is_asking_disks_ = false;
  std::mutex waiting_mutex_;  // guards the next three
  std::vector<scrape> waiting_;
  bool is_walking_ = false;
  bool is_stopped_ = false;
  std::mutex mutex_;  // guards the state kept from earlier scrapes
  metrics::consumer_rates paces_;
  metrics::packed_exposition packed_;
};

}  // namespace jackdaw::app
