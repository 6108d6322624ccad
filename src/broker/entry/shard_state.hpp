// What the request handlers of one shard share; shard_parts.cpp puts it together. Private to the broker module;
// shard.hpp is its outside.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "client_release.hpp"
#include "clients/activity.hpp"
#include "clients/client_quotas.hpp"
#include "clients/connection.hpp"
#include "clients/derived_secrets.hpp"
#include "clients/fetch_session.hpp"
#include "clients/telemetry/client_telemetry.hpp"
#include "clients/usage_table.hpp"
#include "context/feature_list.hpp"
#include "context/shard_context.hpp"
#include "context/waits.hpp"
#include "denials.hpp"
#include "held_requests.hpp"
#include "internal_writer.hpp"
#include "isr_changes.hpp"
#include "jackdaw/broker/shard.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "legacy_denies.hpp"
#include "partitions/partition_events.hpp"
#include "partitions/partition_store.hpp"
#include "partitions/storage/log_scrub.hpp"
#include "partitions/storage/recovery_progress.hpp"
#include "refused_logins.hpp"
#include "replica_reports.hpp"
#include "shard_feature.hpp"

namespace jackdaw::broker {

class active_coordinator;
class checkpoint_source;
class cluster_member;
class directory_watch;
class disk_monitor;
class end_gaps;
class fetch_operation;
class forwarding;
class metadata_publisher;
class request_observer;
class transaction_markers;
class unreplicated_writes;
struct group_state_sessions;
struct node_statistics;
struct remote_group_cache;

class shard_state final : public shard_context, private partition_events {
 public:
  // Finds an api by its key; null: this broker doesn't answer it.
  using find_api_function = const api_entry* (*)(std::int16_t key) noexcept;

  shard_state(shard_options given, environment& environment);
  ~shard_state() override;

  shard_id telemetry_owner_of(const uuid& client_instance) const noexcept {
    return owner_of(client_instance, partition_id{0});
  }
  // The caller at the other end of a connection, once it is known. `proof` is how it proved its name; empty if it
  // didn't.
  caller_ptr caller_on(const connection_info& c, authenticated_identity identity, std::string proof) const;
  // Fails if the caller must be rejected (legacy_denies.hpp).
  result<caller_ptr> caller_of(const outside_caller& requester);
  // Null once the connection is closed.
  connection* find_connection(connection_id id) noexcept;

  bool has_authorizer() const override;
  void send_to_this_node(const asker* sender, outgoing_call out) override;
  void send_to_broker(broker_id id, outgoing_call out) override;
  // The coordinator of groups: on shard 0, while this node leads the quorum. Null else.
  active_coordinator* groups() const noexcept;

  // Asks to be woken for the next timer, if that changed.
  void update_wake();
  // The wake-up that was asked for has come.
  void forget_wake() noexcept { requested_wake_ = time_point::max(); }
  // Whether the broker is unfenced, or was fenced less than a session timeout ago. Metadata lists it for that long,
  // because librdkafka can hang if its coordinator is omitted.
  bool is_named(const metadata::broker_registered& b) const;
  // Applies the changes that this shard has not yet read from the metadata feed.
  void catch_up();

