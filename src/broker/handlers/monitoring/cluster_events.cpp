#include "cluster_events.hpp"

#include <algorithm>

#include "entry/shard_calls.hpp"
#include "member/cluster_member.hpp"

namespace jackdaw::broker {
namespace {

events::authorizer event_authorizer(const request& r) {
  return [&r](events::permission needs, events::resource_kind kind, std::string_view name) {
    const auto operation = needs == events::permission::describe           ? acl_operation::describe
                           : needs == events::permission::describe_configs ? acl_operation::describe_configs
                                                                           : acl_operation::alter;
    if (kind == events::resource_kind::topic) return is_allowed(r, operation, resource_type::topic, name);
    if (kind == events::resource_kind::group) return is_allowed(r, operation, resource_type::group, name);
    return is_allowed(r, operation, resource_type::cluster, metadata::cluster_resource);
  };
}

}  // namespace

task<events::event_list> find_events(const request* r, events::query wanted) {
  const auto matching = co_await on_shard(r->home(), control_shard_id, [&](shard_state& there) {
    return there.metadata->recorder().recent().find(wanted);
  });
  const auto is_authorized = event_authorizer(*r);
  events::event_list found;
  for (const auto& e : matching) {
    if (std::ssize(found) >= wanted.limit) break;
    if (auto visible = events::visible_part(*e, is_authorized)) found.push_back(std::move(*visible));
  }
  std::reverse(found.begin(), found.end());
  co_return found;
}

}  // namespace jackdaw::broker
