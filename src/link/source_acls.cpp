// Which of the source's ACLs a link copies.
#include <algorithm>
#include <set>
#include <tuple>

#include "jackdaw/base/utf8.hpp"
#include "jackdaw/link/sync_plan.hpp"

namespace jackdaw::link {
namespace {

constexpr std::size_t acl_name_bytes_max = 1000;
constexpr std::string_view every_user = "User:*";

// The link does not know the members of a group.
bool can_match_any_user(const metadata::acl& entry) {
  return entry.principal == every_user || entry.principal.starts_with("Group:");
}

// Also a mirror of another source, even after its link is deleted.
bool names_local_topic(const metadata::image& image, std::string_view source_cluster_id, const metadata::acl& entry) {
  if (entry.type != metadata::resource_type::topic || entry.pattern != metadata::pattern_type::literal) return false;
  if (entry.name == metadata::any_name) return false;
  if (!can_be_mirrored(entry.name)) return true;
  const auto* topic = image.find_topic(entry.name);
  if (topic == nullptr) return false;
  const auto* mirror = image.find_mirror(topic->id());
  return mirror == nullptr || mirror->source_cluster_id != source_cluster_id;
}

// The ALLOW ACLs on all topics or on a prefix, which also apply to local topics.
class broad_grants {
 public:
  // It refers to `acls`.
  explicit broad_grants(const std::vector<metadata::acl>& acls) {
    for (const auto& entry : acls) {
      if (entry.type != metadata::resource_type::topic || entry.permission != metadata::acl_permission::allow) continue;
      if (entry.pattern == metadata::pattern_type::prefixed) {
        add(entry.name, entry);
      } else if (entry.name == metadata::any_name) {
        add("", entry);
      }
    }
  }

  // Hosts are ignored, because ranges can overlap in many ways.
  bool is_restricted_by(const metadata::acl& entry) const {
    if (entry.permission != metadata::acl_permission::deny) return false;
    // Other operations imply the two kinds of DESCRIBE.
    const bool is_broad = entry.operation == operation::all || entry.operation == operation::describe ||
                          entry.operation == operation::describe_configs;
    const auto principal = can_match_any_user(entry) ? any_principal : std::string_view(entry.principal);
    for (std::size_t size = 0; size <= entry.name.size(); ++size) {
      const auto prefix = std::string_view(entry.name).substr(0, size);
      if (!grants_.contains({prefix, any_principal, operation::any})) continue;
      for (const auto user : {principal, every_user}) {
        if (grants_.contains({prefix, user, is_broad ? operation::any : entry.operation})) return true;
        if (grants_.contains({prefix, user, operation::all})) return true;
      }
    }
    return false;
  }

 private:
  using operation = metadata::acl_operation;
  static constexpr std::string_view any_principal{};

  // Also under `any_principal` and `operation::any`, so that no query has to scan.
  void add(std::string_view prefix, const metadata::acl& entry) {
    for (const auto principal :
         {can_match_any_user(entry) ? every_user : std::string_view(entry.principal), any_principal}) {
      grants_.emplace(prefix, principal, entry.operation);
      grants_.emplace(prefix, principal, operation::any);
    }
  }

  std::set<std::tuple<std::string_view, std::string_view, operation>> grants_;
};

}  // namespace

metadata::acl fence_of(std::string_view topic) {
  using namespace metadata;
  return {resource_type::topic, pattern_type::literal, std::string(topic),   std::string(every_user),
          acl_permission::deny, acl_operation::write,  std::string(any_name)};
}

metadata::acl fence_marker_of(std::string_view topic) {
  auto marker = fence_of(topic);
  marker.principal = "User:jackdaw-link-fence";
  return marker;
}

result<std::vector<metadata::acl>> acls_in(const protocol::describe_acls_response& response, std::size_t bytes_max) {
  using namespace metadata;
  std::vector<acl> all;
  std::size_t bytes = 0;
  for (const auto& resource : response.resources) {
    // Shortening a name must never widen access, so only a DENY survives it, as a prefix.
    const auto name = utf8_prefix(resource.resource_name, acl_name_bytes_max);
    const bool is_shortened = name.size() < resource.resource_name.size();
    const auto pattern = is_shortened ? pattern_type::prefixed : pattern_type{resource.pattern_type};
    for (const auto& entry : resource.acls) {
      if (is_shortened && acl_permission{entry.permission_type} != acl_permission::deny) continue;
      // Each ACL repeats its resource name, which multiplies the size of the response.
      bytes += sizeof(acl) + name.size() + entry.principal.size() + entry.host.size();
      if (bytes > bytes_max)
        return fail(errc::too_large, "the source has too many ACLs for the link's memory: raise --memory");
      all.push_back({resource_type{resource.resource_type}, pattern, std::string(name), std::string(entry.principal),
                     acl_permission{entry.permission_type}, acl_operation{entry.operation}, std::string(entry.host)});
    }
  }
  return all;
}

std::vector<metadata::acl> acls_to_copy(const metadata::image& image, std::string_view source_cluster_id,
                                        std::vector<metadata::acl> of_source) {
  std::ranges::sort(of_source);
  const broad_grants grants(of_source);
  std::vector<metadata::acl> copied;
  for (const auto& entry : of_source) {
    if (metadata::is_failback_marker(entry)) continue;  // It describes the source's own history.
    const auto marker = fence_marker_of(entry.name);
    const bool is_fence =
        entry == marker || (entry == fence_of(entry.name) && std::ranges::binary_search(of_source, marker));
    if (!is_fence && (!names_local_topic(image, source_cluster_id, entry) || grants.is_restricted_by(entry)))
      copied.push_back(entry);
  }
  return copied;
}

void add_long_acl_names(const protocol::describe_acls_response& response, std::vector<omission>& omitted) {
  for (const auto& resource : response.resources) {
    if (resource.resource_name.size() <= acl_name_bytes_max) continue;
    omitted.push_back({omission_kind::acl, sanitized(resource.resource_name),
                       "the resource name exceeds 1,000 bytes, so only its DENY ACLs are copied, as a prefix. If "
                       "clients need its ALLOW ACLs, run `jackdaw acl add`"});
  }
}

std::vector<metadata::acl> acls_of_local_topics(const metadata::image& image, std::string_view source_cluster_id,
                                                const std::vector<metadata::acl>& of_source,
                                                const std::vector<metadata::acl>& copied) {
  std::vector<metadata::acl> left;
  for (const auto& entry : of_source) {
    if (names_local_topic(image, source_cluster_id, entry) && !std::ranges::binary_search(copied, entry) &&
        image.acls().find(entry) == nullptr)
      left.push_back(entry);
  }
  return left;
}

std::vector<metadata::acl> acls_only_here(const metadata::image& image, std::string_view source_cluster_id,
                                          const std::vector<metadata::acl>& copied) {
  using enum metadata::resource_type;
  std::vector<metadata::acl> own;
  for (const auto& [entry, present] : image.acls()) {
    const bool is_copyable = entry.type == topic || entry.type == group || entry.type == transactional_id;
    if (is_copyable && !metadata::is_failback_marker(entry) && !names_local_topic(image, source_cluster_id, entry) &&
        !std::ranges::binary_search(copied, entry))
      own.push_back(entry);
  }
  return own;
}

}  // namespace jackdaw::link
