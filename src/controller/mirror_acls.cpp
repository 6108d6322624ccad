// Makes ACLs follow a link's source, for the topics of which the source is the primary.
//
// The link's record lists the source's ACLs that it has seen here. One that the image lacks was deleted by an
// administrator, and stays deleted. The record is bounded, and an ALLOW is copied only if it is recorded, so that the
// link can always revoke it.
#include <algorithm>
#include <tuple>
#include <utility>

#include "access_scope.hpp"
#include "acl_limits.hpp"
#include "jackdaw/link/settings.hpp"

namespace jackdaw::controller {
namespace {

constexpr std::string_view acl_deleted_here = "it was deleted in this cluster. To restore it, run `jackdaw acl add`";
constexpr std::string_view acl_copied_by_topic =
    "it also applies to topics whose ACLs do not follow the source, so it is copied only as a literal ACL for each "
    "mirror. To apply it to the other topics, run `jackdaw acl add`";
constexpr std::string_view acl_from_before_failback =
    "it exists only in this cluster, and applies again after a promotion. If it is obsolete, run `jackdaw acl remove`";
constexpr std::string_view acl_revoked_only_at_source =
    "the source has removed it, but the link did not create it here. To revoke it, run `jackdaw acl remove`";

bool is_denial(const metadata::acl& entry) { return entry.permission == metadata::acl_permission::deny; }

bool names_one_resource(const metadata::acl& entry) {
  return entry.pattern == metadata::pattern_type::literal && entry.name != metadata::any_name;
}

metadata::acl narrowed_acl(metadata::acl entry, metadata::pattern_type pattern, std::string_view name) {
  entry.pattern = pattern;
  entry.name = name;
  return entry;
}

std::string_view topic_prefix_of(const metadata::acl& pattern) {
  return pattern.pattern == metadata::pattern_type::prefixed ? std::string_view(pattern.name) : std::string_view();
}

// Finds the literal ACLs that are narrowed forms of some patterns, without generating all such forms.
class acl_pattern_index {
 public:
  // It refers to `pattern`.
  void add(const metadata::acl& pattern) { prefixes_[key_of(pattern)].insert(topic_prefix_of(pattern)); }

  bool covers(const metadata::acl& literal) const {
    const auto found = prefixes_.find(key_of(literal));
    if (found == prefixes_.end()) return false;
    for (std::size_t size = 0; size <= literal.name.size(); ++size) {
      if (found->second.contains(std::string_view(literal.name).substr(0, size))) return true;
    }
    return false;
  }

 private:
  using key = std::tuple<std::string_view, std::string_view, metadata::acl_permission, metadata::acl_operation>;
  static key key_of(const metadata::acl& a) { return {a.principal, a.host, a.permission, a.operation}; }

  std::map<key, std::set<std::string_view>> prefixes_;
};

class acl_planner {
 public:
  acl_planner(const metadata::image& image, const access_scope& scope, std::set<metadata::acl> of_source,
              access_plan& plan)
      : image_(image), scope_(scope), plan_(plan), wanted_(std::move(of_source)) {
    for (const auto& copied : plan.next.mirrored_acls) known_.emplace(copied.entry, copied.is_there);
    next_ = known_;
    for (const auto& [entry, is_owned] : next_) recorded_ = recorded_.plus(entry);
    // Several sources can have the same ACL. Each of their links owns it, and the last to release it removes it.
    for (const auto& [name, other] : image.links()) {
      if (other->id == plan.next.id) continue;
      for (const auto& copied : other->mirrored_acls) {
        if (copied.is_there) shared_.insert(copied.entry);
      }
    }
  }

  void run() {
    narrow_new_patterns();
    revoke_unwanted(metadata::acl_permission::allow);
    const bool has_all_denials = follow_all(metadata::acl_permission::deny);
    if (!has_all_denials) revoke_all_grants();
    // Nothing widens access until every revocation is applied.
    if (!plan_.is_partial) {
      revoke_unwanted(metadata::acl_permission::deny);
      if (has_all_denials && !follow_all(metadata::acl_permission::allow)) plan_.exceeded_limit = too_many_allow_acls;
    }
    for (const auto* entry : unowned_) record(*entry, false, acl_limit::normal);
    if (!scope_.failed_back.empty()) report_local_acls();
    // No prefix of the records grants more than the state before or after them.
    for (const auto& [is_deny, is_added] : {std::pair{true, true}, {false, false}, {false, true}, {true, false}}) {
      for (const auto& [entry, is_there] : changes_) {
        if (is_denial(entry) == is_deny && is_there == is_added)
          plan_.records.emplace_back(metadata::acl_changed{entry, is_there});
      }
    }
    plan_.next.mirrored_acls.clear();
    for (const auto& [entry, is_owned] : next_) plan_.next.mirrored_acls.push_back({entry, is_owned});
  }

 private:
  bool exists(const metadata::acl& entry) const { return image_.acls().find(entry) != nullptr; }
  void skip(const metadata::acl& entry, std::string_view reason) { plan_.skipped_acls.push_back({entry, reason}); }

