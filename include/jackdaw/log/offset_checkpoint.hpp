// A checkpoint file of offsets (recovery points, log starts, high watermarks): Kafka's version 0, which has topics by
// name. A deleted topic's name may be used again, so a second file, `<name>-topics`, has the ids of the topics in the
// rows.
#pragma once

#include <compare>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/log/disk.hpp"

namespace jackdaw::log {

struct topic_partition {
  std::string topic;
  partition_id partition;
  auto operator<=>(const topic_partition&) const = default;
};

// An offset of a checkpoint, and the id of its topic.
struct checkpointed {
  offset value{0};
  uuid topic{};  // zero: unknown, since an earlier release or Apache Kafka wrote the file

  bool speaks_of(const uuid& id) const noexcept { return topic.is_zero() || topic == id; }
  // The offset for the partition of this topic; 0 if the row is about an earlier topic of the same name.
  offset of(const uuid& id) const noexcept { return speaks_of(id) ? value : offset{0}; }
  bool operator==(const checkpointed&) const = default;
};

// set() and remove() cost the same however many partitions there are: for a write a worker gets the table, and the
// changes made meanwhile are merged when it comes back. Owned by one thread.
class offset_checkpoint {
 public:
  using table = std::map<topic_partition, checkpointed>;
  using topic_ids = std::map<std::string, uuid>;
  // An offset that was set, or without one the removal of the row; it must be of this topic, unless that is zero.
  struct change {
    std::optional<offset> value;
    uuid topic;
  };
  // Runs on any thread, between prepare_write() and write_done().
  class write_job {
   public:
    result<void> run(disk& d);

   private:
    friend class offset_checkpoint;
    std::string path_;
    std::unique_ptr<table> table_;
    std::vector<std::pair<topic_partition, change>> changes_;
    topic_ids newest_;
    std::optional<topic_ids> topics_;  // as in the second file; nothing: there is no such file
    bool written_ = false;
  };

  // A missing file is an empty table; a damaged one errc::corrupt. After an unclean end rows about which the second
  // file says nothing are left out: a crash came between the two files, and the row may be about a deleted topic.
  static result<offset_checkpoint> load(disk& d, std::string path, bool was_clean);

  // The content of a checkpoint file with these rows.
  static std::string file_content(const table& rows);

  // The next write drops rows that an earlier topic of that name left.
  void set(const topic_partition& tp, const uuid& topic, offset value);
  // A later topic's row of the same name stays.
  void remove(const topic_partition& tp, const uuid& topic = {});
  // While a write is under way, only offsets that were set since it began are found.
  std::optional<checkpointed> find(const topic_partition& tp) const;
  bool is_dirty() const noexcept { return !changes_.empty(); }
  // Consecutive writes that did not succeed.
  std::size_t failures() const noexcept { return failures_; }
  bool is_being_written() const noexcept { return job_ != nullptr; }
  // The rows of the file, without later changes. Not to be called while a write is under way.
  const table& written() const;
  // Null if there is nothing to write, or a write is in flight. The job is valid until write_done().
  write_job* prepare_write();
  // Unless the job succeeded, the changes stay dirty.
  void write_done();
  // Writes on this thread. No worker may be running: a write that was in flight when the workers stopped is completed.
  result<void> write_now(disk& d);

 private:
  std::string path_;
  std::unique_ptr<table> table_;  // null while a write has it
  std::unique_ptr<write_job> job_;
  std::size_t failures_ = 0;
  std::optional<topic_ids> topics_;
  std::map<topic_partition, change> changes_;
  topic_ids newest_;  // topic ids of the names in changes_ for which offsets were set
};

}  // namespace jackdaw::log
