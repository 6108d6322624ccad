#include "jackdaw/metadata/records.hpp"

#include <gtest/gtest.h>

#include "jackdaw/metadata/group_changes.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/metadata/registry_changes.hpp"

namespace jackdaw::metadata {
namespace {

const uuid id{0x1111, 0x2222};

std::vector<record> of_the_cluster() {
  partition_state s;
  s.replicas = {broker_id{1}, broker_id{2}, broker_id{3}, broker_id{4}};
  s.isr = {broker_id{2}};
  s.elr = {broker_id{3}};
  s.last_known_elr = {broker_id{4}};
  s.lost_replicas = {broker_id{5}};
  s.adding_replicas = {broker_id{4}};
  s.removing_replicas = {broker_id{1}};
  s.leader = broker_id{-1};
  s.leader_epoch = leader_epoch{9};
  s.partition_epoch = partition_epoch{11};
  s.leader_recovering = true;
  s.directories.set(broker_id{2}, uuid{4, 4});
  return {cluster_created{"Mk3OEYBSD34fcwNTJENDM2Qk"},
          feature_level_set{"metadata.version", 25},
          topic_created{"orders", id},
          topic_deleted{id},
          partition_created{id, partition_id{3}, s},
          partition_changed{id, partition_id{0}, s},
          config_changed{config_resource::topic, "orders", "retention.ms", "60000"},
          config_changed{config_resource::broker, default_broker_resource, "log.retention.ms", std::nullopt},
          config_changed{config_resource::group, "g", "k", ""},
          broker_registered{broker_id{0},
                            broker_epoch{5},
                            {7, 8},
                            {{"PLAINTEXT", "localhost", 9092, 0}, {"SSL", "::1", 65535, 1}},
                            "rack-a",
                            true,
                            false,
                            true,
                            {uuid{3, 4}, uuid{5, 6}},
                            {uuid{7, 7}},
                            {{"transaction.version", 0, 2}, {"metadata.version", 7, 30}},
                            "SSL",
                            config_map{{"group.max.size", "9"}, {"offsets.retention.minutes", ""}}},
          broker_changed{broker_id{1}, broker_epoch{6}, true, true},
          broker_removed{broker_id{2}},
          producer_ids_allocated{broker_id{1}, broker_epoch{6}, producer_id{2000}}};
}

std::vector<record> of_clients() {
  return {
      client_quota_changed{{{{"client-id", std::nullopt}, {"user", "ann"}}}, "producer_byte_rate", 1048576.5},
      client_quota_changed{{{{"ip", ""}}}, "connection_creation_rate", std::nullopt},
      scram_credential_changed{{"ann", scram_mechanism::sha_512}, scram_credential{"salt", "stored", "server", 4096}},
      scram_credential_changed{{"", scram_mechanism::sha_256}, std::nullopt},
      acl_changed{{resource_type::topic, pattern_type::prefixed, "a", "User:ann", acl_permission::deny,
                   acl_operation::read, "10.0.0.0/8"}},
      acl_changed{{resource_type::user, pattern_type::literal, "*", "User:*", acl_permission::allow,
                   acl_operation::two_phase_commit, "*"},
                  false},
      delegation_token_changed{
          "id",
          delegation_token{"User:ann", "User:bob", {"User:c", ""}, timestamp_ms{5}, timestamp_ms{6}, timestamp_ms{7}}},
      delegation_token_changed{"id", std::nullopt},
      sessions_revoked{"User:ann", session_revocations{{{timestamp_ms{5}, "\xff"}}, timestamp_ms{4}, timestamp_ms{6}}},
      sessions_revoked{"", std::nullopt},
      group_stored{"g",
                   "consumer",
                   7,
                   "range",
                   "c-1",
                   timestamp_ms{5},
                   {{"c-1", "i-1", "c", "/127.0.0.1", 10000, 20000, {std::byte{1}}, {std::byte{0}, std::byte{2}}},
                    {"c-2", std::nullopt, "", "", 1, 2, {}, {}}}},
      group_stored{"g", "", 0, std::nullopt, std::nullopt, timestamp_ms{-1}, {}},
      offsets_committed{
          "g",
          {{"orders", id, partition_id{3}, offset{1}, leader_epoch{-1}, "", timestamp_ms{9}},
           {"t", {}, partition_id{0}, offset{0}, leader_epoch{2}, "m", timestamp_ms{9}, timestamp_ms{10}}}},
      offsets_removed{"g", {{"orders", partition_id{3}}}, timestamp_ms{8}},
      offsets_removed{"g", {{"orders", partition_id{3}}}, std::nullopt},
      group_removed{"g"},
      group_removed{"g", true}};
}

std::vector<record> of_transactions() {
  transaction_stored t{"tx", producer_id{7}, producer_epoch{3}, producer_id{7}, producer_epoch{2}, producer_id{9}};
  t.timeout_ms = 60'000;
  t.state = transaction_state::prepare_abort;
  t.version = 2;
  t.started_at = timestamp_ms{5};
  t.changed_at = timestamp_ms{6};
  t.partitions = {{"a", id, partition_id{0}}, {"a", id, partition_id{2}}, {"b", {1, 2}, partition_id{0}}};
  t.groups = {"g", "h"};
  transaction_stored fresh;
  fresh.transactional_id = "new";
  return {t, fresh, transaction_removed{"tx"},
          offsets_pending{
              "g", producer_id{7}, {{"t", id, partition_id{1}, offset{5}, leader_epoch{2}, "m", timestamp_ms{4}}}},
          offsets_settled{"g", producer_id{7}, true}};
}

record of_a_streams_group() {
  const task_list tasks{{{"0", partition_id{1}}, task_role::active, 3}, {{"1", partition_id{0}}, task_role::warmup, 2}};
  streams_member m;
  m.member_id = "m-1";
  m.instance_id = "i";
  m.rack = "r";
  m.client_id = "c";
  m.client_host = "/127.0.0.1";
  m.process_id = "p";
  m.endpoint = streams_endpoint{"localhost", 8080};
  m.client_tags = {{"zone", "a"}};
  m.rebalance_timeout_ms = 60'000;
  m.topology_epoch = 1;
  m.epoch = 3;
  m.previous_epoch = 2;
  m.state = streams_member_state::unreleased_tasks;
  m.assigned = tasks;
  m.to_revoke = {{{"2", partition_id{5}}, task_role::standby, 1}};
  m.target = tasks;
  streams_group_change change{{{4, 3, 2, timestamp_ms{5}, 1, {{"0", 2}, {"1", 1}}, "m-1"}, {m, {}}, {"m-0"}}};
  const streams_topic changelog{"c", 2, 3, {{"cleanup.policy", "compact"}}};
  change.topology = std::make_shared<const streams_topology>(streams_topology{
      1, {{"0", 1, {"t"}, {"r"}, {{"r", 0, 0, {}}}, {changelog}, {{"t", "r"}}}, {"1", 0, {}, {}, {}, {}, {}}}});
  change.description =
      std::make_shared<const streams_description>(streams_description{1, {std::byte{0}, std::byte{255}}});
  return group_changed{std::make_shared<const group_change>(group_change{"s", change})};
}

record of_a_share_group() {
  share_group_change shares{{{4, 3, timestamp_ms{5}}, {{"m-1", "rack-a", "c", "/127.0.0.1", {"a", "b"}}, {}}, {"m-0"}}};
  share_partition_change p;
  p.topic = id;
  p.partition = partition_id{2};
  p.what = share_partition_change::kind::begun_anew;
  p.state_epoch = 7;
  p.leader_epoch = leader_epoch{3};
  p.start = offset{5'000'000'000};
  p.complete_count = 11;
  p.batches = {{offset{5'000'000'001}, offset{5'000'000'003}, share_record_state::acknowledged, 1},
               {offset{5'000'000'007}, offset{5'000'000'007}, share_record_state::available, 4}};
  shares.partitions = {p, share_partition_change{}};
  return group_changed{std::make_shared<const group_change>(group_change{"s", shares})};
}

std::vector<record> of_assigned_groups() {
  consumer_member m{"m-1", "i-1", "rack-a", "c", "/127.0.0.1", {"a", "b"}, "t.*", "range", 60'000, 3, 2};
  m.state = consumer_member_state::unrevoked_partitions;
  m.assigned = {{id, {partition_id{0}, partition_id{2}}}};
  m.to_revoke = {{{1, 2}, {partition_id{1}}}};
  m.target = {{id, {partition_id{0}}}};
  m.since_epochs = {3, 1, 2};
  consumer_member classic;
  classic.classic_session_timeout_ms = 10'000;
  classic.classic_protocols = {{"range", {std::byte{1}}}, {"sticky", {}}};
  const consumer_group_change change{{4, 3, timestamp_ms{5}, 77, "range"}, {m, classic, {}}, {"m-0"}};
  return {group_changed{std::make_shared<const group_change>(group_change{"g", change})}, of_a_share_group(),
          of_a_streams_group()};
}

record of_the_registry(decltype(registry_change::what) what) {
  return registry_changed{std::make_shared<const registry_change>(registry_change{std::move(what)})};
}

std::vector<record> of_schemas() {
  schema_rule rule{"r", "doc", "TRANSFORM", "WRITE", "ENCRYPT", {"PII"}, {{"key", "kms"}}, "e", "ok", "DLQ", true};
  const schema_rule_set rules{{rule}, {rule, {}}, {rule}};
  const schema_metadata facts{{{"a.b", {"PII", "x"}}, {"c", {}}}, {{"owner", "ann"}}, {"owner"}};
  const auto schema = std::make_shared<const registered_schema>(
      registered_schema{{1, 2}, "PROTOBUF", "message A {}", {{"b.proto", ":.x:b", 3}}, facts, rules});
  const registry_settings all{"FULL", "group",          true, false, "orders", facts, schema_metadata{},
                              rules,  schema_rule_set{}};
  return {of_the_registry(subject_version_stored{":.x:orders-value", 3, 100'001, schema, timestamp_ms{5}, true}),
          of_the_registry(subject_version_stored{"orders-value", 1, 0, nullptr, timestamp_ms{-1}, false}),
          of_the_registry(subject_versions_deleted{"orders-value", {1, 7}, true}),
          of_the_registry(registry_settings_stored{"orders-value", all}),
          of_the_registry(registry_settings_stored{"", registry_settings{}}),
          of_the_registry(registry_settings_stored{":.x:", std::nullopt}),
          of_the_registry(registry_mode_stored{"", "IMPORT"}),
          of_the_registry(registry_mode_stored{"orders-value", std::nullopt}),
          of_the_registry(registry_context_stored{".x", 100'001, true}),
          of_the_registry(subject_set_aside{"orders-value", "why"})};
}

std::vector<record> of_links() {
  cluster_link link{id, "source", {{"bootstrap.servers", "a:1"}, {"ssl.keystore.content", {"\0\xff", 2}}}, true};
  link.mirrored_acls = {{{resource_type::topic, pattern_type::literal, "a", "User:ann", acl_permission::allow,
                          acl_operation::read, "*"}}};
  link.mirrored_quotas = {{{{{"user", "ann"}}}, "producer_byte_rate", 5.0}};
  link.deleted_topics = {"orders"};
  mirror_topic mirror{"dr", id, "source", {3, 4}, mirror_state::source_expired, "why", timestamp_ms{5}};
  mirror.promoted_epoch = leader_epoch{11'000};
  mirror.fork_epoch = leader_epoch{7};
  mirror.forks = {{leader_epoch{3}, offset{5'000'000'000}, 7}, {leader_epoch{-1}, offset{0}}};
  mirror.checkpoints = {{}, {offset{5'000'000'000}, timestamp_ms{1'700'000'000'000}, 86'400'000, true}};
  mirror.earlier_delete_retention_ms = 0;
  mirror.kept_forks = {{leader_epoch{2}, offset{40}, 1}};
  mirror.kept_since = timestamp_ms{3};
  mirror.divergences = {{partition_id{0}, offset{0}}, {partition_id{2}, offset{5'000'000'000}}};
  committed_offset copied{"orders", id, partition_id{3}, offset{1}, leader_epoch{2}, "", timestamp_ms{9}};
  copied.is_mirrored = true;
  return {link_changed{"dr", std::make_shared<const cluster_link>(link)},
          link_changed{"dr", nullptr},
          mirror_changed{id, std::make_shared<const mirror_topic>(mirror)},
          mirror_changed{id, std::make_shared<const mirror_topic>()},
          producer_ids_skipped{producer_id{1000}, producer_id{std::int64_t{1} << 48}},
          offsets_committed{"g", {copied}}};
}

std::vector<record> one_of_each() {
  auto all = of_the_cluster();
  for (auto& r : of_clients()) all.push_back(std::move(r));
  for (auto& r : of_transactions()) all.push_back(std::move(r));
  for (auto& r : of_assigned_groups()) all.push_back(std::move(r));
  for (auto& r : of_links()) all.push_back(std::move(r));
  for (auto& r : of_schemas()) all.push_back(std::move(r));
  return all;
}

TEST(records, every_kind_survives_encoding) {
  const auto records = one_of_each();
  const auto decoded = decode(encode(records));
  ASSERT_TRUE(decoded) << to_string(decoded.error());
  EXPECT_EQ(*decoded, records);
}

TEST(records, a_partial_copy_keeps_events_and_other_records_in_order) {
  const auto records = one_of_each();
  auto kept = records;
  std::erase_if(kept, is_omitted_from_partial_copy);
  for (const auto encoding : {offset_encoding::plain, offset_encoding::packed}) {
    auto payload = encode(records, encoding);
    attach_events(payload, as_bytes("events"));
    EXPECT_EQ(decode(payload).value(), records);
    const auto partial = partial_copy_of(payload);
    ASSERT_TRUE(partial);
    EXPECT_EQ(decode(*partial).value(), kept);
    EXPECT_EQ(as_text(events_in(*partial)), "events");
    EXPECT_FALSE(partial_copy_of(*partial));
  }
}

TEST(records, no_records_are_no_bytes) {
  EXPECT_TRUE(encode({}).empty());
  EXPECT_TRUE(decode({})->empty());
}

TEST(records, a_kind_of_a_newer_version_is_unsupported) {
  // Payload{records: Record{field 200: ""}}
  const std::byte bytes[] = {std::byte{0x0a}, std::byte{3}, std::byte{0xc2}, std::byte{0x0c}, std::byte{0}};
  const auto decoded = decode(bytes);
  ASSERT_FALSE(decoded);
  EXPECT_EQ(decoded.error().code, errc::unsupported);
}

TEST(records, a_known_kind_that_asks_for_a_newer_reader_is_unsupported) {
  // Payload{records: Record{min_version: 100, broker_removed: {}}}
  const std::byte bytes[] = {std::byte{0x0a}, std::byte{4},    std::byte{0x08},
                             std::byte{100},  std::byte{0x5a}, std::byte{0}};
  const auto decoded = decode(bytes);
  ASSERT_FALSE(decoded);
  EXPECT_EQ(decoded.error().code, errc::unsupported);
}

TEST(records, every_truncation_is_an_error_or_fewer_records) {
  const auto records = one_of_each();
  const auto bytes = encode(records);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    const auto decoded = decode(bytes_view(bytes).first(size));
    if (decoded) {
      ASSERT_LT(decoded->size(), records.size()) << size;
    } else {
      ASSERT_EQ(decoded.error().code, errc::corrupt) << size;
    }
  }
}

TEST(records, have_names) {
  EXPECT_STREQ(name_of(one_of_each().front()), "cluster_created");
  EXPECT_STREQ(name_of(one_of_each().back()), "registry_changed");
}

TEST(broker_list, holds_any_number_and_copies_deeply) {
  for (std::size_t size = 0; size < 10; ++size) {
    std::vector<broker_id> ids;
    for (std::size_t i = 0; i < size; ++i) ids.emplace_back(static_cast<std::int32_t>(i * 7));
    broker_list list{std::span<const broker_id>(ids)};
    const broker_list copy = list;
    broker_list moved = std::move(list);
    EXPECT_TRUE(std::equal(copy.begin(), copy.end(), ids.begin(), ids.end()));
    EXPECT_EQ(copy, moved);
    moved = broker_list{broker_id{5}};
    EXPECT_EQ(copy.size(), size);
    EXPECT_EQ(copy.contains(broker_id{7}), size > 1);
    EXPECT_TRUE(moved.contains(broker_id{5}));
  }
}

}  // namespace
}  // namespace jackdaw::metadata
