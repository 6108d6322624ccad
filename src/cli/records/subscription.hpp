// Which of the cluster's topics a patient reader wants, as they come and go.
#pragma once

#include <memory>

#include "topic_reader.hpp"

namespace re2 {
class RE2;
}

namespace jackdaw::cli {

class subscription {
 public:
  // Both arguments outlive this object. A pattern that is none is a failure.
  subscription(context& ctx, const reading_options& options);

  // Asks the cluster if that is due. A topic or login that is refused is a failure; a silent cluster is none.
  void refresh();
  void refresh_soon() noexcept { next_refresh_ = {}; }
  // The cluster has answered once.
  bool is_known() const noexcept { return is_known_; }
  // The wanted partitions that exist.
  const net::assigned_partitions& partitions() const noexcept { return partitions_; }
  // To tell a group: named topics also while they are missing.
  std::vector<std::string> topics() const;

 private:
  bool is_wanted(const net::topic_metadata& topic) const;
  void wait_for(const std::string& what);

  context& ctx_;
  const reading_options& options_;
  std::shared_ptr<const re2::RE2> pattern_;
  net::assigned_partitions partitions_;
  net::client::clock::time_point next_refresh_{};
  bool is_known_ = false;
  std::string awaited_;
};

// Whether waiting may mend what a request to the cluster has failed with.
bool may_pass(const failure& why) noexcept;

}  // namespace jackdaw::cli
