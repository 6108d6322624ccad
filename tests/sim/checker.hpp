// One rule that a cluster must keep, judged by the history alone.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "facts.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "link_facts.hpp"
#include "retry_facts.hpp"

namespace jackdaw::sim {

class checker {
 public:
  virtual ~checker() = default;
  virtual std::string_view rule() const = 0;

  virtual void on(const log_compacted&) {}
  virtual void on(const records_sent&) {}
  virtual void on(const records_acknowledged&) {}
  virtual void on(const sequence_released&) {}
  virtual void on(const sequence_kept&) {}
  virtual void on(const records_deleted&) {}
  virtual void on(const records_gone&) {}
  virtual void on(const log_deleted&) {}
  virtual void on(const records_timed&) {}
  virtual void on(const offset_by_time&) {}
  virtual void on(const log_ends_told&) {}
  virtual void on(const record_read&) {}
  virtual void on(const marker_read&) {}
  virtual void on(const records_in_transaction&) {}
  virtual void on(const offset_in_transaction&) {}
  virtual void on(const transaction_ended&) {}
  virtual void on(const metadata_lost&) {}
  virtual void on(const committed_record_read&) {}
  virtual void on(const committed_reader_done&) {}
  virtual void on(const transactional_offset_fetched&) {}
  virtual void on(const watermark_seen&) {}
  virtual void on(const reader_thrown_back&) {}
  virtual void on(const commit_sent&) {}
  virtual void on(const commit_acknowledged&) {}
  virtual void on(const commit_failed&) {}
  virtual void on(const commit_fetched&) {}
  virtual void on(const generation_begun&) {}
  virtual void on(const member_committed&) {}
  virtual void on(const member_offset_fetched&) {}
  virtual void on(const share_assigned&) {}
  virtual void on(const partitions_owned&) {}
  virtual void on(const shared_record_given&) {}
  virtual void on(const shared_record_accepted&) {}
  virtual void on(const shared_record_returned&) {}
  virtual void on(const share_session_seen&) {}
  virtual void on(const shared_records_done&) {}
  virtual void on(const partition_led&) {}
  virtual void on(const fenced_let_in&) {}
  virtual void on(const log_removed&) {}
  virtual void on(const quorum_led&) {}
  virtual void on(const batch_kept&) {}
  virtual void on(const log_read&) {}
  virtual void on(const replica_transactions&) {}
  virtual void on(const record_kept&) {}
  virtual void on(const topic_changed&) {}
  virtual void on(const topic_found&) {}
  virtual void on(const error_told&) {}
  virtual void on(const sequence_rejected&) {}
  virtual void on(const right_overstepped&) {}
  virtual void on(const setting_ignored&) {}
  virtual void on(const producer_id_given&) {}
  virtual void on(const schema_registered&) {}
  virtual void on(const schema_deleted&) {}
  virtual void on(const schema_shown&) {}
  virtual void on(const schema_looked_for&) {}
  virtual void on(const local_commit&) {}
  virtual void on(const mirrored_offset_fetched&) {}
  virtual void on(const mirror_compared&) {}
  virtual void on(const reader_may_lag&) {}
  virtual void on(const log_start_advanced&) {}
  virtual void on(const skips_compared&) {}
  virtual void on(const work_unfinished&) {}
  // After the last fact.
  virtual void at_end() {}

  using violation_function = unique_function<void(std::string_view rule, const std::string& what)>;
  void tell(violation_function* to) noexcept { told_ = to; }

 protected:
  void violated(const std::string& what) { (*told_)(rule(), what); }

 private:
  violation_function* told_ = nullptr;
};

using checker_list = std::vector<std::unique_ptr<checker>>;

// One of each (checkers_*.cpp); `violated` outlives them.
checker_list all_checkers(checker::violation_function& violated);

// Parts of it.
void add_record_checkers(checker_list& to);
void add_compaction_checkers(checker_list& to);
void add_offset_checkers(checker_list& to);
void add_reader_checkers(checker_list& to);
void add_group_checkers(checker_list& to);
void add_share_checkers(checker_list& to);
void add_transaction_checkers(checker_list& to);
void add_schema_checkers(checker_list& to);
void add_cluster_checkers(checker_list& to);
void add_error_checkers(checker_list& to);
void add_link_checkers(checker_list& to);

}  // namespace jackdaw::sim
