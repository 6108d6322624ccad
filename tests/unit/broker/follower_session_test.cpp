// What a follower's shard tells a leader: everything once, then what changed.
#include "partitions/replication/follower_session.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace jackdaw::testing {
namespace {

using broker::fetch_position;
using broker::follower_session;
using broker::partition_key;

constexpr uuid one_topic{1, 1}, another{2, 2};

partition_key key(std::int32_t partition, const uuid& of = one_topic) { return {of, partition_id{partition}}; }
fetch_position from(std::int64_t at) {
  return {leader_epoch{3}, offset{at}, leader_epoch{2}, offset{0}, static_cast<std::uint64_t>(at) + 1};
}

// "partition@offset" of what is named, "-partition" of what is forgotten.
std::vector<std::string> said(const protocol::fetch_request& request) {
  std::vector<std::string> out;
  for (const auto& t : request.topics) {
    for (const auto& p : t.partitions)
      out.push_back(std::to_string(p.partition.value()) + "@" + std::to_string(p.fetch_offset.value()));
  }
  for (const auto& t : request.forgotten_topics_data) {
    for (const auto& p : t.partitions) out.push_back("-" + std::to_string(p.value()));
  }
  return out;
}
using words = std::vector<std::string>;

struct asked {
  explicit asked(follower_session& s) : number(s.next(request, 1000)) {}
  protocol::fetch_request request;
  follower_session::request_number number;
};

TEST(follower_session, names_all_once_then_what_changed) {
  follower_session s(100);
  s.follow(key(0), from(5));
  s.follow(key(1), from(7));
  s.follow(key(0, another), from(9));
  const asked first(s);
  EXPECT_EQ(first.request.session_id, 0);
  EXPECT_EQ(first.request.session_epoch, 0);
  EXPECT_EQ(first.request.topics.size(), 2U);
  EXPECT_EQ(said(first.request), (words{"0@5", "1@7", "0@9"}));
  s.answered(77);
  s.follow(key(1), from(7));
  EXPECT_FALSE(s.has_news());
  const asked second(s);
  EXPECT_EQ(second.request.session_id, 77);
  EXPECT_EQ(second.request.session_epoch, 1);
  EXPECT_EQ(said(second.request), words{});
  s.follow(key(1), from(8));
  s.leave(key(0));
  const asked third(s);
  EXPECT_EQ(third.request.session_epoch, 2);
  EXPECT_EQ(said(third.request), (words{"1@8", "-0"}));
}

TEST(follower_session, takes_no_answer_to_what_it_does_not_ask_any_more) {
  follower_session s(100);
  s.follow(key(0), from(5));
  const asked first(s);
  EXPECT_TRUE(s.awaited_fetch(key(0), first.number));
  s.answered(1);
  s.follow(key(0), from(6));
  EXPECT_FALSE(s.awaited_fetch(key(0), first.number));
  const asked second(s);
  EXPECT_FALSE(s.awaited_fetch(key(0), first.number));
  EXPECT_TRUE(s.awaited_fetch(key(0), second.number));
  s.leave(key(0));
  EXPECT_FALSE(s.awaited_fetch(key(0), second.number));
  s.follow(key(0), from(6));
  EXPECT_FALSE(s.awaited_fetch(key(0), second.number)) << "it was left in between";
}

TEST(follower_session, a_new_log_start_keeps_the_response_in_flight) {
  follower_session s(100);
  auto at = from(5);
  s.follow(key(0), at);
  const asked first(s);
  at.log_start = offset{2};
  s.follow(key(0), at);
  EXPECT_EQ(said(asked(s).request), words{"0@5"});
  EXPECT_EQ(s.awaited_fetch(key(0), first.number)->fetch_id, at.fetch_id);
}

TEST(follower_session, a_new_session_does_not_refetch_records_that_the_owner_holds) {
  follower_session s(100);
  s.follow(key(0), from(5));
  s.follow(key(1), from(7));
  const asked first(s);
  s.hold(key(0));
  s.lost();
  EXPECT_EQ(said(asked(s).request), words{"1@7"});
  s.follow(key(0), from(6));
  EXPECT_EQ(said(asked(s).request), words{"0@6"});
}

TEST(follower_session, begins_anew_when_the_leader_lost_it) {
  follower_session s(100);
  for (int i = 0; i < 3; ++i) s.follow(key(i), from(i));
  const asked first(s);
  s.answered(5);
  s.leave(key(1));
  s.lost();
  EXPECT_FALSE(s.is_established());
  EXPECT_FALSE(s.awaited_fetch(key(0), first.number));
  const asked again(s);
  EXPECT_EQ(again.request.session_epoch, 0);
  auto words_said = said(again.request);
  EXPECT_EQ(words_said, (words{"0@0", "2@2"}));
}

TEST(follower_session, names_a_part_at_a_time_when_it_is_too_much) {
  follower_session s(2);
  for (int i = 0; i < 5; ++i) s.follow(key(i), from(i));
  EXPECT_EQ(said(asked(s).request), (words{"0@0", "1@1"}));
  EXPECT_TRUE(s.has_news());
  s.answered(5);
  EXPECT_EQ(said(asked(s).request), (words{"2@2", "3@3"}));
  EXPECT_EQ(said(asked(s).request), (words{"4@4"}));
  EXPECT_FALSE(s.has_news());
}

TEST(follower_session, gives_each_its_turn_with_a_leader_that_has_no_room_for_a_session) {
  follower_session s(2);
  for (int i = 0; i < 3; ++i) s.follow(key(i), from(i));
  EXPECT_EQ(said(asked(s).request), (words{"0@0", "1@1"}));
  s.answered(0);
  const auto second = said(asked(s).request);
  EXPECT_EQ(second.size(), 2U);
  EXPECT_EQ(std::count(second.begin(), second.end(), "2@2"), 1);
}

}  // namespace
}  // namespace jackdaw::testing
