// The audit log (docs/security/audit-records.md). Attached only if it is enabled.
#pragma once

#include "entry/shard_feature.hpp"

namespace jackdaw::broker {

class auditor;

class audit_feature final : public shard_feature {
 public:
  static const feature_definition definition;

  // Installs the auditor as the shard's request observer, and records admin events.
  explicit audit_feature(shard_state& shard);

  auditor& recorder() const noexcept { return *auditor_; }
  task<> add_metrics(chosen_samples* out) override;

 private:
  shard_state& shard_;
  auditor* auditor_ = nullptr;  // shard_state::observer owns it
};

}  // namespace jackdaw::broker