  // A DENY returns when a topic that it applies to becomes a mirror.
  bool stays_deleted(const metadata::acl& entry) const {
    return known_.contains(entry) && !(is_denial(entry) && find_matching_topic(scope_.followed, entry) != nullptr);
  }

  // False if the record has no space for it.
  bool record(const metadata::acl& entry, bool is_owned, acl_limit limit) {
    if (!next_.contains(entry)) {
      if (!recorded_.plus(entry).is_within(limit)) return false;
      recorded_ = recorded_.plus(entry);
    }
    next_[entry] |= is_owned;
    return true;
  }
  void forget(const metadata::acl& entry) {
    if (next_.erase(entry) != 0) recorded_ = recorded_.minus(entry);
  }

  // A new prefixed or wildcard ACL must not reach the kept topics, so each mirror gets a literal one.
  void narrow_new_patterns() {
    if (scope_.kept.empty() || !scope_.frozen.empty()) return;
    std::vector<const metadata::acl*> grants;
    std::vector<const metadata::acl*> denials;
    for (const auto& entry : wanted_) {
      if (names_one_resource(entry) || exists(entry) || stays_deleted(entry)) continue;
      if (find_matching_topic(scope_.kept, entry) != nullptr) (is_denial(entry) ? denials : grants).push_back(&entry);
    }
    narrow_denials(denials);
    narrow_grants(grants);
  }

  std::vector<metadata::acl> literals_for_mirrors(const metadata::acl& pattern) const {
    std::vector<metadata::acl> literals;
    visit_matching_topics(scope_.followed, pattern, [&](const topic_notes::value_type& topic) {
      literals.push_back(narrowed_acl(pattern, metadata::pattern_type::literal, topic.first));
      return true;
    });
    return literals;
  }

  void narrow_denials(const std::vector<const metadata::acl*>& patterns) {
    acl_usage usage;
    std::set<std::pair<std::string_view, metadata::pattern_type>> granted;
    for (const auto& entry : wanted_) {
      if (is_denial(entry)) {
        usage = usage.plus(entry);
      } else if (entry.type == metadata::resource_type::topic && find_matching_topic(scope_.kept, entry) == nullptr) {
        granted.emplace(entry.name, entry.pattern);
      }
    }
    for (const auto* pattern : patterns) {
      std::set<metadata::acl> narrowed;
      if (usage.is_within(acl_limit::normal)) {
        for (auto& literal : literals_for_mirrors(*pattern)) narrowed.insert(std::move(literal));
        // It must also restrict the copied grants for topics that do not exist here yet.
        const auto prefix = topic_prefix_of(*pattern);
        auto at = granted.lower_bound({prefix, metadata::pattern_type::literal});
        for (; at != granted.end() && at->first.starts_with(prefix); ++at)
          narrowed.insert(narrowed_acl(*pattern, at->second, at->first));
        for (const auto& entry : narrowed) usage = usage.plus(entry);
      }
      if (usage.is_within(acl_limit::normal)) {
        wanted_.merge(narrowed);
      } else {
        unnarrowed_.insert(*pattern);
        plan_.exceeded_limit = too_many_literal_denials;
      }
    }
  }

  void narrow_grants(const std::vector<const metadata::acl*>& patterns) {
    acl_usage usage;
    acl_pattern_index remaining;
    for (const auto* pattern : patterns) {
      if (!usage.is_within(acl_limit::normal)) {
        remaining.add(*pattern);
        plan_.exceeded_limit = too_many_allow_acls;
        continue;
      }
      for (auto& literal : literals_for_mirrors(*pattern)) {
        usage = usage.plus(literal);
        wanted_.insert(std::move(literal));
      }
    }
    // The source still grants what earlier rounds copied for the remaining patterns.
    for (const auto& [entry, is_owned] : known_) {
      if (names_one_resource(entry) && remaining.covers(entry) &&
          find_matching_topic(scope_.followed, entry) != nullptr)
        wanted_.insert(entry);
    }
  }

  // After a failback, this cluster's own ACLs are the originals of the source's. They can also match topics that the
  // source created later.
  bool is_from_before_failback(const metadata::acl& entry) const {
    if (scope_.failed_back.empty())
      return scope_.has_failed_back && find_matching_topic(scope_.followed, entry) != nullptr;
    return entry.type == metadata::resource_type::group || entry.type == metadata::resource_type::transactional_id ||
           find_matching_topic(scope_.followed, entry) != nullptr;
  }

  // False if an ACL is left out because the record is full.
  bool follow_all(metadata::acl_permission permission) {
    bool is_complete = true;
    for (const auto& entry : wanted_) {
      if (entry.permission == permission && !follow(entry)) is_complete = false;
    }
    return is_complete;
  }

