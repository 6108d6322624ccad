#include "health.hpp"

#include "jackdaw/admin/node_problems.hpp"

namespace jackdaw::cli {

namespace {

struct health_options {};

void check_health(context& ctx, const health_options&) {
  auto& client = ctx.client();
  check_serving(client, ctx.bootstrap);
  ctx.note(ctx.bootstrap + " is healthy");
}

}  // namespace

void add_health(command app, context& ctx) {
  add_verb<health_options>(
      app, ctx, "health", "Check that a node is serving requests", [](command, health_options&) {}, check_health);
}

}  // namespace jackdaw::cli
