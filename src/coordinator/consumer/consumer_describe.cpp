// A group of the consumer protocol as it is described to administrators, and how its members use committed offsets.
#include <algorithm>

#include "holdings.hpp"
#include "jackdaw/coordinator/consumer/consumer_group.hpp"
#include "jackdaw/coordinator/runtime/group_kind.hpp"
#include "runtime/assigned_rules.hpp"

namespace jackdaw::coordinator {

using protocol::error_code;

static_assert(kind_of_group<consumer_group>);

const char* state_name(const stored_consumer_group& group) noexcept { return reconciliation_state(group); }

const char* state_name(const consumer_group& group) noexcept {
  return group.stored() ? state_name(*group.stored()) : "Empty";
}

const char* type_name(const consumer_group&) noexcept { return "consumer"; }

group_description describe(const consumer_group& group) {
  auto d = describe_assigned(group, group.stored());
  if (auto with_patterns = group.topics_read()) d.topics = std::move(*with_patterns);
  return d;
}

std::optional<std::set<std::string>> consumer_group::topics_read() const {
  std::set<std::string> topics;
  if (stored_ == nullptr) return topics;
  for (const auto& [id, m] : stored_->members()) {
    topics.insert(m->topics.begin(), m->topics.end());
    if (m->topic_regex.empty()) continue;
    const auto* matching = views_.find(m->topic_regex);
    if (matching == nullptr) return std::nullopt;
    topics.insert(matching->begin(), matching->end());
  }
  return topics;
}

offsets_use use_of_offsets(const consumer_group& group) {
  offsets_use use;
  use.has_members = !group.is_idle();
  use.is_by_topic = true;
  use.is_settled = group.is_settled();
  if (use.has_members) use.topics = group.topics_read();
  return use;
}

// ---- which members may use its offsets

error_code consumer_group::check_commit(const member_claim& claim, now_t now) {
  // The commit comes from an administrator, or from a consumer that manages its partitions itself.
  if (claim.generation < 0 && is_idle()) return error_code::none;
  const auto* m = stored_ ? stored_->find(claim.member_id) : nullptr;
  if (m == nullptr) return error_code::unknown_member_id;
  if (m->is_classic()) {
    if (claim.generation < 0 || claim.generation > m->epoch) return error_code::illegal_generation;
    renew_session(*m, now);
    return error_code::none;
  }
  if (!claim.knows_epochs) return error_code::unsupported_version;
  const bool may_be = claim.generation == m->epoch || (claim.generation >= 0 && claim.generation < m->epoch);
  return may_be ? error_code::none : error_code::stale_member_epoch;
}

offset_check consumer_group::may_commit(const member_claim& claim) const {
  const auto* m = stored_ ? stored_->find(claim.member_id) : nullptr;
  if (m == nullptr || claim.generation == m->epoch) return nullptr;
  return [held = joined(assigned_to(*m), to_be_revoked_from(*m)), epoch = claim.generation,
          stale = m->is_classic() ? error_code::illegal_generation
                                  : error_code::stale_member_epoch](const metadata::committed_offset& o) {
    const holding wanted{o.topic_id, o.partition};
    const auto at = std::lower_bound(held.begin(), held.end(), wanted);
    return at != held.end() && *at == wanted && at->since <= epoch ? error_code::none : stale;
  };
}

}  // namespace jackdaw::coordinator
