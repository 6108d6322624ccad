// Which members of a share group read which partitions: every member has some, every partition has a member, evenly.
// Records are shared one by one, so several members may have a partition.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "jackdaw/coordinator/share/stored_share_group.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::coordinator {

// By member id; topics that aren't there are left out.
using share_assignment = std::map<std::string, std::vector<metadata::topic_partitions>, std::less<>>;
// `members` are in the order of ids.
share_assignment assign_shares(const metadata::image& image, const std::vector<const metadata::share_member*>& members);
share_assignment assign_shares(const metadata::image& image, const stored_share_group& group);

}  // namespace jackdaw::coordinator
