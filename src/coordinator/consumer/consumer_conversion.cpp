// Groups that go from the classic protocol to the consumer protocol while they run, and back.
#include <algorithm>
#include <iterator>
#include <utility>

#include "classic/subscriptions.hpp"
#include "holdings.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/consumer/consumer_group.hpp"
#include "named_partitions.hpp"
#include "runtime/group_draft.hpp"

namespace jackdaw::coordinator {

partition_list by_ids(const named_partitions& all, const metadata::image& image) {
  partition_list list;
  for (const auto& [name, partitions] : all) {
    const auto* topic = image.find_topic(name);
    if (topic == nullptr) continue;
    std::vector<partition_id> there;
    std::copy_if(partitions.begin(), partitions.end(), std::back_inserter(there),
                 [topic](partition_id p) { return topic->has(p); });
    if (!there.empty()) list.push_back({topic->id(), std::move(there)});
  }
  std::sort(list.begin(), list.end(), [](const auto& a, const auto& b) { return a.topic < b.topic; });
  return list;
}

named_partitions by_names(const partition_list& all, const metadata::image& image) {
  named_partitions named;
  for (const auto& t : all) {
    if (const auto* topic = image.find_topic(t.topic)) named[topic->name()] = t.partitions;
  }
  return named;
}

namespace {

// A member that has joined since the last assignment said which partitions it still reads; the others read what they
// were assigned.
named_partitions read_by(const classic_group& group, const classic_group::member& m,
                         const consumer_subscription& subscribed) {
  const bool has_joined = group.state() == group_state::completing_rebalance || m.joining != no_waiter;
  if (has_joined) return subscribed.owned;
  return parse_assignment(m.assignment).value_or(named_partitions{});
}

}  // namespace

std::optional<metadata::consumer_group_change> consumer_group::converted(const classic_group& from,
                                                                         const surroundings& s) {
  if (from.protocol_type() != consumer_protocol_type) return std::nullopt;
  const std::int32_t epoch = std::max(from.generation(), 1);
  metadata::consumer_group_change change{{epoch, epoch, from.state_since(), 0, ""}, {}, {}};
  holdings taken;
  for (const auto& [id, m] : from.members()) {
    if (m.protocols.empty()) return std::nullopt;
    const auto& subscription = from.protocol_name() ? from.subscription(m) : m.protocols.front().metadata;
    const auto subscribed = parse_subscription(subscription.empty() ? m.protocols.front().metadata : subscription);
    if (!subscribed) return std::nullopt;
    auto& to = change.members.emplace_back();
    to.member_id = id;
    to.instance_id = m.instance_id;
    to.rack = subscribed->rack;
    to.client_id = m.client_id;
    to.client_host = m.client_host;
    to.topics = subscribed->topics;
    std::sort(to.topics.begin(), to.topics.end());
    to.topics.erase(std::unique(to.topics.begin(), to.topics.end()), to.topics.end());
    to.rebalance_timeout_ms = m.rebalance_timeout_ms;
    to.epoch = epoch;
    to.classic_session_timeout_ms = m.session_timeout_ms;
    for (const auto& p : m.protocols) to.classic_protocols.push_back({p.name, p.metadata});
    // Two clients may claim the same partition: the first one gets it.
    const auto has = without(holdings_of(by_ids(read_by(from, m, *subscribed), *s.image), epoch), taken);
    taken = joined(taken, has);
    set_holdings(to, has, {});
    to.target = to.assigned;
  }
  return change;
}

// The classic form that the group is stored in once no member of the consumer protocol is left.
std::optional<stored_group> consumer_group::classic_form(const consumer_draft& draft, const surroundings& s) const {
  const auto& settings = s.settings;
  const auto is_classic = [](const member& m) { return m.is_classic(); };
  if (draft.size() == 0 || !settings.consumer.may_downgrade || !draft.all_members(is_classic)) return std::nullopt;
  if (draft.size() > static_cast<std::size_t>(settings.classic.max_size)) return std::nullopt;
  const auto members = draft.members();
  const auto protocol = common_protocol(draft, members.front()->classic_protocols);
  if (protocol.empty()) return std::nullopt;
  stored_group g;
  g.group = id_;
  g.protocol_type = consumer_protocol_type;
  // Members that were up to date go on reading until they hear of the rebalance.
  g.generation = draft.stored().head().group_epoch;
  g.protocol_name = protocol;
  g.leader = members.front()->member_id;
  g.state_since = now_.wall;
  for (const auto* m : members) {
    const auto known = std::find_if(m->classic_protocols.begin(), m->classic_protocols.end(),
                                    [&protocol](const auto& p) { return p.name == protocol; });
    JD_ASSERT(known != m->classic_protocols.end(), id_, m->member_id, protocol);
    const auto subscribed = parse_subscription(known->metadata);
    g.members.push_back({m->member_id, m->instance_id, m->client_id, m->client_host, m->classic_session_timeout_ms,
                         m->rebalance_timeout_ms, known->metadata,
                         encode_assignment(by_names(m->assigned, *s.image), subscribed ? subscribed->version : 0)});
  }
  return g;
}

std::optional<classic_group> consumer_group::successor(const surroundings& s, group_effects& out) {
  if (!successor_) return std::nullopt;
  auto as = std::exchange(successor_, std::nullopt);
  classic_group next(id_, as->state, now_);
  for (std::size_t i = 0; i < as->protocols.size(); ++i) {
    next.set_protocols(as->state.members[i].member_id, std::move(as->protocols[i]));
  }
  next.settle(s.settings.classic, now_, out);
  return next;
}

}  // namespace jackdaw::coordinator
