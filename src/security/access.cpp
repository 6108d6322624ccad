#include "jackdaw/security/access.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <memory>
#include <optional>

#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/security/host_rights.hpp"

namespace jackdaw::security {
namespace {

using metadata::acl;
using metadata::acl_operation;
using metadata::acl_permission;
using metadata::acl_place;
using metadata::any_name;
using metadata::pattern_type;
using metadata::resource_type;

constexpr std::string_view everybody = "User:*";

// IPv4 as the IPv6 address that maps it.
struct address_bytes {
  std::array<std::uint8_t, 16> bytes{};
  unsigned bits_before = 0;  // 96 of IPv4
};

std::optional<address_bytes> parse_address(std::string_view text) noexcept {
  constexpr std::size_t longest = 45;
  if (text.empty() || text.size() > longest) return std::nullopt;
  const std::string terminated(text);
  const std::unique_ptr<ASN1_OCTET_STRING, decltype(&ASN1_OCTET_STRING_free)> parsed(a2i_IPADDRESS(terminated.c_str()),
                                                                                     ASN1_OCTET_STRING_free);
  ERR_clear_error();
  if (!parsed) return std::nullopt;
  address_bytes out;
  const auto size = static_cast<std::size_t>(ASN1_STRING_length(parsed.get()));
  if (size != out.bytes.size()) {
    out.bytes = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
    out.bits_before = static_cast<unsigned>(out.bytes.size() - size) * 8;
  }
  std::copy_n(ASN1_STRING_get0_data(parsed.get()), size, out.bytes.end() - static_cast<std::ptrdiff_t>(size));
  return out;
}

struct address_range {
  address_bytes from;
  unsigned bits = 128;  // that are the same in all of them
};

std::optional<address_range> parse_range(std::string_view text) noexcept {
  const auto slash = text.find('/');
  const auto from = parse_address(text.substr(0, slash));
  if (!from) return std::nullopt;
  address_range range{*from};
  if (slash == std::string_view::npos) return range;
  unsigned bits = 0;
  const auto* end = text.data() + text.size();
  const auto [at, error] = std::from_chars(text.data() + slash + 1, end, bits);
  if (error != std::errc() || at != end || bits > 128 - from->bits_before) return std::nullopt;
  range.bits = bits + from->bits_before;
  return range;
}

bool is_in(const address_range& range, const address_bytes& address) noexcept {
  const auto whole = range.bits / 8;
  if (!std::equal(address.bytes.begin(), address.bytes.begin() + whole, range.from.bytes.begin())) return false;
  const auto rest = range.bits % 8;
  if (rest == 0) return true;
  const auto mask = static_cast<std::uint8_t>(0xff << (8 - rest));
  return ((address.bytes[whole] ^ range.from.bytes[whole]) & mask) == 0;
}

// What is allowed along with an operation: who may read may also see that it is there.
bool implies(acl_operation allowed, acl_operation what) noexcept {
  if (allowed == what || allowed == acl_operation::all) return true;
  if (what == acl_operation::describe) {
    return allowed == acl_operation::read || allowed == acl_operation::write || allowed == acl_operation::remove ||
           allowed == acl_operation::alter;
  }
  return what == acl_operation::describe_configs && allowed == acl_operation::alter_configs;
}

bool speaks_of(const acl& entry, acl_operation what) noexcept {
  return entry.permission == acl_permission::allow ? implies(entry.operation, what)
                                                   : entry.operation == what || entry.operation == acl_operation::all;
}

bool speaks_of(const acl& entry, std::string_view host, acl_operation what) noexcept {
  return speaks_of(entry, what) && is_host_in(entry.host, host);
}

bool is_of(const acl& entry, const acl_place& place) noexcept {
  return entry.type == place.type && entry.pattern == place.pattern && entry.name == place.name;
}

// What the entries say that were looked at so far.
class verdict {
 public:
  verdict(const metadata::image::acl_set& all, const asker& who, acl_operation what) noexcept
      : all_(all), asker_(who), what_(what) {}

  void look_at(resource_type type, pattern_type pattern, std::string_view name) {
    const auto first = all_.lower_bound(acl_place{type, pattern, name});
    if (first == all_.end() || !is_of(first.key(), {type, pattern, name})) return;
    is_spoken_of_ = true;
    look_at_principal({type, pattern, name, asker_.principal});
    if (asker_.principal != everybody) look_at_principal({type, pattern, name, everybody});
    if (!asker_.groups.empty()) look_at_groups({type, pattern, name, group_prefix});
  }

