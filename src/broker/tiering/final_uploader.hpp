// Uploads and removes the logs that this broker keeps of deleted topics (context/deleted_logs.hpp). Runs on shard 0.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "store_jobs.hpp"

namespace jackdaw::broker {

class final_uploader {
 public:
  explicit final_uploader(shard_context& shard) : shard_(shard) {}

  void apply(const metadata::delta& change);
  void stop();

 private:
  struct kept_log;
  using kept_log_ptr = std::shared_ptr<kept_log>;

  task<> run();
  task<> find_logs(std::size_t directory);
  void check_logs();
  bool is_abandoned(const kept_log& kept) const;
  task<> upload_due_logs();
  task<> attempt(kept_log_ptr kept);
  task<result<void>> upload(kept_log* kept);
  task<> remove(kept_log_ptr kept);

  shard_context& shard_;
  std::map<std::string, kept_log_ptr> logs_;  // by path
  std::vector<kept_log_ptr> due_;             // the next one is last
  std::size_t running_ = 0;
  bool has_started_ = false;
  bool is_store_failing_ = false;
  std::atomic<bool> is_stopped_ = false;
  time_point started_at_;
  time_point find_at_ = time_point::min();
  duration find_interval_{};
  wait_list changed_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
