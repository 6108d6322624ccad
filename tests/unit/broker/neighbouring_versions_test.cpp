// Nodes of two versions in one quorum: what only the later one knows is no trouble to the other.
#include "forwarding_fixture.hpp"
#include "jackdaw/protocol/messages/peer_message.hpp"
#include "jackdaw/raft/wire.hpp"

namespace jackdaw::testing {
namespace {

class neighbouring_versions : public ::testing::TestWithParam<std::uint64_t>, protected forwarding_nodes {
 protected:
  neighbouring_versions() : forwarding_nodes(GetParam()) {}

  bool knows(broker_id id, const std::string& topic) {
    return cluster.state(id).metadata->committed()->find_topic(topic) != nullptr;
  }
  void create_everywhere(const std::string& topic) {
    const auto a = ask<protocol::create_topics_response>(others().front(), 0, 7, create(topic));
    ASSERT_EQ(a->body.topics.at(0).error_code, error_code::none);
    ASSERT_TRUE(cluster.run_until([&] {
      const auto ids = cluster.ids();
      return std::all_of(ids.begin(), ids.end(), [&](broker_id id) { return !cluster.is_up(id) || knows(id, topic); });
    }));
  }
};

TEST_P(neighbouring_versions, elect_replicate_and_replace_each_other_in_a_roll) {
  // One after the other is replaced by the later version, whoever leads.
  ASSERT_NO_FATAL_FAILURE(start_all());
  for (const auto id : cluster.ids()) {
    ASSERT_NO_FATAL_FAILURE(create_everywhere("before" + std::to_string(id.value())));
    cluster.kill(id, crash_kind::process);
    client.forget(id);
    ASSERT_TRUE(cluster.run_until([&] { return leader().has_value(); }));
    cluster.speak_later_version(id);
    cluster.start(id);
    ASSERT_TRUE(cluster.run_until([&] { return leader() && knows_leader(id); }));
  }
  ASSERT_NO_FATAL_FAILURE(create_everywhere("after"));
  for (const auto id : cluster.ids()) EXPECT_TRUE(knows(id, "before1")) << id.value();
}

TEST_P(neighbouring_versions, tell_the_later_controller_what_the_older_one_did_not_note) {
  ASSERT_NO_FATAL_FAILURE(start_all());
  const auto all_features = [&](bool are_known) {
    const auto image = cluster.state(*leader()).metadata->committed();
    return std::all_of(image->brokers().begin(), image->brokers().end(),
                       [&](const auto& b) { return b.value->features.empty() != are_known; });
  };
  ASSERT_TRUE(all_features(true));
  const auto epoch = cluster.state(*leader()).metadata->committed()->find_broker(broker_id{1})->epoch;
  cluster.state(*leader()).metadata->submit(
      [](const metadata::image& image, random_source&) {
        std::vector<metadata::record> out;
        for (const auto& [id, broker] : image.brokers()) {
          auto older = *broker;
          older.features.clear();
          out.emplace_back(std::move(older));
        }
        return out;
      },
      [&](const result<void>& outcome) {
        EXPECT_TRUE(outcome);
        EXPECT_TRUE(all_features(false));
      });
  ASSERT_TRUE(cluster.run_until([&] { return leader() && all_features(true); }));
  EXPECT_EQ(cluster.state(*leader()).metadata->committed()->find_broker(broker_id{1})->epoch, epoch);
}

INSTANTIATE_TEST_SUITE_P(seeds, neighbouring_versions, ::testing::Range(std::uint64_t{1}, std::uint64_t{6}));

class later_messages : public forwarding {
 protected:
  // As it comes from another node; what is said when the connection is closed for it.
  std::string send(std::int16_t version, bytes_view payload) {
    protocol::peer_message m;
    m.api_version = version;
    m.cluster_id = cluster.state(near).server().cluster_id;
    m.from_id = far;
    m.to_id = near;
    m.payload = payload;
    const auto frame = protocol::encode_sized(m, 0);
    std::string closed;
    cluster.handle(near, 0, cluster.connect(near, 0, "CONTROLLER", "node"),
                   test_cluster::copy_of(bytes_view(frame).subspan(4)),
                   [&closed](const broker::reply& r) { closed = r.reason; });
    cluster.run_for(std::chrono::milliseconds(100));
    return closed;
  }
};

TEST_F(later_messages, of_another_version_close_the_connection_with_what_to_do) {
  const auto why = send(1, {});
  EXPECT_NE(why.find("consecutive releases"), std::string::npos) << why;
}

TEST_F(later_messages, of_an_unknown_kind_are_dropped_and_told_once) {
  // Message{from: 1, to: 2, term: 3, 900: {}}
  std::vector<std::byte> unknown;
  for (const int b : {0x08, 0x01, 0x10, 0x02, 0x18, 0x03, 0xA2, 0x38, 0x00})
    unknown.push_back(static_cast<std::byte>(b));
  ASSERT_EQ(raft::decode_message(unknown).error().code, errc::unsupported);
  for (int i = 0; i < 3; ++i) EXPECT_EQ(send(0, unknown), "");
  const auto& said = cluster.said(near);
  EXPECT_EQ(std::count_if(said.begin(), said.end(),
                          [](const auto& s) { return s.find("Failed to decode") != std::string::npos; }),
            1);
  make_topic("still_there");
}

}  // namespace
}  // namespace jackdaw::testing
