// The draft of a streams group, which has a topology besides its members.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/coordinator/streams/stored_streams_group.hpp"
#include "runtime/group_draft.hpp"

namespace jackdaw::coordinator {

class streams_draft : public group_draft<metadata::streams_group_head, metadata::streams_member> {
 public:
  explicit streams_draft(const stored_streams_group& from)
      : group_draft(&from), topology(from.topology()), stored_topology_(from.topology().get()) {}

  std::shared_ptr<const metadata::streams_topology> topology;  // may be null

  const metadata::streams_member* find_instance(std::string_view instance_id) const;
  // Whether the endpoints, or the partitions that can be queried at them, have changed.
  bool moves_endpoints() const;
  // Nothing if all is as it was.
  std::optional<metadata::record> record_for(const std::string& group) const;

 private:
  const metadata::streams_topology* stored_topology_;
};

}  // namespace jackdaw::coordinator
