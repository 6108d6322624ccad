// UpdateClusterLink and MirrorOffsets: what the active controller stores for cluster links.
#include "decisions.hpp"
#include "jackdaw/controller/cluster_links.hpp"
#include "jackdaw/coordinator/broker_settings.hpp"

namespace jackdaw::broker {
namespace {

using link_update = format_change<protocol::update_cluster_link_request, controller::updated_link>;

// A dedicated controller uses the brokers' value unless its own file has one.
std::int16_t default_replication_factor_for(const broker_config& config, const metadata::image& image) {
  const std::string key = "default.replication.factor";
  if (config.is_broker || config.settings.contains(key)) return config.default_replication_factor;
  const auto configured = parse(*find_key(config_scope::broker, key), coordinator::setting_of_brokers(image, key));
  return configured ? static_cast<std::int16_t>(configured->integer()) : config.default_replication_factor;
}

void respond_to_link_update(link_update& c) {
  const auto& outcome = c.reply.outcome;
  if (!outcome.ok()) c.reply.mirrors.assign(c.asked.mirrors.size(), controller::verdict{outcome.code, std::nullopt});
  protocol::update_cluster_link_response response;
  response.error_code = outcome.code;
  response.error_message = outcome.message;
  for (const auto& mirror : c.reply.mirrors) response.mirrors.push_back({mirror.code, mirror.message, {}});
  c.r->respond(response);
}

}  // namespace

void handle_update_cluster_link(request_ptr r) {
  auto c = decode_change<link_update>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](link_update& it, const metadata::image& image, random_source& random) {
        return controller::update_cluster_link(
            {image, it.config(), random, default_replication_factor_for(it.config(), image), it.older_voter}, it.asked);
      },
      respond_to_link_update);
}

void handle_mirror_offsets(request_ptr r) { r->close_connection("MirrorOffsets is not supported"); }

}  // namespace jackdaw::broker
