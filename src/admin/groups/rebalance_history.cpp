#include "jackdaw/admin/rebalance_history.hpp"

#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/protocol/messages/describe_groups.hpp"

namespace jackdaw::admin {

using protocol::error_code;

rebalance_history read_rebalances(coordinators& directory, const std::string& name) {
  constexpr std::uint32_t history_tag = 10000;
  const auto make = [&](std::int16_t version) {
    protocol::describe_groups_request request;
    request.groups.emplace_back(name);
    if (version >= protocol::describe_groups_request::flexible_from) request.unknown_tags.add({history_tag, {}});
    return request;
  };
  auto answered = ask_coordinator<protocol::describe_groups_response>(directory, name, make, [](const auto& body) {
    return body.groups.empty() ? error_code::unknown_server_error : body.groups.front().error_code;
  });
  if (answered.body.groups.empty()) throw no_such_group(name);
  const auto& group = answered.body.groups.front();
  const bool is_missing = group.error_code == error_code::group_id_not_found || group.group_state == "Dead";
  if (!is_missing && group.error_code != error_code::none) {
    throw refused(group_named(name), group.error_code, group.error_message);
  }
  const auto* tag = group.unknown_tags.find(history_tag);
  if (tag == nullptr) {
    if (is_missing) describe_group(directory, name);  // throws if no group of another type exists either
    throw failure{failure_kind::failed,
                  group_named(name) +
                      ": rebalance history is unavailable (it requires a Jackdaw broker and Describe permission on the "
                      "group's topics)",
                  "see: jackdaw group describe " + word_for_shell(name)};
  }
  auto history = need(protocol::decode_message<protocol::group_history>(tag->value, 0));
  // DescribeGroups reports groups of the newer protocols as missing, but includes their history.
  return {std::move(answered.frame), std::move(history),
          is_missing ? rebalance_style::each_alone : rebalance_style::together};
}

}  // namespace jackdaw::admin
