#include "jackdaw/log/verified_read.hpp"

#include "log_fixture.hpp"
#include "trusted_bytes.hpp"

namespace jackdaw::log {

class verified_read_test : public log_fixture {
 protected:
  read_slice fetch(std::int64_t from, std::uint32_t max_bytes = 1 << 20) {
    auto out = read_verified(*log, now, offset{from}, max_bytes, log->log_end_offset(), true).value();
    was_cold = out.cold.has_value();
    if (!was_cold) return out.slice;
    auto slice = out.cold->run().value();
    read_cache(*log).note_verified(slice);
    return slice;
  }
  bool is_verified_by_fetch(std::int64_t from, std::uint32_t max_bytes = 1 << 20) {
    EXPECT_EQ(records_in(bytes_of(fetch(from, max_bytes))).at(0).at, from);
    return was_cold;
  }
  void restart() {
    close();
    open(false, true);
  }
  void pass_periods(int count) { now.value += count * trusted_bytes::period_ms; }
};

TEST_F(verified_read_test, cached_corrupt_bytes_of_an_earlier_process_are_not_returned) {
  put(2);
  const auto second = size_of(first_log_path());
  put(2);
  restart();
  disk.flip_bit(first_log_path(), second + 65, 2);
  for (int attempt = 0; attempt < 2; ++attempt) {
    const auto slice = fetch(0);
    EXPECT_EQ(records_in(bytes_of(slice)).size(), 2U);
    EXPECT_EQ(slice.damaged_at, offset{2});
    EXPECT_TRUE(fetch(2).empty());
  }
}

TEST_F(verified_read_test, a_reader_that_keeps_up_causes_no_read) {
  for (const int idle_periods : {0, 0, 1, 1, 5, -3}) {
    pass_periods(idle_periods);
    const auto appended = put(1);
    const auto reads = disk.operations(disk_operation::read);
    EXPECT_FALSE(fetch(appended).empty());
    EXPECT_FALSE(was_cold);
    EXPECT_EQ(disk.operations(disk_operation::read), reads);
  }
}

TEST_F(verified_read_test, old_bytes_are_verified_once_for_all_readers) {
  small_segments();
  for (int i = 0; i < 40; ++i) put(1);
  restart();
  for (int at = 0; at < 40; ++at) EXPECT_TRUE(is_verified_by_fetch(at, 1)) << at;
  for (int at = 0; at < 40; ++at) EXPECT_FALSE(is_verified_by_fetch(at)) << at;
  pass_periods(1);
  EXPECT_TRUE(is_verified_by_fetch(0));
}

TEST_F(verified_read_test, trust_in_appended_bytes_expires) {
  put(1);
  pass_periods(1);
  EXPECT_FALSE(is_verified_by_fetch(0));
  pass_periods(1);
  disk.flip_bit(first_log_path(), 65, 2);
  EXPECT_EQ(fetch(0).damaged_at, offset{0}) << "even the newest batch";
}

TEST_F(verified_read_test, a_cache_miss_ends_the_trust_in_earlier_appends) {
  for (int i = 0; i < 3; ++i) put(1);
  disk.set_cached(false);
  EXPECT_TRUE(is_verified_by_fetch(0, 1));
  disk.set_cached(true);
  EXPECT_TRUE(is_verified_by_fetch(1)) << "read-ahead has loaded it";
  EXPECT_FALSE(is_verified_by_fetch(put(1)));
}

TEST_F(verified_read_test, a_prefetch_starts_at_the_requested_batch_and_keeps_to_the_limits) {
  for (int i = 0; i < 4; ++i) put(1);
  const auto batch = static_cast<std::uint32_t>(size_of(first_log_path()) / 4);
  using ranges = std::vector<std::pair<std::uint64_t, std::uint64_t>>;  // position and length
  ranges seen;
  disk.set_prefetch_watch([&](auto&, auto position, auto length) { seen.emplace_back(position, length); });
  const auto prefetched = [&](std::uint32_t max_bytes, bool min_one_batch, int upper_bound = 4) {
    log->read_checked(offset{1}, max_bytes, offset{upper_bound}, min_one_batch).value().cold->prefetch();
    return std::exchange(seen, {});
  };
  EXPECT_EQ(prefetched(2 * batch, false), (ranges{{batch, 2 * batch}}));
  EXPECT_EQ(prefetched(1 << 20, false), (ranges{{batch, 3 * batch}}));
  EXPECT_EQ(prefetched(1 << 20, false, 2), (ranges{{batch, batch}}));
  EXPECT_EQ(prefetched(1, true), (ranges{{batch, batch}}));
  EXPECT_EQ(prefetched(1, false), ranges{});
  disk.set_fault_hook([](auto, auto&) { return errc::io; });
  EXPECT_EQ(prefetched(batch, true), ranges{});
  disk.set_fault_hook({});
}

TEST_F(verified_read_test, appends_after_a_truncation_are_trusted) {
  for (int i = 0; i < 3; ++i) put(1);
  pass_periods(2);
  put(1);
  ASSERT_TRUE(log->truncate_to(offset{1}));
  EXPECT_FALSE(is_verified_by_fetch(put(1)));
  EXPECT_TRUE(is_verified_by_fetch(0));
}

TEST(trusted_bytes_test, keeps_a_bounded_number_of_ranges) {
  trusted_bytes trusted;
  for (std::uint64_t i = 0; i <= trusted_bytes::ranges_max; ++i) trusted.note_verified({offset{0}, 10 * i, 10 * i + 5});
  EXPECT_FALSE(trusted.was_verified({offset{0}, 0, 5}));
  EXPECT_TRUE(trusted.was_verified({offset{0}, 10, 15}));
  EXPECT_FALSE(trusted.was_verified({offset{0}, 10, 25}));
  trusted.note_verified({offset{0}, 15, 20});
  EXPECT_TRUE(trusted.was_verified({offset{0}, 10, 25}));
  EXPECT_FALSE(trusted.was_verified({offset{7}, 10, 25}));
}

}  // namespace jackdaw::log
