// kafka-delete-records
#include <fmt/format.h>

#include "group_tools.hpp"
#include "jackdaw/admin/json_input.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/admin/record_deletion.hpp"
#include "json_file.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli::kafka_delete_records {
namespace {

failure bad_file(const std::string& path, std::string_view why) {
  return usage(fmt::format(R"({}: {}; example: {})", path, why,
                           R"({"version":1,"partitions":[{"topic":"orders","partition":0,"offset":5}]})"));
}

const boost::json::value& field_of(const boost::json::value& object, std::string_view key) {
  static const boost::json::value missing;
  const auto* found = object.is_object() ? object.get_object().if_contains(key) : nullptr;
  return found != nullptr ? *found : missing;
}

// The whole file is checked before a record is deleted.
offsets_by_topic read_offsets(const std::string& path) {
  const auto parsed = parse_first_json_value(read_json_file(path));
  if (!parsed) throw bad_file(path, parsed.error().detail);
  const auto& document = *parsed;
  const auto& version = field_of(document, "version");
  if (!version.is_null() && version != 1) throw bad_file(path, "the version must be 1");
  const auto* rows = field_of(document, "partitions").if_array();
  if (rows == nullptr) throw bad_file(path, "the \"partitions\" array is missing");
  offsets_by_topic out;
  std::size_t entry = 0;
  for (const auto& row : *rows) {
    ++entry;
    const auto* topic = field_of(row, "topic").if_string();
    const auto* partition = field_of(row, "partition").if_int64();
    const auto* before = field_of(row, "offset").if_int64();
    if (topic == nullptr || partition == nullptr || before == nullptr || !std::in_range<std::int32_t>(*partition))
      throw bad_file(path, fmt::format("entry {} requires a topic and integer values for partition and offset", entry));
    const std::string name(*topic);
    if (!out[name].emplace(partition_id{static_cast<std::int32_t>(*partition)}, offset{*before}).second)
      throw usage(fmt::format("{} lists {}-{} twice", path, name, *partition));
  }
  return out;
}

void remove(context& ctx, const given_flags& given) {
  const auto offsets = read_offsets(given.value("--offset-json-file"));
  auto& client = ctx.client();
  context::print("Executing records delete operation\nRecords delete operation completed:\n");
  for (const auto& [topic, before] : offsets) {
    for (const auto& [p, start] : delete_records(client, topic, before)) {
      context::print(fmt::format("partition: {}-{}\t{}\n", topic, p.value(),
                                 start ? fmt::format("low_watermark: {}", start->value())
                                       : "error: " + group_tools::sentence_of(start.error())));
    }
  }
}

}  // namespace

tool declare() {
  return {.summary = "Delete records before the specified offsets",
          .flags = {bootstrap_server,
                    command_config,
                    {"--offset-json-file", "FILE",
                     R"({"partitions":[{"topic":"orders","partition":0,"offset":5}]}; -1 is the high watermark)"}},
          .actions = {{"", "", "", remove, "--bootstrap-server --offset-json-file"}}};
}

}  // namespace jackdaw::cli::kafka_delete_records
