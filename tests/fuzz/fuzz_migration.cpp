// Imports a Kafka node's logs and exports the result. The input is a header, then sections separated by "@@@@": a
// metadata segment, a metadata snapshot, a segment of each internal topic, and key and value lines of `_schemas`. The
// seeds in migration/ have files written by Kafka 3.9 and 4.4.
//
// Jackdaw's own formats need no seeds: the header selects one and corrupts it between its encoder and its decoder. All
// checksums are recomputed.
#include <algorithm>

#include "cluster/import_messages.hpp"
#include "export/saved_copy.hpp"
#include "fuzz_input.hpp"
#include "jackdaw/admin/schemas_topic.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/text_lines.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/migration/kafka_metadata.hpp"
#include "jackdaw/migration/layout.hpp"
#include "jackdaw/migration/log_scan.hpp"
#include "jackdaw/migration/metadata_export.hpp"
#include "jackdaw/migration/state_import.hpp"
#include "partitions/segment_conversion.hpp"
#include "state/state_export.hpp"
#include "support/sim_disk.hpp"
#include "switch/rename_plan.hpp"
#include "switch/switch_files.hpp"

namespace {

using namespace jackdaw;
using namespace jackdaw::migration;
using byte_vector = std::vector<std::byte>;

// The format, the number of edits, and three edits: a 16-bit position and a byte.
constexpr std::size_t header_bytes = 11;
enum class own_format : std::uint8_t { none, metadata_part, state_part, inventory, report, journal, saved, count };
constexpr const char* first_segment = "/00000000000000000000.log";

void repair_batch_checksums(mutable_bytes rest) {
  namespace field = protocol::batch_field;
  while (rest.size() >= protocol::batch_header_bytes) {
    const std::size_t size = protocol::batch_prefix_bytes + load_be<std::uint32_t>(&rest[field::length]);
    if (size < protocol::batch_header_bytes || size > rest.size()) return;
    // A zero CRC is left invalid, to reach the handling of corrupt batches.
    if (rest[field::magic] == std::byte{2} && load_be<std::uint32_t>(&rest[field::crc]) != 0)
      store_be<std::uint32_t>(&rest[field::crc], crc32c(rest.first(size).subspan(field::attributes)));
    rest = rest.subspan(size);
  }
}

class migration_run {
 public:
  explicit migration_run(bytes_view input)
      : header_(input.first(header_bytes)), rest_(as_text(input.subspan(header_bytes))) {}

  void run() {
    write_section("/metadata", first_segment);
    write_section("/metadata", "/00000000000000000001-0000000001.checkpoint");
    for (const auto topic : coordinator::state_topics) fold_section(std::string(name_of(topic)));
    replay_schemas(next_section());
    decode_inventory_and_journal();
    const auto read = read_kafka_metadata(disk_, "/metadata", inventory_.cluster_id);
    if (!read || has_blockers(read->found)) return;
    const auto kafka = decode_metadata_part(edited(own_format::metadata_part, encode_metadata_part(*read)));
    fuzz::expect(kafka || is_edited(own_format::metadata_part), "the metadata part does not decode");
    if (kafka) convert(*kafka);
  }

 private:
  bool is_edited(own_format format) const {
    return std::to_integer<int>(header_[0]) % static_cast<int>(own_format::count) == static_cast<int>(format);
  }

  // Zero edits truncate instead.
  byte_vector edited(own_format format, bytes_view original) const {
    byte_vector out(original.begin(), original.end());
    if (!is_edited(format) || out.empty()) return out;
    const auto position = [&](std::size_t edit) { return load_be<std::uint16_t>(&header_[2 + 3 * edit]) % out.size(); };
    const auto edits = std::to_integer<std::size_t>(header_[1]) % 4;
    for (std::size_t i = 0; i < edits; ++i) out[position(i)] = header_[4 + 3 * i];
    if (edits == 0) out.resize(position(0));
    return out;
  }

  std::string edited_text(own_format format, std::string_view file) const {
    return switching::with_checksum(as_text(edited(format, as_bytes(switching::verify_checksum(file).value()))));
  }

  std::string_view next_section() {
    constexpr std::string_view separator = "@@@@";
    const auto section = rest_.substr(0, rest_.find(separator));
    rest_.remove_prefix(std::min(rest_.size(), section.size() + separator.size()));
    return section;
  }

  void write_section(const std::string& directory, const char* name) {
    const auto section = as_bytes(next_section());
    byte_vector content(section.begin(), section.end());
    repair_batch_checksums(content);
    disk_.create_directories(directory).value();
    if (!content.empty()) log::replace_file(disk_, directory + name, content, false).value();
  }

