// The node's audit log. Only the writer's thread uses the disk, so a full, failing or hung disk cannot delay a request.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "jackdaw/audit/record_queue.hpp"
#include "jackdaw/audit/sink.hpp"
#include "jackdaw/base/config_broker.hpp"

namespace jackdaw::app {

class audit_writer final : public audit::sink {
 public:
  // Returns null if the audit log is disabled.
  static std::shared_ptr<audit_writer> create(const broker_config& config);
  explicit audit_writer(const broker_config& config);
  ~audit_writer() override;

  // Call this after the data directories are locked.
  void start(const std::string& metadata_directory, const std::string& cluster_id);
  // Writes the remaining records and a stop record. Returns false if the disk does not respond within a few seconds.
  // The destructor would then block.
  bool stop();

  void submit(audit::record entry) override;
  duration aggregation_interval() const noexcept override { return interval_; }
  audit::sink_statistics statistics() const noexcept override;
  std::vector<audit::series_extent> extents() const override;

 private:
  struct output;

  void run(const std::string& cluster_id, timestamp_ms started_at);
  output output_of(audit::series which, const std::string& cluster_id, std::uint64_t max_bytes) const;
  void write_series(output& out, bool must_sync);
  void publish_extent(const output& out);
  void publish(output& out, const result<void>& outcome);

  broker_id node_;
  std::string directory_;
  std::uint64_t max_bytes_;
  duration interval_;
  std::thread thread_;

  mutable std::mutex mutex_;  // guards the members below, and is never held during I/O
  std::condition_variable changed_;
  audit::record_queue queue_;
  std::vector<audit::series_extent> extents_;  // by series; updated at each sync
  std::uint64_t written_ = 0;
  std::uint64_t write_errors_ = 0;
  bool is_stopping_ = false;
  bool is_finished_ = false;  // the thread has finished, or stop() no longer waits for it
};

}  // namespace jackdaw::app
