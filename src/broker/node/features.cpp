// The only file that names the features.
#include "features.hpp"

#include "audit/audit_feature.hpp"
#include "links/links_feature.hpp"
#include "shares/share_groups.hpp"
#include "tiering/tiering_feature.hpp"
#include "validation/validation_feature.hpp"
#include "views/views_feature.hpp"

namespace jackdaw::broker {

std::span<const feature_definition* const> linked_features() noexcept {
  static constexpr const feature_definition* all[] = {&audit_feature::definition,   &validation_feature::definition,
                                                      &share_groups::definition,    &views_feature::definition,
                                                      &tiering_feature::definition, &links_feature::definition};
  return all;
}

}  // namespace jackdaw::broker
