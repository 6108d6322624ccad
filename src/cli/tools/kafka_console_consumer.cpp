// kafka-console-consumer: records to standard output.
#include <boost/algorithm/string/case_conv.hpp>
#include <set>

#include "kit/client_properties.hpp"
#include "record_tools.hpp"
#include "records/record_properties.hpp"
#include "records/subscription.hpp"

namespace jackdaw::cli::kafka_console_consumer {
namespace {

// With a group of the wrong name, another application's offsets would move.
void check_one_group(const context& ctx, const given_flags& given) {
  std::set<std::string> names{given.find("--group").value_or(""), setting_of(ctx.typed_properties, "group.id")};
  if (!ctx.config.empty()) names.insert(setting_of(read_client_properties(ctx.config), "group.id"));
  names.erase("");
  if (names.size() > 1)
    throw misuse("--group and group.id specify different groups: " + *names.begin() + ", " + *names.rbegin());
}

position_spec first_position(const given_flags& given) {
  const auto usual = given.has("--from-beginning") ? "earliest" : "latest";
  const auto word = boost::to_lower_copy(given.find("--offset").value_or(usual));
  if (word == "earliest") return {position_spec::kind::beginning};
  if (word == "latest") return {position_spec::kind::end};
  return {position_spec::kind::offset, *given.number("--offset", 0)};
}

void consume(context& ctx, const given_flags& given) {
  if (given.has("--offset") && !given.has("--partition")) throw misuse("--offset requires --partition");
  if (given.has("--offset") && given.has("--from-beginning"))
    throw misuse("--offset and --from-beginning are mutually exclusive");
  if (given.has("--partition") && !given.has("--topic")) throw misuse("--partition requires --topic");
  check_one_group(ctx, given);
  auto all = prepare_client(ctx, given, "console-consumer",
                            {{"--group", "group.id"}, {"--isolation-level", "isolation.level"}});
  if (given.has("--from-beginning") && all.try_emplace("auto.offset.reset", "earliest").first->second != "earliest")
    throw misuse("--from-beginning cannot be used with auto.offset.reset=" + all["auto.offset.reset"]);
  auto options = reading_options_of(all);
  if (given.has("--topic")) options.member.topics = {given.value("--topic")};
  options.pattern = given.find("--include");
  if (options.pattern) subscription(ctx, options).topics();  // a bad pattern is a mistake of the command line
  if (const auto partition = given.number("--partition", 0, java_int_max)) {
    if (!options.member.group.empty()) throw misuse("--partition cannot be used with a consumer group");
    options.partition = partition_id{static_cast<std::int32_t>(*partition)};
    options.first_position = first_position(given);
  }
  consume_to_console(given, options, [&](record_sink& sink) { return read_topics(ctx, options, sink); });
}

}  // namespace

tool declare() {
  return {.summary = "Print the records of topics",
          .flags = with_console_flags(
              {{"--topic", "TOPIC", "Topic to consume"},
               {"--include", "PATTERN", "Consume all topics whose whole name matches, including new ones"},
               {"--group", "GROUP", "Join this consumer group and commit offsets"},
               {"--from-beginning", "", "Start at the earliest offset if none is committed"},
               {"--partition", "NUMBER", "Consume only this partition"},
               {"--offset", "OFFSET", "Start offset for --partition: a number, earliest or latest"},
               {"--isolation-level", "LEVEL",
                "read_uncommitted (default), or read_committed to omit open and aborted transactions"},
               {"--skip-message-on-error", "", "Skip records that cannot be deserialized"},
               {"--command-config --consumer.config", "FILE", command_config.help, flag_role::client_file}}),
          .actions = {{"", "", "consume", consume, "--topic|--include"}},
          .retired = {{"--whitelist", "use --include with the same pattern"}, {"--new-consumer", "omit it"}}};
}

}  // namespace jackdaw::cli::kafka_console_consumer
