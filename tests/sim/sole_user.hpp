// The only one who uses a topic, by its id: writes, reads, deletes records, looks up and commits offsets, one thing
// after the other. What it was told is what must be there, and the history gets all of it.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client.hpp"
#include "facts.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/protocol/error_codes.hpp"
#include "jackdaw/protocol/messages/fetch.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"
#include "numbered_records.hpp"
#include "scenario.hpp"
#include "world.hpp"

namespace jackdaw::sim {

class sole_user {
 public:
  using topic_row = protocol::metadata_response::metadata_response_topic;

  // Options: records, bytes, keys.
  sole_user(world& w, const option_values& options, std::uint64_t seed, std::string name);

  const std::string& name() const noexcept { return name_; }
  // For people: what it tries to do.
  const std::string& doing() const noexcept { return doing_; }
  std::size_t partition_count() const noexcept { return partitions_.size(); }

  void get_producer_id(timeline::task then);
  // From now on the topic of that name is this one.
  void adopt(const topic_row& t);
  // It is about to be deleted.
  void give_up();
  // Records that are older may be gone from now on. The leaders' time for it may come a little earlier than this.
  void expire(duration older_than);

  // Each ends only when it is done; `then` runs then.
  void write(std::size_t partition, timeline::task then);
  void read(std::size_t partition, timeline::task then);
  void delete_records(std::size_t partition, timeline::task then);
  // These may come to nothing.
  void look_up_time(std::size_t partition, timeline::task then);
  void look_at_ends(std::size_t partition, timeline::task then);
  void commit_offset(std::size_t partition, timeline::task then);
  void fetch_offset(std::size_t partition, timeline::task then);
  // Nobody waits for these.
  void reassign(std::size_t partition);
  void change_directory(std::size_t partition);
  void set_tiering(bool is_enabled);

  broker_id anybody() { return world_.any_broker(random_); }
  template <class Response, class Request>
  void ask(broker_id to, std::int16_t version, const Request& asked, unique_function<void(const Response*)> answered) {
    client_.call<Response>(to, version, asked, std::chrono::seconds(2), std::move(answered));
  }
  void after_a_while(timeline::task t) {
    world_.time().after(std::chrono::microseconds(1'000 + random_.below(50'000)), std::move(t));
  }
  void tell(const std::string& what, protocol::error_code code);

 private:
  using step = void (sole_user::*)();
  struct own_partition {
    broker_id leader;
    std::int32_t next_sequence = 0;
    offset begin{0};  // what lies before was to be deleted
    offset end{0};    // of what was acknowledged
    offset committed{0};
    std::deque<std::pair<offset, std::int64_t>> batches{};  // with their times, as far as they may not be gone
  };

  void begin(const char* what, std::size_t partition, timeline::task then);
  void done() { std::exchange(then_, nullptr)(); }
  own_partition& now() { return partitions_[at_]; }
  partition_id number() const { return partition_id{static_cast<std::int32_t>(at_)}; }
  log_number log() const { return first_log_ + static_cast<log_number>(at_); }
  std::uint64_t keys() const { return static_cast<std::uint64_t>(options_.count("keys")); }
  // Once it is known who leads now.
  void again(step next);
  void learn(const topic_row& t);
  template <class Response, class Request>
  void ask_leader(std::int16_t version, const Request& asked, unique_function<void(const Response*)> answered);

  void send_records();
  void written(offset base);
  void note_deletion(offset before);
  void send_deletion();
  void note_dropped_records();
  leader_epoch epoch_at(broker_id leader);
  using found_function = unique_function<void(offset found, leader_epoch epoch)>;
  void ask_offset(std::int64_t time, bool only_committed, found_function found);
  void begin_reading();
  void fetch();
  void take(const protocol::fetch_response::partition_data& row);

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  std::string name_;
  std::string doing_ = "begin with";
  std::uint64_t next_record_;
  std::uint32_t group_;
  producer_id producer_;
  producer_epoch epoch_;

  // Today's topic of that name.
  uuid id_;
  log_number first_log_ = 0;
  std::vector<own_partition> partitions_;
  std::optional<duration> may_be_gone_after_{};   // what a record's time allows
  std::map<std::size_t, offset> late_deletions_;  // of earlier ones, by partition

  // What is under way.
  std::size_t at_ = 0;
  timeline::task then_;
  numbered_batch sent_;
  timestamp_ms time_;
  std::vector<std::byte> batch_;
  offset delete_before_;
  log_read read_;
  offset next_;
  protocol::record_reader records_;
};

}  // namespace jackdaw::sim
