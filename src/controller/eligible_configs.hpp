// What a change of min.insync.replicas does to eligible leader replicas.
#pragma once

#include <vector>

#include "jackdaw/base/config.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::controller {

// Partitions of the topic whose ISR is large enough for `min_isr` (see min_isr_setting()): from then on
// the ISR acknowledges alone, so no other replica is eligible any more. That is decided with the change of settings,
// not by a later walk: until then a replica could be elected that lacks records acknowledged meanwhile.
void forget_eligible(const metadata::topic& topic, std::int32_t min_isr, std::vector<metadata::record>& out);
// The same for all topics, when the value in `layers` applies literally. `layers.resource` isn't read.
void forget_eligible(const metadata::image& image, const config_layers& layers, std::vector<metadata::record>& out);
// The same for the topics that use the default of min.insync.replicas, when a minimum of 1 replaces it.
void forget_default_eligible(const metadata::image& image, std::vector<metadata::record>& out);

}  // namespace jackdaw::controller
