#include "jackdaw/admin/topic_schemas.hpp"

#include "record_formatter.hpp"
#include "record_requests.hpp"

namespace jackdaw::admin {
namespace {

// The first message of a file is often a helper type, so the topic's records are the better guide.
std::optional<std::string> newest_record_message(net::client& client, const registry_client& registry,
                                                 const std::string& topic, protocol::record_part part,
                                                 record_memory& memory) {
  scan_request request{.topic = topic, .formats = {.text_bytes_max = 16, .registry = &registry}, .limit = 5};
  omissions ignored;
  const auto page = attempt([&] { return scan_records(client, request, memory, ignored); });
  if (!page) return std::nullopt;
  for (const auto& record : page->records) {
    const auto& content = part == protocol::record_part::key ? record.key : record.value;
    if (content && content->message) return content->message;
  }
  return std::nullopt;
}

// Null unless `out.presence` becomes `present`.
schema::schema_ptr load_chosen_schema(registry_client& registry, const schema_choice& choice, record_memory& memory,
                                      part_schema& out) {
  if (!choice.proto_file.empty()) return parse_proto_file(choice.proto_file, memory);
  const auto found = attempt([&] {
    out.schema_id = choice.schema_id ? *choice.schema_id : fetch_version(registry, out.subject, "latest").id;
    return find_schema(registry, *out.schema_id, schema_charge(memory));
  });
  if (found) return found->schema;
  const bool is_missing = found.error().status == failure_kind::not_found;
  if (is_missing && choice.schema_id) throw found.error();
  if (is_missing && !out.schema_id) return nullptr;
  out.presence = schema_presence::unknown;
  out.error = std::string(found.error().reason());
  return nullptr;
}

}  // namespace

bool has_subject(registry_client& registry, const std::string& subject) {
  const auto listed = registry.get({.path = {"subjects"}, .query = {{"subjectPrefix", subject}}});
  const auto is_subject = [&](const auto& name) { return name.is_string() && name.get_string() == subject; };
  return std::ranges::any_of(elements_of(listed), is_subject);
}

part_schema describe_part_schema(net::client& client, registry_client& registry, const std::string& topic,
                                 protocol::record_part part, const schema_choice& choice, record_memory& memory) {
  constexpr std::size_t template_bytes = 1U << 20;
  load_record_topic(client, topic);
  part_schema out{topic + '-' + std::string(protocol::name_of(part))};
  const auto parsed = load_chosen_schema(registry, choice, memory, out);
  if (!parsed) return out;
  out.presence = schema_presence::present;
  out.type = std::string(schema::name_of(parsed->type()));
  out.messages = parsed->message_names();
  if (!out.messages.empty()) {
    std::optional<std::string> newest;
    if (choice.message.empty() && choice.proto_file.empty() && out.messages.size() > 1)
      newest = newest_record_message(client, registry, topic, part, memory);
    const bool is_in_file = newest && std::ranges::count(out.messages, *newest) != 0;
    const auto prefix = need(parsed->message_prefix(is_in_file ? *newest : choice.message));
    out.message = parsed->message_of(prefix);
  }
  memory.hold(record_memory::decoding, template_bytes);
  if (auto json = parsed->json_template(out.message.value_or("")))
    out.json_template = std::move(*json);
  else
    out.error = json.error().detail;
  return out;
}

}  // namespace jackdaw::admin
