// The probes use the console's lanes. A request that the peer holds until it is ready blocks its connection, and the
// peer may need the other lanes to become ready.
#include "release_prober.hpp"

#include <chrono>
#include <utility>

#include "context/calls.hpp"
#include "jackdaw/protocol/software_name.hpp"
#include "release_probes.hpp"

namespace jackdaw::broker {
namespace {

constexpr duration release_probe_timeout = std::chrono::seconds(30);

}  // namespace

release_prober::release_prober(shard_context& control_shard, const peer_addresses& peers)
    : shard_(control_shard), peers_(peers), probes_(std::make_unique<release_probes>()) {}

release_prober::~release_prober() = default;

probe_result release_prober::on_message(const peer_address& from, const metadata::broker_registered* registration) {
  const release_probes::process_id process{from.id, from.incarnation};
  probes_->add(process);
  if (registration != nullptr && registration->incarnation == from.incarnation)
    return probe_broker(*registration, from.password);
  // A broker without a controller listener is probed when it registers, so that it gets the rejection as a response.
  if (from.listener == peer_listener::controllers &&
      probes_->try_begin(process, probe_kind::controller, shard_.now.steady))
    tasks_.spawn(request_configs(from));
  return probes_->result_of(process, probe_kind::controller, shard_.now.steady);
}

probe_result release_prober::probe_broker(const metadata::broker_registered& broker, const std::string& password) {
  const release_probes::process_id process{broker.id, broker.incarnation};
  if (probes_->try_begin(process, probe_kind::broker, shard_.now.steady)) {
    if (auto at = peers_.find_broker(broker)) {
      if (!password.empty()) at->password = password;
      // Prefer the peer's own password, because a starting broker cannot check a stored user yet.
      at->is_proven = at->password.empty();
      tasks_.spawn(request_api_versions(std::move(*at), broker.incarnation));
    } else {
      probes_->end(process, probe_kind::broker, probe_result::unknown);
    }
  }
  return probes_->result_of(process, probe_kind::broker, shard_.now.steady);
}

task<> release_prober::request_api_versions(peer_address at, uuid incarnation) {
  protocol::api_versions_request request;
  request.client_software_name = protocol::own_software_name;
  request.client_software_version = "node";
  const auto response = co_await call(shard_, to_node(at, peer_lane::console), with_version(3, request),
                                      shard_.now.steady + release_probe_timeout);
  probes_->end({at.id, incarnation}, probe_kind::broker,
               response ? probe_result_of(response->body) : probe_result::unknown);
}

task<> release_prober::request_configs(peer_address at) {
  const auto name = std::to_string(at.id.value());
  protocol::describe_configs_request request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<std::int8_t>(metadata::config_resource::broker);
  resource.resource_name = name;
  resource.configuration_keys = {config_of_all_releases, config_since_0_5_0};
  const auto response = co_await call(shard_, to_node(at, peer_lane::console_fetch), with_version(4, request),
                                      shard_.now.steady + release_probe_timeout);
  probes_->end({at.id, at.incarnation}, probe_kind::controller,
               response ? probe_result_of(response->body) : probe_result::unknown);
}

}  // namespace jackdaw::broker
