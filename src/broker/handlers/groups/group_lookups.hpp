// Many groups that are named in one request, looked up a few milliseconds at a time.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "coordinator/active_coordinator.hpp"

namespace jackdaw::broker {

// `look(found, name)` for each name, then `done(found)`; NOT_COORDINATOR for the whole request if this node stops
// coordinating meanwhile. Names may be views into the request, which `done` keeps.
template <class Found, class Name, class Look, class Done>
void look_up_each(active_coordinator& host, Found found, std::vector<Name> names, Look look, Done done) {
  struct lookup {
    Found found;
    std::vector<Name> names;
    Look look;
    Done done;
  };
  auto all = std::make_shared<lookup>(lookup{std::move(found), std::move(names), std::move(look), std::move(done)});
  host.in_turns(
      [all, next = std::size_t{0}]() mutable {
        if (next == all->names.size()) return false;
        all->look(all->found, all->names[next++]);
        return true;
      },
      [all](bool is_complete) {
        if (!is_complete) {
          all->found = {};
          all->found.error = protocol::error_code::not_coordinator;
        }
        all->done(std::move(all->found));
      });
}

// A row with the error for each name, if the look-up failed as a whole.
template <class Response, class Names>
void add_failed_groups(Response& message, const Names& names, protocol::error_code why) {
  if (why == protocol::error_code::none) return;
  for (const auto name : names) {
    auto& row = message.groups.emplace_back();
    row.group_id = name;
    row.error_code = why;
  }
}

}  // namespace jackdaw::broker
