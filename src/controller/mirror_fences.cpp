// Removes the ACLs with which a promotion in another cluster has blocked writes in this one.
#include <optional>

#include "jackdaw/link/switchover.hpp"
#include "jackdaw/link/sync_plan.hpp"
#include "link_parts.hpp"

namespace jackdaw::controller {
namespace {

link::topic_acls acls_besides_fences(const metadata::image& image) {
  std::vector<metadata::acl> others;
  for (const auto& [entry, present] : image.acls()) {
    if (entry != link::fence_of(entry.name) && entry != link::fence_marker_of(entry.name)) others.push_back(entry);
  }
  return link::topic_acls(std::move(others));
}

}  // namespace

void remove_fences(const metadata::image& image, const std::vector<std::string_view>& topics,
                   std::vector<metadata::record>& records) {
  std::optional<link::topic_acls> others;
  for (const auto topic : topics) {
    const auto fence = link::fence_of(topic);
    const auto marker = link::fence_marker_of(topic);
    if (image.acls().find(marker) == nullptr) continue;
    if (image.acls().find(fence) != nullptr) records.emplace_back(metadata::acl_changed{fence, false});
    if (!others) others = acls_besides_fences(image);
    // With allow.everyone.if.no.acl.found, removing the last ACL would open the topic to everyone.
    if (others->has_any(topic)) records.emplace_back(metadata::acl_changed{marker, false});
  }
}

}  // namespace jackdaw::controller
