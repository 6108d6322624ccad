// The admin operations for cluster links, against brokers with scripted responses.
#include "jackdaw/admin/links.hpp"

#include <gtest/gtest.h>

#include <cstring>
#include <deque>

#include "jackdaw/protocol/messages/alter_cluster_link.hpp"
#include "jackdaw/protocol/messages/describe_cluster_links.hpp"

namespace jackdaw::admin {
namespace {

using protocol::error_code;

struct link_script {
  std::deque<protocol::alter_cluster_link_response> changes;  // none left: the API is not supported
  protocol::describe_cluster_links_response description;
  std::vector<std::int32_t> receivers;  // of the changes
};

class link_script_transport final : public net::client_transport {
 public:
  explicit link_script_transport(link_script& script) : script_(script) {}
  bool poll(std::chrono::milliseconds, int) override { return false; }
  bool is_idle() const noexcept override { return true; }

  void send(net::raw_request request, broker_id to) override {
    if (request.key == protocol::api_key::metadata) return respond(request, protocol::metadata_response{});
    if (request.key == protocol::api_key::describe_cluster_links) return respond(request, script_.description);
    if (script_.changes.empty()) return request.done(fail(errc::unsupported, "unknown API"));
    script_.receivers.push_back(to.value());
    respond(request, script_.changes.front());
    script_.changes.pop_front();
  }

 private:
  template <class Response>
  static void respond(net::raw_request& request, const Response& response) {
    const auto frame = protocol::encode_response_frame({}, response, Response::version_max).bytes;
    net::raw_reply reply{buffer(frame.size() - 4), Response::version_max};
    std::memcpy(reply.frame.data(), frame.data() + 4, reply.frame.size());
    request.done(std::move(reply));
  }

  link_script& script_;
};

class link_operations : public testing::Test {
 protected:
  protocol::alter_cluster_link_response& then(error_code code) {
    auto& response = script.changes.emplace_back();
    response.error_code = code;
    return response;
  }

  auto alter(link::action action) {
    return attempt([&] { return alter_link(client, {.name = "dr", .action = action}); });
  }

  link_script script;
  net::client client{{}, std::make_unique<link_script_transport>(script)};
};

TEST_F(link_operations, follows_the_link_coordinator_and_starts_over_when_it_moves) {
  then(error_code::not_coordinator).coordinator_id = broker_id{1};
  then(error_code::not_coordinator).coordinator_id = broker_id{2};
  then(error_code::not_coordinator).coordinator_id = broker_id{2};
  then(error_code::none).source_cluster_id = "source";
  EXPECT_EQ(alter(link::action::sync).value().source_cluster_id, "source");
  EXPECT_EQ(script.receivers, (std::vector<std::int32_t>{-1, 1, -1, 2}));
}

TEST_F(link_operations, delete_of_an_unknown_link_succeeds_only_after_a_timed_out_attempt) {
  then(error_code::resource_not_found);
  EXPECT_EQ(alter(link::action::remove).error().status, failure_kind::not_found);
  then(error_code::request_timed_out);
  then(error_code::resource_not_found);
  EXPECT_TRUE(alter(link::action::remove));
}

TEST_F(link_operations, maps_errors_to_exit_statuses_without_retrying) {
  const std::pair<error_code, failure_kind> cases[] = {{error_code::duplicate_resource, failure_kind::already_exists},
                                                       {error_code::invalid_config, failure_kind::usage},
                                                       {error_code::invalid_request, failure_kind::failed}};
  for (const auto& [code, status] : cases) {
    then(code);
    const auto why = alter(link::action::create).error();
    EXPECT_EQ(why.status, status);
    EXPECT_EQ(why.code, code);
  }
  EXPECT_EQ(alter(link::action::create).error().code, error_code::unsupported_version);
}

TEST_F(link_operations, promotion_reports_an_unreachable_source_immediately) {
  then(error_code::coordinator_not_available).error_message = "Connection refused";
  const auto why = alter(link::action::promote).error();
  EXPECT_EQ(why.text, "Cannot promote the topics of link dr: Connection refused");
  EXPECT_TRUE(is_transient_link_failure(why));
}

TEST_F(link_operations, escapes_the_text_of_the_source) {
  constexpr std::string_view raw = "a\x1b[2J\n\xc2\x9b\xff";
  const std::string escaped = "a\\u001b[2J\\u000a\\u009b\xef\xbf\xbd";
  then(error_code::invalid_request).error_message = raw;
  EXPECT_NE(alter(link::action::create).error().text.find(escaped), std::string::npos);

  auto& described = script.description.links.emplace_back();
  described.source_cluster_id = described.sync_error = raw;
  described.skipped_topics.push_back({raw, raw, {}});
  auto& mirror = script.description.mirrors.emplace_back();
  mirror.detail = mirror.fetch_error = mirror.partitions.emplace_back().error = raw;
  const auto listing = describe_links(client, std::nullopt, link::detail_level::partitions);
  const auto& l = listing.links.at(0);
  const auto& m = listing.mirrors.at(0);
  for (const auto& text : {l.source_cluster_id, l.sync_error, l.skipped_topics.at(0).topic,
                           l.skipped_topics.at(0).reason, m.detail, m.fetch_error, m.partitions.at(0).error})
    EXPECT_EQ(text, escaped);
}

TEST(link_totals, leave_out_promoted_topics_and_other_links_and_saturate) {
  link_listing listing;
  const auto add = [&listing](const char* link, metadata::mirror_state state, std::int64_t records, std::int64_t ms) {
    auto& mirror = listing.mirrors.emplace_back();
    std::tie(mirror.link, mirror.state, mirror.lag_records, mirror.lag_ms) = std::tuple(link, state, records, ms);
  };
  add("dr", metadata::mirror_state::promoted, 7, 7000);
  add("other", metadata::mirror_state::mirroring, 7, 7000);
  add("dr", metadata::mirror_state::source_deleted, -1, -1);
  EXPECT_EQ(total_mirrors(listing, "dr").lag_records, -1);
  add("dr", metadata::mirror_state::mirroring, 2, 30);
  add("dr", metadata::mirror_state::mirroring, 3, 20);
  const auto t = total_mirrors(listing, "dr");
  EXPECT_EQ((std::vector{t.mirroring, t.stopped, t.promoted, t.lag_records, t.lag_ms}),
            (std::vector<std::int64_t>{2, 1, 1, 5, 30}));
  add("dr", metadata::mirror_state::mirroring, INT64_MAX, 0);
  EXPECT_EQ(total_mirrors(listing, "dr").lag_records, INT64_MAX);
}

TEST(link_remedies, fail_over_only_the_stopped_topic) {
  mirror_description mirror;
  mirror.topic = "shop.orders";
  mirror.link = "dr";
  EXPECT_TRUE(stop_remedies(mirror).empty());
  mirror.state = metadata::mirror_state::source_expired;
  EXPECT_TRUE(stop_remedies(mirror).at(1).ends_with(R"(jackdaw link failover dr --topics 'shop\.orders' --execute)"));
}

}  // namespace
}  // namespace jackdaw::admin
