// Subscriptions by pattern where members may not see all topics.
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <set>
#include <string>

#include "consumer_fixture.hpp"

namespace jackdaw::coordinator {
namespace {

using names = std::set<std::string>;

class topic_rights : public consumer_fixture {
 protected:
  topic_rights() {
    settings.has_acls = true;
    lead_again();
  }

  // ACLs change, of whomever. What they say is in `hidden`.
  void change_acls() {
    metadata::acl entry;
    entry.name = std::to_string(++entries);
    ASSERT_TRUE(builder.apply(metadata::acl_changed{entry}));
    image = builder.finish({raft_index{entries}, raft_term{1}}).after;
    core->groups.cluster_changed(image, false);
  }
  void hide(const std::string& principal, names which) {
    hidden[principal] = std::move(which);
    change_acls();
  }

  std::shared_ptr<const topic_visibility> visible_topics_of(const std::string& principal,
                                                            const std::string& host = "10.0.0.1") {
    return std::make_shared<const topic_visibility>(topic_visibility{
        principal, host, [this, principal, host](const metadata::image&, const std::string& topic) {
          ++looked_up;
          const bool is_hidden = hidden[principal].contains(topic) || hidden[principal + '@' + host].contains(topic);
          return topic_visibility::ruling{!is_hidden, are_hosts_named};
        }});
  }

  // A member that takes what it is given at once; principals begin with its id.
  void join(const std::string& id, const std::string& principal, const std::string& host = "10.0.0.1") {
    sights[id] = principal.empty() ? nullptr : visible_topics_of(principal, host);
    auto r = joining(id);
    r.topics.reset();
    r.topic_regex = "[t-v]";
    r.visible_topics = sights[id];
    epochs[id] = beat(r).epoch;
  }
  void report(const std::string& id) {
    auto r = staying(id, epochs[id]);
    r.visible_topics = sights[id];
    r.owned = (*stored()->members().find(id))->assigned;
    const auto a = beat(r);
    ASSERT_EQ(a.error, error_code::none) << a.message;
    epochs[id] = a.epoch;
  }
  // The topics of the member's target.
  names has(const std::string& id) const {
    names found;
    for (const auto& t : (*stored()->members().find(id))->target) found.insert(image->find_topic(t.topic)->name());
    return found;
  }

  std::map<std::string, names> hidden;  // by principal, or "principal@host"
  std::map<std::string, std::shared_ptr<const topic_visibility>> sights;
  std::map<std::string, std::int32_t> epochs;
  bool are_hosts_named = false;
  int looked_up = 0;
};

TEST_F(topic_rights, a_pattern_finds_only_what_its_member_may_see) {
  hide("User:a", {"u"});
  join("A", "User:a");
  join("B", "");
  join("C", "User:a");
  EXPECT_EQ(has("A"), names{"t"});
  EXPECT_TRUE(has("B").contains("u")) << "this one sees all";
  EXPECT_EQ(has("C"), names{"t"});
  lead_again();  // which knows nobody's rights yet
  report("B");
  EXPECT_EQ(has("A"), names{"t"});
  EXPECT_EQ(has("C"), names{"t"});
}

TEST_F(topic_rights, that_change_reach_members_by_their_next_heartbeats) {
  hide("User:a", {"u"});
  join("A", "User:a");
  EXPECT_EQ(has("A"), names{"t"});
  hide("User:a", {});
  report("A");
  EXPECT_EQ(has("A"), (names{"t", "u"})) << "granted";
  hide("User:a", {"t"});
  report("A");
  EXPECT_EQ(has("A"), names{"u"}) << "taken away";
  sights["A"] = nullptr;
  report("A");
  EXPECT_EQ(has("A"), (names{"t", "u"})) << "its user became a super user";
}

TEST_F(topic_rights, that_one_user_loses_move_its_partitions_to_others) {
  join("A", "User:a");
  join("B", "User:b");
  const auto lost = has("A");
  ASSERT_FALSE(lost.empty());
  hide("User:a", lost);
  report("A");
  for (const auto& name : lost) {
    EXPECT_FALSE(has("A").contains(name)) << "though the group reads the same topics as before";
    EXPECT_TRUE(has("B").contains(name));
  }
}

TEST_F(topic_rights, that_were_taken_away_during_a_change_of_coordinators_are_noticed) {
  join("A", "User:a");
  join("B", "");
  hide("User:a", {"u"});
  lead_again();
  report("B");
  report("A");
  EXPECT_EQ(has("A"), names{"t"});
}

TEST_F(topic_rights, are_looked_up_once_for_a_user_and_only_for_new_topics) {
  join("A", "User:a", "10.0.0.1");
  join("B", "User:a", "10.0.0.2");
  join("C", "User:a", "10.0.0.3");
  EXPECT_EQ(looked_up, 2);
  grow("v", 1);
  for (const auto* id : {"A", "B", "C"}) report(id);
  EXPECT_EQ(looked_up, 3);
  change_acls();
  for (const auto* id : {"A", "B", "C"}) report(id);
  EXPECT_EQ(looked_up, 6);
  const auto epoch = stored()->head().group_epoch;
  for (const auto* id : {"A", "B", "C"}) report(id);
  EXPECT_EQ(stored()->head().group_epoch, epoch) << "nothing has changed for them";
}

TEST_F(topic_rights, may_differ_by_host) {
  are_hosts_named = true;
  hide("User:a@10.0.0.2", {"u"});
  join("A", "User:a", "10.0.0.1");
  join("B", "User:a", "10.0.0.2");
  EXPECT_EQ(has("A"), (names{"t", "u"}));
  EXPECT_EQ(has("B"), names{"t"});
  are_hosts_named = false;
  hide("User:a@10.0.0.2", {});
  hide("User:a", {"t"});
  report("A");
  report("B");
  EXPECT_EQ(has("A"), names{"u"});
  EXPECT_EQ(has("B"), names{"u"});
  are_hosts_named = true;
  hide("User:a", {});
  hide("User:a@10.0.0.1", {"u"});
  report("A");
  report("B");
  EXPECT_EQ(has("A"), names{"t"});
  EXPECT_EQ(has("B"), (names{"t", "u"}));
}

}  // namespace
}  // namespace jackdaw::coordinator
