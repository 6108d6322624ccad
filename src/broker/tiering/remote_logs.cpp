// AlterRemoteLogs.
#include "jackdaw/controller/remote_logs.hpp"

#include "handlers/decisions.hpp"
#include "tiering_feature.hpp"

namespace jackdaw::broker {

void handle_alter_remote_logs(request_ptr r) {
  using remote_logs_change = change<protocol::alter_remote_logs_request, controller::altered_remote_logs>;
  auto c = decode_change<remote_logs_change>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](remote_logs_change& it, const metadata::image& image, random_source&) {
        auto decided = controller::alter_remote_logs(image, it.asked);
        if (!decided.reply.outcome.ok()) return decided;
        for (auto& election : controller::transfer_leaders(image, it.asked, it.config()))
          decided.records.push_back(std::move(election));
        return decided;
      },
      [](remote_logs_change& it) {
        protocol::alter_remote_logs_response response;
        response.error_code = it.reply.outcome.code;
        it.r->respond(response);
      });
}

}  // namespace jackdaw::broker
