#include "streams_draft.hpp"

#include <utility>

namespace jackdaw::coordinator {

const metadata::streams_member* streams_draft::find_instance(std::string_view instance_id) const {
  for (const auto* m : members()) {
    if (m->instance_id && *m->instance_id == instance_id) return m;
  }
  return nullptr;
}

bool streams_draft::moves_endpoints() const {
  for (const auto& [id, m] : edits()) {
    const auto* before = stored().find(id);
    const bool had_one = before != nullptr && before->endpoint;
    const bool has_one = m && m->endpoint;
    if (had_one != has_one) return true;
    if (has_one && (*before->endpoint != *m->endpoint || before->assigned != m->assigned)) return true;
  }
  return false;
}

std::optional<metadata::record> streams_draft::record_for(const std::string& group) const {
  metadata::streams_group_change c{difference()};
  if (topology.get() != stored_topology_) c.topology = topology;
  if (c.members.gone.empty() && c.members.members.empty() && !c.topology && head == stored().head())
    return std::nullopt;
  return changed_record(group, std::move(c));
}

}  // namespace jackdaw::coordinator
