// jackdaw group explain
#include <algorithm>

#include "group.hpp"
#include "jackdaw/admin/group_story.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/protocol/messages/describe_groups.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

// docs/development/formats/group_history.md
constexpr std::uint32_t history_tag = 10000;

struct explain_group_options {
  std::string name;
  std::size_t last = 5;
};

using described = protocol::describe_groups_response::described_group;

failure no_history(std::string_view name) {
  return {exit_status::failed, group_named(name) +
                                   ": rebalance history is unavailable (it requires a Jackdaw broker and Describe "
                                   "permission on the group's topics); see: jackdaw group describe " +
                                   word_for_shell(name)};
}

bool has_history(const described& group) { return group.unknown_tags.find(history_tag) != nullptr; }

protocol::group_history history_of(const described& group) {
  const auto* tag = group.unknown_tags.find(history_tag);
  if (tag == nullptr) throw no_history(group.group_id);
  return need(protocol::decode_message<protocol::group_history>(tag->value, 0));
}

void explain(context& ctx, const explain_group_options& o) {
  auto& client = ctx.client();
  coordinators directory(client);
  const auto make = [&](std::int16_t version) {
    protocol::describe_groups_request request;
    request.groups.emplace_back(o.name);
    if (version >= protocol::describe_groups_request::flexible_from) request.unknown_tags.add({history_tag, {}});
    return request;
  };
  auto answered = ask_coordinator<protocol::describe_groups_response>(directory, o.name, make, [](const auto& body) {
    return body.groups.empty() ? error_code::unknown_server_error : body.groups.front().error_code;
  });
  if (answered.body.groups.empty()) throw no_such_group(o.name);
  const auto& group = answered.body.groups.front();
  const bool is_missing = group.error_code == error_code::group_id_not_found || group.group_state == "Dead";
  if (!is_missing && group.error_code != error_code::none) {
    throw refused(group_named(o.name), group.error_code, group.error_message);
  }
  // Without a classic group of that name there may be one of a newer protocol; else this says that there is none.
  if (is_missing && !has_history(group)) describe_group(directory, o.name);
  const auto history = history_of(group);
  // Groups of the newer protocols aren't described here, but their history is told.
  const auto style = is_missing ? rebalance_style::each_alone : rebalance_style::together;
  const auto& all = history.rebalances;
  const std::size_t first = all.size() - std::min(all.size(), o.last);
  protocol::json_printer json;
  json.begin_array();
  std::string text;
  for (std::size_t i = first; i < all.size(); ++i) {
    if (i != first) text += '\n';
    text += tell(all[i], style);
    admin::print(json, all[i]);
  }
  json.end_array();
  if (ctx.is_json()) {
    context::print(json);
  } else if (all.empty()) {
    ctx.note(group_named(o.name) + " has not rebalanced since its coordinator started");
  } else {
    context::print(text);
  }
}

}  // namespace

void add_group_explain(command noun, context& ctx) {
  add_verb<explain_group_options>(
      noun, ctx, "explain", "Explain a group's recent rebalances (Jackdaw brokers only)",
      [](command verb, explain_group_options& o) {
        verb.add_option("name", o.name, "Group ID").required();
        verb.add_option("-n,--last", o.last, "Number of rebalances to show, most recent last")
            .positive()
            .show_default();
      },
      explain);
}

}  // namespace jackdaw::cli
