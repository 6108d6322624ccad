// kafka-consumer-perf-test: reads records, and tells how fast.
#include <fmt/format.h>

#include <ctime>

#include "kit/terminal.hpp"
#include "record_tools.hpp"
#include "records/record_properties.hpp"

namespace jackdaw::cli::kafka_consumer_perf_test {
namespace {

// Local time by the numeric letters of Java's SimpleDateFormat.
std::string format_date(std::string_view pattern, std::int64_t ms) {
  const std::time_t seconds = ms / 1000;
  std::tm t{};
  ::localtime_r(&seconds, &t);
  const std::map<char, std::int64_t> fields = {{'y', t.tm_year + 1900}, {'M', t.tm_mon + 1}, {'d', t.tm_mday},
                                               {'H', t.tm_hour},        {'m', t.tm_min},     {'s', t.tm_sec},
                                               {'S', ms % 1000}};
  std::string out;
  bool is_quoted = false;
  for (std::size_t run = 1; !pattern.empty(); pattern.remove_prefix(std::exchange(run, 1))) {
    const char c = pattern.front();
    if (c == '\'') {
      is_quoted = !is_quoted;
    } else if (is_quoted || std::isalpha(static_cast<unsigned char>(c)) == 0) {
      out += c;
    } else {
      run = std::min(pattern.find_first_not_of(c), pattern.size());
      if (!fields.contains(c) || (c == 'M' && run > 2))
        throw misuse(fmt::format("unsupported --date-format field {}; use yyyy, MM, dd, HH, mm, ss or SSS",
                                 pattern.substr(0, run)));
      out += fmt::format("{:0{}}", c == 'y' && run == 2 ? fields.at(c) % 100 : fields.at(c), run);
    }
  }
  return out;
}

struct progress_mark {
  std::int64_t at_ms = wall_clock_ms();
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  std::int64_t rebalance_ms = 0;
};

// Amounts are of the whole run; rates and times are of the stretch between the marks.
std::string figures_between(const progress_mark& from, const progress_mark& to) {
  constexpr double megabyte = 1024 * 1024;
  const auto ms = to.at_ms - from.at_ms;
  const auto rebalance_ms = to.rebalance_ms - from.rebalance_ms;
  const auto megabytes = static_cast<double>(to.bytes - from.bytes) / megabyte;
  const auto records = static_cast<double>(to.records - from.records);
  const auto rate = [](double amount, std::int64_t time_ms) {
    return amount * 1000 / static_cast<double>(std::max<std::int64_t>(time_ms, 1));
  };
  return fmt::format("{:.4f}, {:.4f}, {}, {:.4f}, {}, {}, {:.4f}, {:.4f}\n", static_cast<double>(to.bytes) / megabyte,
                     rate(megabytes, ms), to.records, rate(records, ms), rebalance_ms, ms - rebalance_ms,
                     rate(megabytes, ms - rebalance_ms), rate(records, ms - rebalance_ms));
}

class counting_sink : public record_sink {
 public:
  counting_sink(std::string date_format, std::optional<std::int64_t> interval_ms)
      : date_format_(std::move(date_format)), interval_ms_(interval_ms) {}

  void add(const read_record& r) override {
    ++now.records;
    now.bytes += r.record.key.value_or(bytes_view()).size() + r.record.value.value_or(bytes_view()).size();
  }

  void flush() override {
    now.at_ms = wall_clock_ms();
    if (!interval_ms_ || now.at_ms - reported_.at_ms < *interval_ms_ || now.records == reported_.records) return;
    write_out(format_date(date_format_, now.at_ms) + ", 0, " + figures_between(reported_, now));
    reported_ = now;
  }

  void on_assigned(const net::assigned_partitions& assigned) override {
    now.at_ms = wall_clock_ms();
    if (joining_since_ms_) now.rebalance_ms += now.at_ms - *joining_since_ms_;
    joining_since_ms_ = assigned.empty() ? std::optional(now.at_ms) : std::nullopt;
  }

  const progress_mark start;
  progress_mark now = start;

