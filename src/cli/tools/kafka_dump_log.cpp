// kafka-dump-log
#include <fmt/format.h>

#include <filesystem>

#include "given_flags.hpp"
#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "logs/internal_records.hpp"
#include "logs/log_files.hpp"
#include "logs/log_index.hpp"

namespace jackdaw::cli::kafka_dump_log {
namespace {

namespace fs = std::filesystem;
using protocol::batch_view;
using protocol::record_view;

struct settings {
  bool has_records = false;
  bool has_contents = false;
  bool has_record_fields = true;
  bool is_sanity_check = false;
  bool has_index_entries = true;
  std::optional<std::int64_t> max_bytes;
  std::optional<internal_log> decoder;
};

// Kafka's tool tells what is amiss on standard error after all files, and ends with 0 all the same.
class findings {
 public:
  void add(std::string_view heading, const std::string& path, const std::string& line) {
    lines_[std::string(heading) + fs::absolute(path).string()] += "  " + line + '\n';
  }
  void tell() const {
    std::fflush(stdout);
    for (const auto& [heading, lines] : lines_) std::fputs((heading + '\n' + lines).c_str(), stderr);
  }

 private:
  std::map<std::string, std::string> lines_;
};

// A dump can be long: it ends when nobody reads it any more.
void say(const std::string& line) {
  context::print(line + '\n');
  if (std::ferror(stdout) != 0) throw output_lost();
}

std::string optional_long(bool is_there, std::int64_t value) {
  return is_there ? fmt::format("OptionalLong[{}]", value) : "OptionalLong.empty";
}

const char* name_of_time(bool is_append_time) { return is_append_time ? "LogAppendTime" : "CreateTime"; }
const char* name_of_time(const batch_view& b) {
  return name_of_time(b.timestamp_type() == protocol::timestamp_type::log_append_time);
}
std::int64_t size_or_none(const std::optional<bytes_view>& bytes) { return bytes ? std::ssize(*bytes) : -1; }

std::string name_of_codec(std::uint8_t id) {
  return id <= static_cast<std::uint8_t>(protocol::codec::zstd) ? name_of(static_cast<protocol::codec>(id)) : "unknown";
}

std::string batch_line(const batch_view& b, std::size_t position) {
  return fmt::format(
      "baseOffset: {} lastOffset: {} count: {} baseSequence: {} lastSequence: {} producerId: {} producerEpoch: {} "
      "partitionLeaderEpoch: {} isTransactional: {} isControl: {} deleteHorizonMs: {} position: {} {}: {} size: {} "
      "magic: 2 compresscodec: {} crc: {} isvalid: {}",
      b.base_offset().value(), b.last_offset().value(), b.record_count(), b.base_sequence(), b.last_sequence(),
      b.producer_id().value(), b.producer_epoch().value(), b.leader_epoch().value(), b.is_transactional(),
      b.is_control(), optional_long(b.has_delete_horizon(), b.base_timestamp().value), position, name_of_time(b),
      b.max_timestamp().value, b.size_bytes(), name_of_codec(b.codec_id()), b.crc(), validate(b).has_value());
}

std::string control_fields(const record_view& r) {
  const auto key = protocol::parse_control_key(r);
  if (!key) return "";
  const auto type = static_cast<protocol::control_type>(key->type);
  if (type == protocol::control_type::abort || type == protocol::control_type::commit) {
    if (const auto epoch = protocol::parse_marker_coordinator_epoch(r))
      return fmt::format(" endTxnMarker: {} coordinatorEpoch: {}", name_of(type), *epoch);
  }
  return fmt::format(" controlType: {}({})", name_of(type), key->type);
}

class segment_printer {
 public:
  segment_printer(const std::string& path, const settings& how, findings& found)
      : path_(path), how_(how), found_(found) {}

  void print(const batch_view& batch, std::size_t position) {
    if (batch.magic() != protocol::batch_magic) return print_legacy(batch, position);
    say(batch_line(batch, position));
    if (!how_.has_records) return;
    const auto read = each_record_of(batch, reader_, [&](const record_view& r) {
      std::vector<std::string_view> keys;
      for (const auto& header : r.headers) keys.push_back(header.key);
      auto fields = fmt::format(" sequence: {} headerKeys: [{}]", r.sequence, fmt::join(keys, ","));
      if (batch.is_control()) fields += control_fields(r);
      print_record({r.offset, r.timestamp, r.key, r.value}, name_of_time(batch), fields, batch.is_control());
    });
    if (!read) throw damage_at(position, read.error());
  }

