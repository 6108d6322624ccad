#include <gtest/gtest.h>

#include "quorum_outage_fixture.hpp"

namespace jackdaw::testing {
namespace {

using dedicated_controller_routes = groups_without_quorum;

// A broker that does not know the leader's address cannot open a connection for the response.
TEST_F(dedicated_controller_routes, connects_to_a_broker_only_while_its_messages_are_forwarded) {
  auto& member = *cluster.state(voters[0]).metadata;
  auto& routes = member.peers().routes();
  const auto address = member.address_of(home).value();
  const auto route = routes.route_to(home);
  ASSERT_TRUE(route);
  const broker::peer_origin forwarded{.accepts_replies = false};
  routes.on_closed(*route);
  EXPECT_FALSE(routes.connects_to(address));
  routes.learn(address, forwarded);
  EXPECT_TRUE(routes.connects_to(address));
  routes.learn(address, {.accepts_replies = true, .connection = route});
  EXPECT_FALSE(routes.connects_to(address));
  routes.learn(address, forwarded);
  EXPECT_FALSE(routes.connects_to(address)) << "the broker's own connection is still open";
}

}  // namespace
}  // namespace jackdaw::testing
