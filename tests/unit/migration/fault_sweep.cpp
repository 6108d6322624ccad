#include "fault_sweep.hpp"

#include <gmock/gmock.h>

#include <climits>
#include <set>

#include "switch/switch_files.hpp"

namespace jackdaw::testing {
namespace {

// Adds two things to sim_disk. Every change can fail, including a part of remove_all. A rename between directories is
// atomic, as on a journaling file system: both directories become durable together.
class interrupted_disk final : public log::disk {
 public:
  explicit interrupted_disk(std::uint64_t seed) : inner_(seed), random_(seed) {
    inner_.set_fault_hook([this](disk_operation what, const std::string&) -> std::optional<errc> {
      const bool writes =
          what == disk_operation::write || what == disk_operation::truncate || what == disk_operation::sync;
      return writes && fails(true) ? std::optional(code_) : std::nullopt;
    });
  }

  // errc::io stands for a dead process.
  void fail_from(int write, errc code = errc::io) {
    left_ = write;
    code_ = code;
  }
  bool has_failed() const { return left_ < 0; }
  void cut_power(crash_kind kind) {
    if (kind == crash_kind::power && !linked_.empty() && random_.one_in(2))
      commit(linked_[random_.below(linked_.size())].first);
    inner_.crash(linked_.empty() ? kind : crash_kind::worst);
    linked_.clear();
  }

  result<std::shared_ptr<log::file>> open(const std::string& path, log::open_mode mode) override {
    if ((mode == log::open_mode::create || mode == log::open_mode::truncate) && fails(true)) return failure(path);
    return inner_.open(path, mode);
  }
  result<void> create_directory(const std::string& path) override {
    if (!exists(path) && fails(true)) return failure(path);
    return inner_.create_directory(path);
  }
  result<void> create_directories(const std::string& path) override {
    if (!exists(path) && fails(true)) return failure(path);
    return inner_.create_directories(path);
  }
  result<void> remove_all(const std::string& path) override {
    migration::switching::path_set tree;
    static_cast<void>(tree.add_tree(inner_, path));
    for (const auto& one : tree.files) {
      if (auto removed = remove(one); !removed) return removed;
    }
    if (exists(path) && fails(false)) return failure(path);
    return inner_.remove_all(path);
  }
  result<void> remove(const std::string& path) override { return fails(false) ? failure(path) : inner_.remove(path); }
  result<void> rename(const std::string& from, const std::string& to) override {
    if (fails(true)) return failure(from);
    if (inner_.list(to)) return fail(errc::io, to + " is a directory");
    const std::pair parents{log::parent_directory(from), log::parent_directory(to)};
    if (parents.first != parents.second) linked_.push_back(parents);
    return inner_.rename(from, to);
  }
  result<void> sync_directory(const std::string& path) override {
    if (fails(false)) return failure(path);
    commit(path);
    return inner_.sync_directory(path);
  }
  result<std::unique_ptr<log::file_lock>> lock(const std::string& path) override {
    if (!exists(path) && fails(true)) return failure(path);
    return inner_.lock(path);
  }
  result<std::vector<log::directory_entry>> list(const std::string& path) override { return inner_.list(path); }
  result<std::uint64_t> file_size(const std::string& path) override { return inner_.file_size(path); }
  bool exists(const std::string& path) override { return inner_.exists(path); }
  result<log::file_identity> identify(const std::string& path) override { return inner_.identify(path); }
  result<std::uint64_t> free_bytes(const std::string& path) override { return total_bytes(path); }
  result<std::uint64_t> total_bytes(const std::string& /*path*/) override { return std::uint64_t{1} << 40U; }
  std::string mount_id(const std::string& path) override { return inner_.mount_id(path); }

 private:
  bool fails(bool needs_space) { return --left_ < 0 && (needs_space || code_ != errc::no_space); }
  error failure(const std::string& path) const { return fail(code_, "cannot change " + path); }

  void commit(const std::string& directory) {
    std::set<std::string> together{directory};
    const auto joins = [&together](const auto& link) {
      const bool is_joined = together.contains(link.first) || together.contains(link.second);
      if (is_joined) together.insert({link.first, link.second});
      return is_joined;
    };
    while (std::erase_if(linked_, joins) > 0) {
    }
    for (const auto& path : together) static_cast<void>(inner_.sync_directory(path));
  }

  sim_disk inner_;
  random_source random_;
  int left_ = INT_MAX;
  errc code_ = errc::io;
  std::vector<std::pair<std::string, std::string>> linked_;
};

enum class swept_fault : std::uint8_t { kill, power, kill_then_power, full_disk };

// Returns false if the operation has fewer writes.
bool run_with_fault(const fault_scenario& scenario, swept_fault fault, int write) {
  random_source random(static_cast<std::uint64_t>(write));
  interrupted_disk d(random.next());
  scenario.prepare(d);
  migration::switching::path_set all;
  EXPECT_TRUE(all.add_tree(d, "") && all.sync(d));
  d.fail_from(write, fault == swept_fault::full_disk ? errc::no_space : errc::io);
  const auto outcome = scenario.run(d);
  const bool was_hit = d.has_failed();
  if (!outcome && (!was_hit || fault == swept_fault::full_disk)) {
    EXPECT_THAT(outcome.error().detail, ::testing::ContainsRegex("[Ff]ree (up )?(disk )?space"));
  }
  if (fault == swept_fault::kill_then_power) {
    d.fail_from(static_cast<int>(random.below(30)));
    static_cast<void>(scenario.run(d));
  }
  if (fault == swept_fault::power || fault == swept_fault::kill_then_power) d.cut_power(crash_kind::power);
  d.fail_from(INT_MAX);
  scenario.after_fault(d);
  const auto rerun = scenario.run(d);
  EXPECT_TRUE(rerun) << rerun.error().detail;
  d.cut_power(crash_kind::worst);
  scenario.after_rerun(d);
  return was_hit;
}

}  // namespace

file_tree read_tree(log::disk& d, const std::string& root) {
  migration::switching::path_set all;
  all.add_tree(d, root).value();
  file_tree files;
  for (const auto& path : all.files) {
    if (!path.ends_with("/.lock")) files[path] = as_text(log::read_whole(d, path).value());
  }
  return files;
}

void write_tree(log::disk& d, const file_tree& files) {
  for (const auto& [path, content] : files) {
    d.create_directories(log::parent_directory(path)).value();
    migration::switching::write_unsynced(d, path, content).value();
  }
}

file_tree live_files(file_tree files) {
  std::erase_if(files, [](const auto& one) {
    return one.first.ends_with(".tmp") || one.first.find(migration::switching::migration_name) != std::string::npos;
  });
  return files;
}

int sweep_faults(const fault_scenario& scenario) {
  for (int write = 0;; ++write) {
    for (const auto fault :
         {swept_fault::kill, swept_fault::power, swept_fault::kill_then_power, swept_fault::full_disk}) {
      SCOPED_TRACE("fault " + std::to_string(static_cast<int>(fault)) + " at write " + std::to_string(write));
      if (!run_with_fault(scenario, fault, write) || ::testing::Test::HasFailure()) return write;
    }
  }
}

}  // namespace jackdaw::testing
