// jackdaw quorum describe|add-voter|remove-voter
#include "quorum.hpp"

#include <fmt/format.h>

#include "kit/verbs.hpp"

namespace jackdaw::cli {

namespace {

constexpr const char* directory_help = "ID of the node's metadata directory (default: the ID that the quorum reports)";

struct quorum_describe_options {};

struct voter_options {
  std::int32_t id = 0;
  std::string directory;
  std::string endpoint;
  std::string listener = "CONTROLLER";
};

void describe_quorum(context& ctx, const quorum_describe_options&) {
  const auto quorum = read_quorum(ctx.client());
  table rows({{"id"}, {"role"}, {"end"}, {"lag"}, {"caught_up_ms_ago"}, {"directory_id"}, {"endpoints"}});
  for (const auto& m : quorum.members) {
    rows.add({std::int64_t{m.id.value()}, m.role, m.log_end.value(), m.lag,
              m.caught_up_ms_ago ? cell(*m.caught_up_ms_ago) : cell(),
              m.directory ? cell(to_string(*m.directory)) : cell(), fmt::format("{}", fmt::join(m.endpoints, ","))});
  }
  if (!ctx.is_json()) {
    context::print("epoch " + std::to_string(quorum.epoch.value()) + ", high watermark " +
                   std::to_string(quorum.high_watermark.value()) + "\n\n");
  }
  ctx.print(rows);
}

// The id that was given, or the one by which the node follows the metadata log now.
uuid directory_of(const voter_options& o, net::client& client) {
  if (!o.directory.empty()) return parse_directory_id(o.directory);
  for (const auto& m : read_quorum(client).members) {
    if (m.id == broker_id{o.id} && m.directory) return *m.directory;
  }
  throw failure{exit_status::not_found,
                "node " + std::to_string(o.id) + " is neither a voter nor an observer; see: jackdaw quorum describe"};
}

void add_voter(context& ctx, const voter_options& o) {
  const auto at = net::parse_endpoints(o.endpoint);
  if (!at || at->size() != 1)
    throw usage("invalid --endpoint: expected the HOST:PORT of the node's controller listener");
  auto& client = ctx.client();
  add_to_voters(client, broker_id{o.id}, directory_of(o, client), {{o.listener, at->front().host, at->front().port}});
  ctx.note("node " + std::to_string(o.id) + " added as a voter");
}

void remove_voter(context& ctx, const voter_options& o) {
  auto& client = ctx.client();
  remove_from_voters(client, broker_id{o.id}, directory_of(o, client));
  ctx.note("node " + std::to_string(o.id) + " removed as a voter");
}

}  // namespace

void add_quorum(command app, context& ctx) {
  const command noun = add_noun(app, "quorum", "Manage the metadata quorum");
  add_verb<quorum_describe_options>(
      noun, ctx, "describe", "Show the quorum's leader, voters, observers and replication lag",
      [](command, quorum_describe_options&) {}, describe_quorum);
  add_verb<voter_options>(
      noun, ctx, "add-voter", "Promote an observer to a voter",
      [](command verb, voter_options& o) {
        verb.add_option("id", o.id, "Node ID (node.id)").required().non_negative();
        verb.add_option("--directory-id", o.directory, directory_help);
        verb.add_option("--endpoint", o.endpoint, "HOST:PORT of the node's controller listener").required();
        verb.add_option("--listener", o.listener, "Name of the controller listener").show_default();
      },
      add_voter);
  add_verb<voter_options>(
      noun, ctx, "remove-voter", "Remove a voter; the node becomes an observer",
      [](command verb, voter_options& o) {
        verb.add_option("id", o.id, "Node ID (node.id)").required().non_negative();
        verb.add_option("--directory-id", o.directory, directory_help);
      },
      remove_voter);
  add_quorum_recover(noun, ctx);
}

}  // namespace jackdaw::cli