  failure damage_at(std::size_t position, const error& e) const {
    return {exit_status::failed, fmt::format("{} at position {}: {}", path_, position, e.detail)};
  }

 private:
  void print_legacy(const batch_view& batch, std::size_t position) {
    const auto read = protocol::read_legacy_records(batch.bytes(), dump_memory_limit_bytes);
    if (!read) throw damage_at(position, read.error());
    const auto& m = read->outer;
    const char* time = m.magic == 0 ? "NoTimestampType" : name_of_time(m.is_log_append_time());
    say(fmt::format("offset: {} position: {} {}: {} size: {} magic: {} compresscodec: {} crc: {} isvalid: true",
                    m.offset.value(), position, time, m.timestamp.value, batch.size_bytes(), int{m.magic},
                    name_of_codec(m.codec_id()), m.crc));
    if (!how_.has_records) return;
    for (const auto& r : read->records) print_record(r, time, "", false);
  }

  void print_record(const protocol::legacy_record& r, const char* time, const std::string& more_fields,
                    bool is_control) {
    const std::int64_t at = r.offset.value();
    // As with Kafka's tool, that holds of the first record of each later segment, too.
    if (at != batch_view::wrapping_add(last_offset_, 1))
      found_.add("Non-consecutive offsets in ", path_, fmt::format("{} is followed by {}", last_offset_, at));
    last_offset_ = at;
    std::string line;
    if (how_.has_record_fields) {
      line = fmt::format(" offset: {} {}: {} keySize: {} valueSize: {}{}", at, time, r.timestamp.value,
                         size_or_none(r.key), size_or_none(r.value), more_fields);
    }
    if (how_.has_contents && !is_control) line += contents_of(r);
    say(line.empty() ? "" : '|' + line);
  }

  std::string contents_of(const protocol::legacy_record& r) const {
    if (!how_.decoder) {
      return (r.key ? " key: " + std::string(as_text(*r.key)) : "") +
             (r.value ? " payload: " + std::string(as_text(*r.value)) : "");
    }
    if (!r.key)
      throw failure{
          exit_status::failed,
          fmt::format(
              "{}: the record at offset {} has no key, so it is not from an internal topic; omit the decoder option",
              path_, r.offset.value())};
    const auto text = decode_internal_record(*how_.decoder, *r.key, r.value);
    if (!text) return fmt::format(" key: {} at offset {}, skipping.", text.error().detail, r.offset.value());
    return " key: " + text->key + " payload: " + text->value;
  }

