// kafka-console-share-consumer: the records of a share group to standard output.
#include "record_tools.hpp"
#include "records/record_properties.hpp"

namespace jackdaw::cli::kafka_console_share_consumer {
namespace {

void consume(context& ctx, const given_flags& given) {
  if (given.has("--reject") && given.has("--release")) throw misuse("--reject and --release are mutually exclusive");
  auto all = prepare_client(ctx, given, "console-share-consumer", {});
  const auto group = given.find("--group").value_or(setting_of(all, "group.id", "console-share-consumer"));
  if (all.try_emplace("group.id", group).first->second != group)
    throw misuse("--group and group.id specify different groups: " + group + ", " + all["group.id"]);
  for (const std::string key : {"auto.offset.reset", "isolation.level"}) {
    if (all.contains(key))
      throw misuse(key + " is a setting of the share group: set share." + key + " with kafka-configs");
  }
  if (all.contains("enable.auto.commit")) throw misuse("share groups do not support enable.auto.commit; see --release");
  auto options = reading_options_of(all);
  options.member.topics = {given.value("--topic")};
  share_options share;
  if (given.has("--reject")) share.verdict = acknowledgement::reject;
  if (given.has("--release")) share.verdict = acknowledgement::release;
  share.rejects_failed = given.has("--reject-message-on-error");
  consume_to_console(given, options, [&](record_sink& sink) { return read_shared(ctx, options, share, sink); });
}

}  // namespace

tool declare() {
  return {.summary = "Consume records in a share group, then print and acknowledge them",
          .flags = with_console_flags(
              {{"--topic", "TOPIC", "Topic to consume"},
               {"--group", "GROUP", "Share group ID (default: console-share-consumer)"},
               {"--release", "", "Release each record for redelivery"},
               {"--reject", "", "Reject each record, so that it is not redelivered"},
               {"--reject-message-on-error", "", "Reject records that cannot be deserialized, and continue"},
               {"--command-config --consumer-config", "FILE", command_config.help, flag_role::client_file}}),
          .actions = {{"", "", "", consume, "--topic"}}};
}

}  // namespace jackdaw::cli::kafka_console_share_consumer
