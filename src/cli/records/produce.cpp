// jackdaw produce: lines of standard input or files become records.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <random>

#include "format_options.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/partition_choice.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/base/utf8.hpp"
#include "jackdaw/net/client_producer.hpp"
#include "jackdaw/net/unique_fd.hpp"
#include "kit/terminal.hpp"
#include "kit/text_input.hpp"
#include "kit/verbs.hpp"
#include "producing.hpp"
#include "record.hpp"
#include "record_registry.hpp"
#include "registered_values.hpp"

namespace jackdaw::cli {

using std::chrono::milliseconds;
using clock = std::chrono::steady_clock;

namespace {

struct produce_options {
  std::string topic;
  std::vector<std::string> files;
  std::string key_separator;
  std::string header_separator;
  std::string delimiter;
  bool has_delimiter = false;
  std::string key;
  std::vector<std::string> headers;
  std::string value;
  bool has_value = false;
  std::string schema;
  std::string key_schema;
  bool is_tombstone = false;
  bool whole_files = false;
  bool empty_is_null = false;
  std::int32_t partition = -1;
  std::string timestamp;
  double rate = 0;
  bool verbose = false;
  producing_options producing;
  format_options formats;
};

// What the options say about every record.
struct record_plan {
  line_format lines;
  std::optional<std::string> delimiter;  // nothing: records are lines of text
  std::optional<std::string> key;
  std::vector<std::pair<std::string, std::string>> headers;
  std::optional<partition_id> partition;
  key_hash hash = key_hash::murmur2;
  std::optional<std::int64_t> timestamp_ms;
  // Empty if keys or values are produced unchanged.
  part_writer keys;
  part_writer values;
};

std::optional<std::string> unescaped(const std::string& text) {
  if (text.empty()) return std::optional<std::string>{};
  auto plain = need(unescape(text));
  return std::optional(std::move(plain));
}

record_plan plan_for(const produce_options& o) {
  record_plan plan;
  auto key_separator = unescaped(o.key_separator);
  auto header_separator = unescaped(o.header_separator);
  auto delimiter = unescaped(o.delimiter);
  if (o.has_delimiter && !delimiter) throw usage("--delimiter must not be empty");
  plan.lines = {key_separator, header_separator, o.empty_is_null};
  plan.delimiter = delimiter;
  if (!o.key.empty()) plan.key = o.key;
  if (plan.key && plan.lines.key_separator) throw usage("--key and --key-separator are mutually exclusive");
  for (const auto& text : o.headers) {
    auto pair = need(parse_pair(text));
    plan.headers.push_back(std::move(pair));
  }
  if (o.partition >= 0) plan.partition = partition_id{o.partition};
  if (!o.timestamp.empty()) {
    auto ms = need(parse_time_ms(o.timestamp, wall_clock_ms()));
    plan.timestamp_ms = ms;
  }
  return plan;
}

// With a schema `--value avro` says what values are. A word as JSON would have quotes.
bool is_format(const produce_options& o) { return !o.schema.empty() && is_registered_format(o.value); }

// Whoever writes `--value avro` alone hardly wants a record with this word.
void check_format(const produce_options& o) {
  if (!is_registered_format(o.value) || !o.schema.empty()) return;
  throw usage("--value " + o.value + " requires --schema: a file, a schema ID, or latest for the latest version of " +
              o.topic + "-value");
}

void check_default_formats(context& ctx, const produce_options& o, const record_plan& plan) {
  const auto formats = record_formats_of(o.formats);
  std::vector<protocol::record_part> parts;
  if ((plan.key || plan.lines.key_separator) && o.key_schema.empty() && formats.key == requested_format::automatic)
    parts.push_back(protocol::record_part::key);
  if (!o.is_tombstone && o.schema.empty() && formats.value == requested_format::automatic)
    parts.push_back(protocol::record_part::value);
  if (!parts.empty()) reject_default_format(ctx, o.topic, parts);
}

void add_schemas(context& ctx, const produce_options& o, record_plan& plan) {
  using part = protocol::record_part;
  plan.values = make_part_writer(ctx, o.topic, part::value, o.formats, {o.schema, is_format(o) ? o.value : ""});
  plan.keys = make_part_writer(ctx, o.topic, part::key, o.formats, {o.key_schema, ""});
  if (!plan.keys || !plan.key) return;
  const auto key = plan.keys(*plan.key);
  if (!key) throw failure{exit_status::failed, "invalid key: " + key.error().detail};
  plan.key = as_text(*key);
}

void add_key_hash(context& ctx, const produce_options& o, record_plan& plan) {
  if (plan.partition || (!plan.key && !plan.lines.key_separator)) return;
  auto memory = cli_record_memory();
  const auto check = check_key_hash(ctx.client(), o.topic, memory);
  if (o.is_tombstone && check.has_other_placement) {
    throw usage("the tombstone may delete nothing, because the keys of topic '" + o.topic +
                "' follow no known hash; find the key with jackdaw record search, and add --partition");
  }
  plan.hash = check.hash;
  if (check.warning) warn_about_records(*check.warning);
}

// Feeds one producer with records, at a rate if there is one, and tells how it goes.
class feed {
 public:
  feed(producing& to, const record_plan& plan, double rate)
      : to_(to), plan_(plan), rate_(rate), started_(clock::now()) {}

