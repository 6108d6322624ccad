#include "logging.hpp"

#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/net/log.hpp"
#include "log_text.hpp"

namespace jackdaw::app {
namespace {

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> out;
  for (std::size_t from = 0; from < text.size();) {
    const auto end = text.find('\n', from);
    out.push_back(text.substr(from, end - from));
    from = end == std::string::npos ? text.size() : end + 1;
  }
  return out;
}

constexpr broker_id this_node{3};

TEST(logging, text_is_one_line_for_each_event_of_the_level_and_above) {
  ::testing::internal::CaptureStdout();
  const auto loggers = start_logging("info", "text", this_node);
  spdlog::debug("hidden");
  spdlog::info("started");
  log_for_shard(broker::log_level::info, broker::log_component::quorum, "shown {}");
  log_for_shard(broker::log_level::warning, broker::log_component::partitions, "a client's\nwords\x1b[2J");
  end_logging();
  const auto lines = lines_of(::testing::internal::GetCapturedStdout());
  ASSERT_EQ(lines.size(), 3u);
  EXPECT_TRUE(lines[0].ends_with(" info    server      started")) << lines[0];
  EXPECT_TRUE(lines[1].ends_with(" info    quorum      shown {}")) << lines[1];
  EXPECT_TRUE(lines[2].ends_with(" warning partitions  a client's\\u000awords\\u001b[2J")) << lines[2];
}

TEST(logging, json_has_an_object_a_line) {
  ::testing::internal::CaptureStdout();
  const auto loggers = start_logging("debug", "json", this_node);
  log_for_shard(broker::log_level::debug, broker::log_component::network, "quote \" newline \n end");
  log_for_shard(broker::log_level::error, broker::log_component::server, "plain");
  end_logging();
  const auto lines = lines_of(::testing::internal::GetCapturedStdout());
  ASSERT_EQ(lines.size(), 2u);
  // {"time":"2026-02-28T09:10:11.123Z", and the rest.
  constexpr std::size_t time_size = 34;
  EXPECT_TRUE(lines[0].starts_with(R"({"time":"20)")) << lines[0];
  EXPECT_EQ(lines[0].substr(time_size - 1, 2), "\",");
  EXPECT_EQ(lines[0].substr(time_size + 1),
            R"("level":"debug","node":3,"component":"network","message":"quote \" newline \u000a end"})");
  EXPECT_EQ(lines[1].substr(time_size + 1), R"("level":"error","node":3,"component":"server","message":"plain"})");
}

std::string message_for(log_format format, std::string_view message) {
  std::string out;
  append_message(out, message, format);
  return out;
}

TEST(logging, a_message_ends_no_line_and_steers_no_terminal) {
  using namespace std::string_view_literals;
  constexpr auto unkind = "a\\b \"c\" \0\r\x7f \xc2\x85 \xe2\x80\xa8 \xff\xc3 \xc3\xa4"sv;
  EXPECT_EQ(message_for(log_format::text, unkind),
            "a\\b \"c\" \\u0000\\u000d\\u007f \\u0085 \\u2028 \xef\xbf\xbd\xef\xbf\xbd \xc3\xa4");
  EXPECT_EQ(message_for(log_format::json, unkind),
            "a\\\\b \\\"c\\\" \\u0000\\u000d\\u007f \\u0085 \\u2028 \xef\xbf\xbd\xef\xbf\xbd \xc3\xa4");
}

TEST(logging, a_message_of_any_length_takes_little_room) {
  const std::string huge(1'000'000, 'x');
  const auto cut = message_for(log_format::text, huge);
  EXPECT_EQ(cut, huge.substr(0, log_message_bytes_max) + "... (991808 of 1000000 bytes omitted)");
  const auto fits = huge.substr(0, log_message_bytes_max);
  EXPECT_EQ(message_for(log_format::json, fits), fits);
}

std::string level_of(const broker::logger_control& loggers, std::string_view name) {
  for (const auto& l : loggers.loggers()) {
    if (l.name == name) return l.level;
  }
  return "none";
}

TEST(logging, root_is_the_level_of_components_that_have_none_of_their_own) {
  const auto loggers = start_logging("warn", "text", this_node);
  EXPECT_EQ(loggers->loggers().size(), broker::log_components.size() + 1);
  EXPECT_EQ(level_of(*loggers, "root"), "WARN");
  EXPECT_EQ(level_of(*loggers, "network"), "WARN");
  EXPECT_TRUE(loggers->set_level("network", "DEBUG"));
  EXPECT_TRUE(loggers->set_level("root", "ERROR"));
  EXPECT_EQ(level_of(*loggers, "network"), "DEBUG");
  EXPECT_EQ(level_of(*loggers, "quorum"), "ERROR");
  EXPECT_TRUE(is_logged(broker::log_level::debug, broker::log_component::network));
  EXPECT_FALSE(is_logged(broker::log_level::warning, broker::log_component::quorum));
  EXPECT_TRUE(loggers->unset_level("network"));
  EXPECT_EQ(level_of(*loggers, "network"), "ERROR");
  EXPECT_TRUE(loggers->unset_level("root"));
  EXPECT_EQ(level_of(*loggers, "network"), "WARN");
  EXPECT_FALSE(loggers->set_level("root", "LOUD"));
  EXPECT_FALSE(loggers->set_level("other", "DEBUG"));
  EXPECT_FALSE(loggers->unset_level("other"));
  end_logging();
}

TEST(logging, a_changed_level_counts_from_the_next_line_on) {
  ::testing::internal::CaptureStdout();
  const auto loggers = start_logging("warn", "text", this_node);
  net::log_of(broker::log_component::http).info("one");
  EXPECT_TRUE(loggers->set_level("http", "DEBUG"));
  net::log_of(broker::log_component::http).debug("two");
  spdlog::info("three");
  end_logging();
  const auto lines = lines_of(::testing::internal::GetCapturedStdout());
  ASSERT_EQ(lines.size(), 1u);
  EXPECT_TRUE(lines[0].ends_with("http        two"));
}

}  // namespace
}  // namespace jackdaw::app
