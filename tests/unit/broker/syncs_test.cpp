// Syncs of partitions: beside each other as far as there are workers, and none for nothing.
#include "broker_fixture.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/broker/sync_workers.hpp"

namespace jackdaw::testing {
namespace {

class syncs : public broker_test {
 protected:
  using answers = std::vector<std::shared_ptr<test_broker::answer>>;

  // Each with a record already: the first sync of a log has its directory to sync, too.
  void begin(test_broker& b, int partitions) {
    ASSERT_EQ(create_topic(b, "t", partitions, {{"flush.messages", "1"}}), error_code::none);
    for (int p = 0; p < partitions; ++p) ASSERT_EQ(produce(b, "t", p, {"first"}).error_code, error_code::none);
    b.hold_workers(0);
  }
  answers write_to_all(test_broker& b, int partitions) {
    answers all;
    for (int p = 0; p < partitions; ++p) all.push_back(send_produce(b, b.connection(), "t", p, batch(b, {"a"}, {}), 1));
    return all;
  }
  static void await_flush(test_broker& b, broker::partition& p, std::function<void(error_code)> done) {
    auto job = std::make_unique<broker::append_job>();
    job->items.emplace_back();
    job->timeout_ms = 1000;
    job->done = [done = std::move(done)](const broker::append_job_ptr& ended) { done(ended->items.front().error); };
    b.state(0).partitions.await_flush(p, std::move(job));
    b.run();
  }
  static std::size_t arrived(const answers& all) {
    return static_cast<std::size_t>(std::count_if(all.begin(), all.end(), [](const auto& a) { return a->arrived; }));
  }
};

TEST_F(syncs, of_many_partitions_take_as_long_as_a_few) {
  constexpr int partitions = 16;
  test_broker b(1);
  ASSERT_NO_FATAL_FAILURE(begin(b, partitions));
  const auto all = write_to_all(b, partitions);
  EXPECT_EQ(b.waiting_jobs(0), 8U) << "no more of one disk at a time";
  EXPECT_EQ(b.work_side_by_side(0), 1U);
  EXPECT_EQ(arrived(all), 8U) << "nobody waits for others that began later";
  EXPECT_EQ(b.work_side_by_side(0), 1U);
  EXPECT_EQ(arrived(all), 16U);
  EXPECT_EQ(b.waiting_jobs(0), 0U);
  b.release_workers();
}

TEST_F(syncs, of_very_many_partitions_share_a_job) {
  constexpr int partitions = 400;
  test_broker b(1);
  ASSERT_NO_FATAL_FAILURE(begin(b, partitions));
  const auto all = write_to_all(b, partitions);
  std::uint64_t waited = 0;
  std::size_t jobs = 0;
  while (b.waiting_jobs(0) != 0) {
    jobs += b.waiting_jobs(0);
    waited += b.work_side_by_side(0);
  }
  EXPECT_EQ(arrived(all), 400U);
  EXPECT_LE(waited, 60U) << "of 400, by 8 workers";
  EXPECT_LT(jobs, 150U);
  b.release_workers();
}

TEST_F(syncs, take_along_what_came_while_the_last_one_was_under_way) {
  test_broker b(1);
  ASSERT_NO_FATAL_FAILURE(begin(b, 1));
  answers all;
  for (int i = 0; i < 10; ++i) all.push_back(send_produce(b, b.connection(), "t", 0, batch(b, {"a"}, {}), 1));
  EXPECT_EQ(b.waiting_jobs(0), 1U) << "one log is synced by one worker at a time";
  b.work_side_by_side(0);
  EXPECT_EQ(arrived(all), 1U);
  EXPECT_EQ(b.waiting_jobs(0), 1U);
  b.work_side_by_side(0);
  EXPECT_EQ(arrived(all), 10U);
  EXPECT_EQ(b.waiting_jobs(0), 0U);
  b.release_workers();
}

TEST_F(syncs, that_fail_are_nothing_to_other_partitions) {
  test_broker b(1);
  ASSERT_NO_FATAL_FAILURE(begin(b, 3));
  const auto all = write_to_all(b, 3);
  b.disk->set_fault_hook([](disk_operation what, const std::string& path) -> std::optional<errc> {
    const bool is_it = what == disk_operation::sync && path.starts_with("/data/t-1/");
    return is_it ? std::optional(errc::io) : std::nullopt;
  });
  b.work_side_by_side(0);
  b.disk->set_fault_hook(nullptr);
  EXPECT_EQ(arrived(all), 3U);
  for (int p = 0; p < 3; ++p) {
    const auto answer = b.decode<protocol::produce_response>(all[static_cast<std::size_t>(p)], produce_version);
    EXPECT_EQ(answer.responses.at(0).partition_responses.at(0).error_code,
              p == 1 ? error_code::kafka_storage_error : error_code::none);
  }
  b.release_workers();
}

TEST_F(syncs, that_fail_during_maintenance_start_one_recovery) {
  test_broker b(1);
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  ASSERT_EQ(produce(b, "t", 0, {"first"}).error_code, error_code::none);
  const broker::partition_key key{topic_id_of(b, "t"), partition_id{0}};
  const auto maintain = [&](auto change) {
    auto* p = b.state(0).partitions.find_open(key);
    ASSERT_NE(p, nullptr);
    p->maintain(change);
    b.run();
  };
  int attempts = 0;
  b.disk->set_fault_hook([&attempts](disk_operation what, const std::string& path) -> std::optional<errc> {
    if (what != disk_operation::sync_directory || path != "/data/t-0") return std::nullopt;
    ++attempts;
    return errc::io;
  });
  maintain([](log::partition_log& log) { log.flush_failed(log.prepare_flush(), error{errc::io, "injected"}); });
  EXPECT_GT(std::exchange(attempts, 0), 0);
  maintain([](log::partition_log& log) { EXPECT_TRUE(log.needs_repair()); });
  EXPECT_EQ(attempts, 0) << "the first recovery is in its backoff";
  b.disk->set_fault_hook(nullptr);
  b.advance(1000);
  EXPECT_EQ(produce(b, "t", 0, {"second"}).error_code, error_code::none);
  EXPECT_EQ(read_all(b, "t", 0), (std::vector<std::string>{"0:first", "1:second"}));
}

TEST_F(syncs, from_before_a_truncation_acknowledge_nothing) {
  test_broker b(1, {"jackdaw.log.write.caching=true"});
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  ASSERT_EQ(produce(b, "t", 0, {"first"}).error_code, error_code::none);
  auto& store = b.state(0).partitions;
  auto& p = *store.find_open({topic_id_of(b, "t"), partition_id{0}});
  auto truncated = batch(b, {"a", "b"}, {});
  log::append_options options;
  options.now = b.now().wall;
  options.epoch = p.epoch();
  log::append_scratch scratch;
  auto& as_follower = const_cast<log::partition_log&>(p.log());
  ASSERT_TRUE(as_follower.append(truncated, options, scratch).ok());
  b.hold_workers(0);
  store.flush(p);
  b.run();
  ASSERT_EQ(b.waiting_jobs(0), 1U);
  ASSERT_TRUE(as_follower.truncate_to(offset{1}));
  ASSERT_EQ(produce(b, "t", 0, {"second"}).error_code, error_code::none);
  std::optional<offset> synced_end;
  await_flush(b, p, [&](error_code) { synced_end = p.log().recovery_point(); });
  b.release_workers();
  b.run();
  EXPECT_EQ(synced_end, offset{2});
}

TEST_F(syncs, that_hang_or_keep_failing_reject_their_waiters) {
  test_broker b(1, {"jackdaw.log.write.caching=true"});
  ASSERT_EQ(create_topic(b, "t"), error_code::none);
  ASSERT_EQ(produce(b, "t", 0, {"first"}).error_code, error_code::none);
  auto& p = *b.state(0).partitions.find_open({topic_id_of(b, "t"), partition_id{0}});
  std::vector<error_code> outcomes;
  const auto note = [&](error_code code) { outcomes.push_back(code); };
  b.hold_workers(0);
  await_flush(b, p, note);
  b.advance(1000);
  await_flush(b, p, note);
  b.disk->set_fault_hook([](disk_operation what, const std::string& path) {
    return what == disk_operation::sync && path.starts_with("/data/t-0/") ? std::optional(errc::io) : std::nullopt;
  });
  b.release_workers();
  b.run();
  b.disk->set_fault_hook(nullptr);
  EXPECT_EQ(outcomes, (std::vector{error_code::request_timed_out, error_code::kafka_storage_error}));
}

TEST_F(syncs, of_each_disk_have_workers_of_their_own) {
  broker_config config;
  config.log_dirs = {"/a"};
  EXPECT_GT(broker::sync_threads(config), broker::syncs_of_a_disk(config));
  config.log_dirs = {"/a", "/b", "/c"};
  for (const int threads : {0, 1, 2, 16, 100}) {
    config.disk_threads = threads;
    EXPECT_GE(broker::syncs_of_a_disk(config), 1U) << threads;
    EXPECT_GT(broker::sync_threads(config), 3 * broker::syncs_of_a_disk(config)) << threads;
  }
}

}  // namespace
}  // namespace jackdaw::testing
