// Imports groups into a running coordinator, and exports them again.
#pragma once

#include <gmock/gmock.h>

#include "jackdaw/base/base64.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"
#include "jackdaw/coordinator/views/record_format.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "kafka_group_records.hpp"
#include "state/group_state.hpp"
#include "unit/coordinator/coordinator_fixture.hpp"

namespace jackdaw::migration {

class group_state_test : public coordinator::coordinator_fixture {
 protected:
  using kind = coordinator::record_kind;
  using record_list = coordinator::state_records;

  group_state_test() { create_topics(topic_id, 4); }

  void create_topics(const uuid& id_of_t, int partitions, const std::string& other = "log") {
    metadata::image_builder builder(metadata::image::empty());
    EXPECT_TRUE(builder.apply(metadata::feature_level_set{"group.version", 1}));
    metadata::partition_state state;
    state.replicas = state.isr = metadata::broker_list{broker_id{1}};
    for (const auto& [name, id] : std::map<std::string, uuid>{{"t", id_of_t}, {other, uuid{7, 7}}}) {
      EXPECT_TRUE(builder.apply(metadata::topic_created{name, id}));
      for (int p = 0; p < partitions; ++p)
        EXPECT_TRUE(builder.apply(metadata::partition_created{id, partition_id{p}, state}));
    }
    for (const auto* group : {"streams", "streams-revoking"})
      EXPECT_TRUE(builder.apply(
          metadata::config_changed{metadata::config_resource::group, group, "streams.num.standby.replicas", "1"}));
    image = builder.finish({raft_index{5}, raft_term{1}}).after;
  }

  static record_list from_kafka(const std::string& group) {
    const auto bytes = from_base64(kafka_group_records.at(group)).value_or("");
    record_list records;
    for (protocol::reader in(as_bytes(bytes)); in.remaining() != 0;) {
      const auto key = in.bytes(false);
      const auto value = in.bytes(false);
      records.push_back({{key.begin(), key.end()}, {value.begin(), value.end()}});
    }
    return records;
  }
  static std::int16_t prefix_of(bytes_view bytes) { return load_be<std::int16_t>(bytes.data()); }
  static coordinator::state_record& record_of(record_list& records, kind type, std::string_view member = {}) {
    const auto at = std::ranges::find_if(records, [&](const auto& r) {
      return static_cast<kind>(prefix_of(r.key)) == type && as_text(r.key).ends_with(member);
    });
    return records.at(static_cast<std::size_t>(at - records.begin()));
  }
  template <class Value>
  static Value decoded(const coordinator::state_record& r) {
    return protocol::decode_message<Value>(bytes_view(r.value).subspan(2), prefix_of(r.value)).value();
  }

  // Replaces all state.
  result<void> load(const std::string& group, const record_list& records) {
    std::vector<live_record> input;
    for (const auto& r : records)
      input.push_back({prefix_of(r.key), prefix_of(r.value), bytes_view(r.key).subspan(2),
                       bytes_view(r.value).subspan(2), now.wall});
    std::vector<metadata::record> converted;
    reported.clear();
    if (auto imported = import_group(group, input, *image, converted, reported); !imported) return imported;
    core.reset();
    table = coordinator::group_table();
    for (const auto& r : converted) table.replay(r);
    lead();
    core->groups.cluster_changed(image, true);
    loaded = group;
    return {};
  }
  result<void> load(const std::string& group) { return load(group, from_kafka(group)); }
  record_list exported() { return export_group(loaded, {table, *image}, reported); }
  std::string codes() const {
    std::string all;
    for (const auto& f : reported) all += f.code;
    return all;
  }

  const auto& consumer_state() const {
    return *coordinator::stored_as<coordinator::stored_consumer_group>(table.find(loaded));
  }
  const auto& streams_state() const {
    return *coordinator::stored_as<coordinator::stored_streams_group>(table.find(loaded));
  }
  coordinator::partition_list list(std::initializer_list<int> partitions) const {
    return {{topic_id, std::vector<partition_id>(partitions.begin(), partitions.end())}};
  }

  // The member reports that it owns exactly its assignment.
  coordinator::consumer_answer consumer_heartbeat(const std::string& id) {
    const auto& m = *consumer_state().find(id);
    coordinator::consumer_heartbeat request{loaded, id, m.epoch};
    request.owned = m.assigned;
    coordinator::coordinator_effects out;
    core->consumer.heartbeat(request, ++last, now, out);
    take(out);
    store();
    return consumers.at(last);
  }
  coordinator::streams_answer streams_heartbeat(const std::string& id) {
    const auto& m = *streams_state().find(id);
    coordinator::streams_heartbeat request{id, m.epoch};
    request.owned = m.assigned;
    coordinator::coordinator_effects out;
    core->streams.heartbeat(loaded, request, ++last, now, out);
    take(out);
    store();
    return streams.at(last);
  }

  const uuid topic_id = parse_uuid(kafka_group_topic_id).value_or(uuid{});
  metadata::image_ptr image;
  findings reported;
  std::string loaded;
};

}  // namespace jackdaw::migration
