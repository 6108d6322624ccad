// What opening makes of each kind of log, after each fault and each kind of shutdown. recovery_table.txt has the
// expected outcomes. Run with JACKDAW_WRITE_DOCS=1 to rewrite it, and review every changed row.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <zlib.h>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/partition_survey.hpp"
#include "support/golden_table.hpp"
#include "tiered_fixture.hpp"

namespace jackdaw::log {
namespace {

class recovery_scenario : public tiered_fixture {
 public:
  static constexpr std::array kinds{"plain", "compacted", "transactional", "imported", "tiered", "metadata"};
  static constexpr std::array faults{"none",         "record-byte", "base-offset",   "length",
                                     "leader-epoch", "zeroed-page", "torn-batch",    "lost-batch",
                                     "emptied-file", "extra-bytes", "missing-file",  "missing-all",
                                     "no-index",     "old-format",  "later-batches", "byte-and-no-index"};
  static constexpr std::array shutdowns{"clean", "kill", "reboot"};

  recovery_scenario(std::string_view kind, std::uint64_t seed) : kind_(kind), random_(seed) {
    set_tiered(kind != "compacted");
    config.remote_storage_enable = kind == "tiered";
    config.preallocate = kind == "metadata";
    config.segment_bytes = 1 << 20;
    reconfigure();
    is_repairable = kind != "metadata";
    may_have_copies = random_.one_in(2);
  }

  std::string run(std::string_view fault, std::string_view shutdown) {
    write_segments();
    const offset start = log->log_start_offset();
    const offset end = log->log_end_offset();
    const offset synced = shutdown == "clean" ? end : log->recovery_point();
    cleaner_checkpoint = cleaned_to(*log);
    if (shutdown == "clean") close();
    log.reset();
    disk.crash(shutdown == "reboot" ? crash_kind::power : crash_kind::process);
    const auto bases = survey_partition(disk, dir)->segments;
    if (kind_ == "imported") import(bases.back(), end, shutdown == "clean");
    // Most decisions concern the last segment.
    const offset target = random_.one_in(3) ? bases.back() : bases[random_.below(bases.size())];
    inject(fault, target);
    const auto opened = try_open(false, shutdown == "clean", synced, start);
    return fmt::format("segment={} synced={} end={} -> {} files={:08x}", target.value(), synced.value(), end.value(),
                       opened ? outcome_of(**opened) : to_string(opened.error()).substr(0, 40), digest());
  }

 private:
  void TestBody() override {}

  // Five segments. The recovery point is somewhere in the last three.
  void write_segments() {
    const auto flushed_at = 10 + random_.below(15);
    for (std::uint64_t i = 0; i < 25; ++i) {
      if (i % 5 == 0 && i != 0) roll();
      if (random_.one_in(6)) ++write_epoch;
      write_step();
      if (i == flushed_at) flush();
      if (i == flushed_at && kind_ == "compacted") compact_separately();
      if (i == flushed_at && kind_ == "tiered") EXPECT_TRUE(retain(uploaded_to(log->log_end_offset().value() / 2)));
      if (i == flushed_at) flush();
    }
  }
  void write_step() {
    std::vector<key_and_value> records;
    for (auto left = 1 + random_.below(2); left > 0; --left) {
      const auto size = random_.below(900);
      records.emplace_back(std::to_string(size % 8), std::string(size, 'v'));
    }
    if (kind_ != "transactional") return static_cast<void>(write(records));
    write(records, from_producer(7, 0, sequence_, true));
    sequence_ += static_cast<std::int32_t>(records.size());
    if (random_.one_in(2)) end_transaction(7, random_.one_in(2));
  }
  void compact_separately() {
    config.segment_bytes = 5000;
    reconfigure();
    EXPECT_TRUE(try_compact());
    config.segment_bytes = 1 << 20;
    reconfigure();
  }
  // The first opening after an import, or a later one.
  void import(offset last_base, offset end, bool is_exact) {
    put_file(std::string("/data/") + imported_logs_name, as_bytes(imported_log_line("t-0", topic, last_base)));
    if (random_.one_in(3)) return;
    put_file(dir + '/' + imported_end_name, as_bytes(imported_end{is_exact ? end : last_base, is_exact}.encode()));
  }

