// Schema validation of produced records: where the schemas come from, and where rejected records go.
#pragma once

#include "entry/shard_feature.hpp"
#include "schema_checks.hpp"

namespace jackdaw::broker {

// On every shard. It does no work until a topic enables validation.
class validation_feature final : public shard_feature {
 public:
  static const feature_definition definition;

  explicit validation_feature(shard_state& shard);

 private:
  schema_checks checks_;
};

}  // namespace jackdaw::broker
