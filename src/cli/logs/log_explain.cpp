// jackdaw log explain
#include "jackdaw/admin/log_story.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "kit/verbs.hpp"
#include "log_files.hpp"
#include "log_outlook_json.hpp"

namespace jackdaw::cli {

namespace {

struct explain_log_options {
  std::string partition;
  std::int32_t broker = -1;
  bool has_broker = false;
};

void explain(context& ctx, const explain_log_options& o) {
  const auto tp = log::parse_directory_name(o.partition);
  if (!tp) throw usage(o.partition + " is not a valid partition name; expected TOPIC-PARTITION, such as orders-0");
  auto& client = ctx.client();
  auto leader = attempt([&] { return find_leader(client, tp->topic, tp->partition); });
  if (!leader && !o.has_broker) throw failure(leader.error());
  const broker_id broker = o.has_broker ? broker_id{o.broker} : *leader;
  const auto response = read_log_outlook(client, tp->topic, tp->partition, broker);
  const auto& reported = response.body;
  const auto is_mirror = admin::is_read_only_mirror(client, tp->topic);
  const std::string broker_name = "broker " + std::to_string(broker.value());
  if (!ctx.is_json()) {
    context::print(tell(o.partition + " on " + broker_name + (reported.is_leader ? " (leader)" : " (follower)"),
                        reported, is_mirror.value_or(false)));
    return;
  }
  protocol::json_printer json;
  json.begin_object();
  json.key("partition");
  json.value(std::string_view(o.partition));
  json.key("broker");
  json.value(std::int64_t{broker.value()});
  if (is_mirror) {
    json.key("is_mirror");
    json.value(*is_mirror);
  }
  print(json, reported);
  json.end_object();
  context::print(json);
}

}  // namespace

void add_log_explain(command noun, context& ctx) {
  add_verb<explain_log_options>(
      noun, ctx, "explain", "Explain a partition's retention and compaction state (Jackdaw brokers only)",
      [](command verb, explain_log_options& o) {
        verb.add_option("partition", o.partition, "TOPIC-PARTITION, such as orders-0").required();
        verb.add_option("--broker", o.broker, "Query this broker's replica instead of the leader")
            .notes_given(o.has_broker);
      },
      explain);
}

}  // namespace jackdaw::cli
