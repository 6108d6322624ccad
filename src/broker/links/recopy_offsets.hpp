// A source that lost records reuses their offsets. A group whose offset in this cluster is beyond the divergence would
// skip the new records after a recopy or a failback, so the link rewinds the group.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "jackdaw/protocol/messages/mirror_offsets.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

// The key is the topic name. A topic has an entry only if it diverges from the source.
using offset_rewinds = std::map<std::string, protocol::mirror_offsets_request, std::less<>>;

// Compares the ready mirrors of `recopy` with the source. If a comparison fails, the topic gets the outcome `waiting`.
task<offset_rewinds> find_offset_rewinds(const link_session* session, const metadata::image* image,
                                         const link::source_metadata* source, link_result* recopy);
// Lists the groups to rewind in each topic's message, and changes no offset. Rejects a topic that a running group
// reads.
task<> plan_group_rewinds(const link_session* session, const offset_rewinds* rewinds, link_result* recopy);
// Rewinds the groups to the mirror's stored divergences. All replicas must be empty, so that no consumer can pass a
// divergence again. Returns the reason if the recopy must wait.
task<std::optional<std::string>> rewind_to_divergences(const link_session* session, uuid topic,
                                                       const metadata::mirror_topic* mirror);
// Rewinds the share groups to the fork points before a failback truncates the logs. Rejects all ready topics if a
// share group that must be rewound is running.
task<> rewind_share_groups(const link_session* session, protocol::mirror_offsets_request forks, bool validate_only,
                           link_result* failback);
// Rewinds the groups that are beyond the end of a mirror, because producers reuse those offsets after the failover.
// It needs only the active controller, and sets the outcome of `failover` if the request fails.
task<> rewind_before_failover(shard_context& shard, link_identity link, const link::mirror_progress* progress,
                              bool validate_only, link_result* failover);

}  // namespace jackdaw::broker
