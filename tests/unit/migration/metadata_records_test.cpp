// Kafka's metadata records, in both directions.
#include <fstream>
#include <sstream>

#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/features.hpp"
#include "jackdaw/migration/log_scan.hpp"
#include "jackdaw/protocol/messages/access_control_entry_record.hpp"
#include "jackdaw/protocol/messages/broker_registration_change_record.hpp"
#include "jackdaw/protocol/messages/end_transaction_record.hpp"
#include "jackdaw/protocol/messages/remove_access_control_entry_record.hpp"
#include "jackdaw/protocol/messages/zk_migration_state_record.hpp"
#include "metadata_fixture.hpp"
#include "support/source_path.hpp"

namespace jackdaw::migration {
namespace {

class metadata_records : public metadata_fixture {
 protected:
  static constexpr const char* snapshot = "00000000000000000597-0000000004.checkpoint";
  static constexpr auto topic_resource = metadata::config_resource::topic;

  static std::string kafka_file(const std::string& name) {
    std::ostringstream content;
    content << std::ifstream(jackdaw::testing::source_path("tests/unit/migration/metadata_logs/") + name).rdbuf();
    return content.str();
  }
  void add_empty(type of, std::int16_t version = 0) { add(of, protocol::end_transaction_record{}, version); }
  void add_deny_acl(std::uint64_t id, std::string_view host = "*", std::int8_t operation = 3) {
    add(type::access_control_entry,
        protocol::access_control_entry_record{{1, id}, 2, "t", 3, "User:a", host, operation, 2, {}});
  }
};

TEST_F(metadata_records, log_replay_equals_kafkas_snapshot) {
  for (const std::string release : {"3.9", "4.4"}) {
    directory = "/" + release;
    write_file(first_segment, kafka_file(release + ".segment"));
    const auto from_log = read().value();
    write_file(snapshot, kafka_file(release + ".checkpoint"));
    const auto from_snapshot = read().value();
    EXPECT_FALSE(has_blockers(from_log.found));
    EXPECT_GT(from_log.image->partition_count(), 10U);
    EXPECT_TRUE(*from_log.image == *from_snapshot.image) << release;
    EXPECT_EQ(from_snapshot.end, (log_end{leader_epoch{4}, offset{597}}));
    EXPECT_EQ(from_log.voters.size(), release == "4.4" ? 3U : 0U);
    const auto part = decode_metadata_part(encode_metadata_part(from_snapshot)).value();
    EXPECT_TRUE(*part.image == *from_log.image);
    EXPECT_EQ(to_string(part.voters), to_string(from_log.voters));
  }
}

TEST_F(metadata_records, export_has_kafkas_bytes_and_record_versions) {
  const std::set exact{type::topic,        type::config,           type::feature_level,
                       type::client_quota, type::delegation_token, type::user_scram_credential};
  for (const std::string release : {"3.9", "4.4"}) {
    write_file(snapshot, kafka_file(release + ".checkpoint"));
    const auto ours = export_metadata(*read().value().image, {});
    EXPECT_FALSE(has_blockers(ours.found));
    const auto compare = [&](const protocol::batch_view& batch, const protocol::record_view& r) -> result<void> {
      auto theirs = as_text(r.value.value_or(bytes_view{}));
      const auto of = static_cast<type>(theirs.at(1));
      if (batch.is_control() || of == type::register_controller || of == type::zk_migration_state) return {};
      const bool has_unordered_entity = of == type::client_quota && theirs.at(3) > 2;
      if (!exact.contains(of) || has_unordered_entity) theirs = theirs.substr(0, 3);
      EXPECT_TRUE(std::ranges::any_of(ours.values, [&](const auto& v) { return as_text(v).starts_with(theirs); }))
          << release << " offset " << r.offset.value();
      return {};
    };
    EXPECT_TRUE(scan_file(disk, directory + "/" + snapshot, compare));
  }
}

TEST_F(metadata_records, round_trip_keeps_the_cluster) {
  write_file(first_segment, kafka_file("4.4.segment"));
  const auto before = read().value();
  quorum = {before.voters, "CONTROLLER", true};
  write_file(bootstrap_snapshot_name, as_text(bootstrap_snapshot(quorum, {})));
  const auto after = read(export_metadata(*before.image, {})).value();
  EXPECT_EQ(to_string(after.voters), to_string(before.voters));
  std::vector<metadata::record> kept;
  after.image->for_each_record([&](metadata::record r) { kept.push_back(std::move(r)); });
  before.image->for_each_record([&](const metadata::record& r) {
    if (std::holds_alternative<metadata::partitions_stored>(r)) return;
    EXPECT_EQ(std::count(kept.begin(), kept.end(), r), 1) << metadata::name_of(r);
  });
  for (const auto& [id, topic] : before.image->topics()) {
    for (std::int32_t p = 0; p < topic->partition_count(); ++p) {
      const auto& old = topic->partition(partition_id{p});
      const auto& state = *after.image->find_partition(id, partition_id{p});
      EXPECT_TRUE(state.replicas == old.replicas && state.directories == old.directories);
      EXPECT_GT(state.leader_epoch, old.leader_epoch);
    }
  }
}

TEST_F(metadata_records, bootstrap_records_apply_only_before_the_first_start) {
  write_file(first_segment, "");
  EXPECT_EQ(codes_of(read().value().found), "metadata_version!");
  write_file(bootstrap_snapshot_name, kafka_file("4.4.checkpoint"));
  EXPECT_FALSE(read().value().image->credentials().empty());
  EXPECT_TRUE(imported()->credentials().empty());
}

TEST_F(metadata_records, rejects_missing_batches) {
  auto segment = kafka_file("4.4.segment");
  segment.erase(0, 12 + protocol::reader(as_bytes(segment).subspan(8)).fixed<std::uint32_t>());
  write_file(first_segment, segment);
  EXPECT_THAT(read().error().detail, ::testing::HasSubstr("has offset 0"));
  write_file(snapshot, kafka_file("4.4.segment"));
  EXPECT_THAT(read().error().detail, ::testing::HasSubstr("Truncated"));
}

TEST_F(metadata_records, drops_aborted_and_unfinished_transactions) {
  for (const auto& [key, last] : {std::pair("retention.ms", type::end_transaction),
                                  {"segment.ms", type::abort_transaction},
                                  {"flush.ms", type::no_op}}) {
    add_empty(type::begin_transaction);
    set_config(key, "5");
    add_empty(last);
  }
  EXPECT_EQ(imported()->configs(topic_resource, "t"), (config_map{{"retention.ms", "5"}}));
}

TEST_F(metadata_records, blocks_what_it_cannot_carry_over) {
  const auto codes_of_last = [this] {
    auto codes = import_codes();
    pending.values.pop_back();
    return codes;
  };
  add_empty(type{99});
  EXPECT_EQ(codes_of_last(), "unknown_record!");
  add_empty(type::partition, 3);
  EXPECT_EQ(codes_of_last(), "unknown_record!");
  partition.unknown_tags.add({40, {}});
  add(type::partition, partition);
  EXPECT_EQ(codes_of_last(), "unknown_record!");
  feature("metadata.version", 34);
  EXPECT_EQ(codes_of_last(), "unsupported_feature!");
  feature("other.version", 1);
  EXPECT_EQ(codes_of_last(), "unsupported_feature!");
  add_deny_acl(1, "*", 16);
  EXPECT_EQ(codes_of_last(), "unsupported_acl!");
  set_config("unclean.leader.election.enable", "true");
  EXPECT_EQ(codes_of_last(), "unclean_election");
  set_config("remote.log.copy.disable", "true");
  set_config("remote.storage.enable", " TRUE");
  EXPECT_EQ(codes_of_last(), "remote_segments!");
  add(type::zk_migration_state, protocol::zk_migration_state_record{1, {}});
  EXPECT_EQ(import_codes(), "zookeeper_migration!");
  add(type::zk_migration_state, protocol::zk_migration_state_record{3, {}});
  EXPECT_EQ(import_codes(), "");
}

TEST_F(metadata_records, duplicate_acl_stays_until_its_last_id_is_removed) {
  add_deny_acl(1);
  add_deny_acl(2);
  for (const std::uint64_t id : {1U, 2U}) {
    EXPECT_EQ(imported()->acls().size(), 1U);
    add(type::remove_access_control_entry, protocol::remove_access_control_entry_record{{1, id}, {}});
  }
  EXPECT_TRUE(imported()->acls().empty());
}

TEST_F(metadata_records, acl_hosts_must_keep_their_meaning) {
  add_deny_acl(1, "0:0:0:0:0:0:0:1");
  EXPECT_EQ(codes_of(export_metadata(*imported(), {}).found), "");
  add_deny_acl(1, "::1");
  EXPECT_EQ(codes_of(export_metadata(*imported(), {}).found), "acl_host!");
  add_deny_acl(1, "192.0.2.0/24");
  EXPECT_EQ(import_codes(), "");
  EXPECT_EQ(codes_of(export_metadata(*imported(), {30}).found), "metadata_version!");
  feature("metadata.version", 30);
  EXPECT_EQ(import_codes(), "acl_host!");
}

TEST_F(metadata_records, old_configs_are_kept_and_do_not_prevent_changes) {
  set_config("message.format.version", "2.8");
  set_config("segment.bytes", "100");
  set_config("retention.ms", "-5");
  set_config("jackdaw.schema.registry.view", "true");
  set_config("retention.ms", "1", "deleted");
  const auto image = imported();
  EXPECT_EQ(image->all_configs().size(), 1U);
  EXPECT_EQ(image->configs(topic_resource, "t"),
            (config_map{{"message.format.version", "2.8"}, {"retention.ms", "-1"}, {"segment.bytes", "1048576"}}));
  protocol::incremental_alter_configs_request request;
  request.resources.push_back({2, "t", {{"segment.ms", 0, "5", {}}}, {}});
  EXPECT_EQ(controller::incremental_alter_configs(*image, request, {}).records.size(), 1U);
  request.resources[0].configs[0].name = "message.format.version";
  EXPECT_TRUE(controller::incremental_alter_configs(*image, request, {}).records.empty());
}

TEST_F(metadata_records, features_keep_kafkas_meaning) {
  feature("metadata.version", 30);
  const auto image = decode_metadata_part(encode_metadata_part(read(pending).value())).value().image;
  EXPECT_EQ(image->feature_level("metadata.version"), 30);
  EXPECT_EQ(image->import_index(), 103);
}

TEST_F(metadata_records, broker_with_only_cordoned_directories_stays_cordoned) {
  protocol::broker_registration_change_record change;
  change.broker_id = broker_id{1};
  change.cordoned_log_dirs = std::vector{directory_of(broker_id{1})};
  add(type::broker_registration_change, change, 3);
  EXPECT_EQ(imported()->configs(metadata::config_resource::broker, "1"), (config_map{{"cordoned.log.dirs", "*"}}));
}

TEST_F(metadata_records, export_fits_the_requested_release) {
  auto records = controller::records_of_new_cluster("cluster", {});
  for (const char* key : {"remote.storage.enable", "confluent.key.schema.validation", "preallocate"})
    records.emplace_back(metadata::config_changed{topic_resource, "t", key, "true"});
  const auto image = with_records(imported(), records);
  EXPECT_EQ(export_metadata(*image, {}).metadata_version, 33);
  const auto back = read(export_metadata(*image, {parse_metadata_version("4.1.1").value()})).value();
  EXPECT_EQ(codes_of(back.found), "");
  EXPECT_EQ(back.image->features().at("share.version"), 1);
  EXPECT_EQ(back.image->configs(topic_resource, "t"), (config_map{{"preallocate", "true"}}));
  EXPECT_EQ(read(export_metadata(*image, {21})).value().image->features().size(), 1U);
  const auto with_token = with_records(image, {metadata::delegation_token_changed{"id", metadata::delegation_token{}}});
  EXPECT_EQ(codes_of(export_metadata(*with_token, {}).found), "delegation_tokens dropped_config");
  for (const char* invalid : {"", "4", "4.10", "34"}) EXPECT_FALSE(parse_metadata_version(invalid));
}

}  // namespace
}  // namespace jackdaw::migration