  // Every name that the resource's begins with and that has entries. Where none has, the next entry in order tells how
  // far the next one that could must be the same.
  void look_at_prefixes(const resource& on) {
    std::size_t length = 0;
    while (length <= on.name.size()) {
      const auto next = all_.lower_bound(acl_place{on.type, pattern_type::prefixed, on.name.substr(0, length)});
      if (next == all_.end() || next.key().type != on.type || next.key().pattern != pattern_type::prefixed) return;
      const std::string_view found = next.key().name;
      if (on.name.starts_with(found)) {
        look_at(on.type, pattern_type::prefixed, found);
        length = found.size() + 1;
        continue;
      }
      if (found > on.name) return;
      const auto differs = std::mismatch(found.begin(), found.end(), on.name.begin(), on.name.end()).first;
      length = static_cast<std::size_t>(differs - found.begin()) + 1;
    }
  }

  ruling tell(const access_policy& policy) const noexcept {
    if (denied_ != nullptr) return {false, ruling::reason::denied, denied_};
    if (allowed_ != nullptr) return {true, ruling::reason::allowed, allowed_};
    if (!is_spoken_of_) return {policy.is_open_without_acls, ruling::reason::no_entries, nullptr};
    return {};
  }
  bool depends_on_host() const noexcept { return depends_on_host_; }

 private:
  void look_at_principal(const acl_place& place) {
    for (auto it = all_.lower_bound(place); it != all_.end(); ++it) {
      const acl& entry = it.key();
      if (!is_of(entry, place) || entry.principal != place.principal) return;
      apply(entry);
    }
  }

  // The entries and the caller's groups are both sorted, so each step skips ahead in both of them.
  void look_at_groups(acl_place place) {
    const auto is_group_entry = [&](const auto& it) {
      return it != all_.end() && is_of(it.key(), place) && it.key().principal.starts_with(group_prefix);
    };
    auto it = all_.lower_bound(place);
    if (!is_group_entry(it)) return;
    if (asker_.has_unknown_groups()) {
      for (; is_group_entry(it); ++it) {
        if (it.key().permission == acl_permission::deny) apply(it.key());
      }
      return;
    }
    auto next = asker_.groups.begin();
    const auto last = asker_.groups.end();
    std::string wanted;
    while (is_group_entry(it)) {
      const auto found = std::string_view(it.key().principal).substr(group_prefix.size());
      next = std::lower_bound(next, last, found);
      if (next != last && *next == found) {
        look_at_principal({place.type, place.pattern, place.name, it.key().principal});
        ++next;
      }
      if (next == last) return;
      wanted.assign(group_prefix).append(*next);
      it = all_.lower_bound(acl_place{place.type, place.pattern, place.name, wanted});
    }
  }

  void apply(const acl& entry) {
    if (!speaks_of(entry, what_)) return;
    depends_on_host_ = depends_on_host_ || entry.host != any_name;
    if (!is_host_in(entry.host, asker_.host)) return;
    auto& found = entry.permission == acl_permission::deny ? denied_ : allowed_;
    if (found == nullptr) found = &entry;
  }

