// jackdaw topic clients, and topic list --usage
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/usage_advice.hpp"
#include "kit/client_table.hpp"
#include "topic.hpp"

namespace jackdaw::cli {
namespace {

struct topic_clients_options {
  std::string name;
};

void note_usage_omissions(context& ctx, const omissions& all) {
  for (const auto& omitted : all)
    ctx.warn("no usage report from broker " + std::to_string(omitted.node.value()) + ": " + omitted.reason);
}

std::string topic_role_of(const client_usage& client) {
  return client.has_written && client.has_read ? "writer, reader" : client.has_written ? "writer" : "reader";
}

void list_topic_clients(context& ctx, const topic_clients_options& o) {
  find_topic(ctx.client(), o.name);
  const auto report = read_clients(ctx.client(), {o.name});
  note_usage_omissions(ctx, report.omitted);
  if (const auto warning = usage_accuracy_warning(report)) ctx.warn(*warning);
  auto fields = client_usage_fields();
  std::ranges::find(fields, "topic", &listed_field<client_usage>::key)->title.clear();
  fields.insert(fields.begin(), {"role", "", topic_role_of});
  fields.push_back({"last_seen", "", [](const client_usage& c) { return format_time(c.last_seen_ms); }});
  if (report.by_topic.empty()) ctx.note("the brokers know of no recent writer or reader of " + o.name);
  if (!report.by_topic.empty() || ctx.is_json())
    ctx.print(table_of(fields, report.by_topic, ctx.is_json(), report.by_topic.size()));
}

std::string last_use_text(std::optional<std::int64_t> last_ms, std::optional<std::int64_t> since_ms) {
  if (!last_ms) return since_ms ? "none since " + format_time(*since_ms) : "unknown";
  // A broker that is down or has restarted may have seen a later one.
  return format_time(*last_ms) + (since_ms && *since_ms <= *last_ms ? "" : " or later");
}

}  // namespace

void print_topic_usage(context& ctx, bool with_internal) {
  omissions omitted;
  const auto topics = list_topic_use(ctx.client(), {}, with_internal, omitted);
  note_usage_omissions(ctx, omitted);
  const auto time = [](std::optional<std::int64_t> ms) { return ms ? cell{*ms} : cell{}; };
  table rows = ctx.is_json()
                   ? table({{"topic"}, {"partitions"}, {"last_write_ms"}, {"last_read_ms"}, {"observed_since_ms"}})
                   : table({{"topic"}, {"partitions"}, {"last_write"}, {"last_read"}});
  for (const auto& [name, partitions, write_ms, read_ms, since_ms] : topics) {
    if (ctx.is_json()) {
      rows.add({name, partitions, time(write_ms), time(read_ms), time(since_ms)});
    } else {
      rows.add({name, partitions, last_use_text(write_ms, since_ms), last_use_text(read_ms, since_ms)});
    }
  }
  if (rows.empty()) ctx.note("no topics that you are authorized to see");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

void add_topic_clients(command noun, context& ctx) {
  add_verb<topic_clients_options>(
      noun, ctx, "clients", "List a topic's writers and readers",
      [](command verb, topic_clients_options& o) { verb.add_option("name", o.name, "Topic name").required(); },
      list_topic_clients);
}

}  // namespace jackdaw::cli
