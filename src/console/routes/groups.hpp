// What the routes below /groups share.
#pragma once

#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/statistics.hpp"
#include "routes.hpp"

namespace jackdaw::console {

struct group_path {
  std::string group;
};
json_type describe(tag<group_path>);

// An estimate of the memory for one partition in the maps and rows of a handler.
inline std::size_t group_partition_bytes(std::string_view topic) { return 256 + 3 * topic.size(); }

template <class T>
json_field stuck_after_field() {
  return field("stuck_after_seconds", &T::stuck_after,
               "A partition is stuck if records have waited this long while its offset did not change, unless "
               "its consumer commits less often or is working through a backlog in other partitions")
      .range(1, 86400);
}
inline const std::int64_t default_stuck_after_seconds = admin::statistics_query{}.stuck_after.count();

// `groups` has exactly one entry. Throws 403 or 404.
admin::statistics read_group_statistics(api_call& call, const std::string& group, std::int64_t stuck_after);

void add_group_member_routes(route_table& routes);
void add_group_offset_routes(route_table& routes);
void add_group_reset_routes(route_table& routes);

}  // namespace jackdaw::console
