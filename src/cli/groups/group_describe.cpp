// jackdaw group describe
#include <algorithm>

#include "group.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/assigned_groups.hpp"
#include "jackdaw/admin/groups.hpp"
#include "jackdaw/admin/share_groups.hpp"
#include "jackdaw/admin/streams_groups.hpp"

namespace jackdaw::cli {

namespace {

std::string partitions_text(const net::assigned_partitions& assigned) {
  std::string out;
  for (const auto& [topic, partitions] : assigned) {
    if (!out.empty()) out += ' ';
    out += topic + ':' + format_partitions(partitions);
  }
  return out;
}

std::int64_t count_of(const net::assigned_partitions& assigned) {
  std::int64_t count = 0;
  for (const auto& [topic, partitions] : assigned) count += static_cast<std::int64_t>(partitions.size());
  return count;
}

void print_people(context& ctx, const net::client& client, const group_description& g) {
  std::string text = "group " + g.name + "  type " + g.type + "  state " + g.state;
  if (!g.protocol_type.empty()) text += "  protocol " + g.protocol_type;
  if (!g.assignor.empty()) text += "  assignor " + g.assignor;
  if (g.epoch) text += "  epoch " + std::to_string(*g.epoch);
  text += "  coordinator " + std::to_string(g.coordinator.value());
  if (const auto* broker = client.metadata().broker(g.coordinator)) text += " (" + to_string(broker->at) + ")";
  text += "  members " + std::to_string(g.members.size());
  context::print(text + "\n");
  if (g.members.empty()) return;
  table rows({{"member"}, {"instance"}, {"client"}, {"host"}, {"partitions"}, {"assigned"}});
  for (const auto& m : g.members) {
    rows.add({m.id, m.instance_id.empty() ? cell{} : cell{m.instance_id}, m.client_id, m.host, count_of(m.assigned),
              m.assigned.empty() ? cell{} : cell{partitions_text(m.assigned)}});
  }
  ctx.print(rows);
}

void append_assigned(protocol::json_printer& json, const net::assigned_partitions& assigned) {
  json.begin_object();
  for (const auto& [topic, partitions] : assigned) {
    json.key(topic);
    json.begin_array();
    for (const partition_id p : partitions) json.value(p);
    json.end_array();
  }
  json.end_object();
}

void append_json(protocol::json_printer& json, const group_description& g) {
  const auto text = [&](std::string_view key, const std::string& value) {
    json.key(key);
    if (value.empty()) return json.null();
    json.value(std::string_view(value));
  };
  json.begin_object();
  text("group", g.name);
  text("type", g.type);
  text("state", g.state);
  text("protocol", g.protocol_type);
  text("assignor", g.assignor);
  json.key("epoch");
  g.epoch ? json.value(*g.epoch) : json.null();
  json.key("coordinator");
  json.value(g.coordinator);
  json.key("members");
  json.begin_array();
  for (const auto& m : g.members) {
    json.begin_object();
    text("member", m.id);
    text("instance", m.instance_id);
    text("client", m.client_id);
    text("host", m.host);
    json.key("assigned");
    append_assigned(json, m.assigned);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

struct describe_groups_options {
  std::vector<std::string> names;
};

void describe(context& ctx, const describe_groups_options& o) {
  auto& client = ctx.client();
  coordinators directory(client);
  const auto groups = describe_groups_or_none(directory, o.names);
  protocol::json_printer json;
  json.begin_array();
  bool is_first = true;
  std::vector<failure> errors;
  for (const auto& name : o.names) {
    const auto& group = groups.at(name);
    if (!group || group->state == "Dead") {
      errors.push_back(group ? no_such_group(name) : group.error());
      continue;
    }
    if (ctx.is_json()) {
      append_json(json, *group);
    } else {
      if (!std::exchange(is_first, false)) context::print("\n");
      print_people(ctx, client, *group);
    }
  }
  json.end_array();
  if (ctx.is_json()) context::print(json);
  context::report_failures(std::move(errors));
}

}  // namespace

void add_group_describe(command noun, context& ctx) {
  add_verb<describe_groups_options>(
      noun, ctx, "describe", "Show a group's state, coordinator, members and assignments",
      [](command verb, describe_groups_options& o) { verb.add_option("names", o.names, "Group IDs").required(); },
      describe);
}

}  // namespace jackdaw::cli
