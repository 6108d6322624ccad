// A corrupt replica fetches and verifies before it replaces anything, and keeps its role.
#include <gmock/gmock.h>

#include "damaged_replicas.hpp"
#include "jackdaw/log/producer_rebuild.hpp"
#include "support/test_batch.hpp"

namespace jackdaw::testing {
namespace {

using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Broker 1 leads, and all have the records a to d, in batches of one size.
class corrupt_replicas : public damaged_replicas {
 protected:
  void fill() {
    ASSERT_NO_FATAL_FAILURE(begin());
    for (const auto* value : {"a", "b", "c", "d"}) ASSERT_EQ(write(n1, value).error_code, error_code::none);
    ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{4}); }));
    original = cluster.disk(n1).content(path);
  }
  broker::partition_store& store(broker_id id) { return cluster.state(id, shard_of(0)).partitions; }
  void corrupt(broker_id id, std::size_t record, std::size_t byte = 65) {
    cluster.disk(id).flip_bit(path, record * original.size() / 4 + byte, 3);
  }
  void report(broker_id id, std::int64_t record) { at(id)->report_corrupt(offset{record}); }
  bool is_repaired(broker_id id) { return cluster.disk(id).exists(path) && cluster.disk(id).content(path) == original; }
  bool lacks_copy(broker_id id) {
    const auto ranges = at(id)->health().missing().all(replica::missing_range::cause::corrupt);
    return !ranges.empty() && ranges[0].copy == replica::missing_range::copy_state::missing;
  }
  // Empty after a success.
  std::optional<errc> discard(broker_id id, std::int64_t first, std::int64_t end) {
    const auto outcome = std::make_shared<std::optional<result<void>>>();
    auto work = store(id).repairer().discard(at(id), {{offset{first}, offset{end}}});
    cluster.state(id, shard_of(0)).tasks.spawn(broker::then_call(std::move(work), [outcome](result<void> done) {
      *outcome = std::move(done);
    }));
    if (!cluster.run_until([&] { return outcome->has_value(); })) return errc::timed_out;
    return **outcome ? std::nullopt : std::optional((*outcome)->error().code);
  }
  void fail_reads(broker_id id, errc code) {
    cluster.disk(id).set_fault_hook([this, code](disk_operation what, const std::string& where) {
      return what == disk_operation::read && where == path ? std::optional(code) : std::nullopt;
    });
  }
  void replace_log_of_n3() {
    kill(n3);
    ASSERT_TRUE(cluster.disk(n3).remove_all("/data/t-0"));
  }

  const std::string path = "/data/t-0/00000000000000000000.log";
  std::vector<std::byte> original;
};

TEST_P(corrupt_replicas, repair_each_other_without_a_leader_change_or_a_truncation) {
  ASSERT_NO_FATAL_FAILURE(fill());
  const auto epoch = state_at(n1)->partition_epoch;
  const auto truncations = at(n1)->log().truncations();
  corrupt(n1, 0, protocol::batch_field::magic);
  corrupt(n1, 2);
  corrupt(n2, 1);
  corrupt(n2, 2);
  corrupt(n3, 1);
  corrupt(n3, 3);
  report(n1, 0);
  report(n2, 1);
  report(n3, 3);
  ASSERT_TRUE(cluster.run_until([this] { return is_repaired(n1) && is_repaired(n2) && is_repaired(n3); }, seconds(60)));
  EXPECT_EQ(write(n1, "e").error_code, error_code::none);
  EXPECT_EQ(state_at(n1)->partition_epoch, epoch);
  EXPECT_EQ(at(n1)->log().truncations(), truncations);
}

TEST_P(corrupt_replicas, a_new_replica_gets_records_that_are_spread_over_two_corrupt_ones) {
  ASSERT_NO_FATAL_FAILURE(fill());
  ASSERT_NO_FATAL_FAILURE(replace_log_of_n3());
  corrupt(n1, 1);
  corrupt(n2, 3);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && end_at(n3) == offset{4}; }, seconds(60)));
  EXPECT_THAT(content_at(n3), ElementsAre("0/0:a", "1/0:b", "2/0:c", "3/0:d"));
}

TEST_P(corrupt_replicas, a_new_replica_catches_up_after_the_scrub_has_found_a_corrupt_leader_epoch) {
  ASSERT_NO_FATAL_FAILURE(fill());
  ASSERT_NO_FATAL_FAILURE(replace_log_of_n3());
  corrupt(n1, 1, protocol::batch_field::leader_epoch);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && end_at(n3) == offset{4}; }, seconds(120)));
  EXPECT_THAT(content_at(n3), ElementsAre("0/0:a", "1/0:b", "2/0:c", "3/0:d"));
}

