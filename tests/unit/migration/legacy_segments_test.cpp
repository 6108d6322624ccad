#include "partitions/legacy_segments.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "fault_sweep.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "jackdaw/migration/log_scan.hpp"
#include "jackdaw/protocol/legacy_records.hpp"
#include "unit/log/log_fixture.hpp"

namespace jackdaw::migration::partitions {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using testing::read_tree;
using testing::write_tree;

class legacy_segments : public log::log_fixture {
 protected:
  legacy_segments() {
    log.reset();
    disk.remove_all(dir).value();
  }

  // The record at offset N has the key "kN", the value "vN" and, from format v1 on, the timestamp 1000 + N.
  static std::string message(int magic, int at, int stored_offset = -1) {
    const auto key = fmt::format("k{}", at);
    const auto value = fmt::format("v{}", at);
    protocol::legacy_message fields;
    fields.offset = offset{stored_offset < 0 ? at : stored_offset};
    fields.timestamp = {1000 + at};
    fields.key = as_bytes(key);
    return encode(fields, magic, as_bytes(value));
  }
  static std::string wrapper(int magic, protocol::codec codec, const std::vector<int>& offsets, int append_time = -1) {
    std::string inner;
    for (const int at : offsets) inner += message(magic, at, magic == 0 ? at : at - offsets.front());
    std::vector<std::byte> compressed;
    protocol::compressor().append({codec}, as_bytes(inner), compressed).value();
    protocol::legacy_message fields;
    fields.offset = offset{offsets.back()};
    fields.attributes = static_cast<std::int8_t>(static_cast<int>(codec) | (append_time < 0 ? 0 : 8));
    fields.timestamp = {append_time};
    return encode(fields, magic, compressed);
  }
  static std::string encode(protocol::legacy_message fields, int magic, bytes_view value) {
    fields.magic = static_cast<std::int8_t>(magic);
    fields.value = value;
    std::vector<std::byte> out;
    protocol::append_legacy_message(fields, out);
    return std::string(as_text(out));
  }
  static std::string batch(int at) {
    protocol::batch_options options;
    options.base_offset = offset{at};
    options.leader_epoch = leader_epoch{1};
    return std::string(
        as_text(log::make_batch({{fmt::format("v{}", at), 1000 + at, fmt::format("k{}", at)}}, options)));
  }

  std::string path(int base, const char* suffix = ".log") const {
    return fmt::format("{}/{:020}{}", dir, base, suffix);
  }
  std::vector<std::string> records(log::disk& d) const {
    std::vector<std::string> all;
    const auto add = [&all](const protocol::batch_view&, const protocol::record_view& record) {
      all.push_back(fmt::format("{} {} {} {}", record.offset.value(), record.timestamp.value, as_text(*record.key),
                                as_text(*record.value)));
      return result<void>();
    };
    scan_log(d, dir, offset{0}, add).value();
    return all;
  }
  static legacy_plan plan(log::disk& d) { return plan_legacy_conversion(d, {"/data"}).value(); }
  static result<void> convert(log::disk& d) {
    const auto done = convert_legacy_segments(d, plan(d));
    return done || done.error().code != errc::no_space ? done : result<void>(fail(errc::no_space, "Free disk space"));
  }
  std::string blocker(std::uint64_t segment_bytes_max = INT32_MAX) {
    const auto found = plan_legacy_conversion(disk, {"/data"}, segment_bytes_max).value().found;
    return has_blockers(found) ? found.front().message : "";
  }

