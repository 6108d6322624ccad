// When the group epoch rises, and which partitions each member is to have from then on.
#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "assignment_question.hpp"
#include "group_configs.hpp"
#include "holdings.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/consumer/consumer_group.hpp"
#include "runtime/assigned_rules.hpp"
#include "runtime/group_draft.hpp"

namespace jackdaw::coordinator {

namespace {

// If changes come so fast that a rebalance never ends, the history tells of it in parts.
constexpr std::size_t causes_per_report = 20;

// Members and partitions that are assigned in a millisecond, about.
constexpr std::size_t assigned_per_ms = 1000;

// FNV-1a, 64 bits: the same on every node, for it is replicated.
class stable_hash {
 public:
  void add(std::uint64_t value) noexcept {
    for (int i = 0; i < 8; ++i) {
      sum_ ^= (value >> (8 * i)) & 0xff;
      sum_ *= 0x100000001b3;
    }
  }
  std::uint64_t sum() const noexcept { return sum_ == 0 ? 1 : sum_; }

 private:
  std::uint64_t sum_ = 0xcbf29ce484222325;
};

// Members often have equal subscriptions: each is looked up once.
struct subscription_ref {
  const std::vector<std::string>* topics;
  const std::string* regex;
  const topic_views::hidden_topics* hidden;  // of those that match the pattern
  const std::string* unheard;                // the member, if its rights aren't known yet; else empty
  bool operator<(const subscription_ref& other) const {
    return std::tie(*topics, *regex, *hidden, *unheard) <
           std::tie(*other.topics, *other.regex, *other.hidden, *other.unheard);
  }
};

const topic_views::hidden_topics& hidden_in(const topic_views::view_ptr& view) {
  static const topic_views::hidden_topics none;
  return view ? view->hidden : none;
}

bool is_among(const std::vector<std::string>& ascending, const std::string& name) {
  return std::binary_search(ascending.begin(), ascending.end(), name);
}

const std::string& chosen_assignor(const std::vector<const metadata::consumer_member*>& members,
                                   const std::vector<std::string>& offered) {
  JD_ASSERT(!offered.empty());
  std::size_t most = 0;
  const std::string* chosen = &offered.front();
  for (const auto& name : offered) {
    const auto votes = static_cast<std::size_t>(
        std::count_if(members.begin(), members.end(), [&name](const auto* m) { return m->assignor == name; }));
    if (votes > most) chosen = &name;
    most = std::max(most, votes);
  }
  return *chosen;
}

}  // namespace

std::uint64_t topics_hash_of(const std::vector<assignor_topic>& topics) noexcept {
  stable_hash hash;
  for (const auto& t : topics) {
    for (const auto part : {t.id.high, t.id.low, static_cast<std::uint64_t>(t.partition_count)}) hash.add(part);
  }
  return topics.empty() ? 0 : hash.sum();
}

void consumer_group::begin_epoch(consumer_draft& draft, rebalance_cause cause, now_t now) {
  if (const auto* m = draft.find(cause.member_id)) {
    cause.client_id = m->client_id;
    cause.client_host = m->client_host;
  }
  const auto& reports = history_.reports();
  const bool is_over = behind_ == 0 || reports.empty() || reports.back().causes.size() >= causes_per_report;
  history_.caused(std::move(cause), is_over && !draft.has_new_epoch(), now);
  draft.raise_epoch();
}

// Called after anything that may have changed members or topics.
void consumer_group::update_assignment(consumer_draft& draft, const surroundings& s, now_t now) {
  const bool is_assigned = draft.head.group_epoch == draft.head.assignment_epoch;
  const bool are_topics_new = s.topics_version != seen_topics_;
  if (draft.size() == 0) views_.keep_only({});
  if (draft.size() == 0 || (is_assigned && !are_topics_new && !are_rights_new_)) {
    assign_at_ = time_point::max();
    return;
  }
  const auto configured_ms = group_configs(s, id_).assignment_interval_ms();
  const auto due = assigned_at_ + assignment_pause(configured_ms, draft.size() + assigned_count_, assigned_per_ms);
  // topics_of() visits all members and topics, so joins and leaves wait for the pending assignment to call it.
  const bool is_pending = !is_assigned && !are_topics_new;
  if (is_pending && !draft.has_new_epoch() && now.steady < assign_at_) return;
  if (is_pending && now.steady < due) {
    assign_at_ = add_deadline(due);
    return;
  }
  const auto topics = topics_of(draft, s);
  if (topics.hash != draft.head.topics_hash) {
    // As in Kafka the epoch of a new group rises twice: for its first member, and for the topics found.
    const bool is_first = draft.head.assignment_epoch == 0 && draft.head.group_epoch == 1;
    draft.head.topics_hash = topics.hash;
    if (is_first) ++draft.head.group_epoch;
    // While an assignment is pending, the hash can be older than the subscriptions, and that assignment covers both.
    if (is_assigned && !draft.has_new_epoch()) begin_epoch(draft, {cause_kind::topics_changed, "", ""}, now);
  }
  assign_at_ = time_point::max();
  if (draft.head.group_epoch == draft.head.assignment_epoch) return;
  if (now.steady >= due) return assign(draft, topics, s, now);
  assign_at_ = add_deadline(due);
}

// ---- patterns, and which topics each member may see

// True if the member's pattern gives it other topics than before, by its rights.
bool consumer_group::look_up_rights(const member& m, const std::shared_ptr<const topic_visibility>& visible_topics,
                                    const surroundings& s, now_t now) {
  auto& session = sessions_.at(m.member_id);
  const bool was_heard = std::exchange(session.is_heard, true);
  const auto before = std::exchange(session.view, nullptr);
  if (m.topic_regex.empty() || !s.settings.has_acls) return false;
  topic_views::lookup found;
  if (visible_topics) found = views_.view_of(m.topic_regex, visible_topics, *s.image, now.steady);
  session.view = found.current;
  if (was_heard) return found.is_changed || hidden_in(before) != hidden_in(session.view);
  // A coordinator that has taken over doesn't know its members' rights before their first heartbeats.
  are_rights_new_ = true;
  return has_hidden(m, s);
}

// Whether the member is to have a topic that it may not see.
bool consumer_group::has_hidden(const member& m, const surroundings& s) const {
  const auto& hidden = hidden_in(sessions_.at(m.member_id).view);
  const auto* matching = views_.find(m.topic_regex);
  if (hidden.empty() || matching == nullptr) return false;
  return std::any_of(m.target.begin(), m.target.end(), [&](const auto& t) {
    const auto* topic = s.image->find_topic(t.topic);
    if (topic == nullptr || is_among(m.topics, topic->name())) return false;
    const auto at = std::lower_bound(matching->begin(), matching->end(), topic->name());
    return at != matching->end() && *at == topic->name() && hidden[static_cast<std::size_t>(at - matching->begin())];
  });
}

std::vector<const metadata::topic*> consumer_group::topics_of_pattern(const member& m, const surroundings& s) {
  std::vector<const metadata::topic*> found;
  const auto& matching = views_.matching(m.topic_regex, *s.image);
  const auto& session = sessions_.at(m.member_id);
  const auto& hidden = hidden_in(session.view);
  // A member that this coordinator hasn't heard from yet keeps its topics: it was allowed to see them.
  const bool is_known = session.is_heard || !s.settings.has_acls;
  const auto has = [&m](const metadata::topic& topic) {
    const auto at = std::lower_bound(m.target.begin(), m.target.end(), topic.id(),
                                     [](const auto& t, const uuid& id) { return t.topic < id; });
    return at != m.target.end() && at->topic == topic.id();
  };
  JD_ASSERT(hidden.empty() || hidden.size() == matching.size(), id_, hidden.size(), matching.size());
  for (std::size_t i = 0; i < matching.size(); ++i) {
    if (!hidden.empty() && hidden[i]) continue;
    const auto* topic = s.image->find_topic(matching[i]);
    if (topic != nullptr && (is_known || has(*topic))) found.push_back(topic);
  }
  return found;
}

void consumer_group::forget_former_members(const std::vector<const member*>& members) {
  constexpr std::size_t of_a_member = 3;  // its pattern, its user's view, and its host's
  if (views_.size() <= members.size() * of_a_member) return;
  std::set<std::string_view> patterns;
  for (const auto* m : members) patterns.insert(m->topic_regex);
  views_.keep_only(patterns);
}

assignment_question consumer_group::topics_of(const consumer_draft& draft, const surroundings& s) {
  static const std::string no_member;
  assignment_question found;
  found.members = draft.members();
  are_rights_new_ = false;
  if (s.topics_version != std::exchange(seen_topics_, s.topics_version)) views_.topics_changed(*s.image);
  forget_former_members(found.members);
  std::map<subscription_ref, std::size_t> known;
  std::vector<std::vector<const metadata::topic*>> read;  // by subscription
  for (const auto* m : found.members) {
    const auto& session = sessions_.at(m->member_id);
    const bool is_unheard = !m->topic_regex.empty() && s.settings.has_acls && !session.is_heard;
    const subscription_ref subscription{&m->topics, &m->topic_regex, &hidden_in(session.view),
                                        is_unheard ? &m->member_id : &no_member};
    const auto [at, is_new] = known.try_emplace(subscription, read.size());
    found.question.members.push_back({m->instance_id ? *m->instance_id : m->member_id, at->second, &m->target});
    if (!is_new) continue;
    auto& topics = read.emplace_back();
    for (const auto& name : m->topics) {
      if (const auto* topic = s.image->find_topic(name)) topics.push_back(topic);
    }
    if (m->topic_regex.empty()) continue;
    const auto matching = topics_of_pattern(*m, s);
    topics.insert(topics.end(), matching.begin(), matching.end());
  }
  std::map<uuid, const metadata::topic*> all;
  for (const auto& topics : read) {
    for (const auto* t : topics) all.emplace(t->id(), t);
  }
  std::map<const metadata::topic*, std::uint32_t> places;
  for (const auto& [id, t] : all) {
    places.emplace(t, static_cast<std::uint32_t>(found.question.topics.size()));
    found.question.topics.push_back({id, t->partition_count()});
  }
  found.hash = topics_hash_of(found.question.topics);
  seen_hash_ = found.hash;
  for (const auto& topics : read) {
    auto& subscription = found.question.subscriptions.emplace_back();
    for (const auto* t : topics) subscription.push_back(places.at(t));
    std::sort(subscription.begin(), subscription.end());
    subscription.erase(std::unique(subscription.begin(), subscription.end()), subscription.end());
  }
  return found;
}

void consumer_group::assign(consumer_draft& draft, const assignment_question& topics, const surroundings& s,
                            now_t now) {
  const auto& name = chosen_assignor(topics.members, s.settings.consumer.assignors);
  auto shares = name == "range" ? assign_ranges(topics.question) : assign_uniformly(topics.question);
  JD_ASSERT(shares.size() == topics.members.size(), id_, shares.size(), topics.members.size());
  held_partitions before;
  for (const auto* m : topics.members) before.set(m->target, true);
  std::size_t moved = 0;
  assigned_count_ = 0;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const member& m = *topics.members[i];
    assigned_count_ += count_of(shares[i]);
    if (shares[i] == m.target) continue;
    const auto others = without(holdings_of(shares[i], 0), holdings_of(m.target, 0));
    moved += static_cast<std::size_t>(std::count_if(
        others.begin(), others.end(), [&before](const auto& x) { return before.contains(x.topic, x.partition); }));
    draft.edit(m.member_id).target = std::move(shares[i]);
  }
  auto& head = draft.head;
  head.assignment_epoch = head.group_epoch;
  head.assignor = name;
  assigned_at_ = now.steady;
  history_.epoch_done(head.group_epoch, draft.size(), now);
  history_.assigned(static_cast<std::int32_t>(moved), static_cast<std::int32_t>(assigned_count_));
  for (const auto* m : topics.members) {
    if (m->epoch == away_epoch) continue;
    auto& session = sessions_.at(m->member_id);
    behind_ += std::exchange(session.is_behind, true) ? 0 : 1;
    // A classic member hears of the rebalance by its next heartbeat, and joins again.
    if (!m->is_classic() || session.must_act_by != time_point::max()) continue;
    session.must_act_by = add_deadline(now.steady + duration_of_ms(m->classic_session_timeout_ms) +
                                       duration_of_ms(m->rebalance_timeout_ms));
  }
}

}  // namespace jackdaw::coordinator
