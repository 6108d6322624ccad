// One broker in this process: data directories, shards, listeners; in the order in which they start and stop.
#pragma once

#include <memory>
#include <string>

#include "jackdaw/base/build_info.hpp"
#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/broker/logger_control.hpp"

namespace jackdaw::app {

// Fails if a valid configuration asks for something that this version doesn't support; nothing is started then.
result<void> check_supported(const broker_config& config);

// A warning about listeners that other machines can reach without a login; empty if there are none.
std::string warning_of_open_listeners(const broker_config& config);

class broker_process {
 public:
  using stop_question = bool (*)();
  // Returns when clients are served. `started_at` is when the process began, for the line that says how long it took.
  // errc::closed: `is_stop_wanted`, which is called again and again, returned true while this node waited for other
  // nodes.
  static result<std::unique_ptr<broker_process>> start(broker_config config, const build_info& build,
                                                       std::shared_ptr<broker::logger_control> loggers,
                                                       time_point started_at, stop_question is_stop_wanted = nullptr);
  ~broker_process();

  // Stops cleanly and waits for it. Failed writes are in the log. Exits the process if a console request is stuck.
  void stop();

 private:
  broker_process();
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace jackdaw::app
