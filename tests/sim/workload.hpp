// What clients do. Each kind is one file, workload_*.cpp, named in the list in workloads.cpp.
#pragma once

#include <memory>
#include <span>
#include <string>

#include "scenario.hpp"

namespace jackdaw::sim {

class world;

//   start ... finish ... is_finished
class workload {
 public:
  virtual ~workload() = default;
  // The cluster serves and the scenario's topics are there.
  virtual void start() = 0;
  // Faults have stopped: brings what is under way to an end, and does everything once more, to show that it works.
  virtual void finish() = 0;
  virtual bool is_finished() const = 0;
  // None of its transactions is open, nor will one begin.
  virtual bool are_transactions_over() const { return true; }
  // It changes records or offsets, so it must finish before a mirror is promoted.
  virtual bool is_writer() const { return false; }
  // A consumer closes, wherever it is, and counts as finished.
  virtual void close() {}
  // What it waits for, if it isn't finished; for people.
  virtual std::string what_is_left() const = 0;
};

struct workload_kind : line_kind {
  std::unique_ptr<workload> (*make)(world& w, const scenario_line& line);
};

// Each client keeps one request timeout for the whole run.
inline duration draw_request_timeout(const option_values& options, random_source random) {
  return options.wait("request_timeout", random);
}

// Null: none of that name.
const workload_kind* find_workload(std::string_view name);

extern const workload_kind produce_workload;
extern const workload_kind kafkajs_workload;
extern const workload_kind consume_workload;
extern const workload_kind commit_workload;
extern const workload_kind transact_workload;
extern const workload_kind admin_workload;
extern const workload_kind admin_order_workload;
extern const workload_kind group_workload;
extern const workload_kind share_workload;
extern const workload_kind consumers_workload;
extern const workload_kind streams_workload;
extern const workload_kind reassign_workload;
extern const workload_kind elect_workload;
extern const workload_kind configure_workload;
extern const workload_kind roll_workload;
extern const workload_kind voters_workload;
extern const workload_kind move_workload;
extern const workload_kind limits_workload;
extern const workload_kind recreate_workload;
extern const workload_kind rights_workload;
extern const workload_kind schemas_workload;
extern const workload_kind delete_records_workload;
extern const workload_kind mirrored_offsets_workload;
extern const workload_kind destroy_workload;
extern const workload_kind move_root_workload;

}  // namespace jackdaw::sim
