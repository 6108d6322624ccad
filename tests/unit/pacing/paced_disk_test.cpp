#include "jackdaw/pacing/paced_disk.hpp"

#include <gtest/gtest.h>

#include <deque>
#include <future>
#include <thread>

#include "jackdaw/writeback/device.hpp"
#include "support/sim_disk.hpp"

namespace jackdaw::pacing {
namespace {

using namespace std::chrono_literals;
using calls = std::vector<std::string>;

// Notes the calls, as "start 0+160", "wait 0+160" and "sync", and returns what the test's hook returns.
class traced_file final : public log::file {
 public:
  using hook = std::function<result<void>(const std::string& call)>;
  explicit traced_file(const hook& on_call) : on_call_(on_call) {}

  result<void> start_writeback(std::uint64_t at, std::uint64_t length) override { return call("start", at, length); }
  result<void> await_writeback(std::uint64_t at, std::uint64_t length) override { return call("wait", at, length); }
  result<void> sync() override { return on_call_("sync"); }

  result<std::size_t> read_at(mutable_bytes, std::uint64_t) override { return std::size_t{0}; }
  std::optional<result<std::size_t>> try_read_at(mutable_bytes, std::uint64_t) override { return std::nullopt; }
  result<void> write_at(std::span<const bytes_view>, std::uint64_t) override { return {}; }
  result<void> truncate(std::uint64_t) override { return {}; }
  result<std::uint64_t> size() override { return std::uint64_t{0}; }
  bool is_cached(std::uint64_t, std::uint64_t) override { return true; }
  void prefetch(std::uint64_t, std::uint64_t) override {}
  int native_handle() const noexcept override { return -1; }

 private:
  result<void> call(const std::string& name, std::uint64_t at, std::uint64_t length) {
    return on_call_(name + ' ' + std::to_string(at) + '+' + std::to_string(length));
  }

  const hook& on_call_;
};

// A unit has 10 bytes, so a chunk has 160.
class paced_disk_test : public ::testing::Test, public host {
 protected:
  paced_disk_test() {
    EXPECT_TRUE(files.create_directories("/data/t-0"));
    files.set_open_hook([this](std::shared_ptr<log::file>) { return std::make_shared<traced_file>(on_call); });
    device = disk.pace("/data", [this] { ++errors; });
    segment = disk.open(path, log::open_mode::create).value();
  }

  void run(unique_function<bool()> step) override { steps.push_back(std::move(step)); }
  time_point now() override { return clock; }
  void wait_until(time_point when) override { clock = when; }
  writeback::write_sizes sizes() override { return {10}; }
  writeback::dirty_limits limits() override { return {}; }

  void append(std::size_t bytes) {
    const std::vector<std::byte> content(bytes);
    const bytes_view parts[] = {content};
    ASSERT_TRUE(segment->write_at(parts, std::exchange(size, size + bytes)));
  }
  calls write_back() {
    for (auto& step : std::exchange(steps, {})) {
      while (step()) continue;
    }
    return std::exchange(called, {});
  }
  void fail_once(const std::string& name, errc code) {
    on_call = [this, name, code, is_due = true](const std::string& call) mutable -> result<void> {
      called.push_back(call);
      if (call.starts_with(name) && std::exchange(is_due, false)) return fail(code, "injected");
      return {};
    };
  }

