#include "tools/given_flags.hpp"

#include <gmock/gmock.h>

#include "tools/help.hpp"

namespace jackdaw::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

tool tool_with_options() {
  return {
      .summary = "Topics",
      .flags = {bootstrap_server,
                bootstrap_controller,
                {"--topic", "NAME", ""},
                {"--group", "[NAME]", ""},
                {"--shift", "N", ""}},
      .actions = {{"--create", "Creates", "topic create", nullptr, "--topic --bootstrap-server|--bootstrap-controller"},
                  {"--list", "Lists", "", nullptr, "", "--shift"}},
      .retired = {{"--whitelist", "use --include"}}};
}

tool tool_with_words() {
  return {
      .summary = "Storage",
      .syntax = flag_syntax::words,
      .actions = {{.name = "format", .flags = {{"--cluster-id -t", "ID", ""}, {"--config -c", "FILE", ""}}}, {"info"}}};
}

std::string why_misused(const tool& table, const std::vector<std::string>& words) {
  const auto done = attempt([&] {
    const given_flags given(table, words);
    given.chosen();
    given.number("--shift", -5, 5);
  });
  return done ? "" : done.error().text;
}

TEST(given_flags, values_follow_their_flags_in_every_spelling) {
  const auto table = tool_with_options();
  const given_flags given(table, {"--topic=a=b", "stray", "-topic", "--list", "--shift", "-3", "--group", "--create"});
  EXPECT_THAT(given.values("--topic"), ElementsAre("a=b", "--list"));
  EXPECT_EQ(given.number("--shift"), -3);
  EXPECT_TRUE(given.has("--group") && given.has("--create") && !given.has("--list"));
  EXPECT_EQ(given.find("--group"), std::nullopt);
}

TEST(given_flags, a_command_line_without_sense_is_told_why) {
  const auto table = tool_with_options();
  EXPECT_EQ(why_misused(table, {"--create", "--topic", "a", "--bootstrap-server", "b"}), "");
  EXPECT_EQ(why_misused(table, {"--create", "--list"}), "specify exactly one of --create, --list");
  EXPECT_EQ(why_misused(table, {"--create"}), "--topic is required");
  EXPECT_THAT(why_misused(table, {"--create", "--topic", "a"}), HasSubstr("one of --bootstrap-server, --bootstrap-c"));
  EXPECT_EQ(why_misused(table, {"--list", "--shift", "1"}), "--shift cannot be used with --list");
  EXPECT_EQ(why_misused(table, {"--list=no"}), "--list takes no value");
  EXPECT_EQ(why_misused(table, {"--lis"}), "unknown option --lis");
  EXPECT_EQ(why_misused(table, {"--topic"}), "--topic requires a value: NAME");
  EXPECT_THAT(why_misused(table, {"--zookeeper", "zk:2181"}), HasSubstr("use --bootstrap-server"));
  EXPECT_THAT(why_misused(table, {"--whitelist=a"}), HasSubstr("use --include"));
}

TEST(given_flags, numbers_are_whole_single_and_in_range) {
  const auto shifted = [](std::vector<std::string> words) {
    words.insert(words.end(), {"--create", "--topic", "a", "--bootstrap-server", "b"});
    return why_misused(tool_with_options(), words);
  };
  EXPECT_EQ(shifted({"--shift", "1x"}), "--shift must be an integer, not '1x'");
  EXPECT_EQ(shifted({"--shift", "6"}), "--shift must be at most 5, not 6");
  EXPECT_EQ(shifted({"--shift", "1", "--shift", "2"}), "--shift can be specified only once");
}

TEST(given_flags, a_word_names_the_action_and_brings_its_flags) {
  const auto table = tool_with_words();
  const given_flags given(table, {"format", "-t", "-a1", "--conf", "one", "-c", "two"});
  EXPECT_EQ(given.chosen().name, "format");
  EXPECT_EQ(given.value("--cluster-id"), "-a1");
  EXPECT_EQ(given.value("--config"), "two");
  EXPECT_EQ(why_misused(table, {"info", "-t", "a"}), "unknown option -t");
  EXPECT_EQ(why_misused(table, {"format", "--c", "a"}), "unknown option --c");
  EXPECT_EQ(why_misused(table, {"format", "info"}), "'info' is an unexpected argument");
  EXPECT_EQ(why_misused(table, {"wipe"}), "'wipe' is not one of format, info");
}

TEST(given_flags, the_help_names_flags_actions_and_own_verbs) {
  EXPECT_THAT(help_of(tool_with_options(), "t", nullptr), HasSubstr("Creates (jackdaw topic create)\n"));
  const auto table = tool_with_words();
  EXPECT_THAT(help_of(table, "t", nullptr), HasSubstr("usage: t [-h] {format,info} ...\n"));
  EXPECT_THAT(help_of(table, "t", &table.actions.front()), HasSubstr("usage: t format [--cluster-id ID]"));
}

}  // namespace
}  // namespace jackdaw::cli
