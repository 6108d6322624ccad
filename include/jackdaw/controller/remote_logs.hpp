// AlterRemoteLogs: a broker commits uploads, expiry and completed deletions, or proposes the cluster's root.
#pragma once

#include <optional>
#include <vector>

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/controller/decision.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/protocol/messages/alter_remote_logs.hpp"

namespace jackdaw::controller {

protocol::alter_remote_logs_request::log_update to_request_entry(const metadata::remote_update& update);

// A leader asks for the election of an in-sync replica that has records that it and the store lack.
struct leader_transfer {
  uuid topic;
  partition_id partition;
  leader_epoch epoch;
  broker_id successor;
};
protocol::alter_remote_logs_request::log_update to_transfer_entry(const leader_transfer& transfer);

// The elections of a request that alter_remote_logs() has accepted. They leave the ISR unchanged.
std::vector<metadata::record> transfer_leaders(const metadata::image& image,
                                               const protocol::alter_remote_logs_request& request,
                                               const broker_config& config);

struct altered_remote_logs {
  verdict outcome;
};

// Skips entries that don't apply: the broker reads each outcome from its own image.
decision<altered_remote_logs> alter_remote_logs(const metadata::image& image,
                                                const protocol::alter_remote_logs_request& request);

}  // namespace jackdaw::controller
