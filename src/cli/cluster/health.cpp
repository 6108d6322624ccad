#include "health.hpp"

#include "jackdaw/protocol/messages/describe_cluster.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

struct health_options {};

error_code ask(net::client& client, std::int8_t endpoint_type) {
  protocol::describe_cluster_request asked;
  asked.endpoint_type = endpoint_type;
  auto answered = need(client.call<protocol::describe_cluster_response>(asked));
  return answered.body.error_code;
}

// A server that has just started lets this question wait until it has joined its cluster.
void check_health(context& ctx, const health_options&) {
  constexpr std::int8_t brokers = 1;
  constexpr std::int8_t controllers = 2;
  auto& client = ctx.client();
  auto said = ask(client, brokers);
  if (said == error_code::mismatched_endpoint_type) said = ask(client, controllers);
  if (said != error_code::none) throw refused(ctx.bootstrap, said, std::nullopt);
  ctx.note(ctx.bootstrap + " is healthy");
}

}  // namespace

void add_health(command app, context& ctx) {
  add_verb<health_options>(
      app, ctx, "health", "Check that a node is serving requests", [](command, health_options&) {}, check_health);
}

}  // namespace jackdaw::cli
