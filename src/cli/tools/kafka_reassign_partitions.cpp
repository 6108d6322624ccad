// kafka-reassign-partitions
#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "jackdaw/admin/brokers_up.hpp"
#include "jackdaw/admin/directory_moves.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/replication_throttle.hpp"
#include "json_file.hpp"
#include "kit/text_input.hpp"
#include "node_flags.hpp"
#include "replicas/reassign.hpp"

namespace jackdaw::cli::kafka_reassign_partitions {
namespace {

using plan = std::vector<partition_move>;
using directory_targets = std::map<replica_on_broker, std::string>;

std::string named(const topic_partition& p) { return fmt::format("{}-{}", p.first, p.second.value()); }
std::string named(const replica_on_broker& r) { return fmt::format("{}-{}", named(r.first), r.second.value()); }
std::string listed(const broker_ids& ids) { return fmt::format("{}", fmt::join(numbers(ids), ",")); }
const char* plural(std::size_t count) { return count == 1 ? "" : "s"; }
void say(const std::string& line) { context::print(line + '\n'); }

std::set<topic_partition> partitions_in(const plan& moves) {
  std::set<topic_partition> out;
  for (const auto& m : moves) out.insert({m.topic, m.id});
  return out;
}

directory_targets directories_in(const plan& moves) {
  directory_targets out;
  for (const auto& m : moves) {
    for (std::size_t i = 0; i < m.directories.size(); ++i) {
      if (m.directories[i] != "any") out[{{m.topic, m.id}, m.to[i]}] = m.directories[i];
    }
  }
  return out;
}

plan plan_given(const given_flags& given) {
  const auto file = given.value("--reassignment-json-file");
  auto moves = parse_moves(read_json_file(file), true, second_json_object::ignore);
  if (!moves) throw usage(file + ": " + moves.error().detail);
  std::ranges::sort(*moves, {}, [](const auto& m) { return std::tie(m.topic, m.id); });
  return std::move(*moves);
}

std::map<topic_partition, ongoing_move> moves_under_way(net::client& client) {
  std::map<topic_partition, ongoing_move> out;
  for (const auto& m : list_moves(client)) out.emplace(m.partition, m);
  return out;
}

// The plan that leads back to `from`.
void print_current(net::client& client, plan moves) {
  auto places = places_of_replicas(client, partitions_in(moves));
  for (auto& m : moves) {
    m.to = m.from;
    m.directories.clear();
    for (const broker_id id : m.to) {
      const auto& directory = places[{{m.topic, m.id}, id}].directory;
      m.directories.push_back(directory.empty() ? "any" : directory);
    }
  }
  say(format_moves(moves) + '\n');
}

void check_brokers(const net::client& client, const broker_ids& ids) {
  for (const broker_id id : ids) {
    if (client.metadata().broker(id) == nullptr) throw usage(fmt::format("Unknown broker id {}", id.value()));
  }
}

void generate(context& ctx, const given_flags& given) {
  const auto file = given.value("--topics-to-move-json-file");
  const auto topics = parse_topic_list(read_json_file(file));
  if (!topics) throw usage(file + ": " + topics.error().detail);
  broker_ids brokers;
  for (const auto id : broker_list_of(given)) {
    if (contains(brokers, broker_id{id})) throw misuse(fmt::format("--broker-list contains broker {} twice", id));
    brokers.emplace_back(id);
  }
  auto& client = ctx.client();
  // Unlike find_topics, this loads the brokers for an empty list too.
  need(client.refresh_metadata(*topics));
  for (const auto& topic : *topics) loaded_topic(client, topic);
  check_brokers(client, brokers);
  auto moves = spread_topics(client.metadata(), *topics, brokers, !given.has("--disable-rack-aware"));
  say("Current partition replica assignment");
  print_current(client, moves);
  for (auto& m : moves) m.directories.assign(m.to.size(), "any");
  say("Proposed partition reassignment configuration\n" + format_moves(moves));
}

void set_throttles(context& ctx, const plan& moves, std::int64_t between_brokers, std::int64_t between_directories) {
  if (between_brokers < 0 && between_directories < 0) return;
  say("Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is "
      "removed.");
  if (between_brokers >= 0) {
    throttle_beside_ongoing(ctx.client(), moves, static_cast<std::uint64_t>(between_brokers));
    say(fmt::format("The inter-broker throttle limit was set to {} B/s", between_brokers));
  }
  if (between_directories < 0) return;
  std::set<broker_id> brokers;
  for (const auto& [replica, directory] : directories_in(moves)) brokers.insert(replica.second);
  for (const broker_id id : brokers) limit_copying(ctx.client(), id, copying::between_directories, between_directories);
  say(fmt::format("The replica-alter-dir throttle limit was set to {} B/s", between_directories));
}

void clear_throttles(context& ctx, const given_flags& given, const plan& moves) {
  if (given.has("--preserve-throttles")) return;
  const auto up = brokers_up(ctx.client());
  std::set<std::string> topics;
  for (const auto& m : moves) topics.insert(m.topic);
  say(fmt::format("Clearing broker-level throttles on broker{} {}", plural(up.size()), listed({up.begin(), up.end()})));
  for (const broker_id id : up) limit_copying(ctx.client(), id, copying::both, std::nullopt);
  say(fmt::format("Clearing topic-level throttles on topic{} {}", plural(topics.size()), fmt::join(topics, ",")));
  remove_throttle(ctx.client(), {{}, {topics.begin(), topics.end()}});
}

// Starts moves, or takes them back. Returns the partitions' names.
std::string alter(net::client& client, const plan& moves, bool may_change_factor, std::string_view heading) {
  const auto refusals = ask_for_moves(client, moves, may_change_factor);
  if (!refusals.empty()) {
    say(std::string(heading));
    for (const auto& r : refusals) say(named(r.partition) + ": " + reason_of(r.why));
    throw tool_exit(1);
  }
  std::vector<std::string> names;
  for (const auto& p : partitions_in(moves)) names.push_back(named(p));
  return fmt::format("{}", fmt::join(names, ","));
}

std::chrono::milliseconds patience_given(const given_flags& given) {
  constexpr std::int64_t default_ms = 10'000;
  return std::chrono::milliseconds(
      given.number("--timeout", 0, std::numeric_limits<std::int32_t>::max()).value_or(default_ms));
}

// A broker takes a directory for a replica only once it has heard of the replica.
void move_between_directories(net::client& client, directory_targets left, std::chrono::milliseconds patience) {
  const auto until = net::client::clock::now() + patience;
  for (;; std::this_thread::sleep_for(retry_pause)) {
    std::erase_if(left, [&](const auto& target) {
      const auto& [replica, directory] = target;
      if (!start_directory_move(client, replica, directory)) return false;
      say(fmt::format("Successfully started moving log directory to: {} for replica {} with broker {} ", directory,
                      named(replica.first), replica.second.value()));
      return true;
    });
    if (left.empty()) return;
    if (net::client::clock::now() >= until) break;
  }
  std::vector<std::string> names;
  for (const auto& [replica, directory] : left) names.push_back(named(replica));
  say(fmt::format("Timed out before log directory move{} could be started for: {}", plural(names.size()),
                  fmt::join(names, ",")));
  throw tool_exit(1);
}

void execute(context& ctx, const given_flags& given) {
  const auto between_brokers = given.number("--throttle").value_or(-1);
  const auto between_directories = given.number("--replica-alter-log-dirs-throttle").value_or(-1);
  const auto patience = patience_given(given);
  auto moves = plan_given(given);
  if (moves.empty()) throw usage("Partition reassignment list cannot be empty");
  auto& client = ctx.client();
  if (!given.has("--additional") && !list_moves(client).empty()) {
    say("Cannot execute because there is an existing partition assignment. Use --additional to run this plan "
        "concurrently or to change the throttle.");
    throw tool_exit(1);
  }
  need(client.refresh_metadata(std::nullopt));
  for (auto& m : moves) {
    check_brokers(client, m.to);
    if (client.metadata().topic(m.topic) == nullptr)
      throw failure{exit_status::not_found, "Topic " + m.topic + " not found."};
    const auto* now = client.metadata().partition(m.topic, m.id);
    if (now == nullptr)
      throw failure{exit_status::not_found, "Unable to find partition: " + named(topic_partition{m.topic, m.id})};
    m.from = now->replicas;
  }
  say("Current partition replica assignment\n");
  print_current(client, moves);
  say("Save this to use as the --reassignment-json-file option during rollback");
  // The way back must be with the user before anything moves.
  if (std::fflush(stdout) != 0) throw output_lost();
  set_throttles(ctx, moves, between_brokers, between_directories);
  const auto names =
      alter(client, moves, !given.has("--disallow-replication-factor-change"), "Error reassigning partition(s):");
  say(fmt::format("Successfully started partition reassignment{} for {}", plural(moves.size()), names));
  move_between_directories(client, directories_in(moves), patience);
}

std::string state_of(const partition_move& m, const net::partition_metadata* now, bool is_under_way) {
  const auto name = named(topic_partition{m.topic, m.id});
  if (is_under_way) return "Reassignment of partition " + name + " is still in progress.";
  if (now != nullptr && now->replicas == m.to) return "Reassignment of partition " + name + " is completed.";
  return fmt::format("There is no active reassignment of partition {}, but replica set is {} rather than {}.", name,
                     now == nullptr ? "" : listed(now->replicas), listed(m.to));
}

std::string state_of(const replica_on_broker& replica, const replica_place& now, const std::string& target) {
  const auto partition = named(replica.first);
  const auto broker = replica.second.value();
  if (now.directory.empty())
    return fmt::format("Partition {} cannot be found in any live log directory on broker {}.", partition, broker);
  if (now.future_directory == target) return "Reassignment of replica " + named(replica) + " is still in progress.";
  if (!now.future_directory.empty())
    return fmt::format("Partition {} on broker {} is being moved to log dir {} instead of {}.", partition, broker,
                       now.future_directory, target);
  if (now.directory == target) return "Reassignment of replica " + named(replica) + " completed successfully.";
  return fmt::format("Partition {} on broker {} is not being moved from log dir {} to {}.", partition, broker,
                     now.directory, target);
}

std::map<replica_on_broker, replica_place> places_for(net::client& client, const plan& moves) {
  if (directories_in(moves).empty()) return {};
  return places_of_replicas(client, partitions_in(moves), true);
}

void verify(context& ctx, const given_flags& given) {
  const auto moves = plan_given(given);
  auto& client = ctx.client();
  const auto under_way = moves_under_way(client);
  need(client.refresh_metadata(std::nullopt));
  say("Status of partition reassignment:");
  for (const auto& m : moves)
    say(state_of(m, client.metadata().partition(m.topic, m.id), under_way.contains({m.topic, m.id})));
  auto places = places_for(client, moves);
  // The moves of other plans need the brokers' throttles, too.
  bool is_done = under_way.empty();
  std::vector<std::string> lines;
  for (const auto& [replica, target] : directories_in(moves)) {
    const auto& now = places[replica];
    lines.push_back(state_of(replica, now, target));
    is_done = is_done && !now.directory.empty() && now.future_directory.empty();
  }
  say(fmt::format("{}", fmt::join(lines, "\n")));
  if (is_done) clear_throttles(ctx, given, moves);
}

void cancel(context& ctx, const given_flags& given) {
  const auto patience = patience_given(given);
  const auto moves = plan_given(given);
  auto& client = ctx.client();
  const auto under_way = moves_under_way(client);
  plan back;
  for (const auto& m : moves) {
    if (under_way.contains({m.topic, m.id})) back.push_back({m.topic, m.id, {}, {}});
  }
  if (back.empty()) {
    say("None of the specified partition reassignments are active.");
  } else {
    const auto names =
        alter(client, back, true, fmt::format("Error cancelling partition reassignment{} for:", plural(back.size())));
    say(fmt::format("Successfully cancelled partition reassignment{} for: {}", plural(back.size()), names));
  }
  need(client.refresh_metadata(std::vector<std::string>{}));
  auto places = places_for(client, moves);
  directory_targets stay;
  for (const auto& [replica, target] : directories_in(moves)) {
    if (const auto& now = places[replica]; !now.directory.empty() && !now.future_directory.empty())
      stay[replica] = now.directory;
  }
  // Kafka's tool doesn't end this line.
  if (stay.empty()) context::print("None of the specified partition moves are active.");
  move_between_directories(client, stay, patience);
  clear_throttles(ctx, given, moves);
}

void list(context& ctx, const given_flags& given) {
  const auto all = list_moves(client_of_quorum(ctx, given));
  say(all.empty() ? "No partition reassignments found." : "Current partition reassignments:");
  const auto part = [](const char* name, const broker_ids& ids) {
    return ids.empty() ? "" : fmt::format(" {}: {}.", name, listed(ids));
  };
  for (const auto& m : all)
    say(named(m.partition) + ':' + part("replicas", m.replicas) + part("adding", m.adding) +
        part("removing", m.removing));
}

int report(const failure& why) {
  say("Error: " + why.text);
  return 1;
}

}  // namespace

tool declare() {
  return {
      .summary = "Reassign replicas between brokers and log directories",
      .flags = {bootstrap_server,
                bootstrap_controller,
                command_config,
                {"--reassignment-json-file", "FILE", "Reassignment plan, as printed by --generate"},
                {"--topics-to-move-json-file", "FILE",
                 R"(Topics to reassign: {"version":1,"topics":[{"topic":"orders"}]})"},
                {"--broker-list", "IDS", "Target brokers: 1,2,3"},
                {"--disable-rack-aware", "", "Ignore racks when planning"},
                {"--additional", "", "Run alongside reassignments in progress, or change their throttle"},
                {"--throttle", "BYTES", "Replication throttle in bytes per second per broker"},
                {"--replica-alter-log-dirs-throttle", "BYTES",
                 "Throttle for moves between log directories, in bytes per second per broker"},
                {"--disallow-replication-factor-change", "", "Reject a plan that changes the replication factor"},
                {"--timeout", "MS", "Timeout for starting log directory moves (default: 10000)"},
                {"--preserve-throttles", "", "With --verify and --cancel: keep throttles"}},
      .actions =
          {{"--generate", "Show a reassignment plan without applying it", "reassign plan", generate,
            "--bootstrap-server --topics-to-move-json-file --broker-list",
            "--bootstrap-controller --reassignment-json-file --additional --throttle --replica-alter-log-dirs-throttle "
            "--disallow-replication-factor-change --timeout --preserve-throttles"},
           {"--execute", "Start a reassignment", "reassign run", execute, "--bootstrap-server --reassignment-json-file",
            "--bootstrap-controller --topics-to-move-json-file --broker-list --disable-rack-aware "
            "--preserve-throttles"},
           {"--verify", "Check whether a reassignment is complete, and if so remove throttles", "reassign status",
            verify, "--bootstrap-server --reassignment-json-file",
            "--bootstrap-controller --topics-to-move-json-file --broker-list --disable-rack-aware --additional "
            "--throttle --replica-alter-log-dirs-throttle --disallow-replication-factor-change --timeout"},
           {"--cancel", "Cancel a reassignment", "reassign cancel", cancel,
            "--bootstrap-server --reassignment-json-file",
            "--bootstrap-controller --topics-to-move-json-file --broker-list --disable-rack-aware --additional "
            "--throttle --replica-alter-log-dirs-throttle --disallow-replication-factor-change"},
           {"--list", "Show reassignments in progress", "reassign status", list, servers_or_controllers,
            "--reassignment-json-file --topics-to-move-json-file --broker-list --disable-rack-aware --additional "
            "--throttle --replica-alter-log-dirs-throttle --disallow-replication-factor-change --timeout "
            "--preserve-throttles"}},
      .report = report};
}

}  // namespace jackdaw::cli::kafka_reassign_partitions
