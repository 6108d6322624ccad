// Lookups in a transaction index that takes several reads.
#include "log_fixture.hpp"

namespace jackdaw::log {
namespace {

// Transaction i has a record at offset 2i + 1, followed by its marker. With `is_nested`, another one spans them all.
class large_txn_index : public log_fixture {
 protected:
  static constexpr std::int64_t count = 1000;

  void write_aborts(bool is_nested) {
    append(make_batch(1, "v", 1000, from_producer(count, 0, 0, is_nested)));
    for (std::int64_t id = 0; id < count; ++id) {
      append(make_batch(1, "v", 1000, from_producer(id, 0, 0, true)));
      append(make_marker(id, 0, false), append_origin::coordinator);
    }
    if (is_nested) append(make_marker(count, 0, false), append_origin::coordinator);
    flush();
  }
  result<std::vector<aborted_transaction>> lookup(std::int64_t id) {
    return log->find_aborted(offset{2 * id + 2}).run(offset{2 * id + 3});
  }
  void expect_each_alone() {
    for (std::int64_t id = 0; id < count; ++id) {
      const auto found = lookup(id).value();
      ASSERT_EQ(found.size(), 1U) << id;
      ASSERT_EQ(found[0].id, producer_id{id});
    }
  }

  const std::string base = dir + "/00000000000000000000";
};

TEST_F(large_txn_index, finds_each_transaction_with_and_without_checksums) {
  write_aborts(false);
  expect_each_alone();
  EXPECT_EQ(std::ssize(log->find_aborted(offset{0}).run(log->log_end_offset()).value()), count);
  ASSERT_TRUE(disk.remove(base + ".txncrc"));
  expect_each_alone();
}

TEST_F(large_txn_index, finds_a_transaction_whose_marker_is_much_later) {
  write_aborts(true);
  const auto found = lookup(300).value();
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(found[1].id, producer_id{count});
}

TEST_F(large_txn_index, a_corrupt_entry_fails_only_the_lookups_that_read_it) {
  write_aborts(false);
  // Makes the marker's offset negative, in the entry at which the binary search starts.
  disk.flip_bit(base + ".txnindex", count / 2 * 34 + 18, 7);
  EXPECT_EQ(lookup(count / 2 - 200).error().code, errc::corrupt);
  EXPECT_EQ(lookup(count / 2).error().code, errc::corrupt);
  EXPECT_TRUE(lookup(count - 1));
}

TEST_F(large_txn_index, missing_entries_fail_every_lookup) {
  write_aborts(false);
  ASSERT_TRUE(disk.open(base + ".txnindex", open_mode::write_existing).value()->truncate((count - 1) * 34));
  EXPECT_EQ(lookup(0).error().code, errc::corrupt);
}

}  // namespace
}  // namespace jackdaw::log
