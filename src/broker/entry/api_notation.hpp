// The notation for tables of api_entry rows. Define a table inside this namespace, where operations and resource types
// need no qualification.
#pragma once

#include <cstdint>
#include <utility>

#include "api_entry.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker::api_notation {

using protocol::api_key;

// A handler that is a task runs up to its first wait inside the dispatch, so requests are
// decoded and handed on in the order received.
template <task<> (*handle)(request_ptr)>
void spawned(request_ptr r) {
  auto& shard = r->home();
  shard.tasks.spawn(handle(std::move(r)));
}

using enum acl_operation;
using resource_type::cluster;
using resource_type::group;
using resource_type::topic;
using resource_type::transactional_id;

constexpr access or_on_cluster(acl_operation what, access a) {
  a.or_on_cluster = what;
  return a;
}
constexpr access if_absent(acl_operation what, access a) {
  a.if_absent = what;
  return a;
}

constexpr api_entry row(api_key key, std::int16_t first, std::int16_t last, void (*handle)(request_ptr),
                        access_list needs) {
  return {key, first, last, handle, first, needs};
}

constexpr api_entry node_row(api_key key, std::int16_t first, std::int16_t last, void (*handle)(request_ptr)) {
  return {key, first, last, handle, first, {{cluster_action, cluster}}, audience::nodes};
}

// Apis that the active controller answers. One is repeatable if it only reads, or if a second execution does no harm.
constexpr api_entry by_controller(api_entry e) {
  e.by = answerer::controller;
  return e;
}
constexpr api_entry by_coordinator(api_entry e) {
  e.by = answerer::coordinator;
  return e;
}
constexpr api_entry only_for(audience callers, api_entry e) {
  e.callers = callers;
  return e;
}
constexpr api_entry repeatable(api_entry e) {
  e.is_repeatable = true;
  return e;
}
constexpr api_entry idempotent(api_entry e) {
  e.is_idempotent = true;
  return e;
}
constexpr api_entry on_both(api_entry e) {
  e.is_for_controllers = true;
  return e;
}
constexpr api_entry unless(bool (*stays_here)(const request&), api_entry e) {
  e.stays_here = stays_here;
  return e;
}

constexpr api_entry in_parts(void (*answer_own_part)(request&, bytes_view), api_entry e) {
  e.answer_own_part = answer_own_part;
  return e;
}

constexpr api_entry with_addition(access needed, api_entry e) {
  e.addition = needed;
  return e;
}

}  // namespace jackdaw::broker::api_notation
