// /events.
#include "jackdaw/admin/cluster_events.hpp"
#include "jackdaw/admin/event_sentences.hpp"
#include "jackdaw/admin/statistics.hpp"
#include "routes.hpp"

namespace jackdaw::console {

enum class event_level { info, warning };

struct event_filter {
  std::int64_t since_ms = 0;
  std::optional<std::string> topic;
  std::optional<std::string> group;
  std::optional<std::string> event;
  std::optional<event_level> level;
  std::int32_t max_events = events::query{}.limit;
};

namespace {

event_level level_of_event(const events::named_event& e) {
  return events::is_warning(e) ? event_level::warning : event_level::info;
}

std::map<std::string, std::string> fields_of_event(const events::named_event& e) {
  std::map<std::string, std::string> fields;
  for (const auto& [key, value] : e.fields) {
    const auto* text = std::get_if<std::string>(&value);
    fields.emplace(key, text != nullptr ? *text : std::to_string(std::get<std::int64_t>(value)));
  }
  return fields;
}

}  // namespace

inline json_type describe(tag<event_level>) {
  return enum_type<event_level>({{"info", event_level::info}, {"warning", event_level::warning}});
}

inline json_type describe(tag<event_filter>) {
  using T = event_filter;
  return object_type({}, {field("since_ms", &T::since_ms, "Milliseconds since the Unix epoch").range(0, INT64_MAX),
                          field("topic", &T::topic).range(1, 249), field("group", &T::group),
                          field("event", &T::event).example("topic_created"), field("level", &T::level),
                          field("max_events", &T::max_events, "Default: 1000").range(1, 10'000)});
}

inline json_type describe(tag<events::named_event>) {
  using T = events::named_event;
  const auto time = +[](const T& e) { return e.time.value; };
  const auto name = +[](const T& e) { return e.type; };
  const auto title = +[](const T& e) { return events::phrase_of(e); };
  const auto message = +[](const T& e) { return events::to_string(e); };
  const auto sentence = +[](const T& e) { return admin::describe_event(e).sentence; };
  const auto details = +[](const T& e) {
    std::vector<std::string> keys;
    for (auto& f : admin::describe_event(e).details) keys.push_back(std::move(f.key));
    return keys;
  };
  return object_type(
      "Event", {computed("time_ms", time), computed("level", level_of_event), computed("event", name).searchable(),
                computed("title", title), computed("message", message, "As in the server log").searchable(),
                computed("fields", fields_of_event),
                computed("sentence", sentence, "For people; the wording can change").searchable(),
                computed("detail_fields", details, "The fields that the sentence does not mention")});
}

namespace {

page<events::named_event> list_cluster_events(api_call& call, const event_filter& filter) {
  admin::read_statistics(call.client, {}, call.omitted);  // reports fenced brokers, whose local events are missing
  auto found = admin::read_events(
      call.client, {timestamp_ms{filter.since_ms}, filter.topic, filter.group, filter.max_events}, call.omitted);
  std::erase_if(found, [&filter](const events::named_event& e) {
    return (filter.level && level_of_event(e) != *filter.level) || (filter.event && e.type != *filter.event);
  });
  std::ranges::reverse(found);
  return paginate(call.list, std::move(found));
}

}  // namespace

void add_event_routes(route_table& routes) {
  routes.get(
      "/events",
      {"listEvents", "List cluster events, newest first",
       "Reads the newest max_events events that match since_ms, topic and group, then applies the other filters."},
      list_cluster_events);
}

}  // namespace jackdaw::console
