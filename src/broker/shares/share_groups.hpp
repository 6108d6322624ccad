// Share groups on one shard (KIP-932): the sessions and fetches of members that are connected here, and the progress of
// groups in the partitions that are led here, which is kept by the coordinator.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "dead_letters.hpp"
#include "entry/shard_state.hpp"
#include "share_partitions.hpp"
#include "share_session.hpp"

namespace jackdaw::broker {

class share_fetch;

class share_groups final : public shard_feature, private fetch_listener, private share_outside {
 public:
  static const feature_definition definition;

  explicit share_groups(shard_state& shard);
  ~share_groups() override;

  void apply(const metadata::delta& change) override { partitions.apply(change); }
  // The session reads from a partition of `owner`, so end_session must notify that shard.
  void note_owner(std::uint64_t number, shard_id owner) { owners_[number].insert(owner); }
  void end_session(std::uint64_t number);

  share_partitions partitions;
  share_session_cache sessions;
  std::unordered_map<std::uint64_t, std::unique_ptr<share_fetch>> fetches;  // by the numbers of fetches of all kinds

 private:
  void data_arrived(std::uint64_t fetch_id) override;
  // Releases the records that the connection's sessions had acquired.
  void connection_closed(connection_id connection) override;
  void end_of_batch() override { partitions.end_of_batch(); }

  void read_progress(const share_key& key, leader_epoch epoch, unique_function<void(progress)> done) override;
  void write_progress(const std::string& group, std::vector<metadata::share_partition_change> changes,
                      unique_function<void(std::vector<protocol::error_code>)> done) override;
  void records_available(fetch_key waiting) override;
  void write_dead_letters(const share_key& key, const dead_records& dead, const share_config& config,
                          unique_function<void()> done) override {
    shard_.tasks.spawn(then_call(send_dead_letters(shard_, key, dead, config), std::move(done)));
  }

  shard_state& shard_;
  std::unordered_map<std::uint64_t, std::set<shard_id>> owners_;  // by session number
};

inline share_groups& shares_of(const shard_state& shard) { return shard.features.get<share_groups>(); }

void handle_share_group_heartbeat(request_ptr r);
void handle_share_group_describe(request_ptr r);
void handle_share_fetch(request_ptr r);
void handle_share_acknowledge(request_ptr r);
void handle_read_share_group_state(request_ptr r);
void handle_write_share_group_state(request_ptr r);
void handle_describe_share_group_offsets(request_ptr r);
void handle_alter_share_group_offsets(request_ptr r);
void handle_delete_share_group_offsets(request_ptr r);

// Whether the cluster has share groups (share.version), and their dead-letter queues.
bool has_share_groups(const metadata::image& image) noexcept;
bool has_dead_letter_queues(const metadata::image& image) noexcept;

}  // namespace jackdaw::broker