  const std::string path = "/data/t-0/00000000000000000000.log";
  calls called;
  traced_file::hook on_call = [this](const std::string& call) {
    called.push_back(call);
    return result<void>();
  };
  testing::sim_disk files{1};
  paced_disk disk{files, *this};
  std::deque<unique_function<bool()>> steps;
  std::shared_ptr<writeback::device> device;
  std::shared_ptr<log::file> segment;
  std::uint64_t size = 0;
  time_point clock{1h};
  int errors = 0;
};

TEST_F(paced_disk_test, writes_complete_chunks_in_the_background_and_leaves_the_last_page) {
  append(159);
  EXPECT_TRUE(steps.empty());
  append(170);
  EXPECT_TRUE(called.empty());
  EXPECT_EQ(write_back(), (calls{"start 0+160", "wait 0+160", "start 160+160", "wait 160+160"}));
  EXPECT_EQ(device->status().unwritten_bytes, 0U);
}

TEST_F(paced_disk_test, a_closed_file_keeps_its_unwritten_bytes_until_it_is_deleted) {
  for (int i = 0; i < 2; ++i) {
    segment = disk.open(path, log::open_mode::write_existing).value();
    append(80);
    segment.reset();
  }
  EXPECT_EQ(write_back(), (calls{"start 0+160", "wait 0+160"}));
  segment = disk.open(path, log::open_mode::write_existing).value();
  append(1000);
  segment.reset();
  ASSERT_TRUE(disk.remove(path));
  EXPECT_EQ(write_back(), calls{});
  EXPECT_EQ(device->status().unwritten_bytes, 0U);
}

TEST_F(paced_disk_test, a_sync_paces_a_backlog_but_does_not_wait_for_a_small_one) {
  append(600);
  EXPECT_TRUE(segment->sync());
  EXPECT_EQ(write_back(), calls{"sync"});
  append(900);
  EXPECT_TRUE(segment->sync());
  EXPECT_EQ(write_back(), (calls{"start 600+160", "wait 600+160", "start 760+160", "sync", "wait 760+160"}));
}

TEST_F(paced_disk_test, a_writeback_error_fails_the_next_sync_and_marks_the_log) {
  for (const char* name : {"start", "wait"}) {
    fail_once(name, errc::io);
    append(160);
    write_back();
    EXPECT_EQ(std::exchange(errors, 0), 1);
    EXPECT_TRUE(files.remove("/data/t-0/sync-failed"));
    EXPECT_FALSE(segment->sync());
    EXPECT_TRUE(segment->sync());
  }
}

TEST_F(paced_disk_test, an_error_reaches_a_file_that_was_closed_and_opened_again) {
  fail_once("wait", errc::io);
  append(160);
  EXPECT_TRUE(steps.front()());
  segment.reset();
  write_back();
  EXPECT_FALSE(disk.open(path, log::open_mode::write_existing).value()->sync());
}

TEST_F(paced_disk_test, a_sync_that_overtakes_a_failing_wait_fails) {
  std::promise<void> waiting;
  std::promise<void> synced;
  on_call = [&](const std::string& call) -> result<void> {
    if (call == "sync") synced.set_value();
    if (!call.starts_with("wait")) return {};
    waiting.set_value();
    synced.get_future().wait();
    return fail(errc::io, "injected");
  };
  append(160);
  const std::jthread background([this] { write_back(); });
  waiting.get_future().wait();
  EXPECT_FALSE(segment->sync());
}

TEST_F(paced_disk_test, without_the_system_call_nothing_is_paced_or_throttled) {
  on_call = [](const std::string& call) { return call == "sync" ? result<void>() : fail(errc::unsupported, "no"); };
  append(100'000);
  EXPECT_GT(device->charge(writeback::writer::producer, 100'000), 0ms);
  write_back();
  append(100'000);
  EXPECT_TRUE(steps.empty());
  EXPECT_EQ(device->charge(writeback::writer::producer, 100'000), 0ms);
  EXPECT_EQ(device->status().written_bytes, 0U);
  EXPECT_TRUE(segment->sync());
  EXPECT_EQ(errors, 0);
}

TEST_F(paced_disk_test, a_sandbox_that_cannot_wait_for_writeback_fails_no_sync) {
  fail_once("wait", errc::unsupported);
  append(160);
  write_back();
  EXPECT_TRUE(segment->sync());
  append(1000);
  EXPECT_TRUE(steps.empty());
}

TEST_F(paced_disk_test, concurrent_syncs_share_one_limit) {
  const std::vector<std::byte> content(100);
  const bytes_view parts[] = {content};
  const auto other = disk.open("/data/t-0/other", log::open_mode::create).value();
  ASSERT_TRUE(other->write_at(parts, 0));
  append(600);
  on_call = [&, is_first = true](const std::string& call) mutable {
    called.push_back(call);
    return std::exchange(is_first, false) ? other->sync() : result<void>();
  };
  EXPECT_TRUE(segment->sync());
  EXPECT_EQ(called, (calls{"sync", "start 0+100", "sync"}));
}

TEST_F(paced_disk_test, reports_a_slow_sync_while_it_runs_and_for_a_minute) {
  on_call = [this](const std::string&) {
    clock += 7s;
    EXPECT_EQ(device->status().oldest_call, 7s);
    return result<void>();
  };
  EXPECT_TRUE(segment->sync());
  EXPECT_EQ(device->status().oldest_call, 0s);
  EXPECT_EQ(device->status().recent_slow_call, 7s);
  clock += 61s;
  EXPECT_EQ(device->status().recent_slow_call, 0s);
}

}  // namespace
}  // namespace jackdaw::pacing
