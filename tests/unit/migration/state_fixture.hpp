// Writes Kafka's internal topics on a simulated disk, and imports them.
#pragma once

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "jackdaw/coordinator/views/record_format.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/migration/state_import.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "state/state_export.hpp"
#include "support/sim_disk.hpp"

namespace jackdaw::migration {

class state_fixture : public ::testing::Test {
 protected:
  using state_topic = coordinator::state_topic;
  static constexpr uuid orders{7, 7};

  // Every partition has replicas 1 and 2, and leader epoch 40.
  static metadata::image_ptr cluster(int internal_partitions = 1) {
    metadata::image_builder builder(metadata::image::empty());
    const auto add = [&builder](std::string_view name, const uuid& id, int count) {
      builder.apply(metadata::topic_created{std::string(name), id}).value();
      metadata::partition_state state;
      state.replicas = state.isr = {broker_id{1}, broker_id{2}};
      state.leader_epoch = leader_epoch{40};
      for (int p = 0; p < count; ++p) builder.apply(metadata::partition_created{id, partition_id{p}, state}).value();
    };
    add("orders", orders, 2);
    for (const auto topic : coordinator::state_topics)
      add(name_of(topic), {9, static_cast<std::uint64_t>(topic)}, internal_partitions);
    return builder.finish({}).after;
  }

  void write(const std::string& path, std::string_view content = {}) {
    disk.create_directories(log::parent_directory(path)).value();
    log::replace_file(disk, path, as_bytes(content), false).value();
  }

  static std::string batch(bytes_view key, std::optional<bytes_view> value, const protocol::batch_options& options) {
    protocol::batch_builder builder(options);
    builder.add({timestamp_ms{1000}, key, value, {}});
    return std::string(as_text(builder.finish().value().bytes()));
  }

  void append(state_topic topic, bytes_view key, std::optional<bytes_view> value,
              protocol::batch_options options = {}) {
    options.base_offset = ++last_offset;
    logs[topic] += batch(key, value, options);
  }

  // Each log is partition 0 of its topic.
  void import_logs() {
    std::map<state_topic, folded_partition> folded;
    std::vector<state_part> parts;
    offline_codes.clear();
    for (const auto& [topic, content] : logs) {
      const auto directory = fmt::format("/data/{}-0", name_of(topic));
      write(directory + "/00000000000000000000.log", content);
      folded[topic] = fold(disk, name_of(topic), directory).value();
      for (const auto& f : folded[topic].found) offline_codes += f.code;
      parts.push_back({std::string(name_of(topic)), partition_id{0}, folded[topic].part});
    }
    converted = convert_state(parts, *image).value();
    table = {};
    for (const auto& record : converted.records) table.replay(record);
  }

  void export_and_import() {
    logs.clear();
    for (const auto topic : coordinator::state_topics) {
      const auto keep = [&](bytes_view bytes) {
        logs[topic] += as_text(bytes);
        return result<void>{};
      };
      write_state_batches(export_state(topic, {table, *image}).partitions.at(0), leader_epoch{3}, {1000}, keep).value();
    }
    import_logs();
  }

  std::string codes() const {
    std::string all;
    for (const auto& f : converted.found) all += f.code + (f.level == severity::blocker ? "!" : "");
    return all;
  }

  testing::sim_disk disk{1};
  metadata::image_ptr image = cluster();
  std::map<state_topic, std::string> logs;
  offset last_offset = no_offset;
  std::string offline_codes;
  converted_state converted;
  coordinator::group_table table;
};

}  // namespace jackdaw::migration
