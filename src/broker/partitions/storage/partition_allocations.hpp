// The first appends to unallocated partitions (metadata::partition_state::is_unallocated). They wait until the
// controller has recorded that the partition may have records, because until then it treats an empty disk as in sync.
//
//   first append --AlterPartition--> allocated in the image --> the log is created, the appends continue in order
#pragma once

#include <map>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/base/say_once.hpp"
#include "opening_queue.hpp"
#include "partitions/replication/partition_roles.hpp"

namespace jackdaw::broker {

class partition_allocations {
 public:
  // Receives the waiting callbacks, in order, once the partition is allocated, deleted or led by another broker.
  using resume_function = unique_function<void(const partition_key&, opened_function)>;

  partition_allocations(shard_context& shard, partition_roles& roles, resume_function resume);

  bool is_empty() const noexcept { return waiting_.empty(); }
  bool contains(const partition_key& key) const { return waiting_.contains(key); }
  // Requests the allocation of a partition that this broker leads. After a timeout, `then` gets a retriable error.
  void wait(const partition_key& key, opened_function then);
  void image_changed();
  // The controller rejected a request for this partition.
  void rejected(const partition_key& key);
  void close();

 private:
  struct allocation {
    std::vector<opened_function> appends;
    std::int32_t requested_epoch = -1;  // the partition epoch in the last request
    timer_queue::handle timeout{};
  };

  bool request(const partition_key& key, allocation& a);
  std::vector<opened_function> take(const partition_key& key);
  void timed_out(const partition_key& key);

  shard_context& shard_;
  partition_roles& roles_;
  resume_function resume_;
  std::map<partition_key, allocation> waiting_;
  bool has_timed_out_ = false;  // since the last metadata change
  say_once timeouts_logged_;
};

}  // namespace jackdaw::broker