  bool converts_values() const noexcept { return plan_.values != nullptr; }

  // Keys and values of registered schemas are still JSON in `line`.
  void add(const parsed_line& line) { send(as_registered(line)); }

  void add_line(std::string_view text) {
    ++line_number_;
    // Editors leave blank lines, which have neither a key nor JSON.
    const bool needs_text = plan_.lines.key_separator || (plan_.values && !plan_.lines.empty_is_null);
    const bool has_key = plan_.lines.key_separator && text.find(*plan_.lines.key_separator) != std::string_view::npos;
    if (needs_text && !has_key && text.find_first_not_of(" \t") == std::string_view::npos) return;
    const auto parsed = parse_line(text, plan_.lines);
    if (!parsed) throw misfit(parsed.error().detail);
    const auto line = attempt([&] { return as_registered(*parsed); });
    if (!line) throw misfit(line.error().text);
    send(*line);
  }

  void read_lines(int fd) {
    record_splitter records(plan_.delimiter);
    std::vector<char> chunk(64 * 1024);
    while (!interrupted() && !to_.producer.is_refused()) {
      if (!to_.producer.step(milliseconds(1000), fd)) continue;
      const ssize_t got = ::read(fd, chunk.data(), chunk.size());
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) throw failure{exit_status::failed, std::string("cannot read input: ") + std::strerror(errno)};
      if (got == 0) break;
      if (auto added = records.add({chunk.data(), static_cast<std::size_t>(got)}); !added) throw no_text(added.error());
      take_lines(records);
    }
    if (records.is_utf16()) std::fputs("input decoded as UTF-16; use -d '\\n' to produce the raw bytes\n", stderr);
    if (auto finished = records.finish(); !finished && !interrupted()) throw no_text(finished.error());
    return take_lines(records);
  }

 private:
  void take_lines(record_splitter& records) {
    while (!interrupted()) {
      const auto line = records.next();
      if (!line) break;
      add_line(*line);
    }
  }

  static failure no_text(const error& why) {
    return {exit_status::failed, "invalid input: " + why.detail + ", or produce the raw bytes with -d '\\n'"};
  }

  failure misfit(const std::string& why) const {
    return {exit_status::failed, "line " + std::to_string(line_number_) + ": " + why};
  }

  // What it returns shows bytes that live until the next call.
  parsed_line as_registered(parsed_line line) {
    const auto write = [](const part_writer& writer, std::optional<std::string_view>& part,
                          std::vector<std::byte>& bytes) -> result<void> {
      if (!writer || !part) return {};
      // A guessed encoding would put other characters into the topic for good.
      if (!is_utf8(*part)) return fail(errc::invalid_argument, "not valid UTF-8; save the input as UTF-8 or UTF-16");
      auto written = writer(*part);
      if (!written) return written.error();
      bytes = std::move(*written);
      part = as_text(bytes);
      return {};
    };
    if (auto done = write(plan_.keys, line.key, key_); !done)
      throw failure{exit_status::failed, "invalid key: " + done.error().detail};
    if (auto done = write(plan_.values, line.value, value_); !done)
      throw failure{exit_status::failed, "invalid value: " + done.error().detail};
    return line;
  }

  void send(const parsed_line& line) {
    wait_for_turn();
    std::vector<protocol::record_header> headers;
    for (const auto& [name, value] : plan_.headers) headers.push_back({name, as_bytes(value)});
    for (const auto& [name, value] : line.headers) headers.push_back({name, as_bytes(value)});
    protocol::new_record record;
    record.timestamp = {plan_.timestamp_ms.value_or(0)};
    if (!plan_.timestamp_ms) record.timestamp = {wall_clock_ms()};
    if (plan_.key) record.key = as_bytes(*plan_.key);
    if (line.key) record.key = as_bytes(*line.key);
    if (line.value) record.value = as_bytes(*line.value);
    record.headers = headers;
    ++sent_;
    // The producer spreads null keys by itself, in whole batches.
    auto partition = plan_.partition;
    if (!partition && record.key)
      partition = partitioner{to_.producer.partition_count(to_.topic), plan_.hash}.choose(std::nullopt, record.key);
    need(to_.producer.send(to_.topic, partition, record));
    show_progress();
  }

