#include "link_registries.hpp"

#include <boost/json/serialize.hpp>
#include <future>

#include "jackdaw/admin/registry_http.hpp"
#include "jackdaw/net/server.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/registry_inquiry.hpp"
#include "jackdaw/registry/rest.hpp"

namespace jackdaw::app {
namespace {

using admin::failure;
using admin::failure_kind;

constexpr std::size_t registry_response_bytes_max = 64 << 20;
// Per round. These allow for about 100,000 versions. A round has no deadline, because a rate limit can make a listing
// take any time: only a request that makes no progress times out.
constexpr std::size_t registry_round_bytes_max = 512 << 20;
constexpr std::size_t registry_round_values_max = 2'000'000;

// A parsed value needs far more memory than its two bytes of text, so the size alone does not bound the memory.
std::size_t count_json_values(std::string_view text) noexcept {
  std::size_t count = 1;
  bool is_in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      is_in_string = !is_in_string;
    } else if (!is_in_string && (text[i] == ',' || text[i] == '[' || text[i] == '{')) {
      ++count;
    }
  }
  return count;
}

class source_registry_transport final : public admin::registry_transport {
 public:
  explicit source_registry_transport(std::unique_ptr<registry_transport> http) : http_(std::move(http)) {}

  std::string url() const override { return http_->url(); }

  response send(const admin::registry_question& request) override {
    auto received = http_->send(request);
    bytes_ += received.body.size();
    values_ += count_json_values(received.body);
    if (bytes_ > registry_round_bytes_max || values_ > registry_round_values_max)
      throw failure(failure_kind::unreachable,
                    "the schema registry at " + url() + " is too large for a link; use jackdaw schema import");
    if (received.status == 401)
      throw failure(failure_kind::failed, "authentication failed at " + url() + "; check " +
                                              std::string(link::key::registry_user_info) +
                                              " or bearer.auth.* in the link's source configuration");
    return received;
  }

 private:
  std::unique_ptr<registry_transport> http_;
  std::size_t bytes_ = 0;
  std::size_t values_ = 0;
};

class local_registry_transport final : public admin::registry_transport {
 public:
  local_registry_transport(broker::node& node, broker::node_host& host, const net::cancellation& cancel)
      : node_(node), host_(host), cancel_(cancel) {}

  std::string url() const override { return "the built-in schema registry"; }

  response send(const admin::registry_question& request) override {
    using step = protocol::registry_inquiry::step;
    const registry::rest_call call{request.method, request.path, request.query,
                                   request.body.is_null() ? "" : boost::json::serialize(request.body)};
    protocol::registry_inquiry retries;
    while (true) {
      const auto frame = execute(call, retries);
      const auto decoded =
          admin::need(protocol::decode_response<protocol::call_schema_registry_response>(as_bytes(frame), 0));
      const auto next = retries.after(decoded.body);
      if (next == step::tell) return {decoded.body.status, std::string(as_text(decoded.body.body))};
      if (next == step::give_up)
        throw failure(failure_kind::unreachable,
                      std::string(decoded.body.error_message.value_or("no active controller responded")));
    }
  }

 private:
  // Returns the response without its size. The task owns its data, because this thread may stop waiting.
  std::string execute(const registry::rest_call& call, const protocol::registry_inquiry& retries) {
    const auto promise = std::make_shared<std::promise<result<std::string>>>();
    auto outcome = promise->get_future();
    host_.run_at(shard_id{0}, [node = &node_, call, retries, promise] {
      const auto message = retries.message_of(call);
      node->execute_as_broker(0, protocol::message_ref::of(message), [promise](const broker::reply& reply) {
        if (reply.what != broker::reply::action::send) return promise->set_value(fail(errc::closed, reply.reason));
        promise->set_value(std::string(as_text(reply.bytes.view().subspan(sizeof(std::int32_t)))));
      });
    });
    while (!cancel_.is_cancelled()) {
      if (outcome.wait_for(std::chrono::milliseconds(50)) == std::future_status::ready)
        return admin::need(outcome.get());
    }
    throw failure(failure_kind::unreachable, "this broker is shutting down");
  }

  broker::node& node_;
  broker::node_host& host_;
  const net::cancellation& cancel_;
};

}  // namespace

admin::registry_client source_registry(const link::registry_settings& settings,
                                       std::shared_ptr<const net::tls_context> tls,
                                       std::shared_ptr<const net::cancellation> cancel, admin::registry_access access) {
  auto servers = admin::parse_registry_urls(settings.url);
  for (auto& server : servers) server.login = settings.user_info;
  const net::http_client_options options{.body_bytes_max = registry_response_bytes_max,
                                         .tls = std::move(tls),
                                         .bytes_per_second_min = 256 * 1024,
                                         .cancel = std::move(cancel)};
  return admin::registry_client(std::make_unique<source_registry_transport>(
      admin::http_registry_transport(std::move(servers), options, std::move(access))));
}

admin::registry_client local_registry(broker::node& node, broker::node_host& host, const net::cancellation& cancel) {
  return admin::registry_client(std::make_unique<local_registry_transport>(node, host, cancel));
}

}  // namespace jackdaw::app
