// Writes Kafka metadata directories on a simulated disk, and reads them.
#pragma once

#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/migration/kafka_metadata.hpp"
#include "jackdaw/migration/metadata_export.hpp"
#include "jackdaw/protocol/messages/config_record.hpp"
#include "jackdaw/protocol/messages/feature_level_record.hpp"
#include "jackdaw/protocol/messages/partition_record.hpp"
#include "jackdaw/protocol/messages/register_broker_record.hpp"
#include "jackdaw/protocol/messages/topic_record.hpp"
#include "metadata/kafka_format.hpp"
#include "support/sim_disk.hpp"

namespace jackdaw::migration {

class metadata_fixture : public ::testing::Test {
 protected:
  using type = kraft::record_type;
  static constexpr uuid topic_id{7, 7};
  static constexpr const char* first_segment = "00000000000000000000.log";

  metadata_fixture() {
    feature("metadata.version", 33);
    for (const broker_id id : ids({1, 2, 3})) {
      protocol::register_broker_record broker;
      broker.broker_id = id;
      broker.broker_epoch = broker_epoch{100 + id.value()};
      broker.log_dirs = {directory_of(id)};
      add(type::register_broker, broker, 3);
    }
    add(type::topic, protocol::topic_record{"t", topic_id, {}});
    partition.topic_id = topic_id;
    partition.partition_id = partition_id{0};
    partition.replicas = partition.isr = ids({1, 2, 3});
    partition.leader = broker_id{2};
    partition.leader_epoch = leader_epoch{5};
    add(type::partition, partition);
  }

  static std::vector<broker_id> ids(std::initializer_list<int> numbers) {
    std::vector<broker_id> all;
    for (const int n : numbers) all.emplace_back(n);
    return all;
  }
  static uuid directory_of(broker_id id) { return {5, static_cast<std::uint64_t>(id.value())}; }
  static const metadata::partition_state& state_in(const metadata::image& image) {
    return *image.find_partition(topic_id, partition_id{0});
  }

  // A blocker's code is followed by "!".
  static std::string codes_of(const findings& found) {
    std::string codes;
    for (const auto& f : found)
      codes += (codes.empty() ? "" : " ") + f.code + (f.level == severity::blocker ? "!" : "");
    return codes;
  }

  static metadata::image_ptr with_records(const metadata::image_ptr& image,
                                          const std::vector<metadata::record>& records) {
    metadata::image_builder builder(image);
    for (const auto& r : records) builder.apply(r).value();
    return builder.finish({}).after;
  }

  template <class Message>
  void add(type of, const Message& message, std::int16_t version = 0) {
    pending.values.push_back(kraft::encode_record(of, message, version));
  }
  void feature(std::string_view name, std::int16_t level) {
    add(type::feature_level, protocol::feature_level_record{name, level, {}});
  }
  void set_config(std::string_view key, std::optional<std::string_view> value, std::string_view topic = "t") {
    add(type::config, protocol::config_record{2, topic, key, value, {}});
  }

  void write_file(std::string_view name, std::string_view content) {
    disk.create_directories(directory).value();
    log::replace_file(disk, directory + "/" + std::string(name), as_bytes(content), false).value();
  }

  result<kafka_metadata> read() { return read_kafka_metadata(disk, directory, "cluster"); }

  result<kafka_metadata> read(const exported_metadata& records) {
    std::string bytes;
    write_metadata_batches(records, quorum, leader_epoch{1}, {}, [&](bytes_view batch) {
      bytes += as_text(batch);
      return result<void>{};
    }).value();
    write_file(first_segment, bytes);
    return read();
  }

  metadata::image_ptr imported() { return read(pending).value().image; }
  std::string import_codes() { return codes_of(read(pending).value().found); }

  testing::sim_disk disk{1};
  std::string directory = "/data/__cluster_metadata-0";
  kafka_quorum quorum{{{broker_id{1}, {"localhost", 9093}, {5, 1}}}, "CONTROLLER"};
  exported_metadata pending;
  protocol::partition_record partition;
};

}  // namespace jackdaw::migration
