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
    throw misuse("--group and group.id name different groups: " + *names.begin() + ", " + *names.rbegin());
}

position_spec first_position(const given_flags& given) {
  const auto usual = given.has("--from-beginning") ? "earliest" : "latest";
  const auto word = boost::to_lower_copy(given.find("--offset").value_or(usual));
  if (word == "earliest") return {position_spec::kind::beginning};
  if (word == "latest") return {position_spec::kind::end};
  return {position_spec::kind::offset, *given.number("--offset", 0)};
}

void consume(context& ctx, const given_flags& given) {
  if (given.has("--offset") && !given.has("--partition")) throw misuse("--offset needs --partition");
  if (given.has("--offset") && given.has("--from-beginning")) throw misuse("give one of --offset and --from-beginning");
  if (given.has("--partition") && !given.has("--topic")) throw misuse("--partition needs --topic");
  check_one_group(ctx, given);
  auto all = prepare_client(ctx, given, "console-consumer",
                            {{"--group", "group.id"}, {"--isolation-level", "isolation.level"}});
  if (given.has("--from-beginning") && all.try_emplace("auto.offset.reset", "earliest").first->second != "earliest")
    throw misuse("--from-beginning doesn't go with auto.offset.reset=" + all["auto.offset.reset"]);
  auto options = reading_options_of(all);
  if (given.has("--topic")) options.member.topics = {given.value("--topic")};
  options.pattern = given.find("--include");
  if (options.pattern) subscription(ctx, options).topics();  // a bad pattern is a mistake of the command line
  if (const auto partition = given.number("--partition", 0, java_int_max)) {
    if (!options.member.group.empty())
      throw misuse("a group shares all partitions: give one of a group and --partition");
    options.partition = partition_id{static_cast<std::int32_t>(*partition)};
    options.first_position = first_position(given);
  }
  consume_to_console(given, options, [&](record_sink& sink) { return read_topics(ctx, options, sink); });
}

}  // namespace

tool declare() {
  return {.summary = "Prints the records of topics",
          .flags = with_console_flags(
              {{"--topic", "TOPIC", "What to read"},
               {"--include", "PATTERN", "Reads all topics whose whole name matches, also those that are made later"},
               {"--group", "GROUP", "Reads as a member of this group, and commits what was printed"},
               {"--from-beginning", "", "Where the group has no offset, starts with the oldest record, not the next"},
               {"--partition", "NUMBER", "Reads only this partition"},
               {"--offset", "OFFSET", "Where to start in that partition: a number, earliest, or latest"},
               {"--isolation-level", "LEVEL",
                "read_committed leaves out open and aborted transactions; else read_uncommitted"},
               {"--skip-message-on-error", "", "Goes on after a record that the deserializer can't read"},
               {"--command-config --consumer.config", "FILE", command_config.help, flag_role::client_file}}),
          .actions = {{"", "", "consume", consume, "--topic|--include"}},
          .retired = {{"--whitelist", "write --include with the same pattern"}, {"--new-consumer", "leave it out"}}};
}

}  // namespace jackdaw::cli::kafka_console_consumer
