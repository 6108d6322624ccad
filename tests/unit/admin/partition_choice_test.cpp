#include "jackdaw/admin/partition_choice.hpp"

#include <gmock/gmock.h>

#include "fake_topic.hpp"
#include "records/import_token.hpp"

namespace jackdaw::admin {
namespace {

using ::testing::HasSubstr;
constexpr std::array all_key_hashes{key_hash::murmur2, key_hash::crc32, key_hash::fnv1a};

struct keyed_topic : fake_topic {
  net::client client{{}, std::make_unique<fake_topic_transport>(*this)};

  void produce(const partitioner& producer, int keys) {
    logs.resize(static_cast<std::size_t>(producer.partition_count));
    for (int i = 0; i < keys; ++i) {
      const auto key = "c-" + std::to_string(++time);
      auto& log = logs.at(static_cast<std::size_t>(producer.choose(std::nullopt, as_bytes(key)).value()));
      protocol::batch_options options;
      options.base_offset = log.end;
      protocol::batch_builder builder(options);
      builder.add({{time}, as_bytes(key), std::nullopt, {}});
      log.append(builder);
    }
  }
  key_hash_check check() {
    record_memory memory([](std::size_t) {}, 48U << 20);
    return check_key_hash(client, "t", memory);
  }

  std::int64_t time = 0;
};

// The expected partitions are those that kcat chose with the partitioners murmur2, consistent and fnv1a.
TEST(partition_choice, hashes_keys_as_the_clients_do) {
  const auto partitions_of = [](key_hash hash) {
    std::string out;
    for (const std::string_view key : {"c-0", "c-1", "c-2", "alice", "bob", "Müller", "order-1234567"})
      out += std::to_string(partitioner{7, hash}.choose(std::nullopt, as_bytes(key)).value());
    return out;
  };
  EXPECT_EQ(partitions_of(key_hash::murmur2), "0541566");
  EXPECT_EQ(partitions_of(key_hash::crc32), "3015230");
  EXPECT_EQ(partitions_of(key_hash::fnv1a), "5015125");
}

TEST(partition_choice, keeps_an_original_partition_only_if_it_exists) {
  EXPECT_EQ(partitioner{3}.choose(partition_id{2}, std::nullopt, 4), partition_id{2});
  EXPECT_EQ(partitioner{3}.choose(partition_id{3}, std::nullopt, 4), partition_id{1});
}

TEST(partition_choice, follows_the_hash_of_the_existing_keys) {
  for (const auto hash : all_key_hashes) {
    keyed_topic topic;
    topic.produce({6, hash}, 0);
    EXPECT_EQ(topic.check().warning, std::nullopt);
    topic.produce({6, hash}, 12);
    EXPECT_EQ(topic.check().hash, hash);
    EXPECT_EQ(topic.check().warning, std::nullopt);
  }
}

TEST(partition_choice, warns_if_partitions_were_added) {
  keyed_topic topic;
  topic.produce({2, key_hash::crc32}, 60);
  topic.produce({6, key_hash::crc32}, 300);
  EXPECT_EQ(topic.check().hash, key_hash::crc32);
  EXPECT_THAT(topic.check().warning.value_or(""), HasSubstr("Keys may be in other partitions"));
}

TEST(partition_choice, falls_back_to_murmur2_with_a_warning) {
  sampled_keys custom;
  for (int i = 0; i < 30; ++i) custom.emplace(std::to_string(i), partition_id{0});
  EXPECT_EQ(infer_key_hash("t", 6, custom).hash, key_hash::murmur2);
  EXPECT_TRUE(infer_key_hash("t", 6, custom).warning);
  keyed_topic offline;
  offline.produce({2, key_hash::crc32}, 12);
  for (auto& log : offline.logs) log.leader = broker_id{-1};
  EXPECT_EQ(offline.check().hash, key_hash::murmur2);
  EXPECT_THAT(offline.check().warning.value_or(""), HasSubstr("Cannot check"));
}

TEST(partition_choice, one_key_does_not_select_another_hash) {
  const auto check = infer_key_hash("t", 7, {{"c-0", partition_id{3}}});  // CRC-32 fits
  EXPECT_EQ(check.hash, key_hash::murmur2);
  EXPECT_TRUE(check.warning);
}

TEST(partition_choice, warns_if_the_oldest_keys_are_offline) {
  keyed_topic topic;
  topic.produce({6, key_hash::crc32}, 30);
  topic.logs.front().leader = broker_id{-1};
  EXPECT_EQ(topic.check().hash, key_hash::crc32);
  EXPECT_THAT(topic.check().warning.value_or(""), HasSubstr("older keys"));
}

TEST(partition_choice, finds_old_keys_before_records_without_keys) {
  keyed_topic topic;
  topic.produce({2, key_hash::crc32}, 30);
  while (topic.logs.front().end < offset{200}) topic.logs.front().append("no key");
  EXPECT_EQ(topic.check().hash, key_hash::crc32);
}

TEST(partition_choice, tokens_keep_the_hash) {
  for (const auto hash : all_key_hashes) {
    const write_state writes{producer_id{7}, producer_epoch{0}, 1, 1, {{"a", uuid{}, 2}, {"b", uuid{}, 2, {}, hash}}};
    EXPECT_EQ(decode_write_state(encode_write_state(writes)).topics.at(1).hash, hash);
    EXPECT_EQ(decode_import_token(encode_import_token({.partition_count = 2, .hash = hash})).hash, hash);
  }
}

}  // namespace
}  // namespace jackdaw::admin
