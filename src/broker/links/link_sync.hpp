// The link coordinator's work for one link. One task runs the periodic rounds and the operators' commands in turn, so
// that an older round cannot overwrite the offsets that a promotion has copied.
#pragma once

#include <deque>
#include <memory>
#include <optional>

#include "jackdaw/link/health.hpp"
#include "link_progress.hpp"
#include "promoted_topics.hpp"
#include "switchover.hpp"

namespace jackdaw::broker {

class link_sync {
 public:
  // `source` is null if the link's settings are invalid. A paused link only compares its promoted topics.
  link_sync(shard_context& shard, link_identity link, std::unique_ptr<source_client> source,
            std::optional<time_point>& synced_at, link::comparison& compared);
  link_sync(const link_sync&) = delete;
  link_sync& operator=(const link_sync&) = delete;
  ~link_sync();

  // For sync, promote and failback. The task may outlive this object.
  task<link_result> submit(link_command command);
  link_sync_status status() const;
  void on_promotion();
  // Since the last round without an error, or since the start.
  duration time_without_sync() const { return shard_.now.steady - synced_at_.value_or(started_at_); }

 private:
  struct job {
    link_command command;
    std::optional<link_result> result{};
    wait_list finished{};
  };

  static task<link_result> result_of(shard_context& shard, std::shared_ptr<job> waited);
  task<> run();
  task<link_result> execute(const link_command* command);
  task<link_result> sync_round(const link_command* command);
  task<link_result> promote(const link_command* command);
  task<> schema_round();
  task<> follow_schemas();
  task<> watch_health();
  task<> watch_promoted_topics();
  link::completeness_report report() const;
  std::string error() const;

  shard_context& shard_;
  link_identity link_;
  std::unique_ptr<source_client> source_;
  std::optional<link_session> session_;
  bool is_active_ = false;
  sync_parts parts_;
  promoted_topics promoted_;
  bool has_new_promotion_ = false;
  wait_list promotions_;
  link::health_monitor health_;
  std::deque<std::shared_ptr<job>> jobs_;  // the first one may be running
  wait_list submitted_;
  std::string round_error_;
  std::string schema_error_;
  time_point started_at_ = shard_.now.steady;
  std::optional<time_point>& synced_at_;
  link::comparison& compared_;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
