// The controller's side of FetchGroupState: its limits, and the lifetime of its sessions.
#include "jackdaw/protocol/messages/fetch_group_state.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "context/calls.hpp"
#include "group_fixture.hpp"
#include "jackdaw/coordinator/views/state_transfer.hpp"

namespace jackdaw::testing {
namespace {

using group_state_outcome = std::shared_ptr<std::optional<broker::call_result<protocol::fetch_group_state_response>>>;

class group_state_requests : public group_test {
 protected:
  using request = protocol::fetch_group_state_request;
  using response = protocol::fetch_group_state_response;
  using names = std::set<std::string>;

  void SetUp() override {
    ASSERT_EQ(create_topic(b, "t"), error_code::none);
    ASSERT_EQ(commit(b, "first", {}, "t", 0, 1), error_code::none);
  }
  static request all_groups() {
    request r;
    r.include_groups = true;
    return r;
  }
  group_state_outcome start(const request& r) {
    auto outcome = outcomes.emplace_back(std::make_shared<group_state_outcome::element_type>());
    b.state(0).env.post(shard_id{0}, [r, outcome](broker::shard& s) {
      broker::start_call(s.state(), broker::to_this_node(), r,
                         [outcome](auto got) { outcome->emplace(std::move(got)); });
    });
    b.run();
    return outcome;
  }
  static response body_of(const group_state_outcome& outcome) {
    if (outcome->has_value() && outcome->value().has_value()) return outcome->value()->body;
    ADD_FAILURE() << "no response";
    return {};
  }
  response fetch(const request& r) { return body_of(start(r)); }
  response fetch_page(const uuid& session, std::int32_t page) {
    request r;
    r.session_id = session;
    r.page = page;
    return fetch(r);
  }
  static names groups_in(const response& page) {
    coordinator::state_pages pages;
    if (!page.payload.empty()) pages.emplace_back(page.payload.begin(), page.payload.end());
    coordinator::group_table table;
    const auto changed = coordinator::replay_state(pages, table);
    EXPECT_TRUE(changed.has_value());
    return changed ? changed->groups : names{};
  }
  void pass_seconds(int seconds) {
    for (int i = 0; i < seconds; ++i) b.advance(1000);
  }

  test_broker b;
  std::vector<group_state_outcome> outcomes;  // a response is a view of its outcome
};

TEST_F(group_state_requests, scans_and_other_selections_have_separate_limits) {
  auto one_group = all_groups();
  one_group.group = "first";
  std::vector<group_state_outcome> accepted;
  b.hold_workers(0);
  for (int i = 0; i < 128; ++i) accepted.push_back(start(all_groups()));
  EXPECT_EQ(fetch(all_groups()).error_code, error_code::coordinator_load_in_progress);
  for (int i = 0; i < 256; ++i) accepted.push_back(start(one_group));
  EXPECT_EQ(fetch(one_group).error_code, error_code::coordinator_load_in_progress);
  // A request that selects nothing needs no worker.
  EXPECT_TRUE(fetch(request{}).has_groups);

  b.release_workers();
  accepted.push_back(start(all_groups()));
  accepted.push_back(start(one_group));
  for (const auto& outcome : accepted) ASSERT_EQ(groups_in(body_of(outcome)), names{"first"});
}

TEST_F(group_state_requests, a_kept_session_returns_only_changes_until_it_expires) {
  auto r = all_groups();
  r.keep_session = true;
  r.session_id = fetch(r).session_id;
  for (const char* group : {"second", "third"}) {
    pass_seconds(4);
    ASSERT_EQ(commit(b, group, {}, "t", 0, 1), error_code::none);
    const auto update = fetch(r);
    EXPECT_TRUE(update.is_incremental);
    EXPECT_EQ(groups_in(update), names{group});
    r.session_id = update.session_id;
  }
  pass_seconds(7);
  const auto complete = fetch(r);
  EXPECT_FALSE(complete.is_incremental);
  EXPECT_EQ(groups_in(complete), (names{"first", "second", "third"}));
}

TEST_F(group_state_requests, another_filter_gets_a_complete_result) {
  auto r = all_groups();
  r.keep_session = true;
  r.session_id = fetch(r).session_id;
  r.include_transactions = true;
  const auto complete = fetch(r);
  EXPECT_FALSE(complete.is_incremental);
  EXPECT_EQ(groups_in(complete), names{"first"});
}

TEST_F(group_state_requests, pages_are_kept_until_the_last_is_fetched_or_the_session_expires) {
  names expected{"first"};
  const std::string metadata(4000, 'm');
  for (int i = 0; i < 300; ++i) {
    auto large = commit_request(*expected.insert(std::to_string(i)).first, {}, "t", 0, i);
    large.topics[0].partitions[0].committed_metadata = metadata;
    b.call<protocol::offset_commit_response>(8, large);
  }
  const auto abandoned = fetch(all_groups());
  const auto first = fetch(all_groups());
  ASSERT_GE(first.page_count, 3);
  for (const std::int32_t page : {-1, first.page_count})
    EXPECT_EQ(fetch_page(first.session_id, page).error_code, error_code::invalid_request);

  auto received = groups_in(first);
  for (std::int32_t page = 1; page < first.page_count; ++page) {
    pass_seconds(4);
    received.merge(groups_in(fetch_page(first.session_id, page)));
  }
  EXPECT_EQ(received, expected);
  for (const uuid& session : {first.session_id, abandoned.session_id})
    EXPECT_EQ(fetch_page(session, 1).error_code, error_code::fetch_session_id_not_found);
}

}  // namespace
}  // namespace jackdaw::testing
