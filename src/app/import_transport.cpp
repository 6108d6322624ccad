#include "import_transport.hpp"

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/import_metadata.hpp"
#include "listener_addresses.hpp"
#include "network_options.hpp"
#include "process.hpp"
#include "shard_handler.hpp"
#include "worker_threads.hpp"

namespace jackdaw::app {
namespace {

constexpr std::int16_t import_metadata_version = 0;

secure_listeners only_controller_listeners(secure_listeners secured) {
  std::erase_if(secured.options, [](const auto& l) { return l.use != listener_use::controllers; });
  return secured;
}

result<std::vector<std::byte>> import_payload_of(const result<std::shared_ptr<buffer>>& frame) {
  // The link logs the cause once; its text differs between attempts.
  if (!frame) return fail(errc::unreachable, "no response");
  const auto response =
      protocol::decode_response<protocol::import_metadata_response>((*frame)->view(), import_metadata_version);
  if (!response) return response.error();
  const auto& body = response->body;
  if (body.error_code == protocol::error_code::cluster_authorization_failed)
    return fail(errc::invalid_argument, "denied CLUSTER_ACTION; add this node's principal to its super.users");
  if (body.error_code != protocol::error_code::none) return fail(errc::io, "it cannot read its import manifest");
  return std::vector(body.payload.begin(), body.payload.end());
}

}  // namespace

import_transport::import_transport(broker_config config, secure_listeners secured)
    : config_(std::move(config)),
      secured_(std::move(secured)),
      issuers_(secured_.policies),
      workers_(worker_threads(config_)),
      server_(network_options(config_, 1, only_controller_listeners(secured_)), workers_) {}

import_transport::~import_transport() {
  server_.stop();
  server_.join();
  workers_.stop();
}

result<endpoint_config> import_transport::bind() {
  // A port conflict must stop the node while Kafka can still start.
  if (auto bound = net::server(network_options(config_, 1, secured_), workers_).bind(); !bound) return bound.error();
  if (auto bound = server_.bind(); !bound) return bound.error();
  if (!config_.is_controller) return endpoint_config{};
  auto listeners = with_host_names(config_.controller_listeners);
  if (!listeners.empty()) listeners.front().port = server_.bound_port(0);
  return quorum_endpoint_of(config_, listeners, {});
}

result<void> import_transport::start(log::disk& d, broker::import_mode mode) {
  broker::node_options options;
  options.config = config_;
  options.random_seed = random_seed();
  options.login_policies = secured_.policies;
  options.login_secret = random_secret() + random_secret();
  options.kafka_import = std::make_shared<const broker::import_mode>(std::move(mode));
  auto opened = broker::node::open(std::move(options), d, *this);
  if (!opened) return opened.error();
  node_ = std::move(*opened);
  handler_ = std::make_unique<shard_handler>(node_->at(shard_id{0}), node_->info().cluster_id);
  server_.start({handler_.get()}, [this](auto stopped) { node_->stop(std::move(stopped)); });
  // The users and ACLs apply before the first connection.
  std::promise<result<void>> started;
  auto outcome = started.get_future();
  node_->start([promise = std::move(started)](result<void> r) mutable { promise.set_value(std::move(r)); });
  if (auto ready = outcome.get(); !ready) return ready;
  return server_.open();
}

import_transport::pending_response import_transport::call(const endpoint_config& to, bytes_view payload) {
  protocol::import_metadata_request request;
  request.payload = payload;
  protocol::request_header header;
  header.api_version = import_metadata_version;
  auto frame = protocol::encode_request_frame(std::move(header), request);
  JD_ASSERT(frame, to_string(frame.error()));
  const auto response = std::make_shared<std::promise<result<std::vector<std::byte>>>>();
  auto pending = response->get_future();
  server_.run_at(shard_id{0}, [this, to, response, bytes = std::move(*frame)]() mutable {
    server_.environment(shard_id{0})
        .call_peer({broker_id{}, to.host, to.port}, broker::peer_lane::quorum, std::move(bytes),
                   [response](const auto& received) { response->set_value(import_payload_of(received)); });
  });
  return pending;
}

}  // namespace jackdaw::app