  void wait_for_turn() {
    if (rate_ <= 0) return;
    const auto turn = started_ + std::chrono::duration_cast<clock::duration>(
                                     std::chrono::duration<double>(static_cast<double>(sent_) / rate_));
    for (auto now = clock::now(); now < turn && !interrupted(); now = clock::now()) {
      to_.producer.step(std::chrono::ceil<milliseconds>(turn - now));
    }
  }

  void show_progress() {
    if ((sent_ & 0xff) != 0 || !progress_.is_due()) return;
    progress_.show(counted(to_.producer.records_delivered(), "record") + " written");
  }

  producing& to_;
  const record_plan& plan_;
  double rate_;
  clock::time_point started_;
  std::uint64_t sent_ = 0;
  std::uint64_t line_number_ = 0;
  std::vector<std::byte> key_;
  std::vector<std::byte> value_;
  progress progress_;
};

void feed_files(feed& to, const produce_options& o) {
  for (const auto& path : o.files) {
    if (o.whole_files) {
      const auto content = to.converts_values() ? read_text(path) : read_bytes(path);
      to.add({std::nullopt, content, {}});
      continue;
    }
    const net::unique_fd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!fd) throw failure{exit_status::failed, path + ": " + std::strerror(errno)};
    to.read_lines(fd.get());
  }
}

void feed_all(feed& to, const produce_options& o) {
  if (o.is_tombstone) return to.add({});
  if (o.has_value && !is_format(o)) return to.add({std::nullopt, o.value, {}});
  if (!o.files.empty()) return feed_files(to, o);
  return to.read_lines(STDIN_FILENO);
}

void report_deliveries(producing& to) {
  to.producer.when_delivered([](const net::delivery& d) {
    std::fprintf(stderr, "%.*s partition %d offset %lld: %d records\n", static_cast<int>(d.topic.size()),
                 d.topic.data(), d.partition.value(), static_cast<long long>(d.base_offset.value()), d.records);
  });
}

void produce(context& ctx, const produce_options& o) {
  ctx.use = "produce " + word_for_shell(o.topic);
  check_format(o);
  auto plan = plan_for(o);
  auto to = start_producing(ctx, o.topic, o.producing);
  check_default_formats(ctx, o, plan);
  // After that: nothing is registered for a topic that isn't there.
  add_schemas(ctx, o, plan);
  add_key_hash(ctx, o, plan);
  if (o.verbose) report_deliveries(*to);
  catch_interrupts();
  const auto fed = attempt([&] {
    feed records(*to, plan, o.rate);
    feed_all(records, o);
  });
  if (interrupted() && !to->producer.is_idle())
    std::fputs("flushing buffered records; press Ctrl-C again to abort\n", stderr);
  // What was read before a bad line is still delivered.
  to->producer.flush();
  const auto finished = attempt([&] { finish_producing(ctx, *to); });
  if (!fed || !finished) throw failure((fed ? finished : fed).error());
}

void declare(command verb, produce_options& o) {
  verb.add_option("topic", o.topic, "Destination topic").required();
  verb.add_option("files", o.files, "Input files (default: standard input)").existing_file();
  verb.add_option("-k,--key-separator", o.key_separator, "Separator between the key and the value: '\\t', ':'");
  verb.add_option("--header-separator", o.header_separator,
                  "Separator after a line's leading headers (name=value,name=value)");
  verb.add_option("-d,--delimiter", o.delimiter,
                  "Record delimiter; disables text conversion (default: one record per line)")
      .notes_given(o.has_delimiter);
  verb.add_option("--key", o.key, "Key for every record");
  verb.add_option("-H,--header", o.headers, "Header for every record: name=value (repeatable)").repeatable();
  verb.add_option("-v,--value", o.value, "Produce one record with this value").notes_given(o.has_value);
  verb.add_option("--schema", o.schema,
                  "Serialize JSON values with this schema: a file to register, a schema ID or latest");
  verb.add_option("--key-schema", o.key_schema, "Like --schema, for keys");
  declare_formats(verb, o.formats, "JSON style of decimals, dates and similar (default: raw, unless ambiguous)");
  verb.add_flag("--tombstone", o.is_tombstone, "Produce one tombstone (null value) for --key");
  verb.add_flag("--whole-files", o.whole_files, "Produce each file as one record");
  verb.add_flag("--empty-is-null", o.empty_is_null, "Produce empty values as tombstones");
  verb.add_option("-p,--partition", o.partition, "Destination partition (default: by key hash)").non_negative();
  verb.add_option("--timestamp", o.timestamp, "Record timestamp: 2024-05-01T10:20:30Z, -1h (default: now)");
  verb.add_option("--rate", o.rate, "Maximum records per second").positive();
  verb.add_flag("--verbose", o.verbose, "Print the partition and offset of each batch");
  declare_producing(verb, o.producing);
}

}  // namespace

void add_produce(command app, context& ctx) {
  add_verb<produce_options>(app, ctx, "produce", "Produce records from standard input or files", declare, produce);
}

}  // namespace jackdaw::cli