TEST_P(corrupt_replicas, a_follower_that_receives_a_corrupt_batch_stays_writable) {
  ASSERT_NO_FATAL_FAILURE(fill());
  auto received = batch(n3, "e");
  protocol::mutable_batch(mutable_bytes(received)).set_base_offset(offset{4});
  received.back() ^= std::byte{1};
  EXPECT_FALSE(at(n3)->append(received, at(n3)->options_for(log::append_origin::replication)).ok());
  EXPECT_FALSE(cluster.run_until([this] { return at(n3)->health().is_unwritable() || !is_whole(); }, seconds(2)));
}

TEST_P(corrupt_replicas, only_a_corrupt_range_without_a_copy_is_discarded) {
  ASSERT_NO_FATAL_FAILURE(fill());
  corrupt(n1, 1);
  EXPECT_EQ(discard(n1, 0, 1), errc::invalid_argument);
  ASSERT_TRUE(cluster.run_until([this] { return is_repaired(n1); })) << "the rejected request found the corruption";
  cluster.run_for(seconds(1));
  for (const auto id : {n1, n2}) corrupt(id, 2);
  kill(n3);
  report(n1, 2);
  ASSERT_TRUE(cluster.run_until([this] { return lacks_copy(n1); }, seconds(120)));
  EXPECT_EQ(discard(n1, 2, 3), errc::unreachable);
  cluster.start(n3);
  EXPECT_TRUE(cluster.run_until([this] { return is_repaired(n1); }, seconds(60)));
}

TEST_P(corrupt_replicas, replication_continues_after_a_discard) {
  ASSERT_NO_FATAL_FAILURE(fill());
  ASSERT_NO_FATAL_FAILURE(replace_log_of_n3());
  for (const auto id : {n1, n2}) {
    corrupt(id, 1);
    report(id, 1);
  }
  cluster.start(n3);
  ASSERT_TRUE(
      cluster.run_until([this] { return lacks_copy(n1) && lacks_copy(n2) && end_at(n3) == offset{1}; }, seconds(120)));
  EXPECT_EQ(discard(n1, 1, 2), std::nullopt);
  EXPECT_EQ(discard(n1, 1, 2), std::nullopt);
  ASSERT_TRUE(cluster.run_until(
      [this] {
        return is_whole() && all_have(offset{4}) &&
               at(n2)->health().missing().all(replica::missing_range::cause::corrupt).empty();
      },
      seconds(60)));
  for (const auto id : cluster.ids()) EXPECT_THAT(content_at(id), ElementsAre("0/0:a", "2/0:c", "3/0:d"));
  for (const auto id : {n1, n2}) EXPECT_TRUE(cluster.disk(id).exists("/data/t-0/00000000000000000001-1.quarantined"));
  EXPECT_THAT(cluster.said(n3), ::testing::Not(Contains(HasSubstr("copying the log again"))));
}

TEST_P(corrupt_replicas, one_discard_of_several_ranges_keeps_the_records_between_them) {
  ASSERT_NO_FATAL_FAILURE(fill());
  for (const auto id : cluster.ids()) {
    corrupt(id, 0);
    corrupt(id, 2);
  }
  EXPECT_EQ(discard(n1, 0, 2), errc::invalid_argument);
  EXPECT_EQ(discard(n1, 0, 3), std::nullopt);
  EXPECT_EQ(discard(n1, 0, 3), std::nullopt);
  EXPECT_THAT(content_at(n1), ElementsAre("1/0:b", "3/0:d"));
}

