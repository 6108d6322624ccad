// Predicts whether the schema registry will accept a plan.
#pragma once

#include <functional>

#include "jackdaw/admin/manifest_plan.hpp"

namespace jackdaw::admin {

// Changes nothing. Calls `on_rejected` with the label of each subject whose change would fail.
void check_planned_subjects(registry_client& registry, const manifest_plan& plan,
                            const std::function<void(const std::string& label, const failure&)>& on_rejected);

}  // namespace jackdaw::admin
