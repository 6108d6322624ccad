// Consumer groups and their offsets.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checker.hpp"

namespace jackdaw::sim {
namespace {

// A fetched offset was sent, and is no older than the last acknowledged one. A commit that failed may be stored, but
// never after a later one.
class committed_offsets_are_kept final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "committed offsets are kept"; }
  void on(const commit_sent& f) override {
    auto& c = commits_[{f.group, f.log}];
    c.sent = std::max(c.sent, f.value);
  }
  void on(const commit_acknowledged& f) override {
    auto& c = commits_[{f.group, f.log}];
    c.acknowledged = std::max(c.acknowledged, f.value);
  }
  void on(const commit_fetched& f) override {
    const auto& c = commits_[{f.group, f.log}];
    if (f.value >= c.acknowledged && f.value <= c.sent) return;
    violated(fmt::format("group {} has offset {} for log {}: {} was acknowledged, {} sent", f.group, f.value.value(),
                         f.log, c.acknowledged.value(), c.sent.value()));
  }

 private:
  struct commits {
    offset sent = no_offset;
    offset acknowledged = no_offset;
  };
  std::map<std::pair<std::uint32_t, log_number>, commits> commits_;
};

// Whoever had a partition before can't commit for it any more: his offsets would take its new owner back.
class old_generations_commit_nothing final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "members of an old generation commit nothing"; }
  // A generation counts from the answers to its joins on, but only if it is stored: as in Kafka, one that nobody got a
  // share in may be lost with its coordinator, whose answers may still arrive.
  void on(const share_assigned& f) override {
    auto& begun = groups_[f.group].begun.try_emplace(f.generation, f.joined).first->second;
    begun = std::min(begun, f.joined);
    for (const auto& [generation, commit] : groups_[f.group].last_commits) check(commit);
  }
  void on(const member_committed& f) override {
    if (!f.is_acknowledged) return;
    auto& last = groups_[f.group].last_commits.try_emplace(f.generation, f).first->second;
    if (f.sent > last.sent) last = f;
    check(f);
  }

 private:
  struct group {
    std::map<std::int32_t, duration> begun;
    std::map<std::int32_t, member_committed> last_commits;
  };

  void check(const member_committed& f) {
    const auto& all = groups_[f.group].begun;
    const auto newer = all.upper_bound(f.generation);
    if (newer == all.end() || newer->second >= f.sent) return;
    violated(fmt::format("group {} took offset {} for log {} from generation {}, though {} had begun", f.group,
                         f.value.value(), f.log, f.generation, newer->first));
  }

  std::map<std::uint32_t, group> groups_;
};

// Whatever became of the coordinator: members tell by it who is one of today's.
class generations_never_fall final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "a group's generation never falls"; }
  // What no member has been given a share in may not be stored.
  void on(const share_assigned& f) override { shared_[f.group].try_emplace(f.generation, f.when); }
  void on(const generation_begun& f) override {
    const auto& all = shared_[f.group];
    const auto newer = all.upper_bound(f.generation);
    if (newer == all.end() || newer->second >= f.asked) return;
    violated(fmt::format("group {} has generation {} after {}", f.group, f.generation, newer->first));
  }

 private:
  std::map<std::uint32_t, std::map<std::int32_t, duration>> shared_;
};

// The next owner goes on where the last one was, or where he wanted to be.
class owners_go_on_where_the_last_one_was final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "a partition's next owner goes on where the last one was"; }
  void on(const generation_begun& f) override {
    auto& newest = generations_[f.group];
    newest = std::max(newest, f.generation);
  }
  void on(const member_committed& f) override {
    auto& c = commits_[{f.group, f.log}];
    const place at{f.generation, f.value};
    if (!f.is_acknowledged) {
      c.unanswered.insert(at);
      return;
    }
    c.unanswered.erase(at);
    c.acknowledged = std::max(c.acknowledged, at);
  }
  void on(const member_offset_fetched& f) override {
    if (f.generation < generations_[f.group]) return;  // somebody else may have gone on meanwhile
    const auto& c = commits_[{f.group, f.log}];
    if (f.value == c.acknowledged.second) return;
    const bool may_have_come = std::any_of(c.unanswered.begin(), c.unanswered.end(), [&](const place& at) {
      return at.second == f.value && at.first >= c.acknowledged.first;
    });
    if (may_have_come) return;
    violated(fmt::format("in generation {} of group {} log {} goes on at {}, and {} was committed", f.generation,
                         f.group, f.log, f.value.value(), c.acknowledged.second.value()));
  }

 private:
  using place = std::pair<std::int32_t, offset>;  // generation, value
  struct commits {
    place acknowledged{-1, no_offset};
    std::set<place> unanswered;
  };
  std::map<std::pair<std::uint32_t, log_number>, commits> commits_;
  std::map<std::uint32_t, std::int32_t> generations_;
};

// In one generation a partition is one member's.
class partitions_have_one_owner final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "partitions have one owner"; }
  void on(const share_assigned& f) override {
    for (const auto log : f.logs) {
      auto& owner = owners_[{f.group, log}];
      if (owner.first == f.generation && owner.second != f.member) {
        violated(fmt::format("in generation {} of group {} log {} belongs to {} and to {}", f.generation, f.group, log,
                             owner.second, f.member));
      }
      if (owner.first <= f.generation) owner = {f.generation, f.member};
    }
  }

 private:
  std::map<std::pair<std::uint32_t, log_number>, std::pair<std::int32_t, std::string>> owners_;
};

// Whoever was told to give something back has done so before somebody else gets it.
class partitions_change_hands_once_free final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "a partition is given to nobody while another member has it"; }
  void on(const partitions_owned& f) override {
    std::erase_if(owners_, [&f](const auto& o) { return o.first.first == f.group && o.second.member == f.member; });
    for (const auto log : f.logs) {
      auto& owner = owners_[{f.group, log}];
      if (!owner.member.empty() && owner.until > f.when) {
        violated(fmt::format("group {} gives log {} to {}, and {} has it", f.group, log, f.member, owner.member));
      }
      owner = {f.member, f.until};
    }
  }

 private:
  struct ownership {
    std::string member;
    duration until{};
  };
  std::map<std::pair<std::uint32_t, log_number>, ownership> owners_;
};

}  // namespace

void add_group_checkers(checker_list& to) {
  to.push_back(std::make_unique<committed_offsets_are_kept>());
  to.push_back(std::make_unique<old_generations_commit_nothing>());
  to.push_back(std::make_unique<generations_never_fall>());
  to.push_back(std::make_unique<owners_go_on_where_the_last_one_was>());
  to.push_back(std::make_unique<partitions_have_one_owner>());
  to.push_back(std::make_unique<partitions_change_hands_once_free>());
}

}  // namespace jackdaw::sim
