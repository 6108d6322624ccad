// kafka-metadata-quorum
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "cluster/quorum.hpp"
#include "cluster/storage.hpp"
#include "cluster/storage_format.hpp"
#include "jackdaw/disk/posix_disk.hpp"
#include "node_flags.hpp"

namespace jackdaw::cli::kafka_metadata_quorum {
namespace {

using member = protocol::describe_quorum_response::replica_state;

const auto& log_of(const quorum_answer& quorum) { return quorum.body.topics.front().partitions.front(); }

// A leader that has just given up its vote goes on as an observer for a moment.
const member& leader_of(const quorum_answer& quorum) {
  const auto& p = log_of(quorum);
  for (const auto* all : {&p.current_voters, &p.observers}) {
    if (const auto at = std::ranges::find(*all, p.leader_id, &member::replica_id); at != all->end()) return *at;
  }
  throw failure{exit_status::failed, "the quorum has no leader; try again"};
}

std::string list_of(const quorum_answer& quorum, const std::vector<member>& members) {
  std::vector<std::string> all;
  for (const auto& m : members) {
    auto text = fmt::format(R"({{"id": {})", m.replica_id.value());
    if (!m.replica_directory_id.is_zero())
      text += fmt::format(R"(, "directoryId": "{}")", to_string(m.replica_directory_id));
    const auto endpoints = endpoints_of_voter(quorum, m.replica_id);
    if (!endpoints.empty()) text += fmt::format(R"(, "endpoints": ["{}"])", fmt::join(endpoints, R"(", ")"));
    all.push_back(text + '}');
  }
  return fmt::format("[{}]", fmt::join(all, ", "));
}

void print_status(const quorum_answer& quorum, const std::string& cluster_id) {
  const auto& p = log_of(quorum);
  const member& leader = leader_of(quorum);
  const member* last = &leader;
  for (const auto& v : p.current_voters) {
    if (v.log_end_offset < last->log_end_offset) last = &v;
  }
  const bool has_times = leader.last_caught_up_timestamp >= 0 && last->last_caught_up_timestamp >= 0;
  const auto line = [](std::string_view name, const auto& value) {
    context::print(fmt::format("{:<24}{}\n", name, value));
  };
  line("ClusterId:", cluster_id);
  line("LeaderId:", p.leader_id.value());
  line("LeaderEpoch:", p.leader_epoch.value());
  line("HighWatermark:", p.high_watermark.value());
  line("MaxFollowerLag:", leader.log_end_offset.value() - last->log_end_offset.value());
  line("MaxFollowerLagTimeMs:",
       last == &leader || has_times ? leader.last_caught_up_timestamp - last->last_caught_up_timestamp : -1);
  line("CurrentVoters:", list_of(quorum, p.current_voters));
  line("CurrentObservers:", list_of(quorum, p.observers));
}

void print_replication(const quorum_answer& quorum, bool is_for_people) {
  using row = std::array<std::string, 7>;
  const member& leader = leader_of(quorum);
  const std::int64_t now_ms = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
  const auto time = [&](std::int64_t ms) {
    return is_for_people && ms >= 0 ? fmt::format("{} ms ago", std::max<std::int64_t>(now_ms - ms, 0))
                                    : std::to_string(ms);
  };
  std::vector<row> rows{
      {"NodeId", "DirectoryId", "LogEndOffset", "Lag", "LastFetchTimestamp", "LastCaughtUpTimestamp", "Status"}};
  const auto add = [&](const member& m, const char* status) {
    rows.push_back({std::to_string(m.replica_id.value()), to_string(m.replica_directory_id),
                    std::to_string(m.log_end_offset.value()),
                    std::to_string(leader.log_end_offset.value() - m.log_end_offset.value()),
                    time(m.last_fetch_timestamp), time(m.last_caught_up_timestamp), status});
  };
  add(leader, "Leader");
  for (const auto& m : log_of(quorum).current_voters) {
    if (&m != &leader) add(m, "Follower");
  }
  for (const auto& m : log_of(quorum).observers) {
    if (&m != &leader) add(m, "Observer");
  }
  std::array<std::size_t, std::tuple_size_v<row>> widths{};
  for (const auto& r : rows) {
    for (std::size_t i = 0; i < r.size(); ++i) widths[i] = std::max(widths[i], r[i].size());
  }
  for (const auto& r : rows) {
    for (std::size_t i = 0; i < r.size(); ++i) context::print(fmt::format("{:<{}}\t", r[i], widths[i]));
    context::print("\n");
  }
}

void describe(context& ctx, const given_flags& given) {
  const bool is_for_people = given.has("--human-readable");
  if (is_for_people && given.has("--status")) throw misuse("--human-readable requires --replication");
  const auto quorum = ask_for_quorum(client_of_quorum(ctx, given));
  if (given.has("--replication")) return print_replication(quorum, is_for_people);
  print_status(quorum, list_nodes(ctx.client(), kind_asked(given)).cluster_id);
}

void add_controller(context& ctx, const given_flags& given) {
  const auto file = given.value("--command-config");
  const auto config = settings_of_node(file);
  const auto listeners = advertised_for_controllers(config);
  if (!config.is_controller || listeners.empty())
    throw usage(file +
                " is not a controller configuration: process.roles must include controller, and "
                "controller.listener.names must be set");
  disk::posix_disk disk;
  const auto meta = meta_properties_in(disk, config.metadata_log_dir);
  if (!meta)
    throw usage(config.metadata_log_dir + " has no meta.properties: run this command on the new controller's host");
  const bool is_dry = given.has("--dry-run");
  if (!is_dry) add_to_voters(client_of_quorum(ctx, given), config.node_id, meta->directory_id, listeners);
  std::vector<std::string> endpoints;
  for (const auto& l : listeners) endpoints.push_back(l.name + "://" + net::to_string({l.host, l.port}));
  context::print(fmt::format("{} controller {} with directory id {} and endpoints: {}\n",
                             is_dry ? "DRY RUN of adding" : "Added", config.node_id.value(),
                             to_string(meta->directory_id), fmt::join(endpoints, ", ")));
}

void remove_controller(context& ctx, const given_flags& given) {
  const auto id = node_id_of(given, "--controller-id");
  const auto directory = parse_directory_id(given.value("--controller-directory-id"));
  const bool is_dry = given.has("--dry-run");
  if (!is_dry) remove_from_voters(client_of_quorum(ctx, given), id, directory);
  context::print(fmt::format("{} KRaft controller {} with directory id {}\n",
                             is_dry ? "DRY RUN of removing" : "Removed", id.value(), to_string(directory)));
  if (!given.has("--unregister")) return;
  if (!is_dry) unregister_node(ctx.client(), node_kind::controller, id);
  context::print(
      fmt::format("{} KRaft controller {}\n", is_dry ? "DRY RUN of unregistering" : "Unregistered", id.value()));
}

}  // namespace

tool declare() {
  constexpr flag dry_run{"--dry-run", "", "Show the change without applying it"};
  return {.summary = "Describe the metadata quorum and add or remove voters",
          .syntax = flag_syntax::words,
          .flags = {bootstrap_server, bootstrap_controller, command_config},
          .actions = {{"describe",
                       "Show the leader, voters and observers",
                       "quorum describe",
                       describe,
                       "--bootstrap-server|--bootstrap-controller --status|--replication",
                       "",
                       {{"--status", "", "Show a summary"},
                        {"--replication", "", "Show each node's replication progress"},
                        {"--human-readable", "", "With --replication: show relative times"}}},
                      {"add-controller",
                       "Add a voter; pass its server.properties as --command-config",
                       "quorum add-voter",
                       add_controller,
                       servers_or_controllers,
                       "",
                       {dry_run}},
                      {"remove-controller",
                       "Remove a voter",
                       "quorum remove-voter",
                       remove_controller,
                       servers_or_controllers,
                       "",
                       {{"--controller-id -i", "ID", "Node ID (node.id)"},
                        {"--controller-directory-id -d", "ID", "ID of the node's metadata directory"},
                        {"--unregister", "", "Also unregister the controller"},
                        dry_run}}},
          .help_status = 0};
}

}  // namespace jackdaw::cli::kafka_metadata_quorum
