// What answers about groups of every kind have in common.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "entry/request.hpp"

namespace jackdaw::broker {

// The client's address as Kafka shows it to administrators: "/127.0.0.1".
inline std::string client_host_of(const request& r) {
  const auto* c = r.client();
  if (c == nullptr) return {};
  const std::string_view address = c->info.peer_address;
  return '/' + std::string(address.substr(0, address.rfind(':')));
}

// A copy of a request's text, which outlives the request.
inline std::optional<std::string> text_of(const std::optional<std::string_view>& text) {
  return text ? std::optional<std::string>(*text) : std::nullopt;
}

// A name that is repeated is answered once, so that repeated names can't make the answer grow. `name_of(row)` is a
// member of the row, or a function.
template <class Row, class Name>
void keep_first_of_each(std::vector<Row>& asked, Name name_of) {
  std::set<std::string_view> named;
  std::erase_if(asked, [&](const Row& row) { return !named.insert(std::invoke(name_of, row)).second; });
}
inline void keep_first_of_each(std::vector<std::string_view>& names) {
  keep_first_of_each(names, [](std::string_view name) { return name; });
}

// A client that may describe a group, but not all of its topics, isn't shown the group's members.
template <class Row>
void hide_members(const request& r, Row& row, const std::set<std::string_view>& topics) {
  for (const auto name : topics) {
    if (authorize(r, acl_operation::describe, resource_type::topic, name)) continue;
    row.members.clear();
    row.error_code = protocol::error_code::topic_authorization_failed;
    row.error_message = "Not authorized to describe some of the group's topics.";
    return;
  }
}

}  // namespace jackdaw::broker