 private:
  std::string date_format_;
  std::optional<std::int64_t> interval_ms_;  // nothing: no interim lines
  progress_mark reported_ = start;
  std::optional<std::int64_t> joining_since_ms_ = start.at_ms;
};

void measure(context& ctx, const given_flags& given) {
  const auto date_format = given.find("--date-format").value_or("yyyy-MM-dd HH:mm:ss:SSS");
  format_date(date_format, 0);
  auto all = prepare_client(ctx, given, "perf-consumer-client",
                            {{"--group", "group.id"}, {"--fetch-size", "max.partition.fetch.bytes"}});
  // Kafka's tool overrides the property, too: a file of an application doesn't move that application's offsets.
  if (!given.has("--group")) all.erase("group.id");
  all["auto.offset.reset"] = given.has("--from-latest") ? "latest" : "earliest";
  auto options = reading_options_of(all);
  if (given.has("--topic")) options.member.topics = {given.value("--topic")};
  options.pattern = given.find("--include");
  options.count = static_cast<std::uint64_t>(*given.number("--num-records", 0));
  options.idle_limit = std::chrono::milliseconds(given.number("--timeout", 0, java_int_max).value_or(10'000));
  const bool is_detailed = given.has("--show-detailed-stats");
  const auto interval_ms = given.number("--reporting-interval", 1).value_or(5000);
  if (!given.has("--hide-header")) {
    write_out(
        fmt::format("{}, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, "
                    "fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec\n",
                    is_detailed ? "time, threadId" : "start.time, end.time"));
  }
  counting_sink sink(date_format, is_detailed ? std::optional(interval_ms) : std::nullopt);
  if (read_topics(ctx, options, sink) == reading_end::idle) {
    write_out(
        fmt::format("WARNING: Exiting before consuming the expected number of records: timeout ({} ms) exceeded. "
                    "You can use the --timeout option to increase the timeout.\n",
                    options.idle_limit->count()));
  }
  sink.now.at_ms = wall_clock_ms();
  if (!is_detailed) {
    write_out(format_date(date_format, sink.start.at_ms) + ", " + format_date(date_format, sink.now.at_ms) + ", " +
              figures_between(sink.start, sink.now));
  }
  if (given.has("--print-metrics")) {
    print_client_metrics("consumer-fetch-manager-metrics", ctx.client_id,
                         {{"bytes-consumed-total", static_cast<double>(sink.now.bytes)},
                          {"records-consumed-total", static_cast<double>(sink.now.records)}});
  }
  exit_if_signalled();
}

}  // namespace

tool declare() {
  return {.summary = "Measure consumer throughput",
          .flags = {bootstrap_server,
                    command_property,
                    {"--command-config --consumer.config", "FILE", command_config.help, flag_role::client_file},
                    {"--topic", "TOPIC", "Topic to consume"},
                    {"--include", "PATTERN", "Consume all topics whose whole name matches"},
                    {"--num-records --messages", "COUNT", "Number of records"},
                    {"--group", "GROUP", "Join this consumer group and commit offsets"},
                    {"--from-latest", "", "Start at the latest offset if none is committed"},
                    {"--timeout", "MS", "Exit after this long without records (default: 10000)"},
                    {"--fetch-size", "BYTES", "Maximum bytes per partition in a fetch"},
                    {"--socket-buffer-size", "BYTES", "Ignored: the kernel sizes socket buffers"},
                    {"--show-detailed-stats", "", "Print one line per interval instead of a summary"},
                    {"--reporting-interval", "MS", "Interval between progress lines (default: 5000)"},
                    {"--date-format", "PATTERN", "Date pattern using yyyy, MM, dd, HH, mm, ss and SSS"},
                    {"--hide-header", "", "Omit the header row"},
                    {"--print-metrics", "", "Print client metrics on exit"}},
          .actions = {{"", "", "bench consume", measure, "--topic|--include --num-records"}},
          .retired = {{"--threads", "omit it"}, {"--num-fetch-threads", "omit it"}}};
}

}  // namespace jackdaw::cli::kafka_consumer_perf_test