  bool follow(const metadata::acl& entry) {
    if (exists(entry)) {
      // The source can revoke an ALLOW before it creates the first topic that the ALLOW matches.
      const bool can_match_later_mirror =
          scope_.has_failed_back && entry.type == metadata::resource_type::topic && !is_denial(entry);
      if (!shared_.contains(entry) && !is_from_before_failback(entry) && !can_match_later_mirror) {
        unowned_.push_back(&entry);
        return true;
      }
      return record(entry, true, acl_limit::revocations) || is_denial(entry);
    }
    const auto* kept = unnarrowed_.contains(entry) ? nullptr : find_matching_topic(scope_.kept, entry);
    if (stays_deleted(entry)) {
      skip(entry, acl_deleted_here);
    } else if (!scope_.frozen.empty()) {
      skip(entry, scope_.frozen);
    } else if (kept != nullptr) {
      skip(entry, find_matching_topic(scope_.followed, entry) != nullptr ? acl_copied_by_topic : kept->second);
    } else if (record(entry, true, is_denial(entry) ? acl_limit::revocations : acl_limit::normal)) {
      changes_[entry] = true;
    } else {
      return false;
    }
    return true;
  }

  void revoke_unwanted(metadata::acl_permission permission) {
    for (const auto& [entry, is_owned] : known_) {
      if (entry.permission == permission && !wanted_.contains(entry)) revoke(entry, is_owned);
    }
  }

  // Any of them could grant what a missing DENY forbids.
  void revoke_all_grants() {
    for (const auto& [entry, is_owned] : known_) {
      if (!is_denial(entry) && is_owned && exists(entry) && wanted_.contains(entry)) revoke(entry, true);
    }
    plan_.exceeded_limit = too_many_deny_acls;
  }

  void revoke(const metadata::acl& entry, bool is_owned) {
    const auto* kept = find_matching_topic(scope_.kept, entry);
    if (find_matching_topic(scope_.followed, entry) == nullptr) {
      auto reason = kept != nullptr ? kept->second : scope_.frozen;
      if (reason.empty()) reason = scope_.source_loss;
      if (!reason.empty()) {
        if (is_owned && exists(entry)) skip(entry, reason);
        return;
      }
    }
    const bool is_unshared = exists(entry) && !shared_.contains(entry);
    if (is_unshared && !is_owned && !is_denial(entry)) return skip(entry, acl_revoked_only_at_source);
    plan_.has_removals = true;
    if (!is_unshared || !is_owned) return forget(entry);
    if (kept != nullptr && !replaced_.is_within(acl_limit::normal)) {
      plan_.is_partial = true;
      return;
    }
    if (kept != nullptr && !replace_for_kept_topics(entry)) {
      plan_.exceeded_limit = too_many_replacements;
      if (is_denial(entry)) return;
    }
    changes_[entry] = false;
    forget(entry);
  }

  // The mirrors lose the pattern, and literal ACLs preserve its effect on the kept topics. False if some do not fit.
  bool replace_for_kept_topics(const metadata::acl& pattern) {
    bool fits = image_.acls().size() < cluster_acls_max_for_replacements;
    if (!fits) return false;
    visit_matching_topics(scope_.kept, pattern, [&](const topic_notes::value_type& topic) {
      // A revoked wildcard must not leave access to every group's offsets or to the transaction log.
      if (!is_denial(pattern) && topic.first.starts_with("__") && !link::can_be_mirrored(topic.first)) return true;
      const auto literal = narrowed_acl(pattern, metadata::pattern_type::literal, topic.first);
      replaced_ = replaced_.plus(literal);
      if (exists(literal)) return true;
      // A stopped mirror can follow the source again, and the link must then be able to revoke its ACLs.
      const auto* local = image_.find_topic(topic.first);
      const bool is_mirror = local != nullptr && metadata::is_read_only_mirror(image_, local->id());
      fits = record(literal, true, is_mirror ? acl_limit::revocations : acl_limit::optional_entries) || !is_mirror;
      if (fits) changes_[literal] = true;
      return fits;
    });
    return fits;
  }

  void report_local_acls() {
    for (const auto& [entry, present] : image_.acls()) {
      if (is_from_before_failback(entry) && !wanted_.contains(entry) && !known_.contains(entry) &&
          !shared_.contains(entry) && !metadata::is_failback_marker(entry))
        skip(entry, acl_from_before_failback);
    }
  }

  const metadata::image& image_;
  const access_scope& scope_;
  access_plan& plan_;
  std::set<metadata::acl> wanted_;
  std::set<metadata::acl> shared_;
  // The link's record before and after, with whether the link may remove the ACL.
  std::map<metadata::acl, bool> known_;
  std::map<metadata::acl, bool> next_;
  std::map<metadata::acl, bool> changes_;      // true: added
  std::set<metadata::acl> unnarrowed_;         // DENY patterns that apply to the kept topics too
  std::vector<const metadata::acl*> unowned_;  // the entries of `wanted_` that exist here independently of the link
  acl_usage recorded_;                         // by `next_`
  acl_usage replaced_;
};

}  // namespace

void plan_acls(const metadata::image& image, const access_scope& scope, std::set<metadata::acl> of_source,
               access_plan& plan) {
  acl_planner(image, scope, std::move(of_source), plan).run();
}

}  // namespace jackdaw::controller
