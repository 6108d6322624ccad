#include "record_tools.hpp"

#include <fmt/format.h>

#include "kit/client_properties.hpp"
#include "kit/terminal.hpp"
#include "records/message_formatter.hpp"
#include "records/stop_signals.hpp"

namespace jackdaw::cli {
namespace {

class console_sink : public record_sink {
 public:
  console_sink(message_formatter formatter, bool skips_errors)
      : formatter_(std::move(formatter)), skips_errors_(skips_errors) {}

  void add(const read_record& r) override {
    ++records;
    const auto added = attempt([&] { formatter_.append(text, r); });
    if (!added && skips_errors_) return fmt::print(stderr, "skipped: {}\n", added.error().text);
    if (!added) throw *(unreadable = added.error());
  }

  std::uint64_t records = 0;
  std::optional<failure> unreadable;

 private:
  message_formatter formatter_;
  bool skips_errors_;
};

message_formatter formatter_of(const given_flags& given) {
  auto properties = properties_of_flags(given, "--formatter-config", "--formatter-property");
  if (const auto name = given.find("--key-deserializer")) properties["key.deserializer"] = *name;
  if (const auto name = given.find("--value-deserializer")) properties["value.deserializer"] = *name;
  return {given.find("--formatter").value_or(""), properties};
}

}  // namespace

client_settings properties_of_flags(const given_flags& given, std::string_view file_flag, std::string_view pair_flag) {
  client_settings all;
  if (const auto path = given.find(file_flag)) all = read_untrimmed_properties(*path);
  for (const auto& pair : given.values(pair_flag)) {
    const auto equals = pair.find('=');
    all[pair.substr(0, equals)] = equals == std::string::npos ? "" : pair.substr(equals + 1);
  }
  return all;
}

client_settings prepare_client(context& ctx, const given_flags& given, const std::string& usual_client_id,
                               std::initializer_list<std::pair<std::string_view, std::string_view>> flags) {
  auto all = ctx.client_properties();
  for (const auto& [name, key] : flags) {
    if (const auto value = given.find(name)) all[std::string(key)] = *value;
  }
  if (ctx.bootstrap.empty()) throw misuse("--bootstrap-server is required");
  ctx.client_id = setting_of(all, "client.id", usual_client_id);
  ctx.patience = {};
  ctx.client();
  catch_stop_signals();
  return all;
}

void exit_if_signalled() {
  if (is_stop_signalled()) throw tool_exit(stop_signal_status());
}

void write_out(std::string_view text) {
  context::print(text);
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) throw output_lost();
}

std::vector<flag> with_console_flags(std::vector<flag> own) {
  own.insert(
      own.end(),
      {bootstrap_server,
       {"--command-property --consumer-property", "KEY=VALUE", command_property.help, flag_role::client_property},
       {"--max-messages", "COUNT", "Exit after this many records"},
       {"--timeout-ms", "MS", "Exit after this long without records"},
       {"--formatter", "CLASS",
        "In org.apache.kafka.tools.consumer: DefaultMessageFormatter, LoggingMessageFormatter, NoOpMessageFormatter or "
        "OffsetsMessageFormatter"},
       {"--formatter-property --property", "KEY=VALUE",
        "print.timestamp, print.partition, print.offset, print.delivery, print.epoch, print.headers, print.key, "
        "print.value, "
        "key.separator, line.separator, headers.separator, null.literal, key.deserializer, value.deserializer, "
        "headers.deserializer"},
       {"--formatter-config", "FILE", "Formatter properties file"},
       {"--key-deserializer", "CLASS",
        "Kafka string or numeric deserializer, such as org.apache.kafka.common.serialization.LongDeserializer"},
       {"--value-deserializer", "CLASS", "Like --key-deserializer, for values"},
       {"--enable-systest-events", "", "Print shutdown_complete on exit"}});
  return own;
}

void consume_to_console(const given_flags& given, reading_options& options,
                        const std::function<reading_end(record_sink&)>& read) {
  if (const auto count = given.number("--max-messages"); count && *count != -1)
    options.count = static_cast<std::uint64_t>(std::max<std::int64_t>(*count, 0));
  if (const auto ms = given.number("--timeout-ms"); ms >= 0)
    options.idle_limit = std::chrono::milliseconds(std::min(*ms, java_int_max));
  options.is_stopped = [] {
    // A look at the pipe costs more than a record does.
    static auto next_look = net::client::clock::now();
    static bool is_abandoned = false;
    if (const auto now = net::client::clock::now(); now >= next_look) {
      next_look = now + retry_pause;
      is_abandoned = is_output_abandoned();
    }
    return is_abandoned || is_stop_signalled();
  };
  console_sink sink(formatter_of(given), given.has("--skip-message-on-error"));
  const auto end = attempt([&] { return read(sink); });
  if (!end) fmt::print(stderr, "consumer failed: {}\n", end.error().text);
  if (end && *end == reading_end::idle)
    fmt::print(stderr, "timed out: no records received for {} ms\n", options.idle_limit->count());
  fmt::print(stderr, "Processed a total of {} messages\n", sink.records - sink.discarded_records);
  if (given.has("--enable-systest-events")) context::print("shutdown_complete\n");
  exit_if_signalled();
  // As with Kafka's tool, the cluster's refusals and a closed pipe end with 0. A full disk doesn't.
  if (is_output_abandoned()) throw tool_exit(0);
  if (!end && (sink.has_write_failed || (sink.unreadable && !given.has("--reject-message-on-error"))))
    throw tool_exit(1);
}

json_event::json_event(std::string_view name) {
  json.begin_object();
  add("timestamp", wall_clock_ms()).add("name", name);
}

json_event& json_event::add_text(std::string_view key, std::optional<std::string_view> text) {
  json.key(key);
  text ? json.value(*text) : json.null();
  return *this;
}

void json_event::append_to(std::string& text) {
  json.end_object();
  text += json.text();
  text += '\n';
}

void json_event::print() {
  json.end_object();
  context::print(json);
}

void print_client_metrics(std::string_view group, const std::string& client_id,
                          const std::vector<std::pair<std::string_view, double>>& metrics) {
  const auto full_name = [&](std::string_view name) {
    return fmt::format("{}:{}:{{client-id={}}}", group, name, client_id);
  };
  std::size_t width = 0;
  for (const auto& [name, value] : metrics) width = std::max(width, full_name(name).size());
  context::print(fmt::format("\n{:<{}}   Value\n", "Metric Name", width));
  for (const auto& [name, value] : metrics)
    context::print(fmt::format("{:<{}} : {:.3f}\n", full_name(name), width, value));
}

}  // namespace jackdaw::cli
