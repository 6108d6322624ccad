// jackdaw log explain
#include "jackdaw/admin/log_story.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "jackdaw/protocol/messages/describe_log_dirs.hpp"
#include "kit/verbs.hpp"
#include "log_files.hpp"

namespace jackdaw::cli {

namespace {

using protocol::describe_log_dirs_response;

// docs/development/formats/log_outlook.md
constexpr std::uint32_t outlook_tag = 10000;

struct explain_log_options {
  std::string partition;
  std::int32_t broker = -1;
  bool has_broker = false;
};

broker_id leader_of(net::client& client, const log::topic_partition& tp) {
  need(client.refresh_metadata(std::vector{tp.topic}));
  const auto* known = client.metadata().partition(tp.topic, tp.partition);
  if (known == nullptr) {
    throw failure{exit_status::not_found,
                  "unknown partition " + log::directory_name(tp) + "; see: jackdaw topic describe " + tp.topic};
  }
  if (known->leader.value() >= 0) return known->leader;
  throw failure{exit_status::failed, log::directory_name(tp) + " has no leader; select a replica with --broker"};
}

const protocol::raw_tag* find_outlook(const describe_log_dirs_response& reported) {
  for (const auto& directory : reported.results) {
    for (const auto& topic : directory.topics) {
      for (const auto& p : topic.partitions)
        if (const auto* tag = p.unknown_tags.find(outlook_tag)) return tag;
    }
  }
  return nullptr;
}

void explain(context& ctx, const explain_log_options& o) {
  const auto tp = log::parse_directory_name(o.partition);
  if (!tp) throw usage(o.partition + " is not a valid partition name; expected TOPIC-PARTITION, such as orders-0");
  auto& client = ctx.client();
  auto leader = attempt([&] { return leader_of(client, *tp); });
  if (!leader && !o.has_broker) throw failure(leader.error());
  const broker_id broker = o.has_broker ? broker_id{o.broker} : *leader;
  protocol::describe_log_dirs_request request;
  auto& topic = request.topics.emplace().emplace_back();
  topic.topic = tp->topic;
  topic.partitions = {tp->partition};
  request.unknown_tags.add({outlook_tag, {}});
  auto answered = need(client.call<describe_log_dirs_response>(request, broker));
  const std::string broker_name = "broker " + std::to_string(broker.value());
  if (answered.body.error_code != protocol::error_code::none) throw refused(broker_name, answered.body.error_code);
  const auto* tag = find_outlook(answered.body);
  if (tag == nullptr) {
    throw failure{exit_status::failed, broker_name + " returned no details for " + o.partition +
                                           ": it has no online replica of the partition, or is not a Jackdaw broker"};
  }
  const auto reported = need(protocol::decode_message<protocol::log_outlook>(tag->value, 0));
  if (!ctx.is_json()) {
    context::print(
        tell(o.partition + " on " + broker_name + (reported.is_leader ? " (leader)" : " (follower)"), reported));
    return;
  }
  protocol::json_printer json;
  json.begin_object();
  json.key("partition");
  json.value(std::string_view(o.partition));
  json.key("broker");
  json.value(std::int64_t{broker.value()});
  admin::print(json, reported);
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
