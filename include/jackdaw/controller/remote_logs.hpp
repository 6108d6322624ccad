// AlterRemoteLogs: a broker commits uploads, expiry and completed deletions, or proposes the cluster's root.
#pragma once

#include <optional>

#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/protocol/messages/alter_remote_logs.hpp"

namespace jackdaw::controller {

protocol::alter_remote_logs_request::log_update to_request_entry(const metadata::remote_update& update);

struct altered_remote_logs {
  verdict outcome;
};

// Skips entries that don't apply: the broker reads each outcome from its own image. `older_voter` prevents an automatic
// upgrade of jackdaw.metadata.version.
decision<altered_remote_logs> alter_remote_logs(const metadata::image& image,
                                                const protocol::alter_remote_logs_request& request,
                                                std::optional<broker_id> older_voter = {});

}  // namespace jackdaw::controller