  testing::file_tree mixed{
      {path(0),
       message(0, 0) + wrapper(0, protocol::codec::gzip, {2, 5}) + wrapper(1, protocol::codec::snappy, {6, 9})},
      {path(0, ".index"), "stale"},
      {path(0, ".timeindex"), "stale"},
      {path(12), batch(12) + wrapper(1, protocol::codec::lz4, {13, 14}, 5000) + message(1, 15) + batch(16)},
      {path(12, ".txnindex"), ""},
      {path(17), batch(17)},
      {dir + "/leader-epoch-checkpoint", "0\n1\n1 16\n"}};
  testing::file_tree hidden_downgrade{{path(0), batch(0) + message(1, 1) + batch(2)},
                                      {path(3), batch(3)},
                                      {dir + "/leader-epoch-checkpoint", "0\n1\n1 0\n"}};
  std::vector<std::string> mixed_records{"0 -1 k0 v0",      "2 -1 k2 v2",      "5 -1 k5 v5",      "6 1006 k6 v6",
                                         "9 1009 k9 v9",    "12 1012 k12 v12", "13 5000 k13 v13", "14 5000 k14 v14",
                                         "15 1015 k15 v15", "16 1016 k16 v16", "17 1017 k17 v17"};
};

TEST_F(legacy_segments, mixed_formats_keep_their_records) {
  write_tree(disk, mixed);
  EXPECT_EQ(plan(disk).segments.size(), 2U);
  EXPECT_TRUE(read_tree(disk, "") == mixed);
  convert(disk).value();
  EXPECT_TRUE(plan(disk).found.empty());
  EXPECT_EQ(records(disk), mixed_records);
  EXPECT_TRUE(disk.exists(path(12, ".txnindex")));
  write_tree(disk, {{dir + "/imported-end", "18 exact\n"},
                    {"/data/imported-logs", log::imported_log_line("t-0", topic, offset{17})}});
  open(false, false);
  EXPECT_EQ(report.detail, "");
  EXPECT_THAT(values(read_all()), ElementsAre("v0", "v2", "v5", "v6", "v9", "v12", "v13", "v14", "v15", "v16", "v17"));
}

TEST_F(legacy_segments, batches_do_not_depend_on_segment_boundaries) {
  const auto first = message(1, 0) + wrapper(1, protocol::codec::gzip, {1, 2});
  const auto second = wrapper(1, protocol::codec::gzip, {3, 4}) + message(1, 5);
  write_tree(disk, {{path(0), first}, {path(3), second}, {"/data/u-0/00000000000000000000.log", first + second}});
  convert(disk).value();
  const auto tree = read_tree(disk, "");
  EXPECT_EQ(tree.at(path(0)) + tree.at(path(3)), tree.at("/data/u-0/00000000000000000000.log"));
}

TEST_F(legacy_segments, new_indexes_find_offsets_and_timestamps) {
  std::string content;
  for (int at = 0; at < 300; ++at) content += message(1, at);
  write_tree(disk, {{path(0), content}, {path(300), batch(300)}, {path(301), batch(301)}});
  const auto required = plan(disk).required_bytes.at("/data");
  convert(disk).value();
  EXPECT_EQ(required, size_of(path(0)) + size_of(path(0, ".index")) + size_of(path(0, ".timeindex")));
  EXPECT_GT(size_of(path(0, ".index")), 0U);
  write_tree(disk, {{dir + "/imported-end", "302 exact\n"}});
  open(false, true, offset{302});
  for (int at = 0; at < 300; at += 23) EXPECT_EQ(read_all(at).front().value, fmt::format("v{}", at));
  config.retention_ms = now.value - 1299;
  reconfigure();
  EXPECT_FALSE(log->apply_retention(offset{302}, now).value());
}

TEST_F(legacy_segments, conversion_survives_a_fault_at_each_write) {
  write_tree(disk, mixed);
  convert(disk).value();
  const auto converted = read_tree(disk, "");
  const auto check = [&](log::disk& d) {
    EXPECT_EQ(records(d), mixed_records);
    const auto tree = testing::live_files(read_tree(d, ""));
    for (const auto& [name, content] : tree) {
      const auto segment = name.substr(0, name.rfind('.')) + ".log";
      const auto& expected = tree.contains(segment) && tree.at(segment) != mixed.at(segment) ? converted : mixed;
      EXPECT_TRUE(expected.contains(name) && expected.at(name) == content) << name;
    }
  };
  EXPECT_GT(testing::sweep_faults({[&](log::disk& d) { write_tree(d, mixed); }, convert, check,
                                   [&](log::disk& d) {
                                     check(d);
                                     EXPECT_TRUE(plan(d).segments.empty());
                                   }}),
            20);
}

TEST_F(legacy_segments, finds_a_downgraded_format_despite_the_epoch_checkpoint) {
  write_tree(disk, {{path(0), batch(0)},
                    {path(1), batch(1) + message(1, 2)},
                    {path(3), message(1, 3)},
                    {path(4), batch(4) + message(1, 5)},
                    {dir + "/leader-epoch-checkpoint", "0\n1\n1 0\n"}});
  EXPECT_EQ(plan(disk).segments.size(), 3U);
  convert_segment(disk, {dir, offset{3}}).value();
  EXPECT_EQ(plan(disk).segments.size(), 2U);
}

TEST_F(legacy_segments, the_check_finds_a_downgrade_within_one_segment) {
  write_tree(disk, hidden_downgrade);
  EXPECT_TRUE(plan(disk).segments.empty());
  EXPECT_THAT(check_unscanned_segments(disk, {"/data"}).value().at(0).message, HasSubstr(path(0)));
  write_tree(disk, {{dir + "/convert-all-segments", ""}});
  EXPECT_TRUE(check_unscanned_segments(disk, {"/data"}).value().empty());
  EXPECT_EQ(plan(disk).segments.size(), 1U);
}

TEST_F(legacy_segments, a_read_does_not_report_an_unconverted_message_as_corrupt) {
  write_tree(disk, hidden_downgrade);
  write_tree(disk, {{path(0, ".index"), ""}, {path(0, ".timeindex"), ""}, {dir + "/imported-end", "4 exact\n"}});
  write_tree(disk, {{path(4, ".snapshot"), std::string("\0\1\x48\x67\x4b\xc7\0\0\0\0", 10)}});  // no producers
  open(false, true, offset{4});
  auto unconverted = log->read(offset{1}, 1 << 20, offset{4}, true).value();
  EXPECT_EQ(unconverted.cold.value().run().error().code, errc::unsupported);
  disk.set_cached(false);
  const auto before = read(0);
  EXPECT_EQ(before.end, offset{1});
  EXPECT_EQ(before.damaged_at, no_offset);
}

TEST_F(legacy_segments, a_corrupt_copy_does_not_replace_the_segment) {
  write_tree(disk, mixed);
  const kafka_segment segment{dir, offset{0}};
  int opens = 0;
  disk.set_fault_hook([&](log::disk_operation operation, const std::string& name) -> std::optional<errc> {
    if (operation == log::disk_operation::open && name == path(0) && ++opens == 2)
      disk.flip_bit(segment.temporary_path(), 7, 0);  // the base offset, which no CRC covers
    return std::nullopt;
  });
  EXPECT_FALSE(convert_segment(disk, segment));
  disk.set_fault_hook({});
  EXPECT_TRUE(read_tree(disk, "") == mixed);
}

TEST_F(legacy_segments, a_log_can_start_inside_a_compressed_message) {
  write_tree(disk, {{path(6), wrapper(1, protocol::codec::gzip, {5, 6, 7})}});
  convert(disk).value();
  EXPECT_THAT(records(disk), ElementsAre("6 1006 k6 v6", "7 1007 k7 v7"));
}

TEST_F(legacy_segments, a_torn_write_is_left_to_recovery) {
  write_tree(disk, {{path(0), message(1, 0) + message(1, 1).substr(0, 30)}, {"/data/.kafka_cleanshutdown", ""}});
  EXPECT_THAT(blocker(), HasSubstr("cannot be converted"));
  disk.remove("/data/.kafka_cleanshutdown").value();
  convert(disk).value();
  write_tree(disk, {{dir + "/imported-end", "0 minimum\n"}});
  open();
  EXPECT_THAT(values(read_all()), ElementsAre("v0"));
}

TEST_F(legacy_segments, obstacles_are_blockers) {
  write_tree(disk, mixed);
  EXPECT_EQ(blocker(), "");
  EXPECT_THAT(blocker(100), HasSubstr("would exceed 2 GiB"));
  disk.flip_bit(path(0), 24, 0);
  EXPECT_THAT(blocker(), HasSubstr("at position 0"));
  write_tree(disk, mixed);
  convert(disk).value();
  write_tree(disk, {{path(0, ".log.swap"), message(0, 0)}});
  EXPECT_THAT(blocker(), HasSubstr("unfinished compaction"));
}

}  // namespace
}  // namespace jackdaw::migration::partitions
