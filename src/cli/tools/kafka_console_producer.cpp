// kafka-console-producer: lines of standard input become records.
#include <fmt/format.h>
#include <unistd.h>

#include <cstring>

#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "kit/text_input.hpp"
#include "record_tools.hpp"
#include "records/line_reader.hpp"
#include "records/stop_signals.hpp"
#include "records/topic_writer.hpp"

namespace jackdaw::cli::kafka_console_producer {
namespace {

constexpr std::string_view usual_reader = "org.apache.kafka.tools.LineMessageReader";

// As in Kafka's tool, a failed record is reported, and stops the input only with --sync.
class line_feed {
 public:
  line_feed(topic_writer& to, line_reader lines, bool is_sync) : to_(to), lines_(std::move(lines)), is_sync_(is_sync) {
    if (!is_sync)
      to.producer().when_failed([](const net::delivery& d, const error& why) { tell_loss(d.records, why.detail); });
  }

  // Records that the producer did not accept, so that its own count lacks them.
  std::uint64_t unsent_records() const noexcept { return unsent_records_; }

  void read_input() {
    const bool has_prompt = ::isatty(STDIN_FILENO) != 0 && ::isatty(STDOUT_FILENO) != 0;
    record_splitter input("\n");
    std::vector<char> chunk(64 * 1024);
    for (ssize_t got = 1; got != 0;) {
      if (has_prompt) write_out(">");
      while (!is_stop_signalled() && !to_.producer().step(retry_pause, STDIN_FILENO)) continue;
      if (is_stop_signalled()) return;
      got = ::read(STDIN_FILENO, chunk.data(), chunk.size());
      if (got < 0) throw failure{exit_status::failed, std::string("cannot read input: ") + std::strerror(errno)};
      need(got == 0 ? input.finish() : input.add({chunk.data(), static_cast<std::size_t>(got)}));
      while (const auto line = input.next()) add_lines(*line);
    }
  }

 private:
  static void tell_loss(std::int32_t records, const std::string& why) {
    fmt::print(stderr, "ERROR failed to produce {}: {}\n", counted(static_cast<std::uint64_t>(records), "record"), why);
  }

  // To Java a carriage return ends a line, too.
  void add_lines(std::string_view text) {
    if (text.ends_with('\r')) text.remove_suffix(1);
    for (auto end = text.find('\r'); end != std::string_view::npos; end = text.find('\r')) {
      add_line(text.substr(0, end));
      text.remove_prefix(end + 1);
    }
    add_line(text);
  }

  void add_line(std::string_view line) {
    if (is_sync_ && is_stop_signalled()) return;
    auto record = lines_.read(line);
    record.timestamp = {wall_clock_ms()};
    const auto sent = attempt([&] { to_.send(record); });
    if (!sent && (is_sync_ || is_stop_signalled())) throw failure(sent.error());
    if (!sent) {
      ++unsent_records_;
      return tell_loss(1, sent.error().text);
    }
    if (!is_sync_) return;
    to_.producer().flush();
    if (const auto& why = to_.producer().first_failure()) throw failure(*why);
  }

  topic_writer& to_;
  line_reader lines_;
  bool is_sync_;
  std::uint64_t unsent_records_ = 0;
};

void produce(context& ctx, const given_flags& given) {
  if (const auto name = given.find("--line-reader"); name && *name != usual_reader)
    throw usage(fmt::format("cannot load Java class {}; only {} is built in", *name, usual_reader));
  line_reader lines(properties_of_flags(given, "--reader-config", "--reader-property"));
  if (const auto ms = given.number("--request-timeout-ms", 1, java_int_max)) ctx.timeout = fmt::format("{}ms", *ms);
  limit_producer_shutdown();
  auto all = prepare_client(ctx, given, "console-producer",
                            {{"--batch-size", "batch.size"},
                             {"--max-partition-memory-bytes", "batch.size"},
                             {"--max-block-ms", "max.block.ms"},
                             {"--max-memory-bytes", "buffer.memory"},
                             {"--message-send-max-retries", "retries"},
                             {"--metadata-expiry-ms", "metadata.max.age.ms"},
                             {"--request-required-acks", "acks"},
                             {"--retry-backoff-ms", "retry.backoff.ms"},
                             {"--timeout", "linger.ms"}});
  // Kafka's tool overrides the property, too.
  all["compression.type"] =
      given.has("--compression-codec") ? given.find("--compression-codec").value_or("gzip") : "none";
  if (all.contains("transactional.id")) throw usage("this tool does not support transactions; remove transactional.id");
  auto options = writing_options_of(all);
  // Without idempotence, a later batch would overtake one that is retried.
  if (!options.producer.is_idempotent && options.producer.acks != 0 &&
      !all.contains("max.in.flight.requests.per.connection"))
    options.producer.in_flight_max = 1;
  topic_writer writer(ctx, given.value("--topic"), options);
  line_feed feed(writer, std::move(lines), given.has("--sync"));
  const auto fed = attempt([&] { feed.read_input(); });
  // What was read before a bad line is still delivered.
  writer.producer().flush();
  if (!fed && is_stop_signalled()) fmt::print(stderr, "ERROR failed to produce: {}\n", fed.error().text);
  exit_if_signalled();
  if (!fed) throw failure(fed.error());
  require_no_lost_records(feed.unsent_records() + writer.producer().records_failed());
}

}  // namespace

tool declare() {
  return {
      .summary = "Produce each line of standard input as a record",
      .flags = {bootstrap_server,
                {"--topic", "TOPIC", "Destination topic"},
                {"--reader-property --property", "KEY=VALUE",
                 "Line parsing: parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, "
                 "headers.key.separator, null.marker, ignore.error"},
                {"--reader-config", "FILE", "Reader properties file"},
                {"--line-reader", "CLASS", "Only org.apache.kafka.tools.LineMessageReader is supported"},
                {"--command-config --producer.config", "FILE", command_config.help, flag_role::client_file},
                {"--command-property --producer-property", "KEY=VALUE", command_property.help,
                 flag_role::client_property},
                {"--sync", "", "Wait for each acknowledgment, and exit at the first failure"},
                {"--compression-codec", "[CODEC]", "none, gzip, snappy, lz4 or zstd (gzip if the value is omitted)"},
                {"--request-required-acks", "ACKS", "Required acknowledgments: 0 (none), 1 (leader), all (ISR)"},
                {"--batch-size", "BYTES", "Maximum batch size before compression"},
                {"--max-partition-memory-bytes", "BYTES", "Same as --batch-size"},
                {"--timeout", "MS", "How long a batch waits for more records"},
                {"--max-block-ms", "MS", "Maximum wait for a broker and topic metadata"},
                {"--max-memory-bytes", "BYTES", "Buffer size for unsent records"},
                {"--message-send-max-retries", "COUNT", "Maximum retries per batch (default: retry for two minutes)"},
                {"--retry-backoff-ms", "MS", "Backoff between retries"},
                {"--request-timeout-ms", "MS", "Request timeout"},
                {"--metadata-expiry-ms", "MS", "Metadata refresh interval"},
                {"--socket-buffer-size", "BYTES", "Ignored: the kernel sizes socket buffers"}},
      .actions = {{"", "", "produce", produce, "--topic"}}};
}

}  // namespace jackdaw::cli::kafka_console_producer
