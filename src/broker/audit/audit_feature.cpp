#include "audit_feature.hpp"

#include "audit_events.hpp"
#include "auditor.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/audit/sink.hpp"
#include "metrics/chosen_samples.hpp"

namespace jackdaw::broker {

constinit const feature_definition audit_feature::definition{.attach = [](shard_state& shard) {
  if (shard.server().audit) shard.features.add<audit_feature>(shard);
}};

audit_feature::audit_feature(shard_state& shard) : shard_(shard) {
  auto& sink = *shard.server().audit;
  auto observer = std::make_unique<auditor>(shard, sink);
  auditor_ = observer.get();
  shard.observer = std::move(observer);
  shard.observe_event = [&sink](const events::event& e) {
    if (auto entry = audit_record_of(e)) sink.submit(std::move(*entry));
  };
}

task<> audit_feature::add_metrics(chosen_samples* out) {
  if (shard_.id() != control_shard_id) co_return;
  const auto counts = shard_.server().audit->statistics();
  out->add(metric::audit_written, counts.written);
  out->add(metric::audit_dropped, counts.dropped);
  out->add(metric::audit_suppressed, counts.suppressed);
  out->add(metric::audit_write_errors, counts.write_errors);
}

}  // namespace jackdaw::broker