  void inject(std::string_view fault, offset base) {
    const auto remove = [&](const char* suffix) { static_cast<void>(disk.remove(segment_path(dir, base, suffix))); };
    if (fault == "missing-all") {
      for (const auto* suffix : {".index", ".timeindex", ".txnindex", ".txncrc", ".snapshot"}) remove(suffix);
    }
    if (fault.starts_with("missing")) return remove(".log");
    if (fault == "no-index") return remove(random_.one_in(2) ? ".index" : ".timeindex");
    if (fault == "byte-and-no-index") remove(".index");
    auto bytes = disk.content(segment_path(dir, base, ".log"));
    std::vector<std::size_t> positions{0};
    protocol::batch_iterator walk(bytes);
    for (auto next = walk.next(); next && *next; next = walk.next()) positions.push_back(walk.position());
    if (positions.size() == 1) return;
    const auto batch = random_.below(positions.size() - 1);
    corrupt(fault, bytes, positions[batch], positions[batch + 1]);
    put_file(segment_path(dir, base, ".log"), bytes);
  }
  void corrupt(std::string_view fault, std::vector<std::byte>& bytes, std::size_t at, std::size_t end) {
    namespace field = protocol::batch_field;
    const auto flip = [&](std::size_t position) { bytes[position] ^= std::byte{1} << random_.below(8); };
    if (fault == "record-byte" || fault == "byte-and-no-index") flip(end - 1);
    if (fault == "base-offset") flip(at + field::base_offset + 7);
    if (fault == "length") flip(at + field::length + 2);
    if (fault == "leader-epoch") flip(at + field::leader_epoch + 3);
    if (fault == "torn-batch") bytes.resize(at + 1 + random_.below(end - at - 1));
    if (fault == "lost-batch") bytes.resize(at);
    if (fault == "emptied-file") bytes.clear();
    if (fault == "extra-bytes") bytes.resize(random_.one_in(2) ? bytes.size() + 100 : 4 * 4096);
    if (fault == "zeroed-page") {
      const auto rest = mutable_bytes(bytes).subspan(at / 512 * 512);
      std::ranges::fill(rest.first(std::min<std::size_t>(rest.size(), 1024)), std::byte{0});
    }
    if (fault == "old-format") make_legacy_message(mutable_bytes(bytes).subspan(at, end - at));
    if (fault != "later-batches") return;
    for (std::size_t position = end - 1; position < bytes.size(); position += 70) flip(position);
  }
  // Format v0, without a key.
  static void make_legacy_message(mutable_bytes message) {
    const auto body = message.subspan(protocol::batch_field::magic);
    store_be(body.data(), std::int16_t{0});
    store_be(body.data() + 2, std::int32_t{-1});
    store_be(body.data() + 6, static_cast<std::int32_t>(body.size() - 10));
    const auto crc = ::crc32_z(0, reinterpret_cast<const Bytef*>(body.data()), body.size());
    store_be(body.data() - 4, static_cast<std::uint32_t>(crc));
  }
  void put_file(const std::string& path, bytes_view bytes) { EXPECT_TRUE(replace_file(disk, path, bytes, true)); }

  std::string outcome_of(const partition_log& opened) const {
    opened.check();
    auto text = fmt::format("{}/{}..{}", opened.log_start_offset().value(), opened.local_log_start_offset().value(),
                            opened.log_end_offset().value());
    for (const offset at : report.corrupt_batches) text += fmt::format(" corrupt={}", at.value());
    if (report.bytes_cut != 0) text += fmt::format(" truncated={}", report.bytes_cut);
    if (!report.quarantined.empty()) text += fmt::format(" quarantined={}", report.quarantined.size());
    if (report.damaged_below_recovery_point) text += " lost";
    const auto state =
        fmt::format("{} {} {} {} {} {}", report.detail, report.bytes_checked, opened.recovery_point().value(),
                    opened.epochs().encode(), opened.last_stable_offset(opened.log_end_offset()).value(),
                    summary_of(opened.describe_producers()));
    return text + fmt::format(" report={:08x}", crc32c(as_bytes(state)));
  }
  std::uint32_t digest() {
    std::uint32_t crc = 0;
    for (const auto& name : files()) crc = crc32c(disk.content(dir + '/' + name), crc32c(as_bytes(name), crc));
    return crc;
  }

  std::string_view kind_;
  random_source random_;
  std::int32_t sequence_ = 0;
};

std::string recovery_row(const char* kind, const char* fault, const char* shutdown, int seed) {
  const auto name = fmt::format("{} {} {} {}", kind, fault, shutdown, seed);
  return name + ": " + recovery_scenario(kind, crc32c(as_bytes(name))).run(fault, shutdown);
}

std::vector<std::string> recovery_rows(int seeds) {
  // A corrupt range with the batch that ends at the recovery point, and one that spans two index entries.
  std::vector rows{recovery_row("transactional", "base-offset", "reboot", 4),
                   recovery_row("transactional", "later-batches", "clean", 17)};
  for (const auto* kind : recovery_scenario::kinds) {
    for (const auto* fault : recovery_scenario::faults) {
      for (const auto* shutdown : recovery_scenario::shutdowns) {
        for (int seed = 0; seed < seeds; ++seed) rows.push_back(recovery_row(kind, fault, shutdown, seed));
      }
    }
  }
  return rows;
}

TEST(recovery_table, lists_the_outcome_of_each_fault) {
  testing::expect_golden_table("tests/unit/log/recovery_table.txt", recovery_rows(3));
}

}  // namespace
}  // namespace jackdaw::log