  void fold_section(const std::string& topic) {
    const auto directory = '/' + topic;
    write_section(directory, first_segment);
    static_cast<void>(partitions::estimate_conversion(disk_, {directory}, directory + first_segment));
    const auto end = find_log_end(disk_, directory);
    const auto folded = fold(disk_, topic, directory);
    if (!folded) return;
    fuzz::expect(end && *end == folded->end, "find_log_end disagrees with a full scan");
    inventory_.state.push_back({topic, uuid{1, 2}, partition_id{0}, folded->end, folded->part.size(), 0});
    parts_[topic] = edited(own_format::state_part, folded->part);
  }

  static void replay_schemas(std::string_view text) {
    admin::schemas_topic_replay replay;
    for (log::text_lines lines(text); !lines.at_end();) {
      const auto key = lines.next();
      const auto value = lines.next();
      replay.apply(key, value.empty() ? std::nullopt : std::optional(value));
    }
    static_cast<void>(admin::plan_import(replay.contents(), {}));
  }

  void decode_inventory_and_journal() {
    inventory_.cluster_id = "cluster";
    inventory_.node = broker_id{1};
    inventory_.metadata.topic = "__cluster_metadata";
    const auto encoded = encode_inventory(inventory_);
    const auto decoded = decode_inventory(as_bytes(edited_text(own_format::inventory, as_text(encoded))));
    fuzz::expect(is_edited(own_format::inventory) || (decoded && *decoded == inventory_), "the inventory changed");
    const import_member member{};
    const auto sent =
        edited(own_format::report, protocol::encode_message(to_report(member, encoded), import_message_version));
    if (const auto report = protocol::decode_message<protocol::import_report>(sent, import_message_version))
      static_cast<void>(to_member(*report));
    const auto parked = migration_directory("").substr(1);
    const auto journal = switching::encode_journal({"/data", 1, {{"a", parked + "/a"}}, {{"b", parked + "/b"}}});
    const auto plan = switching::decode_journal("/data", edited_text(own_format::journal, journal));
    fuzz::expect(plan || is_edited(own_format::journal), "the journal does not decode");
  }

  void convert(const kafka_metadata& kafka) {
    // Every partition gets the same part, so that each key also appears in the partition that owns it.
    std::vector<state_part> parts;
    for (const auto& [name, bytes] : parts_) {
      const auto* topic = kafka.image->find_topic(name);
      for (std::int32_t p = 0; topic != nullptr && p < topic->partition_count(); ++p)
        parts.push_back({name, partition_id{p}, bytes});
    }
    const auto state = convert_state(parts, *kafka.image);
    if (!state || has_blockers(state->found)) return;
    cluster_copy copy;
    metadata::image_builder builder(metadata::image::empty());
    for (const auto& records : {initial_records(*kafka.image, {&inventory_, 1}), state->records}) {
      for (const auto& r : records) {
        if (!copy.groups.replay_committed(r) && !builder.apply(r)) return;
      }
    }
    copy.image = builder.finish({raft_index{1}, first_term(*kafka.image)}).after;
    copy.image->check();
    copy.voters = kafka.voters;
    save_and_export(copy);
  }

  void save_and_export(const cluster_copy& copy) const {
    auto file = edited(own_format::saved, exporting::encode_saved_copy(copy, {1}));
    if (file.size() >= 4)
      store_be<std::uint32_t>(&file[file.size() - 4], crc32c(bytes_view(file).first(file.size() - 4)));
    const auto saved = exporting::decode_saved_copy(file);
    fuzz::expect(saved || !is_edited(own_format::none), "the imported state does not survive a snapshot");
    if (!saved) return;
    static_cast<void>(export_metadata(*saved->copy.image, {}));
    for (const auto topic : coordinator::state_topics)
      static_cast<void>(export_state(topic, {saved->copy.groups, *saved->copy.image}));
  }

  bytes_view header_;
  std::string_view rest_;
  testing::sim_disk disk_{1};
  node_inventory inventory_;
  std::map<std::string, byte_vector> parts_;
};

}  // namespace

extern "C" std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t max_size);

// The default mutations rarely hit the header, and most of them shift the batches, which invalidates their lengths.
extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size, std::size_t max_size,
                                               unsigned seed) {
  constexpr std::size_t window = 8;
  if (size <= header_bytes || seed % 4 == 0) return LLVMFuzzerMutate(data, size, max_size);
  random_source random(seed);
  if (seed % 4 == 1) {
    std::generate_n(data, header_bytes, [&random] { return static_cast<std::uint8_t>(random.next()); });
  } else {
    LLVMFuzzerMutate(data + random.below(size - window + 1), window, window);
  }
  return size;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < header_bytes) return fuzz::rejected;
  migration_run(fuzz::input_of(data, size)).run();
  return fuzz::kept;
}
