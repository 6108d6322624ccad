// kafka-producer-perf-test: writes made-up records, and tells rates and latencies.
#include <fmt/format.h>
#include <re2/re2.h>

#include <cmath>
#include <filesystem>
#include <random>

#include "kit/java_pattern.hpp"
#include "kit/terminal.hpp"
#include "kit/text_input.hpp"
#include "record_tools.hpp"
#include "records/histogram.hpp"
#include "records/line_reader.hpp"
#include "records/record_outcomes.hpp"
#include "records/stop_signals.hpp"
#include "records/topic_writer.hpp"

namespace jackdaw::cli::kafka_producer_perf_test {
namespace {

using std::chrono::steady_clock;

using std::chrono::milliseconds;

class record_source {
 public:
  explicit record_source(const given_flags& given)
      : random_(static_cast<std::uint64_t>(given.number("--random-seed").value_or(0))),
        keys_(given.find("--key-distribution").value_or("none")),
        key_range_(static_cast<std::uint64_t>(given.number("--record-key-range", 1).value_or(0))),
        size_(given.number("--record-size", 1, java_int_max)) {
    if (keys_ != "none" && keys_ != "range" && keys_ != "random")
      throw misuse("--key-distribution must be none, range or random, not " + keys_);
    if ((keys_ == "none") != (key_range_ == 0))
      throw misuse("--record-key-range and --key-distribution range or random must be used together");
    if (const auto path = given.find("--payload-file"))
      read_payloads(*path, given.find("--payload-delimiter").value_or("\\n"));
    if (!size_) return;
    text_.resize(static_cast<std::size_t>(*size_) + letter_offsets);
    for (char& letter : text_) letter = static_cast<char>('A' + random_() % 26);
  }

  // Its views last until the next call.
  protocol::new_record make(std::uint64_t number) {
    protocol::new_record record;
    record.timestamp = {wall_clock_ms()};
    if (key_range_ != 0)
      record.key = as_bytes(key_ = std::to_string((keys_ == "range" ? number : random_()) % key_range_));
    if (size_) {
      record.value = as_bytes(text_).subspan(random_() % letter_offsets, static_cast<std::size_t>(*size_));
    } else {
      record.value = as_bytes(payloads_.empty() ? std::string_view(text_ = std::to_string(number))
                                                : payloads_[random_() % payloads_.size()]);
    }
    return record;
  }

 private:
  // Values are cut from so many letters that a codec finds next to no repeats in a batch.
  static constexpr std::size_t letter_offsets = 1024 * 1024;

  void read_payloads(const std::string& path, const std::string& delimiter) {
    const auto pattern = compile_java_pattern(delimiter, "check --payload-delimiter");
    if (RE2::FullMatch("", *pattern))
      throw misuse("--payload-delimiter must be a regular expression that matches a non-empty string");
    write_out("Reading payloads from: " + std::filesystem::absolute(path).string() + '\n');
    text_ = read_bytes(path);
    payloads_ = split_by_pattern(text_, *pattern);
    if (text_.empty() || payloads_.empty()) throw usage(path + " has no payloads");
    write_out(fmt::format("Number of messages read: {}\n", payloads_.size()));
  }

  std::mt19937_64 random_;
  std::string keys_;
  std::uint64_t key_range_;
  std::optional<std::int64_t> size_;
  std::string key_;
  std::string text_;
  std::vector<std::string_view> payloads_;
};

// Of the records that were delivered since `start`.
struct tally {
  steady_clock::time_point start = steady_clock::now();
  histogram latencies = {};
  double bytes = 0;

  double per_second(double amount) const {
    return amount / std::chrono::duration<double>(steady_clock::now() - start).count();
  }
  double rate() const { return per_second(static_cast<double>(latencies.count())); }
  double megabytes() const { return per_second(bytes) / (1024 * 1024); }
  double mean_ms() const { return latencies.mean() / 1000; }
  double max_ms() const { return static_cast<double>(latencies.max()) / 1000; }

  std::string interim() const {
    return fmt::format(
        "{} records sent, {:.1f} records/sec ({:.2f} MB/sec), {:.1f} ms avg latency, {:.1f} ms max latency.\n",
        latencies.count(), rate(), megabytes(), mean_ms(), max_ms());
  }

  std::string summary(std::string_view kind) const {
    const auto ms = [this](double fraction) { return latencies.quantile(fraction) / 1000; };
    return fmt::format(
        "{}{} records sent, {:f} records/sec ({:.2f} MB/sec), {:.2f} ms avg latency, {:.2f} ms max latency, "
        "{} ms 50th, {} ms 95th, {} ms 99th, {} ms 99.9th.\n",
        latencies.count(), kind, rate(), megabytes(), mean_ms(), max_ms(), ms(0.5), ms(0.95), ms(0.99), ms(0.999));
  }
};

struct sent_record {
  steady_clock::time_point at;
  std::size_t bytes = 0;
  bool is_steady = false;
};

// Times each record from its send to its acknowledgement.
struct stopwatch {
  milliseconds interval;
  tally total = {};
  tally window = {};
  std::optional<tally> steady = {};  // after the warm-up

