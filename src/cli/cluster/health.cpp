#include "health.hpp"

#include "jackdaw/protocol/messages/describe_cluster.hpp"

namespace jackdaw::cli {

using protocol::error_code;

namespace {

struct health_options {};

outcome<error_code> ask(net::client& client, std::int8_t endpoint_type) {
  protocol::describe_cluster_request asked;
  asked.endpoint_type = endpoint_type;
  auto answered = client.call<protocol::describe_cluster_response>(asked);
  if (!answered) return failure(answered.error());
  return answered->body.error_code;
}

// A server that has just started lets this question wait until it has joined its cluster.
outcome<void> check_health(context& ctx, const health_options&) {
  constexpr std::int8_t brokers = 1;
  constexpr std::int8_t controllers = 2;
  auto client = ctx.client();
  if (!client) return client.error();
  auto said = ask(**client, brokers);
  if (said && *said == error_code::mismatched_endpoint_type) said = ask(**client, controllers);
  if (!said) return said.error();
  if (*said != error_code::none) return refused(ctx.bootstrap, *said, std::nullopt);
  ctx.note(ctx.bootstrap + " serves");
  return boost::system::in_place_value;
}

}  // namespace

void add_health(command app, context& ctx) {
  add_verb<health_options>(
      app, ctx, "health", "Whether a server serves: for health checks", [](command, health_options&) {}, check_health);
}

}  // namespace jackdaw::cli
