#include "cluster_seeder.hpp"

#include <fmt/format.h>

#include <chrono>
#include <optional>

#include "jackdaw/base/say_once.hpp"
#include "jackdaw/restore/seed.hpp"
#include "jackdaw/tier/objects.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration seed_poll_interval = std::chrono::milliseconds(20);
constexpr duration seed_retry_interval = std::chrono::seconds(5);

// The root is chosen here and not by the CLI, so that two clusters started from one seed never share it.
result<restore::seed> download_seed(const server_info& server, const std::string& root) {
  auto seed = restore::load_seed(*server.remote_store, server.cluster_id);
  if (!seed) return seed;
  if (seed->has_acls() && !server.config.is_authorization_enforced) {
    return fail(errc::invalid_argument,
                "the original cluster has ACLs, but authorizer.class.name is not set. Use the original security "
                "settings on all nodes");
  }
  if (auto put = tier::store_marker(*server.remote_store, root); !put) return put.error();
  seed->entries.back().emplace_back(metadata::remote_root_added{root});
  return seed;
}

task<result<restore::seed>> fetch_seed(shard_context& control_shard) {
  const auto server = control_shard.options.server;
  if (!server->remote_store) {
    co_return fail(errc::invalid_argument,
                   "jackdaw.remote.storage.url is not set. If the cluster ID starts with restored_, controllers also "
                   "need it for the first start");
  }
  const auto root = tier::make_root(server->cluster_id, control_shard.random.next());
  co_return co_await on_worker(control_shard, work_class::remote_control, [&] { return download_seed(*server, root); });
}

result<void> propose_seed_entry(quorum& q, const restore::seed& seed, const metadata::image& committed) {
  const auto entry = seed.next_entry(committed);
  if (!entry) return entry.error();
  const auto proposed = q.propose(raft::make_payload(metadata::encode(*entry)));
  return proposed ? result<void>() : result<void>(proposed.error());
}

}  // namespace

bool needs_seed(const shard_context& control_shard, const metadata::image& committed) {
  const auto& server = control_shard.server();
  // A name that an operator chose, such as restored_test, keeps working in a cluster without a store.
  return committed.cluster_id().empty() && restore::is_restored_cluster_id(server.cluster_id) &&
         (server.remote_store || parse_uuid(server.cluster_id));
}

// Errors are retried instead of stopping the node: empty controllers must stay up for a quorum recovery.
task<> seed_cluster(shard_context& control_shard, quorum* q, const cluster_state* state,
                    std::vector<metadata::record> first_users) {
  std::optional<restore::seed> seed;
  say_once errors(say_once_limits{.again_after = std::chrono::minutes(1)});
  while (needs_seed(control_shard, *state->committed())) {
    // One entry at a time, so that the committed state shows which one is next.
    const bool is_idle = q->takes_proposals() && q->raft()->last_index() == state->committed()->position().index;
    result<void> outcome;
    if (is_idle && seed) {
      outcome = propose_seed_entry(*q, *seed, *state->committed());
    } else if (is_idle) {
      auto fetched = co_await fetch_seed(control_shard);
      if (fetched) {
        auto& last = seed.emplace(std::move(*fetched)).entries.back();
        last.insert(last.end(), first_users.begin(), first_users.end());
      } else {
        outcome = fetched.error();
      }
    }
    if (!outcome && errors.should_say(outcome.error().detail, control_shard.now.steady))
      control_shard.log(log_level::error, "Cluster restore failed; retrying: " + outcome.error().detail);
    const auto delay = outcome ? seed_poll_interval : seed_retry_interval;
    co_await pause(control_shard, delay);
  }
  if (!seed) co_return;
  const auto& image = *state->committed();
  control_shard.log(log_level::info, fmt::format("Cluster metadata restored (topics={} partitions={})",
                                                 image.topic_count(), image.partition_count()));
}

}  // namespace jackdaw::broker
