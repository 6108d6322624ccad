// Creates or alters a link, after checking that the source accepts its settings.
#pragma once

#include "link_command.hpp"

namespace jackdaw::broker {

// `current` is null for a new link.
task<link_result> set_up_link(shard_context& shard, std::shared_ptr<const metadata::cluster_link> current,
                              const link_command* command);

}  // namespace jackdaw::broker