  void on_outcome(const sent_record& sent, const failure* why) {
    if (why != nullptr) return fmt::print(stderr, "ERROR failed to produce a record: {}\n", why->text);
    const auto now = steady_clock::now();
    for (tally* to : {&total, &window, sent.is_steady ? &*steady : nullptr}) {
      if (to == nullptr) continue;
      to->latencies.add(static_cast<std::uint64_t>((now - sent.at) / std::chrono::microseconds(1)));
      to->bytes += static_cast<double>(sent.bytes);
    }
    if (now - window.start < interval) return;
    context::print(std::exchange(window, {}).interim());
    std::fflush(stdout);
  }
};

double throughput_of(const given_flags& given) {
  const auto text = given.value("--throughput");
  char* end = nullptr;
  const double rate = std::strtod(text.c_str(), &end);
  if (text.empty() || *end != '\0' || std::isnan(rate))
    throw misuse("--throughput must be a number, not '" + text + "'");
  return rate;
}

writing_options options_of(context& ctx, const given_flags& given) {
  auto all = prepare_client(ctx, given, "perf-producer-client", {{"--transactional-id", "transactional.id"}});
  if (given.has("--transaction-duration-ms"))
    all.try_emplace("transactional.id", fmt::format("performance-producer-{:x}", std::random_device{}()));
  return writing_options_of(all);
}

void measure(context& ctx, const given_flags& given) {
  const auto count = static_cast<std::uint64_t>(*given.number("--num-records", 1));
  const auto warmup =
      static_cast<std::uint64_t>(given.number("--warmup-records", 0, static_cast<std::int64_t>(count - 1)).value_or(0));
  const milliseconds transaction_time(given.number("--transaction-duration-ms", 1, java_int_max).value_or(3000));
  const milliseconds interval(given.number("--reporting-interval", 1, java_int_max).value_or(5000));
  const double rate = throughput_of(given);
  record_source source(given);
  limit_producer_shutdown();
  topic_writer writer(ctx, given.value("--topic"), options_of(ctx, given));
  writer.open();
  stopwatch watch{interval};
  record_outcomes<sent_record> outcomes(
      writer, [&](const sent_record& sent, offset, partition_id, const failure* why) { watch.on_outcome(sent, why); });
  if (warmup != 0)
    write_out(fmt::format("Warmup first {} records. Steady-state results will print after the complete test summary.\n",
                          warmup));
  auto transaction_start = steady_clock::now();
  for (std::uint64_t n = 0; n < count && !is_stop_signalled(); ++n) {
    if (n != 0) writer.pace(watch.total.start, n, rate);
    if (warmup != 0 && n == warmup) watch.steady.emplace();
    const auto record = source.make(n);
    const auto now = steady_clock::now();
    if (!writer.is_in_transaction()) transaction_start = now;
    outcomes.send(record, {now, record.value->size(), watch.steady.has_value()});
    if (writer.is_in_transaction() && now - transaction_start >= transaction_time) writer.commit();
  }
  writer.commit();
  write_out(watch.total.summary("") + (watch.steady ? watch.steady->summary(" steady state") : ""));
  if (given.has("--print-metrics")) {
    print_client_metrics("producer-metrics", ctx.client_id,
                         {{"record-error-total", static_cast<double>(writer.producer().records_failed())},
                          {"record-send-rate", watch.total.rate()},
                          {"record-send-total", static_cast<double>(writer.producer().records_delivered())}});
  }
  exit_if_signalled();
  require_no_lost_records(writer.producer().records_failed());
}

}  // namespace

tool declare() {
  return {.summary = "Measure producer throughput and latency",
          .syntax = flag_syntax::words,
          .flags = {bootstrap_server,
                    {"--topic", "TOPIC", "Destination topic"},
                    {"--num-records", "COUNT", "Number of records"},
                    {"--throughput", "RATE", "Maximum records per second (-1: unlimited)"},
                    {"--record-size", "BYTES", "Size of each randomly generated value"},
                    {"--payload-file", "FILE", "Pick values from the lines of this file"},
                    {"--payload-delimiter", "PATTERN", "Delimiter in --payload-file (default: newline)"},
                    {"--payload-monotonic", "", "Use sequential integers from 0 as values"},
                    {"--key-distribution", "KIND", "Integer keys: range (sequential), random or none (default)"},
                    {"--record-key-range", "COUNT", "Number of distinct keys"},
                    {"--random-seed", "NUMBER", "Seed for reproducible records"},
                    {"--command-property --producer-props", "KEY=VALUE ...", command_property.help,
                     flag_role::client_property},
                    {"--command-config --producer.config", "FILE", command_config.help, flag_role::client_file},
                    {"--transactional-id", "ID", "Produce in transactions with this ID"},
                    {"--transaction-duration-ms", "MS", "Produce in transactions of this duration (default: 3000)"},
                    {"--warmup-records", "COUNT", "Number of initial records to exclude from the steady-state summary"},
                    {"--reporting-interval", "MS", "Interval between progress lines (default: 5000)"},
                    {"--print-metrics", "", "Print client metrics on exit"}},
          .actions = {{"", "", "bench produce", measure,
                       "--topic --num-records --throughput --record-size|--payload-file|--payload-monotonic"}}};
}

}  // namespace jackdaw::cli::kafka_producer_perf_test
