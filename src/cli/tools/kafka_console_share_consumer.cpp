// kafka-console-share-consumer: the records of a share group to standard output.
#include "record_tools.hpp"
#include "records/record_properties.hpp"

namespace jackdaw::cli::kafka_console_share_consumer {
namespace {

void consume(context& ctx, const given_flags& given) {
  if (given.has("--reject") && given.has("--release")) throw misuse("give one of --reject and --release");
  auto all = prepare_client(ctx, given, "console-share-consumer", {});
  const auto group = given.find("--group").value_or(setting_of(all, "group.id", "console-share-consumer"));
  if (all.try_emplace("group.id", group).first->second != group)
    throw misuse("--group and group.id name different groups: " + group + ", " + all["group.id"]);
  for (const std::string key : {"auto.offset.reset", "isolation.level"}) {
    if (all.contains(key))
      throw misuse(key + " is a setting of the share group: set share." + key + " with kafka-configs");
  }
  if (all.contains("enable.auto.commit")) throw misuse("a share group has no enable.auto.commit; see --release");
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
  return {.summary = "Prints records of a topic as a member of a share group, and accepts what was printed",
          .flags = with_console_flags(
              {{"--topic", "TOPIC", "What to read"},
               {"--group", "GROUP", "The share group; else console-share-consumer"},
               {"--release", "", "Hands each record back, to be delivered again"},
               {"--reject", "", "Rejects each record: it isn't delivered again"},
               {"--reject-message-on-error", "", "Rejects a record that the deserializer can't read, and goes on"},
               {"--command-config --consumer-config", "FILE", command_config.help, flag_role::client_file}}),
          .actions = {{"", "", "", consume, "--topic"}}};
}

}  // namespace jackdaw::cli::kafka_console_share_consumer
