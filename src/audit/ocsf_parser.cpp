#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <initializer_list>
#include <span>

#include "jackdaw/audit/ocsf.hpp"

namespace jackdaw::audit {
namespace {

using json_value = boost::json::value;
using json_path = std::initializer_list<const char*>;

const json_value* value_at(const json_value& root, json_path path) {
  const json_value* found = &root;
  for (const char* key : path) {
    found = found->is_object() ? found->get_object().if_contains(key) : nullptr;
    if (found == nullptr) break;
  }
  return found;
}

std::string text_at(const json_value& root, json_path path) {
  const auto* found = value_at(root, path);
  if (found == nullptr || !found->is_string()) return {};
  return std::string(found->get_string().data(), found->get_string().size());
}

// Returns -1 if the number is missing.
std::int64_t number_at(const json_value& root, json_path path) {
  const auto* found = value_at(root, path);
  return found != nullptr && found->is_int64() ? found->get_int64() : -1;
}

std::span<const json_value> array_at(const json_value& root, json_path path) {
  const auto* found = value_at(root, path);
  if (found == nullptr || !found->is_array()) return {};
  return {found->get_array().data(), found->get_array().size()};
}

actor parse_actor(const json_value& json) {
  actor who{.principal = text_at(json, {"actor", "user", "name"}),
            .token_id = text_at(json, {"actor", "user", "credential_uid"}),
            .host = text_at(json, {"src_endpoint", "ip"}) + text_at(json, {"src_endpoint", "name"}),
            .listener = text_at(json, {"dst_endpoint", "name"}),
            .client_id = text_at(json, {"actor", "app_name"}),
            .mechanism = text_at(json, {"unmapped", "mechanism"})};
  const auto user = [&json](const char* key) { return text_at(json, {"actor", "user", key}); };
  who.identity = {user("full_name"), user("email_addr"), user("uid_alt"), user("uid")};
  for (const auto& group : array_at(json, {"actor", "user", "groups"})) who.groups.push_back(text_at(group, {"name"}));
  const auto service = text_at(json, {"service", "name"}) + text_at(json, {"api", "service", "name"});
  for (const auto path :
       {access_path::console, access_path::registry, access_path::metrics, access_path::link, access_path::http}) {
    if (service == path_name(path)) who.path = path;
  }
  return who;
}

void parse_classification(const json_value& json, record& entry) {
  const auto class_uid = number_at(json, {"class_uid"});
  const auto activity_id = number_at(json, {"activity_id"});
  if (class_uid == 3002) {
    entry.kind = activity_id == 1 ? record_kind::authentication : record_kind::sign_out;
  } else if (class_uid == 6002) {
    entry.kind = record_kind::lifecycle;
  } else {
    if (value_at(json, {"unmapped", "aggregated"}) != nullptr) entry.kind = record_kind::data_access;
    if (activity_id >= 1 && activity_id <= 4) entry.action = static_cast<activity>(activity_id);
  }
  if (number_at(json, {"status_id"}) != 1)
    entry.result = text_at(json, {"unmapped", "result"}) == "denied" ? outcome::denied : outcome::failed;
}

}  // namespace

std::optional<stored_record> parse_line(std::string_view line) {
  boost::json::error_code failed;
  const auto json = boost::json::parse(boost::json::string_view(line.data(), line.size()), failed);
  const auto sequence = number_at(json, {"metadata", "sequence"});
  if (failed || sequence < 1 || sequence > INT64_MAX / 2) return std::nullopt;
  stored_record stored{.source = {text_at(json, {"unmapped", "cluster_id"}),
                                  broker_id{static_cast<std::int32_t>(number_at(json, {"unmapped", "node_id"}))},
                                  text_at(json, {"metadata", "log_name"})},
                       .sequence = sequence};
  auto& entry = stored.entry;
  parse_classification(json, entry);
  entry.time = {number_at(json, {"time"})};
  entry.last_time = {std::max(entry.time.value, number_at(json, {"end_time"}))};
  entry.count = static_cast<std::uint64_t>(std::max<std::int64_t>(1, number_at(json, {"count"})));
  entry.who = parse_actor(json);
  entry.operation = text_at(json, {"metadata", "event_code"});
  entry.error = text_at(json, {"status_code"});
  entry.detail = text_at(json, {"message"});
  for (const auto& one : array_at(json, {"resources"})) {
    entry.resources.push_back({text_at(one, {"type"}), text_at(one, {"name"}), text_at(one, {"data", "error"}),
                               text_at(one, {"data", "pattern"})});
  }
  entry.has_widened_ranges = value_at(json, {"unmapped", "offset_ranges_widened"}) != nullptr;
  for (const auto& one : array_at(json, {"unmapped", "offset_ranges"})) {
    entry.ranges.push_back({partition_id{static_cast<std::int32_t>(number_at(one, {"partition"}))},
                            offset{number_at(one, {"first"})}, offset{number_at(one, {"last"})}});
  }
  return stored;
}

}  // namespace jackdaw::audit
