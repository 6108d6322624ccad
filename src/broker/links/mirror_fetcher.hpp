// Fetches from a link's source for the mirror partitions of a group of shards. link::fetch_state decides; this class
// runs one task for the owners, one for the source's metadata, one for checkpoints, one for skipped offsets, and one
// for each source broker.
#pragma once

#include <memory>
#include <set>

#include "controller_calls.hpp"
#include "jackdaw/link/fetch_state.hpp"
#include "source_client.hpp"
#include "source_offsets.hpp"

namespace jackdaw::broker {

class mirror_fetcher {
 public:
  mirror_fetcher(shard_context& shard, link_identity link, std::uint64_t& received_bytes)
      : shard_(shard), link_(std::move(link)), received_bytes_(received_bytes) {}

  // Replaces all connections. Without a client, nothing is fetched.
  void connect(std::unique_ptr<source_client> client);
  link::fetch_state& partitions() noexcept { return state_; }
  const link::fetch_state& partitions() const noexcept { return state_; }
  // After a change of partitions().
  void resume();

 private:
  task<> poll_owners();
  task<> follow_metadata();
  task<> fetch_from(broker_id broker);
  struct fetched {
    std::size_t record_bytes;
    bool is_throttled;
  };
  task<result<fetched>> fetch_once(broker_id broker, std::size_t max_bytes);
  std::int16_t prepare_fetch(broker_id broker, std::int16_t offered);
  task<> call_owners(std::vector<link::owner_call> calls, std::shared_ptr<buffer> frame);
  task<> call_owner(shard_id owner, std::vector<link::owner_call> calls, std::shared_ptr<buffer> frame);
  source_partition_list source_leaders(const std::vector<link::mirror_key>& keys);
  task<> check_ranges(link::fetch_effects* effects);
  task<> check_starts(broker_id broker, std::int16_t version, std::size_t max_bytes, link::fetch_effects* effects);
  struct prefetched {
    std::vector<link::start_check> fetches;
    std::optional<call_response<protocol::fetch_response>> response{};
    time_point received_at{};
  };
  task<> prefetch(broker_id broker, std::int16_t version, std::size_t max_bytes, prefetched* held);
  task<> write_prefetched(broker_id broker, std::int16_t version, const prefetched* held,
                          const link::source_metadata* current, link::fetch_effects* effects);
  task<> write_fetched(broker_id broker, std::int16_t version, std::shared_ptr<buffer> frame,
                       link::fetch_effects* effects);
  task<> list_throttled_ends(broker_id broker);
  task<> record_skips();
  task<> store_skips(std::vector<link::skipped_range> ranges);
  task<> check_gaps(broker_id broker, std::int16_t version, link::fetch_effects* effects);
  // These return why they failed. The reason is empty if the mirror has only moved.
  task<std::optional<std::string>> check_gap(broker_id broker, std::int16_t version, link::gap_check* gap,
                                             link::fetch_effects* effects);
  // `search` is link::missed_markers or link::record_recount.
  template <class Search>
  task<std::optional<std::string>> probe(broker_id broker, std::int16_t version, link::gap_check* gap, Search* search);
  task<> convert_legacy(call_response<protocol::fetch_response>* response);
  task<> check_tails(broker_id broker, std::int16_t version, link::fetch_effects* effects);
  task<> raise_epochs(std::map<uuid, leader_epoch> epochs);
  task<> store_checkpoints();
  task<> report_stops(std::map<uuid, link::mirror_stop> stops);
  void count_received(std::size_t bytes);
  std::size_t fair_fetch_bytes() const;
  void log_failure(const std::string& why);

  shard_context& shard_;
  link_identity link_;
  std::uint64_t& received_bytes_;
  link::fetch_state state_;
  std::unique_ptr<source_client> client_;
  std::set<broker_id> fetching_;
  std::set<uuid> stopping_;
  bool is_raising_epochs_ = false;
  time_point disk_throttled_until_{};
  wait_list owners_due_;
  time_point owners_wake_at_ = time_point::min();  // while the task waits
  wait_list metadata_due_;
  wait_list skips_due_;
  wait_list skips_recorded_;
  time_point quiet_until_{};  // of the log
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
