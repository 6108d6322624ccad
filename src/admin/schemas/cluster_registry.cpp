// Reaches the built-in schema registry with CallSchemaRegistry.
#include <boost/json/serialize.hpp>

#include "jackdaw/admin/registry_client.hpp"
#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/registry_inquiry.hpp"
#include "jackdaw/registry/rest.hpp"

namespace jackdaw::admin {
namespace {

class built_in_registry final : public registry_transport {
 public:
  explicit built_in_registry(net::client& client) : client_(client) {}

  std::string url() const override { return "the built-in schema registry"; }

  response send(const registry_question& request) override {
    using step = protocol::registry_inquiry::step;
    const registry::rest_call call{request.method, request.path, request.query,
                                   request.body.is_null() ? "" : boost::json::serialize(request.body)};
    protocol::registry_inquiry retries;
    while (true) {
      const auto received = need(client_.call<protocol::call_schema_registry_response>(retries.message_of(call)));
      const auto& body = received.body;
      switch (retries.after(body)) {
        case step::ask_again: break;
        case step::tell: return {body.status, std::string(as_text(body.body))};
        case step::give_up:
          throw failure(failure_kind::unreachable,
                        std::string(body.error_message.value_or("no active controller responded")));
      }
    }
  }

 private:
  net::client& client_;
};

}  // namespace

registry_client cluster_registry(net::client& client) {
  return registry_client(std::make_unique<built_in_registry>(client));
}

}  // namespace jackdaw::admin
