#include "jackdaw/base/iso_8601.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace jackdaw {
namespace {

// The result in each syntax; empty if it rejects the text.
struct iso_case {
  std::string_view text, value{}, argument{};
};

constexpr iso_case iso_date_times[] = {
    {"1970-01-02T00:01:02.5Z", "86462s 500000000ns offset", "86462s 500000000ns offset"},
    {"1969-12-31 23:59", "-60s 0ns", "-60s 0ns"},
    {"1970-01-01T02:00+02:00", "0s 0ns offset", "0s 0ns offset"},
    {"1970-01-01T00:00-0130", "5400s 0ns offset", "5400s 0ns offset"},
    {"1970-01-01T01:00+01", "0s 0ns offset", ""},
    {"1970-01-01t00:00", "0s 0ns", ""},
    {"1970-01-01T00:00z", "0s 0ns offset", ""},
    {"1970-01-02", "", "86400s 0ns"},
    {"1970-01-01T00:00:60", "", "60s 0ns"},
    {"1970-01-01T00:00:00.0000000019", "", "0s 1ns"},
    {"1970-01-01T00:00.5", "", "0s 500000000ns"},
    {"1970-01-02T00:00+24:00", "", "0s 0ns offset"},
    {""},
    {"2023-02-29T00:00"},
    {"1970-1-1T00:00"},
    {"1970-01-01Z"},
    {"1970-01-01T24:00"},
    {"1970-01-01T-1:00"},
    {"1970-01-01T00:00:61"},
    {"1970-01-01T00:00:00."},
    {"1970-01-01T00:00+-100"},
    {"1970-01-01T00:00 CET"},
};

TEST(iso_8601, parses_dates_and_times) {
  const auto parse = [](std::string_view text, iso_syntax syntax) {
    const auto at = parse_iso_date_time(text, syntax);
    return at ? fmt::format("{}s {}ns{}", at->time.seconds, at->time.nanos, at->has_offset ? " offset" : "") : "";
  };
  for (const auto& [text, value, argument] : iso_date_times) {
    EXPECT_EQ(parse(text, iso_syntax::value), value) << text;
    EXPECT_EQ(parse(text, iso_syntax::argument), argument) << text;
  }
}

constexpr iso_case iso_durations[] = {
    {"P1DT2H3M4.5S", "0m 1d 7384s 500000000ns", "0m 1d 7384s 500000000ns"},
    {"PT0S", "0m 0d 0s 0ns", "0m 0d 0s 0ns"},
    {"P1Y2M3W4D", "14m 25d 0s 0ns", ""},
    {"P0M", "0m 0d 0s 0ns", ""},
    {"PT1.S", "", "0m 0d 1s 0ns"},
    {"PT.5S", "", "0m 0d 0s 500000000ns"},
    {"PT0.0000000019S", "", "0m 0d 0s 1ns"},
    {"PT10000000000000S", "", "0m 0d 10000000000000s 0ns"},
    {""},
    {"P"},
    {"P1DT"},
    {"PTS"},
    {"P1H"},
    {"PT1M1H"},
    {"PT1.5H"},
    {"PT1.2.3S"},
    {"PT-1H"},
    {"pt1h"},
};

TEST(iso_8601, parses_durations) {
  const auto parse = [](std::string_view text, iso_syntax syntax) {
    const auto d = parse_iso_duration(text, syntax);
    return d ? fmt::format("{}m {}d {}s {}ns", d->months, d->days, d->time.seconds, d->time.nanos) : "";
  };
  for (const auto& [text, value, argument] : iso_durations) {
    EXPECT_EQ(parse(text, iso_syntax::value), value) << text;
    EXPECT_EQ(parse(text, iso_syntax::argument), argument) << text;
  }
}

TEST(iso_8601, milliseconds_are_exact_and_never_overflow) {
  const auto ms = [](std::string_view text) {
    return iso_duration_ms(parse_iso_duration(text, iso_syntax::argument).value());
  };
  EXPECT_EQ(ms("P1DT1.0019S"), 86'401'001);
  EXPECT_EQ(ms("PT2562047788015H12M55.807S"), INT64_MAX);
  EXPECT_EQ(ms("PT2562047788015H12M55.808S"), std::nullopt);
  EXPECT_EQ(ms("PT99999999999999999999H99999999999999999999M99999999999999999999S"), std::nullopt);
  EXPECT_EQ(iso_duration_ms({1, 0, {}}), std::nullopt);
}

}  // namespace
}  // namespace jackdaw
