// UpdateClusterLink: changes to a link, its mirror topics, and the ACLs and quotas that it copies. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/image.hpp"
#include "jackdaw/protocol/messages/update_cluster_link.hpp"

namespace jackdaw::controller {

inline constexpr std::size_t cluster_links_max = 100;
// For the ACLs, and for the quotas, in a link's record. Revocations can use twice as much.
inline constexpr std::size_t mirrored_access_entries_max = 100'000;
inline constexpr std::size_t mirrored_access_bytes_max = 10 << 20;

struct link_context {
  const metadata::image& image;
  const broker_config& config;
  random_source& random;
};

struct updated_link {
  verdict outcome;
  // If `outcome` is ok, one for each mirror update. A successful one has a message if source configs were ignored.
  std::vector<verdict> mirrors{};
};

decision<updated_link> update_cluster_link(const link_context& context,
                                           const protocol::update_cluster_link_request& request);

}  // namespace jackdaw::controller
