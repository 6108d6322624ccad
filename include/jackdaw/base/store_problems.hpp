// The tiered storage problems that a broker reports (docs/development/formats/activity.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace jackdaw {

struct store_problems {
  bool is_remote_store_unverified = false;
  std::int32_t failing_uploads = 0;    // partitions
  std::string upload_error;            // of one of them
  std::int32_t bad_objects = 0;        // corrupt or missing in the store
  std::string bad_object;              // describes one of them
  std::string root_of_other_cluster;   // this cluster's root, if another cluster owns it
  std::string stale_checkpoint_cause;  // empty unless the newest complete checkpoint is too old
  std::string undecided_root;          // an earlier root of this cluster ID that is neither taken over nor read-only
  std::string root_dispute;            // the key of a dispute that stops deletions in this cluster's root
  bool is_in_restart_grace = false;    // deletions are postponed after a restart of all brokers
};

// The topics of which a leader's uploads fail or are overdue.
class delayed_uploads {
 public:
  static constexpr std::size_t topics_max = 100;

  void add(std::string_view topic) {
    if (topics_.size() < topics_max) topics_.emplace(topic);
  }
  // A full list is truncated, so it stands for all topics.
  bool may_include(std::string_view topic) const { return topics_.size() == topics_max || topics_.contains(topic); }
  const std::set<std::string, std::less<>>& topics() const noexcept { return topics_; }

 private:
  std::set<std::string, std::less<>> topics_;
};

// Between store_problems and the protocol message, in either direction.
template <class From, class To>
void copy_store_problems(const From& from, To& to) {
  to.is_remote_store_unverified = from.is_remote_store_unverified;
  to.failing_uploads = from.failing_uploads;
  to.upload_error = from.upload_error;
  to.bad_objects = from.bad_objects;
  to.bad_object = from.bad_object;
  to.root_of_other_cluster = from.root_of_other_cluster;
  to.stale_checkpoint_cause = from.stale_checkpoint_cause;
  to.undecided_root = from.undecided_root;
  to.root_dispute = from.root_dispute;
  to.is_in_restart_grace = from.is_in_restart_grace;
}

}  // namespace jackdaw