  const std::string& path_;
  const settings& how_;
  findings& found_;
  protocol::record_reader reader_{dump_memory_limit_bytes};
  std::int64_t last_offset_ = -1;
};

void dump_records(const std::string& path, const settings& how, findings& found) {
  const auto base = base_offset_of(path);
  if (!base) throw failure{exit_status::failed, path + ": file name is not a base offset"};
  say(fmt::format("Log starting offset: {}", *base));
  const auto file = mapped_file::open(path);
  const auto size = std::min(std::ssize(file.bytes()), how.max_bytes.value_or(std::ssize(file.bytes())));
  const auto bytes = file.bytes().first(static_cast<std::size_t>(size));
  protocol::batch_iterator batches(bytes);
  segment_printer printer(path, how, found);
  for (std::size_t position = 0; !is_reserve(bytes.subspan(position)); position = batches.position()) {
    const auto next = batches.next();
    if (!next) throw printer.damage_at(position, next.error());
    if (*next) {
      printer.print(**next, position);
      continue;
    }
    if (batches.remaining() != 0 && !how.max_bytes)
      say(fmt::format("Found {} invalid bytes at the end of {}", batches.remaining(),
                      fs::path(path).filename().string()));
    return;
  }
}

struct batch_end {
  std::int64_t last_offset;
  std::int64_t max_timestamp;
};

// The batches of the segment that an index belongs to, by position.
std::map<std::int64_t, batch_end> batches_beside(const std::string& index) {
  const auto file = mapped_file::open(fs::path(index).replace_extension(".log").string());
  std::map<std::int64_t, batch_end> out;
  for (protocol::batch_iterator batches(file.bytes());;) {
    const auto position = static_cast<std::int64_t>(batches.position());
    const auto next = batches.next();
    if (!next || !*next) return out;
    const batch_view& b = **next;
    out[position] = b.magic() == protocol::batch_magic ? batch_end{b.last_offset().value(), b.max_timestamp().value}
                                                       : batch_end{b.base_offset().value(), -1};
  }
}

void pass_sanity_check(const std::string& path, const std::optional<failure>& damage, std::size_t entry_bytes) {
  if (damage) throw *damage;
  if (mapped_file::open(path).bytes().size() % entry_bytes != 0)
    throw failure{exit_status::failed, path + ": last entry is truncated"};
  say(path + " passed sanity check.");
}

void dump_offsets(const std::string& path, const settings& how, findings& found) {
  const auto index = read_offset_index(path);
  if (how.is_sanity_check) return pass_sanity_check(path, index.damage, offset_entry_bytes);
  if (index.entries.empty()) return say(path + " is empty.");
  const auto batches = batches_beside(path);
  for (const auto& e : index.entries) {
    const auto batch = batches.find(e.position);
    const auto in_log = batch == batches.end() ? -1 : batch->second.last_offset;
    if (in_log != e.offset)
      found.add("Mismatches in :", path, fmt::format("Index offset: {}, log offset: {}", e.offset, in_log));
    if (how.has_index_entries) say(fmt::format("offset: {} position: {}", e.offset, e.position));
  }
}

void dump_times(const std::string& path, const settings& how, findings& found) {
  const auto index = read_time_index(path);
  if (how.is_sanity_check) return pass_sanity_check(path, index.damage, time_entry_bytes);
  std::map<std::int64_t, std::int64_t> times;
  for (const auto& [position, b] : batches_beside(path)) times[b.last_offset] = b.max_timestamp;
  std::int64_t before = -1;
  for (const auto& e : index.entries) {
    const auto batch = times.lower_bound(e.offset);
    if (const auto in_log = batch == times.end() ? -1 : batch->first; batch == times.end() || in_log != e.offset) {
      found.add("The following indexed offsets are not found in :", path,
                fmt::format("Indexed offset: {}, found log offset: {}", e.offset, in_log));
    } else if (batch->second != e.timestamp) {
      found.add("Found timestamp mismatch in :", path,
                fmt::format("Index timestamp: {}, log timestamp: {}", e.timestamp, batch->second));
    }
    if (e.timestamp <= before)
      found.add("Found out of order timestamp in :", path,
                fmt::format("Index timestamp: {}, Previously indexed timestamp: {}", e.timestamp, before));
    before = e.timestamp;
    if (how.has_index_entries) say(fmt::format("timestamp: {} offset: {}", e.timestamp, e.offset));
  }
}

void dump_aborted(const std::string& path, const settings&, findings&) {
  const auto index = read_transaction_index(path);
  for (const auto& e : index.entries)
    say(fmt::format("version: 0 producerId: {} firstOffset: {} lastOffset: {} lastStableOffset: {}", e.producer,
                    e.first_offset, e.last_offset, e.last_stable_offset));
  if (index.damage) throw *index.damage;
}

void dump_producers(const std::string& path, const settings&, findings&) {
  const auto snapshot = read_producer_snapshot(path);
  for (const auto& e : snapshot.entries) {
    auto line = fmt::format(
        "producerId: {} producerEpoch: {} coordinatorEpoch: {} currentTxnFirstOffset: {} lastTimestamp: {} ",
        e.producer, e.epoch, e.coordinator_epoch, optional_long(e.open_transaction_from >= 0, e.open_transaction_from),
        e.last_time_ms);
    // Sequences wrap from 2147483647 to 0.
    const auto first_sequence =
        (std::int64_t{e.last_sequence} - e.offset_delta) & std::numeric_limits<std::int32_t>::max();
    if (e.last_offset >= 0) {
      line += fmt::format("firstSequence: {} lastSequence: {} lastOffset: {} offsetDelta: {} timestamp: {}",
                          first_sequence, e.last_sequence, e.last_offset, e.offset_delta, e.last_time_ms);
    }
    say(line);
  }
  if (snapshot.damage) throw *snapshot.damage;
}

settings settings_given(const given_flags& given) {
  if (given.has("--cluster-metadata-decoder"))
    throw usage(
        "--cluster-metadata-decoder is not supported: Jackdaw has its own metadata record format; use jackdaw cluster "
        "describe or jackdaw topic describe");
  if (given.has("--remote-log-metadata-decoder"))
    throw usage("--remote-log-metadata-decoder is not supported: Jackdaw has no __remote_log_metadata topic");
  settings how;
  for (const char* name : {"--key-decoder-class", "--value-decoder-class"}) {
    const auto decoder = given.find(name);
    if (decoder && !decoder->ends_with("kafka.tools.api.StringDecoder") && *decoder != "kafka.serializer.StringDecoder")
      throw usage(fmt::format("{} {}: cannot load Java classes; omit the option to print keys and values as text", name,
                              *decoder));
    how.has_contents = how.has_contents || given.has(name);
  }
  if (given.has("--share-group-state-decoder")) how.decoder = internal_log::share_states;
  if (given.has("--transaction-log-decoder")) how.decoder = internal_log::transactions;
  if (given.has("--offsets-decoder")) how.decoder = internal_log::offsets;
  how.has_contents = how.has_contents || how.decoder || given.has("--print-data-log");
  how.has_records = how.has_contents || given.has("--deep-iteration");
  how.has_record_fields = !given.has("--skip-record-metadata");
  how.is_sanity_check = given.has("--index-sanity-check");
  how.has_index_entries = !given.has("--verify-index-only");
  how.max_bytes = given.number("--max-bytes", 0);
  return how;
}

void dump(context&, const given_flags& given) {
  const std::map<fs::path, void (*)(const std::string&, const settings&, findings&)> by_extension{
      {".log", dump_records},
      {".index", dump_offsets},
      {".timeindex", dump_times},
      {".txnindex", dump_aborted},
      {".snapshot", dump_producers}};
  const auto how = settings_given(given);
  findings found;
  for (const auto& path : split_list(given.value("--files"))) {
    say("Dumping " + path);
    if (const auto kind = by_extension.find(fs::path(path).extension()); kind != by_extension.end()) {
      kind->second(path, how, found);
    } else {
      std::fflush(stdout);
      std::fputs(("Ignoring unknown file " + path + '\n').c_str(), stderr);
    }
  }
  found.tell();
}

}  // namespace

tool declare() {
  return {.summary = "Print and verify segments, indexes and producer snapshots",
          .flags = {{"--files", "FILES", "Files to dump, separated by commas"},
                    {"--deep-iteration", "", "Also print each record"},
                    {"--print-data-log", "", "Include record keys and values"},
                    {"--skip-record-metadata", "", "Omit record offsets, timestamps and sizes"},
                    {"--max-bytes", "BYTES", "Maximum bytes to read from each segment"},
                    {"--max-message-size", "BYTES", "Ignored: batches of any size are read"},
                    {"--index-sanity-check", "", "Only check that an index is complete and ordered"},
                    {"--verify-index-only", "", "Verify an index against its segment without printing it"},
                    {"--offsets-decoder", "", "Decode __consumer_offsets records"},
                    {"--transaction-log-decoder", "", "Decode __transaction_state records"},
                    {"--share-group-state-decoder", "", "Decode __share_group_state records"},
                    {"--key-decoder-class", "[CLASS]", "Only Kafka's StringDecoder is supported"},
                    {"--value-decoder-class", "[CLASS]", "Only Kafka's StringDecoder is supported"},
                    {"--cluster-metadata-decoder", "", "Not supported: Jackdaw has its own metadata format"},
                    {"--remote-log-metadata-decoder", "", "Not supported: there is no __remote_log_metadata topic"}},
          .actions = {{"", "", "log dump", dump, "--files"}}};
}

}  // namespace jackdaw::cli::kafka_dump_log
