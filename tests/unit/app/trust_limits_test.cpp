// Which CAs and which client authentication a node enforces before it has caught up.
#include "trust_limits.hpp"

#include <gtest/gtest.h>

namespace jackdaw::app {
namespace {

using net::client_certificates;

TEST(TrustLimits, CurrentConfigsRemoveAndRestoreCas) {
  const auto limit = next_trust_limit({}, {}, {true, {"a", "b"}, {"b", "c"}, ca_set{"b"}});
  EXPECT_EQ(limit.removed_cas, (ca_set{"a", "c"}));
  EXPECT_EQ(next_trust_limit(limit, limit, {true, {"a", "b"}, {"b"}, ca_set{"a", "b"}}).removed_cas, ca_set{"c"});
}

TEST(TrustLimits, StoredConfigsDoNotExcludeANewStaticCa) {
  EXPECT_EQ(next_trust_limit({}, {}, {false, {"new"}, {}, ca_set{"old"}}), trust_limit());
}

TEST(TrustLimits, StoredConfigsDoNotLiftRecordedLimits) {
  const trust_limit recorded{{"old"}, client_certificates::required};
  EXPECT_EQ(next_trust_limit(recorded, recorded, {false, {}, {}, ca_set{"old"}}), recorded);
  EXPECT_EQ(next_trust_limit(recorded, recorded, {true, {}, {}, ca_set{"old"}}), trust_limit());
}

TEST(TrustLimits, RestrictionsSeenWhileCatchingUpApply) {
  const auto limit = next_trust_limit({}, {}, {false, {}, {"a", "b"}, ca_set{"b"}, client_certificates::required});
  EXPECT_EQ(limit, (trust_limit{{"a"}, client_certificates::required}));
  EXPECT_EQ(next_trust_limit(limit, {}, {false, {}, {"b"}, ca_set{"a", "b"}}), trust_limit());
}

TEST(TrustLimits, UnreadableTruststoreChangesNoCa) {
  const trust_limit recorded{{"old"}};
  EXPECT_EQ(next_trust_limit(recorded, {}, {true, {"a"}, {"b"}, std::nullopt}), recorded);
}

TEST(TrustLimits, DecodingRejectsTruncatedAndInvalidFiles) {
  const trust_limits limits{{"", trust_limit{{"system"}, client_certificates::requested}},
                            {"CONTROLLER", trust_limit{{std::string(64, 'a')}, client_certificates::required}}};
  const auto text = encode_trust_limits(limits);
  const auto decoded = decode_trust_limits(text);
  ASSERT_TRUE(decoded);
  EXPECT_EQ(*decoded, limits);
  for (std::size_t size = 0; size < text.size(); ++size) EXPECT_FALSE(decode_trust_limits(text.substr(0, size)));
  for (const std::string line : {"removed-ca abc A", "client-auth none A", "client-auth required", ""})
    EXPECT_FALSE(decode_trust_limits("version 1\n" + line + "\nend\n")) << line;
}

}  // namespace
}  // namespace jackdaw::app
