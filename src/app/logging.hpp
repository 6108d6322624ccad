// The log: one line for each event, on standard output.
#pragma once

#include <memory>
#include <string>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/broker/environment.hpp"
#include "jackdaw/broker/logger_control.hpp"

namespace jackdaw::app {

// Lines are written by a thread of their own: a reader of standard output that is slow or stuck delays no other thread,
// but loses the oldest of the lines that wait. `level` is that of jackdaw.log.level; `format` is text or json. Returns
// the handle by which administrators change the levels of components, and of `root`, which is the level of all others.
// What is logged by spdlog's default logger belongs to the component `server`.
std::shared_ptr<broker::logger_control> start_logging(const std::string& level, const std::string& format,
                                                      broker_id node);
// Writes the lines that still wait; called at the end of the process.
void end_logging();
// For net::server_options::out.
void log_for_shard(broker::log_level level, broker::log_component component, const std::string& sentence);
void log_event(const events::event& e);
bool is_logged(broker::log_level level, broker::log_component component);

}  // namespace jackdaw::app
