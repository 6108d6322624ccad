#include "first_voters.hpp"

#include <algorithm>

#include "jackdaw/base/initial_controllers.hpp"

namespace jackdaw::broker {
namespace {

raft::voter_set in_order(raft::voter_set set) {
  std::sort(set.voters.begin(), set.voters.end(), [](const auto& a, const auto& b) { return a.id < b.id; });
  return set;
}

}  // namespace

result<raft::voter_set> first_voters(const shard_context& control_shard) {
  raft::voter_set set;
  const std::string path = control_shard.storage().metadata_directory() + std::string(initial_controllers_file);
  const auto bytes = log::read_whole(control_shard.disk(), path, 1 << 20);
  if (!bytes && bytes.error().code != errc::not_found) return bytes.error();
  if (bytes) {
    auto formatted = decode_initial_controllers(as_text(*bytes));
    if (!formatted) return fail(errc::corrupt, path + " is corrupt: " + formatted.error().detail);
    for (auto& c : *formatted) set.voters.push_back({c.id, c.directory, std::move(c.at.host), c.at.port});
    return in_order(std::move(set));
  }
  const auto& config = control_shard.config();
  if (begins_alone(config)) {
    const auto& here = control_shard.server().quorum_endpoint;
    set.voters.push_back({config.node_id, control_shard.storage().metadata_directory_id(), here.host, here.port});
    return set;
  }
  // Voters that the settings name don't know each other's directories, and all must begin with equal sets.
  for (const auto& v : config.controller_quorum_voters) set.voters.push_back({v.id, uuid{}, v.host, v.port});
  return in_order(std::move(set));
}

}  // namespace jackdaw::broker
