#include "registry_service.hpp"

#include <fmt/format.h>

#include <memory>
#include <set>
#include <string>
#include <utility>

#include "jackdaw/broker/known_users.hpp"
#include "jackdaw/net/server.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/call_schema_registry.hpp"
#include "jackdaw/protocol/registry_inquiry.hpp"
#include "jackdaw/registry/headers.hpp"
#include "jackdaw/registry/rest_interface.hpp"

namespace jackdaw::app {
namespace {

using protocol::call_schema_registry_response;

constexpr shard_id control_shard_id{0};

http::response refusal(int status, int code, std::string_view why) {
  auto r = http::error_response(code, why);
  r.status = status;
  return r;
}

http::response response_of(const http::request& asked, const call_schema_registry_response& given) {
  const auto* accept = asked.header("accept");
  const bool is_usual = given.content_type == registry::rest_answer{}.content_type;
  http::response r;
  r.status = given.status;
  r.content_type = is_usual ? registry::content_type_for(accept == nullptr ? std::string_view() : *accept)
                            : std::string_view(given.content_type);
  r.body = as_text(given.body);
  r.has_etag = true;  // clients read the same schemas again and again
  return r;
}

// Containers share a default cluster ID, so the CLI also sends a broker's advertised HOST:PORT, or only :PORT.
bool is_for_another_cluster(const http::request& request, broker::shard& shard) {
  if (request.path != "/v1/metadata/id") return false;
  std::set<std::string_view> addresses;
  for (const auto& [name, value] : request.query) {
    if (name == "jackdaw_broker") addresses.insert(value);
  }
  if (addresses.empty()) return false;
  const auto image = broker::metadata_image_of(shard);
  for (const auto& [id, registration] : image->brokers()) {
    for (const auto& endpoint : registration->endpoints) {
      const std::string port = ':' + std::to_string(endpoint.port);
      if (addresses.contains(port) || addresses.contains(endpoint.host + port)) return false;
    }
  }
  return true;
}

}  // namespace

struct registry_service::call {
  broker::outside_caller requester;
  http::request asked;
  http::responder respond;
  protocol::registry_inquiry inquiry;
};

http::handler registry_service::answers() {
  return admission_.for_callers(
      [this](const broker::outside_caller& requester, http::request asked, http::responder respond) {
        constexpr auto name = registry::accepts_all_fields;
        if (const auto* value = asked.header(name)) asked.query.emplace_back(name, *value);
        ask(std::make_shared<call>(call{requester, std::move(asked), std::move(respond), {}}));
      });
}

void registry_service::ask(const call_ptr& c) {
  auto* node = node_.load();
  if (node == nullptr)
    return c->respond(refusal(503, 50303, "This node is not serving clients; see /readyz for the reason"));
  host_.run_at(control_shard_id, [this, node, c] {
    if (is_for_another_cluster(c->asked, node->at(control_shard_id)))
      return c->respond(refusal(421, 421, "No broker of this cluster advertises that address"));
    const auto message = c->inquiry.message_of(c->asked);
    auto take = [this, c](const broker::reply& came) { answered(c, came); };
    node->at(control_shard_id)
        .ask(c->requester, 0, protocol::message_ref::of(message), std::move(take), net::system_now());
  });
}

// On shard 0's thread.
void registry_service::answered(const call_ptr& c, const broker::reply& came) {
  if (came.what != broker::reply::action::send) return c->respond(refusal(503, 50303, came.reason));
  const auto frame = came.bytes.view().subspan(sizeof(std::int32_t));
  const auto answer = protocol::decode_response<call_schema_registry_response>(frame, 0);
  if (!answer) return c->respond(refusal(500, 50001, to_string(answer.error())));
  const auto& given = answer->body;
  using step = protocol::registry_inquiry::step;
  switch (c->inquiry.after(given)) {
    case step::tell: return c->respond(response_of(c->asked, given));
    case step::ask_again: return ask(c);
    case step::give_up:
      return c->respond(refusal(503, 50003, given.error_message.value_or("no active controller responded")));
  }
}

}  // namespace jackdaw::app