  const find_api_function find_api;
  const std::vector<api_entry>& apis;  // in ascending order of keys
  std::unordered_map<connection_id, connection> connections;
  std::unique_ptr<request_observer> observer;  // null unless a feature installs one
  broker::denials denials;
  broker::legacy_denies legacy_denies{*this};
  broker::refused_logins refused_logins;
  broker::client_release client_release{*this, connections};
  derived_secrets secrets;
  partition_store partitions;
  fetch_session_cache sessions;
  isr_changes isr;
  replica_reports reports;
  client_quotas quotas;
  broker::activity activity;
  shard_usage usage;
  client_telemetry telemetry;  // of the client instances that telemetry_owner_of() gives to this shard
  std::unordered_map<std::uint64_t, std::unique_ptr<fetch_operation>> fetches;  // parked or being read, by id
  std::vector<std::uint64_t> woken_fetches;  // they resume when the batch of events ends
  std::uint64_t last_fetch_id = 0;
  std::vector<unique_function<void(std::optional<producer_id>)>> producer_id_waiters;  // they found the pool empty
  internal_writer no_writer;
  std::optional<internal_topics> internal{internal_topics{no_writer}};  // never empty; a feature may replace it
  std::unique_ptr<unreplicated_writes> unreplicated;
  feature_list<shard_feature> features;
  std::vector<fetch_listener*> fetch_listeners;  // parts of `features`
  checkpoint_source* checkpoints = nullptr;      // the same; null without tiered storage in the program
  wait_list next_image;                          // woken at the end of apply()
  held_requests held;                            // until this node is ready for the first time
  bool are_tls_configs_current = false;          // see node::when_metadata_is_current
  // Topics that clients named before they existed, and the tasks that wait for the controller's answer.
  std::map<std::string, wait_list> topics_in_creation;
  std::map<std::string, std::string> refused_topics;  // of streams applications; why the controller didn't create them
  // Requests that other nodes answer, and those that wait for an active controller.
  std::unique_ptr<broker::forwarding> forwarding;
  bool closed_cleanly = true;                     // while stopping: every log so far could be closed
  recovery_progress recovery;                     // on shard 0
  std::unique_ptr<directory_watch> directories;   // on shard 0
  std::unique_ptr<disk_monitor> disks;            // on shard 0
  std::set<std::int32_t> cleaner_turns;           // on shard 0: those of log.cleaner.threads that are under way
  std::map<std::size_t, scrub_status> scrubs;     // on shard 0, by data directory
  std::unique_ptr<transaction_markers> markers;   // on shard 0
  std::unique_ptr<metadata_publisher> publisher;  // on shard 0
  // Created on first use.
  std::shared_ptr<end_gaps> gaps;
  std::shared_ptr<node_statistics> statistics;           // on shard 0
  std::shared_ptr<remote_group_cache> group_cache;       // on shard 0
  std::shared_ptr<group_state_sessions> group_sessions;  // on shard 0
  // On shard 0: the raft node and the controller's decisions. Null elsewhere.
  std::unique_ptr<cluster_member> metadata;

 private:
  // What the partitions here tell others (partition_news.cpp).
  void cursors_found(fetch_key reader, cursor_news& news) override;
  void post_to_fetchers(shard_id to, unique_function<void(replica_fetchers&)> message) override;
  void checkpoints_moved(std::vector<checkpoint_row> rows) override;
  task<> wait_for_log_starts() override;
  void checkpoints_forgotten(std::size_t directory, const log::topic_partition& name, const uuid& topic) override;
  void topics_left(std::vector<uuid> topics) override;
  void recovery_begins(std::size_t logs) override;
  void log_recovered(std::uint64_t bytes_checked) override;
  void replica_in(const partition_key& key, const uuid& where) override { reports.report(key, where); }
  void disk_erred(std::size_t directory) override;
  void completeness_changed(const uuid& topic, bool is_incomplete) override;
  void acks_summarized(std::vector<replica::ack_summary> summaries) override;
  void closed_uncleanly() override { closed_cleanly = false; }

  // Takes over a newer image and hosts, drops or changes the partitions that the delta names.
  void apply(const std::shared_ptr<const metadata::delta>& change);
  void note_lost_brokers(const metadata::delta& change);
  void note_settings(const metadata::delta& change);
  void note_subscriptions(const metadata::delta& change);

  time_point requested_wake_ = time_point::max();
  // has_authorizer() of these registrations.
  mutable metadata::image::broker_map checked_brokers_;
  mutable bool has_authorizer_ = false;
  std::map<broker_id, time_point> lost_since_;  // when this shard saw a broker fenced
  bool is_catching_up_ = false;
  bool has_subscriptions_ = false;
  bool has_settings_ = false;  // `dynamic` is of the image, not of the file
};

}  // namespace jackdaw::broker
