#include <algorithm>
#include <boost/json/serialize.hpp>
#include <map>
#include <set>

#include "jackdaw/admin/json_input.hpp"
#include "jackdaw/admin/reassignment.hpp"
#include "jackdaw/protocol/json_printer.hpp"

namespace jackdaw::admin {

namespace {

namespace json = boost::json;

error no_plan(const std::string& why) {
  return fail(errc::invalid_argument, "invalid reassignment plan: " + why +
                                          R"(; example: {"version":1,"partitions":[{"topic":"t","partition":0,)"
                                          R"("replicas":[1,2]}]})");
}

std::optional<std::int32_t> integer_of(const json::value* value) {
  if (value == nullptr) return std::nullopt;
  boost::system::error_code bad;
  const auto number = value->to_number<std::int32_t>(bad);
  if (bad || number < 0) return std::nullopt;
  return number;
}

// Other directories than the one that the broker chooses are asked for by another request, which only
// kafka-reassign-partitions sends.
bool names_directories(const json::object& of) {
  const auto* all = of.if_contains("log_dirs");
  if (all == nullptr || !all->is_array()) return false;
  for (const auto& dir : all->get_array())
    if (!dir.is_string() || dir.get_string() != "any") return true;
  return false;
}

result<partition_move> with_its_directories(partition_move move, const json::object& of, const std::string& name) {
  const auto* all = of.if_contains("log_dirs");
  if (all == nullptr) return move;
  if (!all->is_array() || all->get_array().size() != move.to.size())
    return no_plan(name + " must have one \"log_dirs\" entry per replica");
  for (const auto& dir : all->get_array()) {
    if (!dir.is_string()) return no_plan(name + " has a \"log_dirs\" entry that is not a string");
    move.directories.emplace_back(dir.get_string());
  }
  return move;
}

// The objects of the array `key`, each of which has a "topic". Nothing: the text is of another shape.
std::optional<json::array> entries_with_topics(const json::value& whole, std::string_view key) {
  const auto* object = whole.if_object();
  const auto* all = object == nullptr ? nullptr : object->if_contains(key);
  if (all == nullptr || !all->is_array()) return std::nullopt;
  const auto* version = object->if_contains("version");
  if (version != nullptr && integer_of(version) != 1) return std::nullopt;
  for (const auto& entry : all->get_array()) {
    const auto* topic = entry.is_object() ? entry.get_object().if_contains("topic") : nullptr;
    if (topic == nullptr || !topic->is_string()) return std::nullopt;
  }
  return all->get_array();
}

result<partition_move> parse_move(const json::value& value, bool with_directories) {
  const auto* object = value.if_object();
  if (object == nullptr) return no_plan("a partition entry is not an object");
  partition_move out;
  const auto* topic = object->if_contains("topic");
  if (topic == nullptr || !topic->is_string()) return no_plan("a partition has no \"topic\"");
  out.topic = std::string(topic->get_string());
  const auto id = integer_of(object->if_contains("partition"));
  if (!id) return no_plan("a partition of '" + out.topic + "' has no valid \"partition\" number");
  out.id = partition_id{*id};
  const std::string name = out.topic + ":" + std::to_string(*id);
  if (!with_directories && names_directories(*object))
    return no_plan(name + " specifies \"log_dirs\" other than \"any\"");
  const auto* replicas = object->if_contains("replicas");
  if (replicas == nullptr || !replicas->is_array() || replicas->get_array().empty()) {
    return no_plan(name + " has no \"replicas\"");
  }
  for (const auto& replica : replicas->get_array()) {
    const auto broker = integer_of(&replica);
    if (!broker) return no_plan(name + " has a replica that is not a broker ID");
    if (std::find(out.to.begin(), out.to.end(), broker_id{*broker}) != out.to.end()) {
      return no_plan(name + " lists broker " + std::to_string(*broker) + " twice");
    }
    out.to.emplace_back(*broker);
  }
  if (const auto* previous = object->if_contains("previous_replicas"); previous != nullptr && previous->is_array()) {
    for (const auto& replica : previous->get_array()) {
      if (const auto broker = integer_of(&replica)) out.from.emplace_back(*broker);
    }
  }
  if (with_directories) return with_its_directories(std::move(out), *object, name);
  return out;
}

}  // namespace

result<std::vector<partition_move>> parse_moves(std::string_view text, bool with_directories,
                                                second_json_object second) {
  const auto whole = parse_first_json_value(text, second);
  if (!whole) return no_plan(whole.error().detail);
  const auto* object = whole->if_object();
  const auto* partitions = object == nullptr ? nullptr : object->if_contains("partitions");
  if (partitions == nullptr || !partitions->is_array()) return no_plan("the \"partitions\" array is missing");
  const auto* version = object->if_contains("version");
  if (version != nullptr && integer_of(version) != 1) return no_plan("the version must be 1");
  std::vector<partition_move> out;
  std::set<std::pair<std::string, partition_id>> seen;
  for (const auto& value : partitions->get_array()) {
    auto move = parse_move(value, with_directories);
    if (!move) return move.error();
    if (!seen.emplace(move->topic, move->id).second) {
      return no_plan(move->topic + ":" + std::to_string(move->id.value()) + " is listed twice");
    }
    out.push_back(std::move(*move));
  }
  return out;
}

result<std::vector<std::vector<partition_move>>> parse_stages(std::string_view text) {
  // A "log_dirs" array that has only "any" is accepted with any length.
  const auto parse = [](std::string_view part) {
    auto moves = parse_moves(part);
    return moves ? std::move(moves) : parse_moves(part, true);
  };
  auto all = parse(text);
  if (!all) return all.error();
  const auto whole = parse_first_json_value(text);
  if (!whole) return whole.error();
  std::vector<std::vector<partition_move>> out;
  const auto* stages = whole->get_object().if_contains("stages");
  if (stages == nullptr) {
    out.push_back(std::move(*all));
    return out;
  }
  if (!stages->is_array()) return no_plan("\"stages\" is not an array");
  std::map<std::pair<std::string, partition_id>, std::vector<broker_id>> staged;
  for (const auto& stage : stages->get_array()) {
    auto moves = parse(json::serialize(stage));
    if (!moves) return moves.error();
    for (const auto& m : *moves) staged[{m.topic, m.id}] = m.to;
    out.push_back(std::move(*moves));
  }
  const auto differs = [&staged](const partition_move& m) { return staged[{m.topic, m.id}] != m.to; };
  if (staged.size() != all->size() || std::ranges::any_of(*all, differs))
    return no_plan("\"stages\" and \"partitions\" have different results; edit both, or remove \"stages\"");
  return out;
}

std::string format_moves(const std::vector<partition_move>& moves) {
  protocol::json_printer out;
  out.begin_object();
  out.key("version");
  out.value(std::int32_t{1});
  out.key("partitions");
  out.begin_array();
  for (const auto& m : moves) {
    out.begin_object();
    out.key("topic");
    out.value(std::string_view(m.topic));
    out.key("partition");
    out.value(m.id);
    out.key("replicas");
    out.begin_array();
    for (const broker_id b : m.to) out.value(b);
    out.end_array();
    if (!m.directories.empty()) {
      out.key("log_dirs");
      out.begin_array();
      for (const auto& directory : m.directories) out.value(std::string_view(directory));
      out.end_array();
    }
    out.end_object();
  }
  out.end_array();
  out.end_object();
  return out.text();
}

result<std::vector<std::string>> parse_topic_list(std::string_view text) {
  const auto whole = parse_first_json_value(text);
  if (!whole) return whole.error();
  const auto entries = entries_with_topics(*whole, "topics");
  if (!entries)
    return fail(errc::invalid_argument, R"(invalid topic list; example: {"version":1,"topics":[{"topic":"t"}]})");
  std::set<std::string> out;
  for (const auto& entry : *entries) {
    const std::string topic(entry.at("topic").get_string());
    if (!out.insert(topic).second) return fail(errc::invalid_argument, "topic '" + topic + "' is listed twice");
  }
  return std::vector(out.begin(), out.end());
}

result<std::vector<std::pair<std::string, partition_id>>> parse_partition_list(std::string_view text) {
  const auto no_list =
      fail(errc::invalid_argument, R"(invalid partition list; example: {"partitions":[{"topic":"t","partition":0}]})");
  const auto whole = parse_first_json_value(text);
  if (!whole) return whole.error();
  const auto entries = entries_with_topics(*whole, "partitions");
  if (!entries) return no_list;
  std::set<std::pair<std::string, partition_id>> out;
  for (const auto& entry : *entries) {
    const std::string topic(entry.at("topic").get_string());
    const auto id = integer_of(entry.get_object().if_contains("partition"));
    if (!id) return no_list;
    if (!out.emplace(topic, partition_id{*id}).second)
      return fail(errc::invalid_argument, topic + ":" + std::to_string(*id) + " is listed twice");
  }
  return std::vector(out.begin(), out.end());
}

}  // namespace jackdaw::admin
