// Data directories that aren't there at one start of a node, are others, or come in another order.
#include <algorithm>
#include <utility>

#include "fault.hpp"
#include "files_of_logs.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

constexpr option_rule directory_options[] = {
    fault_every,
    fault_odds,
    {"lasts", option_type::wait, "500ms-4s"},
    {"what", option_type::word, "any", "any missing empty swapped order new"},
    {"stops", option_type::percent, "50%"}};  // in order; else the process is killed

// As if another file system were mounted there: what was in this place before is somewhere else, and unharmed.
void mount(testing::sim_disk& disk, const std::string& what, const std::string& at) {
  if (!disk.exists(what)) return;
  if (disk.exists(at)) (void)disk.remove_all(at);
  (void)disk.rename(what, at);
  (void)disk.sync_directory("/");
}

// One node at a time, and only while everybody else has what it has: it goes down, and comes back with other
// directories; after a while it goes down again. If it refused to start like that, or misses one, it gets them back as
// they were.
//
//   missing, empty   one isn't mounted: its mount point is gone, or there is nothing in it
//   swapped          two are mounted in each other's place
//   order            log.dirs name them in another order
//   new              there is one more, in front
class wrong_directories final : public fault {
 public:
  explicit wrong_directories(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    if (ill_ != nullptr || !w.is_whole()) return false;
    constexpr const char* kinds[] = {"missing", "empty", "swapped", "order", "new"};
    what_ = options_.word("what") == "any" ? kinds[random.below(5)] : options_.word("what");
    ill_ = w.nodes()[random.below(w.nodes().size())].get();
    ill_->may_fail();
    one_ = ill_->log_directories()[random.below(ill_->log_directories().size())];
    other_ = ill_->log_directories()[random.below(ill_->log_directories().size())];
    w.struck("wrong data directories");
    const auto change = [this, &w, number = ++strikes_, lasts = options_.wait("lasts", random)] {
      if (ill_ == nullptr || number != strikes_ || w.are_faults_over()) return;
      change_directories();
      ill_->start();
      w.time().after(lasts, [this, number] { end(number); });
    };
    if (options_.happens("stops", random)) {
      ill_->stop(change);
      // It never comes to that if something else ends the process.
      w.time().after(std::chrono::seconds(10), [this, number = strikes_] { end(number); });
    } else {
      ill_->crash(testing::crash_kind::process, false);
      change();
    }
    return true;
  }
  void heal(world&) override { end(strikes_); }

 private:
  void change_directories() {
    ill_->say("its data directories: " + what_ + ' ' + one_ + ' ' + other_);
    is_changed_ = true;
    auto& all = ill_->log_directories();
    before_ = all;
    if (what_ == "order") std::rotate(all.begin(), all.begin() + 1, all.end());
    if (what_ == "new") all.insert(all.begin(), "/data-new-" + std::to_string(strikes_));
    if (what_ == "swapped") swap(*ill_);
    if (what_ == "missing" || what_ == "empty") mount(ill_->disk(), one_, "/unmounted");
    if (what_ == "empty") (void)ill_->disk().create_directories(one_);
  }
  void swap(sim_node& n) const {
    if (one_ == other_) return;
    mount(n.disk(), one_, "/unmounted");
    mount(n.disk(), other_, one_);
    mount(n.disk(), "/unmounted", other_);
  }
  void end(std::uint64_t number) {
    if (ill_ == nullptr || number != strikes_) return;
    auto& n = *std::exchange(ill_, nullptr);
    if (!std::exchange(is_changed_, false)) return;
    if (what_ == "new") return;  // it has logs by now
    const bool is_content = n.is_serving();
    if (is_content && (what_ == "order" || what_ == "swapped")) return;
    n.crash(testing::crash_kind::process, false);
    n.say("gets its data directories back");
    n.log_directories() = before_;
    if (what_ == "swapped") swap(n);
    if (what_ == "missing" || what_ == "empty") mount(n.disk(), "/unmounted", one_);
    n.start();
  }

  option_values options_;
  sim_node* ill_ = nullptr;
  std::uint64_t strikes_ = 0;
  bool is_changed_ = false;
  std::string what_;
  std::string one_;
  std::string other_;
  std::vector<std::string> before_;
};

constexpr option_rule identity_options[] = {fault_every,
                                            fault_odds,
                                            {"lasts", option_type::wait, "500ms-2s"},
                                            {"what", option_type::word, "any", "any missing copied"}};

// A node comes back with a disk that can't be told from another one: its meta.properties is gone, or log.dirs name a
// copy of it, too. Whatever the node took that for, it might lead with the wrong logs: it must not serve.
class wrong_identities final : public fault {
 public:
  explicit wrong_identities(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    auto& n = *w.nodes()[random.below(w.nodes().size())];
    const auto disks = n.disks().all();
    const auto& disk = disks[random.below(disks.size())];
    if (ill_ != nullptr || !n.is_serving() || !has_logs(n.disk(), disk)) return false;
    const auto& what = options_.word("what");
    is_copied_ = what == "any" ? random.one_in(2) : what == "copied";
    ill_ = &n;
    identity_ = disk + "/meta.properties";
    other_ = "/data-copy-" + std::to_string(++strikes_);
    n.may_fail();
    n.crash(testing::crash_kind::process, false);
    n.say("its disk " + disk + (is_copied_ ? " is there twice" : " has no meta.properties"));
    take_identity(n);
    n.start();
    w.time().after(options_.wait("lasts", random), [this, &w, number = strikes_] {
      if (number == strikes_) end(w);
    });
    w.struck(is_copied_ ? "copied disk" : "disk without an id");
    return true;
  }
  void heal(world& w) override { end(w); }

 private:
  static bool has_logs(testing::sim_disk& files, const std::string& disk) {
    const auto all = files.list(disk);
    return all && files.exists(disk + "/meta.properties") &&
           std::any_of(all->begin(), all->end(),
                       [&](const auto& entry) { return log_at(files, disk + '/' + entry.name).has_value(); });
  }
  void take_identity(sim_node& n) const {
    auto& files = n.disk();
    if (!is_copied_) return (void)files.rename(identity_, "/kept-identity");
    n.log_directories().push_back(other_);
    (void)files.create_directories(other_);
    (void)log::replace_file(files, other_ + "/meta.properties", files.content(identity_), true);
  }
  void end(world& w) {
    if (ill_ == nullptr) return;
    auto& n = *std::exchange(ill_, nullptr);
    if (n.is_serving()) w.violated("disks are known by their ids", n.host_name() + " serves without knowing one");
    n.crash(testing::crash_kind::process, false);
    if (!is_copied_) (void)n.disk().rename("/kept-identity", identity_);
    if (is_copied_) std::erase(n.log_directories(), other_);
    if (is_copied_) (void)n.disk().remove_all(other_);
    n.start();
  }

  option_values options_;
  sim_node* ill_ = nullptr;
  std::uint64_t strikes_ = 0;
  bool is_copied_ = false;
  std::string identity_;
  std::string other_;
};

}  // namespace

std::span<const fault_kind> directory_faults() {
  static const fault_kind kinds[] = {
      {{"identities", identity_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<wrong_identities>(o); }},
      {{"directories", directory_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<wrong_directories>(o); }}};
  return kinds;
}

}  // namespace jackdaw::sim
