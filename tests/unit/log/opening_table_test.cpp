// How opening combines the checkpoints, the journal and a log's side files, alone and in pairs. opening_table.txt has
// the expected outcomes. Run with JACKDAW_WRITE_DOCS=1 to rewrite it, and review every changed row.
#include <fmt/format.h>

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/log/compaction.hpp"
#include "journal_fixture.hpp"
#include "recovery.hpp"
#include "support/golden_table.hpp"
#include "tiered_marker.hpp"

namespace jackdaw::log {
namespace {

// Segments at 0, 10, 20 and 30. The checkpoint's recovery point is 20, and the log ends at 36.
class opening_scenario : public journal_fixture {
 public:
  static constexpr std::array facts{"none",       "no-checkpoint", "checkpoint-50", "start-15",       "start-50",
                                    "moved-5",    "moved-33",      "limit-12",      "restoring-30",   "failed-sync",
                                    "tiered-5",   "tiered-31",     "bad-tiered",    "remote-records", "journal",
                                    "torn-tail",  "added-segment", "emptied-first", "missing-first",  "missing-middle",
                                    "missing-all"};

  std::string run(std::string_view first, std::string_view second, bool is_clean) {
    write_log(first == "journal" || second == "journal", is_clean);
    open_options options{dir, topic, partition_id{0}, {}, is_clean, offset{20}, offset{0}, offset{3}, now};
    options.keeps_corrupt_batches = options.may_have_copies = true;
    for (const auto fact : {first, second}) {
      set_option(fact, options);
      change_files(fact);
    }
    recovered_journal entries(disk, "/data");
    EXPECT_TRUE(entries.load(false));
    options.journal = &entries;
    options.config = std::make_shared<const log_config>(config);
    const auto opened = partition_log::open(disk, options, &report);
    return opened ? outcome_of(**opened) : to_string(opened.error()).substr(0, 40);
  }

 private:
  void TestBody() override {}

  // With `has_journal`, offsets 36 and 37 are only in the journal.
  void write_log(bool has_journal, bool is_clean) {
    for (int end = 2; end <= 36; end += 2) {
      put(2);
      if (end % 10 == 0) EXPECT_TRUE(log->roll(now));
    }
    if (has_journal) store();
    flush();
    const auto size = size_of(file(30, ".log"));
    for (int i = 0; has_journal && i < 2; ++i) EXPECT_TRUE(store("journaled"));
    if (is_clean && !has_journal) close();
    log.reset();
    truncate(file(30, ".log"), size);
  }
  void set_option(std::string_view fact, open_options& options) {
    if (fact == "no-checkpoint") options.recovery_point = offset{0};
    if (fact == "checkpoint-50") options.recovery_point = offset{50};
    if (fact == "start-15") options.log_start_offset = offset{15};
    if (fact == "start-50") options.log_start_offset = offset{50};
    if (fact == "remote-records") options.has_remote_records = true;
    if (fact == "remote-records" || fact.starts_with("tiered")) config.remote_storage_enable = true;
  }
  void change_files(std::string_view fact) {
    if (fact == "moved-5") write("/handed-over", handed_over{offset{0}, offset{5}, offset{5}, offset{0}}.encode());
    if (fact == "moved-33") write("/handed-over", handed_over{offset{12}, offset{33}, offset{33}, offset{8}}.encode());
    if (fact == "limit-12") write("/recovery-limit", "12");
    if (fact == "restoring-30") write(segment_path("", offset{30}, restoring_suffix), "");
    if (fact == "failed-sync") write("/sync-failed", "");
    if (fact == "tiered-5") EXPECT_TRUE(tiered_marker{.log_start = offset{5}}.write(disk, dir));
    if (fact == "tiered-31") EXPECT_TRUE(tiered_marker{.log_start = offset{31}}.write(disk, dir));
    if (fact == "bad-tiered") write("/tiered", "?");
    if (fact == "torn-tail") truncate(file(30, ".log"), size_of(file(30, ".log")) - 1);
    if (fact == "added-segment") {
      auto batch = make_batch(1, "added", 1000);
      protocol::mutable_batch(batch).set_base_offset(offset{36});
      store_be(batch.data() + protocol::batch_field::leader_epoch, std::int32_t{1});
      EXPECT_TRUE(replace_file(disk, file(36, ".log"), batch, true));
    }
    if (fact == "emptied-first" || fact == "missing-first") remove_segment(0);
    if (fact == "emptied-first") write(segment_path("", offset{0}, ".log"), "");
    if (fact == "missing-middle") static_cast<void>(disk.remove(file(10, ".log")));
    for (int base = 0; fact == "missing-all" && base <= 36; base += 2) remove_segment(base);
  }

  std::string file(std::int64_t base, const char* suffix) const { return segment_path(dir, offset{base}, suffix); }
  void write(const std::string& name, const std::string& text) {
    EXPECT_TRUE(replace_file(disk, dir + name, as_bytes(text), true));
  }
  void truncate(const std::string& path, std::uint64_t size) {
    EXPECT_TRUE(disk.open(path, open_mode::write_existing).value()->truncate(size));
  }
  void remove_segment(std::int64_t base) {
    for (const auto* suffix : {".log", ".index", ".timeindex"}) static_cast<void>(disk.remove(file(base, suffix)));
  }

  std::string outcome_of(const partition_log& opened) {
    std::uint32_t crc = crc32c(as_bytes(report.detail));
    for (const auto& name : files()) crc = crc32c(disk.content(dir + '/' + name), crc32c(as_bytes(name), crc));
    return fmt::format("{}/{}..{} synced={} recovered={} cleaned={} checked={}{}{}{} files={:08x}",
                       opened.log_start_offset().value(), opened.local_log_start_offset().value(),
                       opened.log_end_offset().value(), report.synced_end.value(), opened.recovery_point().value(),
                       cleaned_to(opened).value(), report.bytes_checked,
                       report.damaged_below_recovery_point ? " lost" : "",
                       report.corrupt_batches.empty() ? "" : " corrupt", opened.needs_repair() ? " unsynced" : "", crc);
  }
};

TEST(opening_table, lists_the_outcome_of_each_pair_of_facts) {
  std::vector<std::string> rows{"# facts shutdown: log start/local log start..log end, and what the opening reported"};
  const auto& facts = opening_scenario::facts;
  for (std::size_t i = 0; i < facts.size(); ++i) {
    for (std::size_t j = i == 0 ? 0 : i + 1; j < facts.size(); ++j) {
      for (const bool is_clean : {true, false}) {
        rows.push_back(fmt::format("{} {} {}: {}", facts[i], facts[j], is_clean ? "clean" : "kill",
                                   opening_scenario().run(facts[i], facts[j], is_clean)));
      }
    }
  }
  testing::expect_golden_table("tests/unit/log/opening_table.txt", rows);
}

}  // namespace
}  // namespace jackdaw::log
