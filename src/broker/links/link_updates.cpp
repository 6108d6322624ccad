// UpdateClusterLink and MirrorOffsets: what the active controller stores for cluster links.
#include "handlers/ask_coordinator.hpp"
#include "handlers/decisions.hpp"
#include "jackdaw/controller/cluster_links.hpp"
#include "jackdaw/coordinator/offsets/mirrored_offsets.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "links_feature.hpp"

namespace jackdaw::broker {
namespace {

using link_update = change<protocol::update_cluster_link_request, controller::updated_link>;

void respond_to_link_update(link_update& c) {
  const auto& outcome = c.reply.outcome;
  if (!outcome.ok()) c.reply.mirrors.assign(c.asked.mirrors.size(), controller::verdict{outcome.code, std::nullopt});
  protocol::update_cluster_link_response response;
  response.error_code = outcome.code;
  response.error_message = outcome.message;
  for (const auto& mirror : c.reply.mirrors) response.mirrors.push_back({mirror.code, mirror.message, {}});
  c.r->respond(response);
}

struct mirrored_offsets_outcome {
  protocol::error_code error = protocol::error_code::none;
  std::vector<std::string_view> skipped_groups;  // views into the request, or into `group_names`
  std::vector<protocol::mirror_offsets_response::offset_conflict> conflicts{};
  std::shared_ptr<const void> group_names{};
  std::vector<std::string_view> held_groups{};
};

// On shard 0.
struct offset_mirroring_run {
  coordinator::offset_mirroring job;
  unique_function<void(mirrored_offsets_outcome)> done;
  protocol::error_code error = protocol::error_code::none;
  std::size_t unfinished = 1;  // the steps that are not stored yet, and the last turn

  void finish_one(protocol::error_code code) {
    if (error == protocol::error_code::none) error = code;
    if (--unfinished != 0) return;
    if (error == protocol::error_code::none && job.is_out_of_memory())
      error = protocol::error_code::coordinator_not_available;
    done({error, job.skipped_groups(), job.conflicts(), job.group_names(), job.held_groups()});
  }
};

// The steps have no origin, so they cause no events.
void mirror_offsets_in_turns(active_coordinator& host, const std::shared_ptr<offset_mirroring_run>& run) {
  host.in_turns(
      [&host, run] {
        if (run->job.is_done() || run->error != protocol::error_code::none) return false;
        ++run->unfinished;
        host.decide<coordinator::rows_answer>(
            &coordinator::group_coordinator::groups,
            [&run](auto& groups, auto w, now_t now, auto& effects) { run->job.step(groups, w, now, effects); },
            [run](const coordinator::rows_answer& a) { run->finish_one(a.error); });
        return true;
      },
      [run](bool is_complete) {
        run->finish_one(is_complete ? protocol::error_code::none : protocol::error_code::not_coordinator);
      });
}

}  // namespace

void handle_update_cluster_link(request_ptr r) {
  auto c = decode_change<link_update>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](link_update& it, const metadata::image& image, random_source& random) {
        return controller::update_cluster_link({image, it.config(), random}, it.asked);
      },
      respond_to_link_update);
}

void handle_mirror_offsets(request_ptr r) {
  protocol::mirror_offsets_request message;
  if (!r->decode(message)) return;
  ask_coordinator<mirrored_offsets_outcome>(
      std::move(r),
      [message = std::move(message)](active_coordinator& host, request&, auto done) mutable {
        mirror_offsets_in_turns(host, std::make_shared<offset_mirroring_run>(offset_mirroring_run{
                                          coordinator::offset_mirroring(std::move(message)), std::move(done)}));
      },
      [](request& it, mirrored_offsets_outcome& outcome) {
        protocol::mirror_offsets_response response;
        response.error_code = outcome.error;
        response.skipped_groups = std::move(outcome.skipped_groups);
        response.conflicts = std::move(outcome.conflicts);
        response.held_groups = std::move(outcome.held_groups);
        it.respond(response);
      });
}

}  // namespace jackdaw::broker
