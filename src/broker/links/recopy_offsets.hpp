// A source that lost records reuses their offsets. A group that has committed beyond them here would skip the new
// records after a recopy, so it is rewound first, while the old copy still shows where the logs diverge.
#pragma once

#include <map>
#include <string>

#include "jackdaw/protocol/messages/mirror_offsets.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

// By topic name; only the topics that diverge from the source.
using offset_rewinds = std::map<std::string, protocol::mirror_offsets_request, std::less<>>;

// For the ready mirrors of `recopy`. A topic that cannot be compared waits.
task<offset_rewinds> find_offset_rewinds(const link_session* session, const metadata::image* image,
                                         const link::source_metadata* source, link_result* recopy);
// Adds the groups to the messages of their topics. Rejects a topic if one of these groups is running.
task<> rewind_group_offsets(const link_session* session, const offset_rewinds* rewinds, bool validate_only,
                            link_result* recopy);
// Before a failback truncates the logs. Share groups have no commit times, so fork points cannot rewind them later.
// Rejects all ready topics if one of these groups is running.
task<> rewind_share_groups(const link_session* session, protocol::mirror_offsets_request forks, bool validate_only,
                           link_result* failback);

}  // namespace jackdaw::broker
