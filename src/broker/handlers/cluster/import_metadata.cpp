// ImportMetadata.
#include "jackdaw/protocol/messages/import_metadata.hpp"

#include "handlers/handler_waits.hpp"
#include "handlers/handlers.hpp"
#include "jackdaw/broker/import_mode.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {
namespace {

result<std::vector<std::byte>> import_response_payload(const server_info& server, log::disk& d, bool has_leader,
                                                       bytes_view payload) {
  if (server.kafka_import) return server.kafka_import->handle(payload);
  return migration::describe_completed_import(server.config.node_id, has_leader,
                                              *open_staged_log(d, server.storage->metadata_directory()));
}

}  // namespace

config_map dynamic_tls_settings(const metadata::image& image, const broker_config& config) {
  return effective_dynamic_config(layers_for_broker(image, config)).tls;
}

task<> handle_import_metadata(request_ptr r) {
  protocol::import_metadata_request body;
  if (!r->decode(body)) co_return;
  const auto& server = r->home().server();
  auto& d = r->home().disk();
  const bool has_leader = r->home().controller.id != broker_id{};
  const auto payload = co_await on_worker(r->home(), work_class::bulk,
                                          [&] { return import_response_payload(server, d, has_leader, body.payload); });
  protocol::import_metadata_response response;
  if (payload) {
    response.payload = *payload;
  } else {
    response.error_code = protocol::error_code::kafka_storage_error;
  }
  r->respond(response);
}

}  // namespace jackdaw::broker
