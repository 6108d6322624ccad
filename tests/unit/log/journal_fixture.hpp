// A log that uses its directory's journal, as a broker would drive it.
#pragma once

#include "jackdaw/log/journal_format.hpp"
#include "jackdaw/log/journaled_log.hpp"
#include "jackdaw/log/recovered_journal.hpp"
#include "log_fixture.hpp"

namespace jackdaw::log {

class journal_fixture : public log_fixture {
 protected:
  journal_fixture() { start_journal(); }

  void start_journal() {
    writer = std::make_unique<journal>(disk, "/data", ++runs, journal_bytes);
    grow();
  }
  void grow() {
    while (writer->current().needs_file) ASSERT_TRUE(writer->add_file());
  }
  std::optional<journal_range> take_range() {
    const auto status = writer->current();
    return take_journal_range(*log, status.sizes.range_limit(), status.pin);
  }
  bool write_range(journal_range range) {
    auto* const one = &range;
    static_cast<void>(writer->write({&one, 1}));
    return journal_range_done(*log, range);
  }
  // Makes the log durable. Returns whether the journal was enough.
  bool store() {
    if (auto range = take_range(); range && write_range(std::move(*range))) return true;
    enter_journal(*log, journal_id{++ids});
    flush();
    return false;
  }
  bool store(const std::string& value, int epoch = 1) {
    EXPECT_TRUE(append(make_batch({test_record{value}}), append_origin::client, epoch).ok());
    return store();
  }

  result<void> try_restart(bool was_clean = false) {
    log.reset();
    report = {};
    earlier = std::make_unique<recovered_journal>(disk, "/data");
    if (auto loaded = earlier->load(was_clean); !loaded) return loaded;
    auto opened = partition_log::open(disk,
                                      {.directory = dir,
                                       .topic_id = topic,
                                       .partition = partition_id{0},
                                       .config = std::make_shared<const log_config>(config),
                                       .clean_shutdown = was_clean,
                                       .log_start_offset = checkpointed_start,
                                       .now = now,
                                       .keeps_corrupt_batches = true,
                                       .journal = earlier.get()},
                                      &report);
    if (!opened) return opened.error();
    log = std::move(*opened);
    return {};
  }
  void restart(crash_kind kind = crash_kind::worst) {
    disk.crash(kind);
    const auto opened = try_restart();
    ASSERT_TRUE(opened) << to_string(opened.error());
    start_journal();
  }
  std::vector<std::string> stored() { return values(read_all()); }
  std::vector<std::string> journal_files() {
    std::vector<std::string> paths;
    const auto entries = disk.list("/data");
    for (const auto& entry : *entries) {
      if (salt_of_journal_file(entry.name)) paths.push_back("/data/" + entry.name);
    }
    std::ranges::sort(paths);
    return paths;
  }

  std::uint64_t journal_bytes = 256 << 10;  // eight files of eight pages
  std::uint32_t runs = 0;
  std::uint64_t ids = 0;
  offset checkpointed_start{0};
  std::unique_ptr<journal> writer;
  std::unique_ptr<recovered_journal> earlier;
};

}  // namespace jackdaw::log
