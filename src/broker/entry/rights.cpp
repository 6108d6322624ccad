#include "rights.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "api_entry.hpp"
#include "authorizer_log.hpp"
#include "denials.hpp"
#include "request.hpp"
#include "request_observer.hpp"
#include "shard_state.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using protocol::named;

error_code refusal_of(resource_type on) noexcept {
  switch (on) {
    case resource_type::topic: return error_code::topic_authorization_failed;
    case resource_type::group: return error_code::group_authorization_failed;
    case resource_type::transactional_id: return error_code::transactional_id_authorization_failed;
    case resource_type::user: return error_code::delegation_token_authorization_failed;
    default: return error_code::cluster_authorization_failed;
  }
}

resource_type type_of(named what) noexcept {
  switch (what) {
    case named::group: return resource_type::group;
    case named::transactional_id: return resource_type::transactional_id;
    case named::topic:
    case named::config_resource: break;
  }
  return resource_type::topic;
}

// The type of resource whose rights guard these settings. Nothing for an unknown type, which the handler refuses.
std::optional<resource_type> owner_of_settings(std::int8_t type) noexcept {
  switch (static_cast<metadata::config_resource>(type)) {
    case metadata::config_resource::topic: return resource_type::topic;
    case metadata::config_resource::group: return resource_type::group;
    case metadata::config_resource::broker:
    case metadata::config_resource::broker_logger:
    case metadata::config_resource::client_metrics: return resource_type::cluster;
  }
  return std::nullopt;
}

// Reports only an allowed operation, for callers that have another permission to try.
bool authorize_silently(const request& r, acl_operation what, resource_type on, std::string_view name) {
  if (!is_allowed(r, what, on, name)) return false;
  if (!r.is_traced()) return true;
  const auto& shard = r.home();
  if (r.notes() != nullptr) shard.observer->allowed(r, on, name);
  if (shard.access.is_enforced) log_authorization(shard, policy_for(r), r.from(), what, {on, name}, r.api().name, true);
  return true;
}

}  // namespace

const security::access_policy& policy_for(const request& r) noexcept {
  return r.from().policy != nullptr ? *r.from().policy : r.home().access;
}

bool is_allowed(const request& r, acl_operation what, resource_type on, std::string_view name) {
  const auto& requester = r.from();
  if (requester.may_do_everything) return true;
  const auto& shard = r.home();
  const auto acls = shard.image->acls_made_by();
  auto* c = r.client();
  const bool remembers = c != nullptr && r.came_directly() && c->from == r.shared_from();
  if (remembers && c->rights) {
    if (const auto known = c->rights->find(acls, {what, on, name})) return *known;
  }
  const bool is = security::decide(*shard.image, policy_for(r), asker_of(requester), what, {on, name}).is_allowed;
  if (remembers) {
    if (!c->rights) c->rights = std::make_unique<known_rights>();
    c->rights->put(acls, {what, on, name}, is);
  }
  return is;
}

bool authorize(const request& r, acl_operation what, resource_type on, std::string_view name) {
  if (authorize_silently(r, what, on, name)) return true;
  report_denial(r, what, on, name);
  return false;
}

void report_denial(const request& r, acl_operation what, resource_type on, std::string_view name) {
  auto& shard = r.home();
  shard.denials.tell(r.from(), what, on, name);
  if (r.notes() != nullptr) shard.observer->denied(r, what, on, name, refusal_of(on));
  log_authorization(shard, policy_for(r), r.from(), what, {on, name}, r.api().name, false);
}

bool is_allowed_anywhere(const request& r, acl_operation what, resource_type on) {
  const auto& requester = r.from();
  return requester.may_do_everything ||
         security::may_anywhere(*r.home().image, policy_for(r), asker_of(requester), what, on);
}

bool may_see_addition(const request& r, std::string_view name) {
  const auto& needed = r.home().find_api(static_cast<std::int16_t>(r.api().key))->addition;
  JD_ASSERT(needed, r.api().name);
  return authorize(r, needed->what, needed->on, name);
}

std::int32_t operations_on(const request& r, resource_type type, std::string_view name) {
  std::int32_t bits = 0;
  for (const auto what : security::operations_of(type)) {
    if (is_allowed(r, what, type, name)) bits |= 1 << static_cast<std::int32_t>(what);
  }
  return bits;
}

name_rights::name_rights(const request& r) noexcept
    : r_(r), needs_(r.home().find_api(static_cast<std::int16_t>(r.api().key))->needs) {}

error_code name_rights::ask(acl_operation what, resource_type on, std::string_view name) const {
  return authorize(r_, what, on, name) ? error_code::none : refusal_of(on);
}

error_code name_rights::ask(const access& needed, std::string_view name) const {
  const bool is_enough =
      needed.or_on_cluster != acl_operation::any &&
      authorize_silently(r_, needed.or_on_cluster, resource_type::cluster, metadata::cluster_resource);
  if (is_enough && r_.notes() != nullptr) r_.home().observer->allowed(r_, needed.on, name);
  if (is_enough) return error_code::none;
  const bool is_absent = needed.if_absent != acl_operation::any && r_.home().image->find_topic(name) == nullptr;
  return ask(is_absent ? needed.if_absent : needed.what, needed.on, name);
}

error_code name_rights::why_not_on_cluster() const {
  const auto is_about_it = [](const access& a) { return a.on == resource_type::cluster; };
  if (needs_.empty() || !std::all_of(needs_.begin(), needs_.end(), is_about_it)) return error_code::none;
  const bool is_allowed_one = std::any_of(needs_.begin(), needs_.end(), [this](const access& a) {
    return authorize_silently(r_, a.what, resource_type::cluster, metadata::cluster_resource);
  });
  return is_allowed_one ? error_code::none
                        : ask(needs_.begin()->what, resource_type::cluster, metadata::cluster_resource);
}

error_code name_rights::why_not(const protocol::resource_name& resource) {
  if (resource.what == named::config_resource) {
    const auto owner = owner_of_settings(resource.type);
    if (!owner) return error_code::none;
    const bool is_cluster = *owner == resource_type::cluster;
    return ask(needs_.begin()->what, *owner, is_cluster ? metadata::cluster_resource : resource.name);
  }
  auto name = resource.name;
  if (!resource.id.is_zero()) {
    const auto* topic = r_.home().image->find_topic(resource.id);
    if (topic == nullptr) return error_code::none;  // the handler says that there is no such topic
    name = topic->name();
  }
  const auto type = type_of(resource.what);
  const auto* needed = std::find_if(needs_.begin(), needs_.end(), [type](const access& a) { return a.on == type; });
  return needed == needs_.end() ? error_code::none : ask(*needed, name);
}

}  // namespace jackdaw::broker