  const metadata::image::acl_set& all_;
  const asker& asker_;
  acl_operation what_;
  bool is_spoken_of_ = false;
  bool depends_on_host_ = false;
  const acl* denied_ = nullptr;
  const acl* allowed_ = nullptr;
};

}  // namespace

bool asker::is_subject_of(const acl& entry) const noexcept {
  if (entry.principal == principal || entry.principal == everybody) return true;
  if (groups.empty() || !entry.principal.starts_with(group_prefix)) return false;
  if (has_unknown_groups()) return entry.permission == acl_permission::deny;
  return std::binary_search(groups.begin(), groups.end(),
                            std::string_view(entry.principal).substr(group_prefix.size()));
}

bool access_policy::is_super(std::string_view principal) const noexcept {
  return std::binary_search(super_users.begin(), super_users.end(), principal);
}

std::vector<std::string> parse_super_users(std::string_view text) {
  std::vector<std::string> all;
  while (!text.empty()) {
    const auto end = std::min(text.find(';'), text.size());
    auto user = text.substr(0, end);
    while (user.starts_with(' ')) user.remove_prefix(1);
    while (user.ends_with(' ')) user.remove_suffix(1);
    // A group is never a super user, or the identity provider alone could exempt a user from every DENY ACL.
    if (!user.empty() && !user.starts_with(group_prefix)) all.emplace_back(user);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  std::sort(all.begin(), all.end());
  return all;
}

access_policy access_policy_of(const broker_config& config) {
  access_policy policy;
  policy.is_enforced = config.is_authorization_enforced;
  policy.super_users = parse_super_users(config.super_users);
  policy.is_open_without_acls = config.allow_everyone_if_no_acl_found;
  return policy;
}

namespace {

// What all entries say of a resource.
verdict judge(const metadata::image& image, const asker& who, acl_operation what, const resource& on) {
  verdict v(image.acls(), who, what);
  v.look_at(on.type, pattern_type::literal, on.name);
  if (on.name != any_name) v.look_at(on.type, pattern_type::literal, any_name);
  v.look_at_prefixes(on);
  return v;
}

}  // namespace

ruling decide(const metadata::image& image, const access_policy& policy, const asker& who, acl_operation what,
              const resource& on) {
  if (!policy.is_enforced) return {true, ruling::reason::not_enforced, nullptr};
  if (policy.is_super(who.principal)) return {true, ruling::reason::super_user, nullptr};
  return judge(image, who, what, on).tell(policy);
}

host_ruling decide_for_hosts(const metadata::image& image, const access_policy& policy, const asker& who,
                             acl_operation what, const resource& on) {
  if (!policy.is_enforced || policy.is_super(who.principal)) return {true, false};
  const auto v = judge(image, who, what, on);
  return {v.tell(policy).is_allowed, v.depends_on_host()};
}

bool may_anywhere(const metadata::image& image, const access_policy& policy, const asker& who, acl_operation what,
                  resource_type type) {
  if (!policy.is_enforced || policy.is_super(who.principal)) return true;
  const auto& all = image.acls();
  for (auto it = all.lower_bound(acl_place{type, pattern_type::any, {}}); it != all.end() && it.key().type == type;
       ++it) {
    const acl& entry = it.key();
    if (entry.permission != acl_permission::allow || !who.is_subject_of(entry) || !speaks_of(entry, who.host, what))
      continue;
    // One name of many that a prefix allows may be denied.
    verdict v(all, who, what);
    if (entry.pattern == pattern_type::literal) v.look_at(type, pattern_type::literal, entry.name);
    v.look_at(type, pattern_type::literal, any_name);
    if (entry.name != any_name) v.look_at_prefixes({type, entry.name});
    if (v.tell(policy).is_allowed) return true;
  }
  // What no entry speaks of is open, unless everything is denied.
  return policy.is_open_without_acls &&
         decide(image, policy, who, what, {type, any_name}).why == ruling::reason::no_entries;
}

explanation explain(const std::vector<acl>& all, const access_policy& policy, const asker& who, acl_operation what,
                    const resource& on) {
  metadata::image_builder builder(metadata::image::empty());
  for (const auto& entry : all) static_cast<void>(builder.apply(metadata::acl_changed{entry}));
  const auto r = decide(builder.current(), policy, who, what, on);
  return {r.is_allowed, r.why, r.entry != nullptr ? std::optional(*r.entry) : std::nullopt};
}

const std::vector<acl_operation>& operations_of(resource_type type) {
  using enum acl_operation;
  static const std::vector<acl_operation> none;
  static const std::vector<acl_operation> topic{read,  write,    create,           remove,
                                                alter, describe, describe_configs, alter_configs};
  static const std::vector<acl_operation> group{read, remove, describe, describe_configs, alter_configs};
  static const std::vector<acl_operation> cluster{create,           alter,         describe,        cluster_action,
                                                  describe_configs, alter_configs, idempotent_write};
  static const std::vector<acl_operation> transactional_id{write, describe, two_phase_commit};
  static const std::vector<acl_operation> token{describe};
  static const std::vector<acl_operation> user{create_tokens, describe_tokens};
  switch (type) {
    case resource_type::topic: return topic;
    case resource_type::group: return group;
    case resource_type::cluster: return cluster;
    case resource_type::transactional_id: return transactional_id;
    case resource_type::delegation_token: return token;
    case resource_type::user: return user;
    case resource_type::any: break;
  }
  return none;
}

bool is_host_in(std::string_view host, std::string_view address) noexcept {
  if (host == any_name || host == address) return true;
  const auto range = parse_range(host);
  const auto one = range ? parse_address(address) : std::nullopt;
  return one && is_in(*range, *one);
}

bool is_host(std::string_view host) noexcept { return host == any_name || parse_range(host).has_value(); }

}  // namespace jackdaw::security