TEST_P(corrupt_replicas, a_discard_needs_no_request_for_each_offset) {
  ASSERT_NO_FATAL_FAILURE(begin());
  ASSERT_EQ(write(n1, "x", -1, {.records = 50'000}).error_code, error_code::none);
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{50'000}); }));
  for (const auto id : cluster.ids()) {
    cluster.disk(id).flip_bit(path, 100, 0);
    report(id, 0);
  }
  const auto started = cluster.now();
  EXPECT_EQ(discard(n1, 0, 50'000), std::nullopt);
  EXPECT_LT(cluster.now() - started, seconds(2));
}

TEST_P(corrupt_replicas, an_unreadable_range_without_a_copy_stays_until_the_disk_returns_it) {
  ASSERT_NO_FATAL_FAILURE(fill());
  for (const auto id : {n2, n3}) corrupt(id, 1);
  fail_reads(n1, errc::io);
  report(n1, 1);
  ASSERT_TRUE(cluster.run_until(
      [this] { return !at(n1)->health().missing().all(replica::missing_range::cause::corrupt).empty(); }, seconds(60)));
  cluster.run_for(seconds(5));
  cluster.disk(n1).set_fault_hook(nullptr);
  EXPECT_TRUE(cluster.run_until(
      [this] {
        return at(n1)->health().missing().all(replica::missing_range::cause::corrupt).empty() && is_repaired(n2);
      },
      seconds(120)));
  EXPECT_TRUE(is_repaired(n1));
}

TEST_P(corrupt_replicas, a_segment_that_cannot_be_scanned_is_fetched_again) {
  ASSERT_NO_FATAL_FAILURE(fill());
  const auto truncations = at(n3)->log().truncations();
  fail_reads(n3, errc::invalid_argument);
  report(n3, 0);
  ASSERT_TRUE(cluster.run_until([&] { return at(n3)->log().truncations() != truncations; }, seconds(60)));
  cluster.disk(n3).set_fault_hook(nullptr);
  ASSERT_TRUE(cluster.run_until([this] { return is_whole() && end_at(n3) == offset{4}; }, seconds(60)));
  EXPECT_THAT(content_at(n3), ElementsAre("0/0:a", "1/0:b", "2/0:c", "3/0:d"));
}

TEST_P(corrupt_replicas, failing_readers_have_an_intact_segment_rewritten_once) {
  ASSERT_NO_FATAL_FAILURE(fill());
  int rewrites = 0;
  cluster.disk(n1).set_fault_hook([&rewrites](disk_operation what, const std::string& where) {
    rewrites += what == disk_operation::open && where.ends_with(".log.cleaned") ? 1 : 0;
    return std::optional<errc>();
  });
  for (int i = 0; i < 3; ++i) {
    report(n1, 1);
    cluster.run_for(seconds(2));
  }
  cluster.disk(n1).set_fault_hook(nullptr);
  EXPECT_EQ(rewrites, 1);
}

TEST_P(corrupt_replicas, a_source_that_lacks_records_is_no_reason_to_truncate) {
  ASSERT_NO_FATAL_FAILURE(fill());
  for (const auto id : {n2, n3}) {
    auto last = read_at(log_at(id), offset{3});
    ASSERT_TRUE(log_at(id).truncate_to(offset{1}));
    ASSERT_TRUE(at(id)->append(last, at(id)->options_for(log::append_origin::replication)).ok());
  }
  const auto truncations = at(n1)->log().truncations();
  corrupt(n1, 2);
  report(n1, 2);
  ASSERT_TRUE(cluster.run_until([this] { return lacks_copy(n1); }, seconds(60)));
  cluster.run_for(seconds(5));
  EXPECT_EQ(at(n1)->log().truncations(), truncations);
}

TEST_P(corrupt_replicas, a_replica_that_restarts_with_a_corrupt_marker_rebuilds_its_transaction_state) {
  ASSERT_NO_FATAL_FAILURE(fill());
  auto data = make_batch(1, "x", 1000, from_producer(7, 0, 0, true));
  auto marker = make_marker(7, 0, true);
  ASSERT_TRUE(at(n1)->append(data, at(n1)->options_for(log::append_origin::client)).ok());
  ASSERT_TRUE(at(n1)->append(marker, at(n1)->options_for(log::append_origin::coordinator)).ok());
  ASSERT_EQ(write(n1, "e").error_code, error_code::none);
  ASSERT_TRUE(cluster.run_until([this] { return all_have(offset{7}); }));
  store(n3).flush(*at(n3));
  cluster.run_for(seconds(200));  // until the recovery point is in its checkpoint
  kill(n3);
  cluster.disk(n3).flip_bit(path, original.size() + data.size() + protocol::batch_field::producer_id + 7, 3);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return at(n3) != nullptr && is_whole(); }, seconds(60)));
  EXPECT_TRUE(cluster.run_until([this] { return at(n3)->last_stable_offset() == offset{7}; }, seconds(60)));
  EXPECT_EQ(log::first_unreplayed(at(n3)->log()), no_offset);
  EXPECT_THAT(cluster.said(n3), Contains(HasSubstr("Corrupt log detected")));
  EXPECT_EQ(at(n3)->log().truncations(), 0U);
}

TEST_P(corrupt_replicas, a_reader_gets_no_records_until_a_later_transaction_index_is_repaired) {
  ASSERT_NO_FATAL_FAILURE(fill());
  auto data = make_batch(1, "x", 1000, from_producer(7, 0, 0, true));
  auto marker = make_marker(7, 0, false);
  ASSERT_TRUE(at(n1)->append(data, at(n1)->options_for(log::append_origin::client)).ok());
  ASSERT_TRUE(log_at(n1).roll(timestamp_ms{1000}));
  ASSERT_TRUE(at(n1)->append(marker, at(n1)->options_for(log::append_origin::coordinator)).ok());
  ASSERT_EQ(write(n1, "e").error_code, error_code::none);
  cluster.disk(n1).flip_bit("/data/t-0/00000000000000000005.txnindex", 9, 3);
  std::optional<broker::read_item> row;
  const auto read = [&] {
    auto job = std::make_unique<broker::read_job>();
    job->read_committed = job->allows_oversized_batch = true;
    job->max_bytes = 10'000;
    job->items.push_back({.target = {topic, partition_id{0}, {}, {}, 10'000, offset{4}}});
    job->done = [&row](const broker::read_job_ptr& filled) { row = filled->items.front(); };
    row.reset();
    store(n1).read(std::move(job));
    return cluster.run_until([&row] { return row.has_value(); });
  };
  ASSERT_TRUE(read());
  EXPECT_EQ(row->error, error_code::kafka_storage_error);
  EXPECT_EQ(row->records.size, 0U);
  cluster.run_for(seconds(5));
  ASSERT_TRUE(read());
  ASSERT_EQ(row->aborted.size(), 1U);
  EXPECT_EQ(row->aborted[0].id, producer_id{7});
  EXPECT_THAT(cluster.said(n1), Contains(HasSubstr("(partition=t-0 offset=5): rebuilt the transaction index")));
}

TEST_P(corrupt_replicas, a_crash_does_not_truncate_at_a_known_range) {
  ASSERT_NO_FATAL_FAILURE(fill());
  for (const auto id : cluster.ids()) corrupt(id, 1);
  report(n3, 1);
  ASSERT_TRUE(cluster.run_until([this] { return lacks_copy(n3); }, seconds(60)));
  cluster.run_for(seconds(1));
  kill(n3, crash_kind::worst);
  cluster.start(n3);
  ASSERT_TRUE(cluster.run_until([this] { return at(n3) != nullptr; }));
  EXPECT_EQ(end_at(n3), offset{4});
}

TEST_P(corrupt_replicas, a_lost_broker_that_is_being_decommissioned_does_not_block_a_discard) {
  ASSERT_NO_FATAL_FAILURE(fill());
  for (const auto id : {n1, n2}) corrupt(id, 1);
  kill(n3);
  ASSERT_TRUE(cluster.run_until([this] { return has_isr(n1, {n1, n2}); }, seconds(60)));
  EXPECT_EQ(discard(n1, 1, 2), errc::unreachable);
  decide([](auto& s) { s.removing_replicas = broker_list{n3}; });
  ASSERT_TRUE(cluster.run_until([this] { return !state_at(n1)->removing_replicas.empty(); }));
  EXPECT_EQ(discard(n1, 1, 2), errc::unreachable) << "it may only be restarting";
  submit([](const metadata::image&, random_source&) {
    return std::vector<metadata::record>{
        metadata::config_changed{metadata::config_resource::broker, "3", "cordoned.log.dirs", "*"}};
  });
  cluster.run_for(seconds(1));
  EXPECT_EQ(discard(n1, 1, 2), std::nullopt);
}

TEST_P(corrupt_replicas, a_diverged_replica_keeps_its_log_while_no_other_has_it_intact) {
  ASSERT_NO_FATAL_FAILURE(fill());
  for (const auto id : {n1, n2}) corrupt(id, 3);
  at(n3)->report_missing({offset{1}, offset{2}, replica::missing_range::cause::diverged});
  const auto truncations = at(n3)->log().truncations();
  report(n3, 1);
  cluster.run_for(seconds(1));
  EXPECT_EQ(at(n3)->log().truncations(), truncations);
  report(n1, 3);
  ASSERT_TRUE(cluster.run_until(
      [&] { return at(n3)->log().truncations() != truncations && is_whole() && end_at(n3) == offset{4}; },
      seconds(60)));
  EXPECT_THAT(content_at(n3), ElementsAre("0/0:a", "1/0:b", "2/0:c", "3/0:d"));
}

TEST_P(corrupt_replicas, a_leader_that_cannot_store_the_copy_resigns) {
  ASSERT_NO_FATAL_FAILURE(fill());
  corrupt(n1, 1);
  cluster.disk(n1).set_fault_hook([](disk_operation, const std::string& where) {
    return where.ends_with(".log.cleaned") ? std::optional(errc::no_space) : std::nullopt;
  });
  report(n1, 1);
  ASSERT_TRUE(cluster.run_until([this] { return leads(n2) || leads(n3); }, seconds(60)));
  EXPECT_THAT(cluster.said(n1), Contains(HasSubstr("Log repair failed (partition=t-0")));
  cluster.disk(n1).set_fault_hook(nullptr);
  EXPECT_TRUE(cluster.run_until([this] { return is_repaired(n1) && is_whole(); }, seconds(60)));
}

INSTANTIATE_TEST_SUITE_P(seeds, corrupt_replicas, ::testing::Range<std::uint64_t>(1, 1 + replication_seeds()));

}  // namespace
}  // namespace jackdaw::testing
