// Records what was resent to each destination, as the offsets of an ordinary consumer group.
#pragma once

#include "jackdaw/admin/groups.hpp"
#include "resend_lease.hpp"
#include "resend_plan.hpp"
#include "resent_offsets.hpp"

namespace jackdaw::admin {

inline constexpr std::string_view include_resent_advice = "pass --include-resent or set skip_resent to false";

// With `skips_resent`, removes what an earlier resend wrote from the ranges, and throws if that is unknown. Returns a
// notice about any overlap.
std::optional<std::string> exclude_resent_offsets(net::client& client, const resend_request& request,
                                                  std::vector<resend_range>& ranges);
// Call it when `state.batch` is written. A failure is thrown with `skips_resent`, and is otherwise returned as a
// notice. Without `skips_resent`, it commits nothing while another resend holds the lease.
std::optional<std::string> commit_resent_offsets(net::client& client, const resend_request& request,
                                                 const resend_state& state);
// For a single dead-letter record that was written to its original topic. Returns a failure as a notice.
std::optional<std::string> commit_resent_record(net::client& node_client, const record_address& source);

// What other resends wrote. It reads each group's progress of a partition once, at the first use.
class resend_history {
 public:
  resend_history(net::client& client, const resend_request& request);

  bool is_in_own_group(resend_position record);
  // A record reaches its original topic with or without an explicit destination, and each way has its own group.
  bool is_in_other_group(resend_position record, const std::string& original_topic);
  // Call it before skipping a record because of is_in_other_group. Returns the problem if the topic has never had a
  // record, is deleted or is not authorized.
  const std::optional<std::string>& check_original_topic(const std::string& topic);
  // The other groups that the caller is not authorized to read.
  const std::set<std::string>& denied_groups() const noexcept { return denied_groups_; }

 private:
  bool is_in(const std::string& group, resend_position record);

  const resend_request& request_;
  coordinators directory_;
  std::map<std::pair<std::string, partition_id>, resent_offsets> progress_;
  std::set<std::string> denied_groups_;
  std::map<std::string, std::optional<std::string>> checked_topics_;
};

// The lease of the source topic, for all destinations.
class resend_lease_store {
 public:
  resend_lease_store(net::client& client, const resend_request& request);

  std::optional<resend_lease> fetch();
  // Keeps the progress of the last fetch, so it must follow that immediately.
  void commit(const resend_lease& lease);
  // Also waits until a competing commit has arrived.
  void acquire(const resend_lease& lease);
  // These do nothing unless `holder` has the lease.
  void complete_step(producer_id holder, std::int64_t expires_ms);
  void cancel_step(producer_id holder, resend_position step_start);
  void release(producer_id holder);

 private:
  const resend_request& request_;
  coordinators directory_;
  resent_offsets progress_;
};

}  // namespace jackdaw::admin
