#include "new_partitions.hpp"

#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "handlers/ask_coordinator.hpp"
#include "handlers/decisions.hpp"
#include "jackdaw/controller/topics.hpp"
#include "jackdaw/coordinator/offsets/new_partition_offsets.hpp"

namespace jackdaw::broker {
namespace {

std::vector<coordinator::new_partitions> accepted_partitions(const metadata::image& image,
                                                             const protocol::create_partitions_request& asked,
                                                             const std::vector<controller::grown_topic>& verdicts) {
  std::map<std::string_view, std::int32_t> counts;
  for (const auto& topic : asked.topics) counts.emplace(topic.name, topic.count);
  std::vector<coordinator::new_partitions> added;
  for (const auto& row : verdicts) {
    if (!row.outcome.ok()) continue;
    const auto& topic = *image.find_topic(row.name);
    added.push_back({row.name, topic.id(), partition_id{topic.partition_count()}, partition_id{counts.at(row.name)}});
  }
  return added;
}

controller::verdict initial_offsets_failure(protocol::error_code why) {
  using protocol::error_code;
  if (why == error_code::not_coordinator)
    return controller::refuse(error_code::not_controller, "no active controller responded; try again");
  if (why == error_code::policy_violation) {
    return controller::refuse(why,
                              "The offsets of the new partitions exceed the group coordinator's memory limit. Delete "
                              "unused groups of this topic, or raise jackdaw.memory.groups.bytes.");
  }
  return controller::refuse(error_code::kafka_storage_error,
                            "Failed to store the offsets of the new partitions. Check the controller's disk.");
}

void reject_new_partitions(request& r, std::vector<controller::grown_topic>& verdicts, protocol::error_code why) {
  refuse_all(verdicts, initial_offsets_failure(why), why == protocol::error_code::not_coordinator);
  respond_grown(r, verdicts);
}

}  // namespace

void respond_grown(request& r, const std::vector<controller::grown_topic>& topics) {
  protocol::create_partitions_response message;
  for (const auto& topic : topics) {
    auto& row = message.results.emplace_back();
    row.name = topic.name;
    row.error_code = topic.outcome.code;
    row.error_message = sentence_of(r, topic.outcome);
  }
  r.respond(message);
}

void store_initial_offsets(request_ptr r, void (*create)(request_ptr)) {
  protocol::create_partitions_request asked;
  if (!r->decode(asked)) return;
  if (asked.validate_only) return create(std::move(r));
  auto& shard = r->home();
  auto verdicts = controller::create_partitions(*shard.image, asked, shard.random).reply;
  auto added = accepted_partitions(*shard.image, asked, verdicts);
  if (added.empty()) return create(std::move(r));
  ask_coordinator<protocol::error_code>(
      std::move(r),
      [added = std::move(added)](active_coordinator& host, request& /*it*/, auto done) mutable {
        host.start_new_partitions(std::move(added), std::move(done));
      },
      [create, verdicts = std::move(verdicts)](request_ptr it, protocol::error_code& outcome) mutable {
        if (outcome == protocol::error_code::none) return create(std::move(it));
        reject_new_partitions(*it, verdicts, outcome);
      });
}

}  // namespace jackdaw::broker
