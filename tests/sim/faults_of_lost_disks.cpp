// Disks that are lost, for a while or for good, also several at a time.
#include <algorithm>
#include <utility>
#include <vector>

#include "fault.hpp"
#include "replaced_disk_recovery.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

constexpr option_rule lost_disk_options[] = {
    fault_every,
    fault_odds,
    {"lasts", option_type::wait, "500ms-6s"},
    {"what", option_type::word, "any", "any unmounted dead replaced"},
    {"where", option_type::word, "any", "any metadata"},
    {"stops", option_type::percent, "50%"}};  // in order, for the mending; else the process is killed

// One disk of one node, and the next one maybe before this one is mended.
//
//   unmounted   the process dies, and the next one finds an empty mount point, or none
//   dead        everything that is tried on it fails while the process runs on. Later it works again, without some of
//               what wasn't synced
//   replaced    the same, but an empty disk takes its place, formatted by the operator
//
// Nobody else may lack what is lost with a disk: so it strikes one that dies only while others have all of it.
class lost_disks final : public fault {
 public:
  explicit lost_disks(const option_values& o) : options_(o) {}
  bool strike(world& w, random_source& random) override {
    constexpr const char* kinds[] = {"unmounted", "dead", "replaced"};
    auto& n = *w.nodes()[random.below(w.nodes().size())];
    const auto disks = n.disks().all();
    loss l{&n, disks[random.below(disks.size())], options_.word("what"), {}};
    if (l.what == "any") l.what = kinds[random.below(3)];
    const bool is_lost = std::any_of(losses_.begin(), losses_.end(),
                                     [&l](const auto& other) { return other.node == l.node && other.disk == l.disk; });
    if (options_.word("where") == "metadata" && !n.disks().has_metadata_log(l.disk)) return false;
    if (is_lost || !n.is_serving() || (l.what != "unmounted" && !may_die(w, l))) return false;
    n.may_fail();
    n.say("its disk " + l.disk + " is " + l.what);
    l.number = ++strikes_;
    l.what == "unmounted" ? unmount(l, random.one_in(2)) : n.disks().die(l.disk);
    losses_.push_back(l);
    w.struck(l.what == "unmounted" ? "disk that isn't mounted" : l.what == "dead" ? "dead disk" : "replaced disk");
    w.time().after(options_.wait("lasts", random),
                   [this, number = l.number, stops = options_.happens("stops", random)] { end(number, stops); });
    return true;
  }
  void heal(world& w) override {
    while (!losses_.empty()) mend(losses_.front().number);
    recovery_.start(w);
  }

 private:
  struct loss {
    sim_node* node = nullptr;
    std::string disk;  // where it is mounted
    std::string what;
    std::uint64_t number = 0;
    std::string kept_at() const { return "/unmounted-" + std::to_string(number); }
  };

  static bool may_die(world& w, const loss& l) {
    const auto& disks = l.node->disks();
    if (disks.has_metadata_log(l.disk) && !w.can_vote_without(*l.node)) return false;
    return l.disk == disks.metadata_directory() || w.is_held_without(*l.node);
  }
  static void unmount(const loss& l, bool leaves_mount_point) {
    auto& files = l.node->disk();
    l.node->crash(testing::crash_kind::process, false);
    (void)files.rename(l.disk, l.kept_at());
    if (leaves_mount_point) (void)files.create_directories(l.disk);
    (void)files.sync_directory("/");
    l.node->start();
  }
  void end(std::uint64_t number, bool stops) {
    const auto found = std::find_if(losses_.begin(), losses_.end(), [&](const auto& l) { return l.number == number; });
    if (found == losses_.end()) return;
    if (stops && found->node->is_serving()) return found->node->stop([this, number] { mend(number); });
    mend(number);
  }
  void mend(std::uint64_t number) {
    const auto found = std::find_if(losses_.begin(), losses_.end(), [&](const auto& l) { return l.number == number; });
    if (found == losses_.end()) return;
    const auto l = *found;
    losses_.erase(found);
    l.node->crash(testing::crash_kind::process, false);
    // As the manual says, the operator mounts the other disks before formatting one: their mount points would be
    // formatted, too, and what is written there would be hidden later.
    std::erase_if(losses_, [&l](const loss& other) {
      const bool is_mounted_first = l.what == "replaced" && other.node == l.node && other.what == "unmounted";
      if (is_mounted_first) restore(other);
      return is_mounted_first;
    });
    restore(l);
    l.node->start();
  }
  static void restore(const loss& l) {
    auto& n = *l.node;
    if (l.what == "replaced") {
      n.replace_disk(l.disk, true);
    } else if (l.what == "dead") {
      n.disks().revive(l.disk);
      n.disk().mount_again(l.disk, testing::crash_kind::power);
    } else {
      (void)n.disk().remove_all(l.disk);
      (void)n.disk().rename(l.kept_at(), l.disk);
      (void)n.disk().sync_directory("/");
    }
    n.say("its disk " + l.disk + " is mended");
  }

  option_values options_;
  std::vector<loss> losses_;
  replaced_disk_recovery recovery_;
  std::uint64_t strikes_ = 0;
};

}  // namespace

std::span<const fault_kind> lost_disk_faults() {
  static const fault_kind kinds[] = {
      {{"lost_disks", lost_disk_options},
       [](const option_values& o) -> std::unique_ptr<fault> { return std::make_unique<lost_disks>(o); }}};
  return kinds;
}

}  // namespace jackdaw::sim
