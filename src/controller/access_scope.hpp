// Which topics take their ACLs from a link's source, and which keep the ACLs that they have here.
#pragma once

#include <map>
#include <set>
#include <string_view>

#include "jackdaw/controller/mirror_access.hpp"

namespace jackdaw::controller {

// Topic names, each with a constant. The views refer to an image, its link or a request.
using topic_notes = std::map<std::string_view, std::string_view>;

// Calls `visit` with each entry of `topics` that the ACL applies to, until it returns false.
template <class Visit>
void visit_matching_topics(const topic_notes& topics, const metadata::acl& entry, Visit visit) {
  if (entry.type != metadata::resource_type::topic) return;
  const bool is_prefix = entry.pattern == metadata::pattern_type::prefixed;
  const bool is_wildcard = !is_prefix && entry.name == metadata::any_name;
  const auto prefix = is_wildcard ? std::string_view() : std::string_view(entry.name);
  for (auto at = topics.lower_bound(prefix); at != topics.end(); ++at) {
    const bool matches = is_prefix || is_wildcard ? at->first.starts_with(prefix) : at->first == prefix;
    if (!matches || !visit(*at)) return;
  }
}

// The first topic that the ACL applies to, or null.
const topic_notes::value_type* find_matching_topic(const topic_notes& topics, const metadata::acl& entry);

struct access_scope {
  // The topics in `new_mirrors` count as mirrors before they exist.
  access_scope(const metadata::image& image, const metadata::cluster_link& current,
               const std::set<std::string_view>& missing, const mirror_updates& new_mirrors = {});

  topic_notes followed;     // the mirrors whose source topic exists
  topic_notes failed_back;  // those of them that were once writable here
  topic_notes kept;         // the topics whose access must not change, with the reason
  // Remains true after the failed-back topics are promoted or deleted, because the link can still add mirrors.
  bool has_failed_back = false;
  // The reasons why nothing changes, and why only the followed topics lose ACLs. Empty if they do not apply.
  std::string_view frozen;
  std::string_view source_loss;
};

// Sets `plan.next.mirrored_acls`.
void plan_acls(const metadata::image& image, const access_scope& scope, std::set<metadata::acl> of_source,
               access_plan& plan);

}  // namespace jackdaw::controller
