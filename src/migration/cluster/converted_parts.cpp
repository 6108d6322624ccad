#include "jackdaw/migration/converted_parts.hpp"

#include <algorithm>
#include <iterator>

#include "jackdaw/coordinator/views/state_records.hpp"
#include "jackdaw/migration/import.hpp"
#include "jackdaw/migration/kafka_metadata.hpp"
#include "jackdaw/migration/settings_check.hpp"

namespace jackdaw::migration {
namespace {

class converted_parts final : public part_assembler {
 public:
  converted_parts(const locked_node& node, const broker_config& config) : node_(node), config_(config) {}

  result<std::vector<std::byte>> read_local(const part_info& part) override { return read_part(node_, part); }

  result<std::vector<internal_partition>> internal_partitions(bytes_view metadata_part) override {
    const auto kafka = decode_metadata_part(metadata_part);
    if (!kafka) return kafka.error();
    std::vector<internal_partition> partitions;
    for (const auto kind : coordinator::state_topics) {
      const auto* topic = kafka->image->find_topic(name_of(kind));
      for (std::int32_t i = 0; topic != nullptr && i < topic->partition_count(); ++i) {
        const auto& state = *kafka->image->find_partition(topic->id(), partition_id{i});
        partitions.push_back({topic->name(), topic->id(), partition_id{i}, eligible_leaders(state)});
      }
    }
    return partitions;
  }

  result<assembled_cluster> assemble(bytes_view metadata_part, std::vector<collected_part> state,
                                     const std::vector<node_inventory>& nodes) override {
    auto kafka = decode_metadata_part(metadata_part);
    if (!kafka) return kafka.error();
    std::ranges::move(check_dynamic_settings(config_, *kafka->image), std::back_inserter(kafka->found));
    if (has_blockers(kafka->found)) return assembled_cluster{{}, std::move(kafka->found)};
    std::vector<state_part> views;
    views.reserve(state.size());
    for (const auto& part : state) views.push_back({part.info.topic, part.info.partition, part.content});
    auto converted = convert_state(views, *kafka->image);
    if (!converted) return converted.error();
    assembled_cluster cluster{initial_records(*kafka->image, nodes), std::move(kafka->found)};
    std::ranges::move(converted->records, std::back_inserter(cluster.records));
    std::ranges::move(converted->found, std::back_inserter(cluster.found));
    return cluster;
  }

 private:
  const locked_node& node_;
  const broker_config& config_;
};

}  // namespace

std::unique_ptr<part_assembler> make_part_assembler(const locked_node& node, const broker_config& config) {
  return std::make_unique<converted_parts>(node, config);
}

}  // namespace jackdaw::migration
