// Step 2 of startup, the migration: the files that earlier releases kept in a data directory. The rules see only the
// current format. checkpoint_topic_ids.hpp migrates the checkpoints.
#pragma once

#include "survey.hpp"

namespace jackdaw::storage {

// The facts as if the current release had written the directory. Pure, so a startup that fails has changed nothing.
directory_facts migrate_facts(directory_facts facts);

// Call it only when the directory list is stored. After an error the next startup tries again.
void remove_legacy_files(log::disk& d, const directory_facts& facts);

}  // namespace jackdaw::storage
