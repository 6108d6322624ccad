// What a member of the cluster has to do with the schema registry.
#include <fmt/format.h>

#include "cluster_member.hpp"

namespace jackdaw::broker {

void cluster_member::call_registry(registry::rest_call call, bool is_for_newest, registry::right_check may,
                                   registry_requests::answer_function done, const events::origin& from) {
  const bool changes = registry::may_change(call);
  auto& reader = call.body.empty() ? schema_reader_ : schema_checker_;
  if (!changes && !is_for_newest) return reader.ask(std::move(call), std::move(may), std::move(done));
  if (!roles_) return done({protocol::error_code::not_controller, "this node is not the active controller"});
  // Brokers that pass calls on wait until they have the image that this node's shards have then.
  auto answer = [this, done = std::move(done)](registry_answer given) mutable {
    if (given.error != protocol::error_code::none) return done(std::move(given));
    when_published(state_.committed()->position().index,
                   [done = std::move(done), given = std::move(given)]() mutable { done(std::move(given)); });
  };
  roles_->schemas.ask(std::move(call), std::move(may), std::move(answer), from);
}

void cluster_member::report_invalid_records() {
  for (const auto& m : state_.schemas().take_invalid_records()) {
    shard_.log(log_level::error,
               fmt::format("Invalid schema registry record (at_or_before_entry={}): {} is quarantined: {}. It remains "
                           "readable; delete it permanently to reuse its name. Please report this line as a bug",
                           state_.committed()->position().index.value(), m.name, m.why));
  }
}

}  // namespace jackdaw::broker
