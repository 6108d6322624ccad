// Collects the completeness report of a link (link/completeness.hpp) from the parts of its synchronization.
#pragma once

#include "jackdaw/link/completeness.hpp"
#include "switchover.hpp"

namespace jackdaw::broker {

// Records the topics that `parts` has just synchronized, and runs the rest of the round except for the schemas. Returns
// the first error, or an empty string. `command` is null unless an operator has started the round.
task<std::string> finish_round(const link_session* session, const link::source_metadata* source, sync_parts* parts,
                               const link_command* command, link::comparison* into);

// Fills the report of a create or alter command, whose topics are in `out`. Only a dry run reads configs, groups and
// ACLs: otherwise a large source would delay the command, and the link's first round reads them anyway.
task<> preview_omissions(shard_context& shard, source_client* client, uuid link_id, const link_command* command,
                         const link::source_metadata* source, link_result* out);

// Adds the stopped mirrors and the skipped records. They are in the metadata, so every broker knows them.
void add_stored_omissions(const metadata::image& image, const uuid& link_id, link::completeness_report& report);
// Adds the mirrors whose fetches fail, as when the link's user lacks READ. A synchronization round does not see that.
void add_fetch_failures(const metadata::image& image, const uuid& link_id, const link::mirror_progress& progress,
                        link::completeness_report& report);

}  // namespace jackdaw::broker
