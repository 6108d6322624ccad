#include "access_scope.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/controller/cluster_links.hpp"
#include "jackdaw/link/settings.hpp"
#include "jackdaw/link/sync_plan.hpp"

namespace jackdaw::controller {
namespace {

constexpr std::string_view kept_as_writable =
    "it applies to a promoted or local topic, whose ACLs no longer follow the source. Change them here with "
    "`jackdaw acl`";
constexpr std::string_view kept_as_vanished =
    "it applies to a mirror that the source no longer lists, which keeps its ACLs for a failover. Delete the mirror, "
    "or change its ACLs here with `jackdaw acl`";
constexpr std::string_view kept_as_promoted =
    "all mirrors are promoted, so ACLs and quotas no longer follow the source. Change them here";
constexpr std::string_view kept_as_lost =
    "the source no longer lists the mirrored topics and may have lost its metadata, so this cluster keeps its ACLs and "
    "quotas. Fail over or delete those mirrors, or make the change here";

bool has_lost_source_topic(const metadata::mirror_topic& mirror) {
  using enum metadata::mirror_state;
  // Without topic IDs, a re-created topic only looks truncated.
  return mirror.state == source_deleted || mirror.state == source_recreated ||
         (mirror.state == source_truncated && mirror.source_topic_id.is_zero());
}

// It denies nothing to any real user, but its resource has an ACL.
metadata::acl placeholder_of(metadata::resource_type type, metadata::pattern_type pattern, std::string_view name) {
  using namespace metadata;
  return {type,
          pattern,
          std::string(name),
          "User:jackdaw-link-placeholder",
          acl_permission::deny,
          acl_operation::describe,
          std::string(any_name)};
}

void add_literal_acls(const topic_notes& topics, const metadata::acl& entry, std::set<metadata::acl>& out) {
  visit_matching_topics(topics, entry, [&](const topic_notes::value_type& topic) {
    auto literal = entry;
    literal.pattern = metadata::pattern_type::literal;
    literal.name = topic.first;
    out.insert(std::move(literal));
    return true;
  });
}

}  // namespace

const topic_notes::value_type* find_matching_topic(const topic_notes& topics, const metadata::acl& entry) {
  const topic_notes::value_type* found = nullptr;
  visit_matching_topics(topics, entry, [&found](const topic_notes::value_type& topic) {
    found = &topic;
    return false;
  });
  return found;
}

access_scope::access_scope(const metadata::image& image, const metadata::cluster_link& current,
                           const std::set<std::string_view>& missing, const mirror_updates& new_mirrors)
    : has_failed_back(metadata::has_failed_back(image, current)) {
  for (const auto& mirror : new_mirrors) {
    if (image.find_topic(mirror.name) == nullptr) followed.emplace(mirror.name, std::string_view());
  }
  bool has_promoted = !current.deleted_topics.empty();
  timestamp_ms oldest_followed{INT64_MAX};
  timestamp_ms newest_vanished{INT64_MIN};
  for (const auto& [id, mirror] : image.mirrors()) {
    if (mirror->source_cluster_id != current.source_cluster_id) continue;
    const std::string_view name = image.find_topic(id)->name();
    if (!mirror->is_read_only()) {
      has_promoted = true;
    } else if (has_lost_source_topic(*mirror) || missing.contains(name)) {
      kept.emplace(name, kept_as_vanished);
      newest_vanished = std::max(newest_vanished, mirror->since);
    } else {
      followed.emplace(name, std::string_view());
      if (!mirror->failback_forks().empty()) failed_back.emplace(name, std::string_view());
      oldest_followed = std::min(oldest_followed, mirror->since);
    }
  }
  // Clients can create topics in a source that restarted empty. Only a topic from before the loss disproves it.
  if (!kept.empty() && oldest_followed > newest_vanished) source_loss = kept_as_lost;
  if (followed.empty()) frozen = source_loss.empty() && has_promoted ? kept_as_promoted : source_loss;
  if (!has_promoted && !has_failed_back) return;
  // Applications that have moved also create topics here, and a failback can leave topics writable.
  for (const auto& [id, topic] : image.topics()) {
    if (!has_promoted && !link::can_be_mirrored(topic->name())) continue;
    if (!metadata::is_read_only_mirror(image, id)) kept.emplace(topic->name(), kept_as_writable);
  }
  for (const auto& name : current.deleted_topics) {
    if (!followed.contains(name)) kept.emplace(name, kept_as_writable);
  }
}

void add_placeholder_acls(const metadata::image& image, const metadata::cluster_link& current,
                          const mirror_updates& new_mirrors, std::vector<metadata::acl>& acls) {
  using enum metadata::resource_type;
  std::set<metadata::acl> resources;
  std::set<metadata::acl> placeholders;
  for (const auto& entry : acls) resources.insert(placeholder_of(entry.type, entry.pattern, entry.name));
  for (const auto& [entry, is_owned] : current.mirrored_acls) {
    if (image.acls().find(entry) == nullptr) continue;
    const auto& placeholder = *resources.insert(placeholder_of(entry.type, entry.pattern, entry.name)).first;
    // A promoted topic keeps its placeholder.
    if (entry == placeholder && entry.type == topic && image.find_topic(entry.name) != nullptr)
      placeholders.insert(entry);
  }
  const access_scope scope(image, current, {}, new_mirrors);
  for (const auto& resource : resources) {
    if (resource.type == group || resource.type == transactional_id) placeholders.insert(resource);
    visit_matching_topics(scope.followed, resource, [&](const topic_notes::value_type& mirror) {
      placeholders.insert(placeholder_of(topic, metadata::pattern_type::literal, mirror.first));
      return true;
    });
  }
  placeholders.insert(std::make_move_iterator(acls.begin()), std::make_move_iterator(acls.end()));
  acls.assign(placeholders.begin(), placeholders.end());
}

std::vector<metadata::acl> placeholders_without_grants(const metadata::image& image) {
  std::set<metadata::acl> placeholders;
  for (const auto& [entry, present] : image.acls()) {
    if (entry.permission == metadata::acl_permission::deny &&
        entry == placeholder_of(entry.type, entry.pattern, entry.name))
      placeholders.insert(entry);
  }
  if (placeholders.empty()) return {};
  for (const auto& [entry, present] : image.acls()) {
    if (entry.permission == metadata::acl_permission::allow)
      placeholders.erase(placeholder_of(entry.type, entry.pattern, entry.name));
  }
  // A mirror's placeholder is literal even if its ALLOW is a pattern.
  const auto is_on_one_topic = [](const metadata::acl& entry) {
    return entry.type == metadata::resource_type::topic && entry.pattern == metadata::pattern_type::literal;
  };
  std::vector<std::string> topics;
  for (const auto& entry : placeholders) {
    if (is_on_one_topic(entry)) topics.push_back(entry.name);
  }
  const auto granted = accessible_topic_names(image, topics, false);
  std::erase_if(placeholders,
                [&](const auto& entry) { return is_on_one_topic(entry) && granted.contains(entry.name); });
  return {placeholders.begin(), placeholders.end()};
}

std::vector<metadata::acl> acls_without_mirror_grants(const metadata::image& image,
                                                      const metadata::cluster_link& current) {
  const access_scope scope(image, current, {});
  std::vector<metadata::acl> acls;
  for (const auto& [entry, is_owned] : current.mirrored_acls) {
    const bool is_copied_grant =
        entry.permission == metadata::acl_permission::allow && is_owned && image.acls().find(entry) != nullptr;
    if (!is_copied_grant || find_matching_topic(scope.followed, entry) == nullptr) acls.push_back(entry);
  }
  return acls;
}

std::set<std::string_view> accessible_topic_names(const metadata::image& image, const std::vector<std::string>& names,
                                                  bool is_open_without_acls) {
  topic_notes without_grant;
  for (const auto& name : names) without_grant.emplace(name, std::string_view());
  auto open = is_open_without_acls ? without_grant : topic_notes();
  // Erasing keeps the cost linear when many wildcard ACLs match many names.
  const auto erase_matching = [](topic_notes& topics, const metadata::acl& entry) {
    while (const auto* found = find_matching_topic(topics, entry)) topics.erase(topics.find(found->first));
  };
  for (const auto& [entry, present] : image.acls()) {
    erase_matching(open, entry);
    if (entry.permission == metadata::acl_permission::allow) erase_matching(without_grant, entry);
  }
  std::set<std::string_view> accessible;
  for (const auto& name : names) {
    if (open.contains(name) || !without_grant.contains(name)) accessible.insert(name);
  }
  return accessible;
}

std::set<metadata::acl> revoked_local_acls(const metadata::image& image, const std::set<std::string_view>& mirrors,
                                           const std::vector<metadata::acl>& of_source,
                                           const std::set<metadata::acl>& deleted) {
  topic_notes followed;
  for (const auto name : mirrors) followed.emplace(name, std::string_view());
  std::set<metadata::acl> revoked;
  for (const auto& entry : deleted) {
    std::set<metadata::acl> forms{entry};
    add_literal_acls(followed, entry, forms);
    std::erase_if(forms, [&image](const metadata::acl& form) { return image.acls().find(form) == nullptr; });
    revoked.merge(forms);
  }
  for (const auto& entry : of_source) revoked.erase(entry);
  return revoked;
}

failback_acl_plan plan_failback_acls(const metadata::image& image, const std::set<std::string_view>& mirrors,
                                     const std::vector<metadata::acl>& of_source,
                                     const std::set<metadata::acl>& revoked, bool is_open_without_acls) {
  using enum metadata::resource_type;
  topic_notes followed;
  topic_notes others;
  topic_notes writable;
  for (const auto& [id, local] : image.topics()) {
    const std::string_view name = local->name();
    if (!link::can_be_mirrored(name)) continue;
    (mirrors.contains(name) ? followed : others).emplace(name, std::string_view());
    if (others.contains(name) && !metadata::is_read_only_mirror(image, id)) writable.emplace(name, std::string_view());
  }
  failback_acl_plan plan;
  for (const auto& entry : of_source) {
    if (entry == link::fence_of(entry.name) || entry == link::fence_marker_of(entry.name)) continue;
    if (find_matching_topic(followed, entry) == nullptr) continue;
    if (is_open_without_acls) add_literal_acls(followed, placeholder_of(topic, entry.pattern, entry.name), plan.added);
    if (entry.permission != metadata::acl_permission::deny || image.acls().find(entry) != nullptr) continue;
    if (find_matching_topic(others, entry) != nullptr) {
      add_literal_acls(followed, entry, plan.added);
    } else {
      plan.added.insert(entry);
    }
  }
  for (const auto& entry : revoked) {
    const bool is_copyable =
        entry.type == topic ? link::can_be_mirrored(entry.name) : entry.type == group || entry.type == transactional_id;
    // The clients of the other topics may need any ACL that applies to no mirror.
    if (find_matching_topic(followed, entry) == nullptr && !(others.empty() && is_copyable)) continue;
    plan.removed.insert(entry);
    add_literal_acls(writable, entry, plan.added);
    if (is_open_without_acls) plan.added.insert(placeholder_of(entry.type, entry.pattern, entry.name));
  }
  std::erase_if(plan.added, [&image](const metadata::acl& entry) { return image.acls().find(entry) != nullptr; });
  return plan;
}

verdict check_mirror_acl_deletion(const metadata::image& image, const std::vector<metadata::acl>& entries) {
  if (image.links().empty()) return {};
  std::set<metadata::acl> denials;
  for (const auto& entry : entries) {
    if (entry.permission == metadata::acl_permission::deny) denials.insert(entry);
  }
  if (denials.empty()) return {};
  for (const auto& [name, current] : image.links()) {
    const auto settings = link::parse_settings(current->settings);
    if (!settings || !settings->syncs_acls) continue;
    const access_scope scope(image, *current, {});
    for (const auto& copied : current->mirrored_acls) {
      const auto* topic = denials.contains(copied.entry) ? find_matching_topic(scope.followed, copied.entry) : nullptr;
      if (topic == nullptr) continue;
      return refuse(protocol::error_code::policy_violation,
                    fmt::format("Cannot delete a DENY ACL that cluster link {0} copies for mirror topic {1}. Delete it "
                                "at the source, promote the topic, or run: jackdaw link alter {0} --reset acls",
                                name, topic->first));
    }
  }
  return {};
}

}  // namespace jackdaw::controller
