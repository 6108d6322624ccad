// What nodes agree on.
#include <fmt/format.h>

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "checker.hpp"

namespace jackdaw::sim {
namespace {

class one_leader_per_epoch final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "one leader per epoch"; }
  void on(const partition_led& f) override {
    const auto [found, is_new] = leaders_.try_emplace({f.log, f.epoch}, f.node);
    if (is_new || found->second == f.node) return;
    violated(fmt::format("nodes {} and {} lead log {} in epoch {}", found->second, f.node, f.log, f.epoch.value()));
  }

 private:
  std::map<std::pair<log_number, leader_epoch>, int> leaders_;
};

// Or nobody could lead once the others are gone (KIP-841).
class fenced_do_not_get_in_sync final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "who is fenced doesn't get in sync"; }
  void on(const fenced_let_in& f) override {
    violated(fmt::format("broker {} was fenced when it got in sync in partition {}", f.replica, f.partition));
  }
};

class one_controller_per_term final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "one controller per term"; }
  void on(const quorum_led& f) override {
    const auto [found, is_new] = leaders_.try_emplace(f.term, f.node);
    if (is_new || found->second == f.node) return;
    violated(fmt::format("nodes {} and {} lead the quorum in term {}", found->second, f.node, f.term.value()));
  }

 private:
  std::map<raft_term, int> leaders_;
};

// A topic that was deleted, a replica that has moved away: nothing else takes a log with it.
class logs_go_by_decision final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "a log is removed only when the cluster has decided so"; }
  void on(const log_removed& f) override {
    if (f.is_counted_on) violated(fmt::format("node {} has removed {}, which counts as in sync", f.node, f.log));
  }
};

// Replicas are equal, batch by batch, wherever two of them hold the same offset; the metadata log included.
class replicas_are_equal final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "replicas are equal"; }
  // Each compacts when it comes to it.
  void on(const log_compacted& f) override { compacted_.insert(f.log); }
  void on(const batch_kept& f) override {
    if (compacted_.contains(f.log)) return;
    const batch mine{f.node, f.last, f.epoch, f.crc};
    const auto [found, is_new] = batches_.try_emplace({f.log, f.base}, mine);
    const auto& other = found->second;
    if (is_new || std::tie(other.last, other.epoch, other.crc) == std::tie(mine.last, mine.epoch, mine.crc)) return;
    violated(
        fmt::format("the batch at offset {} of {} is another on node {} (to {}, epoch {}) than on node {} (to {}, "
                    "epoch {})",
                    f.base.value(), f.log >= partial_metadata_log ? "the metadata log" : fmt::format("log {}", f.log),
                    other.node, other.last.value(), other.epoch.value(), f.node, f.last.value(), f.epoch.value()));
  }

 private:
  struct batch {
    int node;
    offset last;
    leader_epoch epoch;
    std::uint32_t crc;
  };
  std::map<std::pair<log_number, offset>, batch> batches_;
  std::set<log_number> compacted_;
};

// Topics that were made for sure are there, those that were removed for sure aren't.
class changes_of_topics_are_kept final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "changes of topics are kept"; }
  void on(const topic_changed& f) override { changed_[f.name] = f.fate; }
  void on(const topic_found& f) override {
    const auto found = changed_.find(f.name);
    if (found == changed_.end() || found->second == topic_fate::unknown) return;
    if ((found->second == topic_fate::made) == f.is_there) return;
    violated(fmt::format("topic {} is {}, although it was {}", f.name, f.is_there ? "there" : "not there",
                         f.is_there ? "deleted" : "created"));
  }

 private:
  std::map<std::string, topic_fate> changed_;
};

class work_goes_on_after_faults final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "work goes on after faults"; }
  void on(const work_unfinished& f) override { violated(f.who + ": " + f.what); }
};

class nobody_oversteps_rights final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "nobody does what he may not"; }
  void on(const right_overstepped& f) override { violated(fmt::format("who asks from {} {}", f.host, f.what)); }
};

class brokers_settings_count final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "the brokers' settings count"; }
  void on(const setting_ignored& f) override { violated(fmt::format("{}: {}", f.setting, f.what)); }
};

}  // namespace

void add_cluster_checkers(checker_list& to) {
  to.push_back(std::make_unique<one_leader_per_epoch>());
  to.push_back(std::make_unique<fenced_do_not_get_in_sync>());
  to.push_back(std::make_unique<one_controller_per_term>());
  to.push_back(std::make_unique<logs_go_by_decision>());
  to.push_back(std::make_unique<replicas_are_equal>());
  to.push_back(std::make_unique<changes_of_topics_are_kept>());
  to.push_back(std::make_unique<nobody_oversteps_rights>());
  to.push_back(std::make_unique<brokers_settings_count>());
  to.push_back(std::make_unique<work_goes_on_after_faults>());
}

checker_list all_checkers(checker::violation_function& violated) {
  checker_list all;
  add_record_checkers(all);
  add_compaction_checkers(all);
  add_offset_checkers(all);
  add_reader_checkers(all);
  add_group_checkers(all);
  add_share_checkers(all);
  add_schema_checkers(all);
  add_cluster_checkers(all);
  add_error_checkers(all);
  add_transaction_checkers(all);
  add_link_checkers(all);
  for (auto& c : all) c->tell(&violated);
  return all;
}

}  // namespace jackdaw::sim
