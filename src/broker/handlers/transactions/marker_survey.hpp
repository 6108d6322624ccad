// Searches all partitions of the cluster for the last markers of fenced producers
// (partitions/requests/fenced_transactions.hpp). The request is a DescribeProducers with a tagged field;
// docs/development/formats/forwarding.md has the layout.
#pragma once

#include <vector>

#include "entry/request.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/protocol/messages/describe_producers.hpp"
#include "partitions/requests/fenced_transactions.hpp"

namespace jackdaw::broker {

task<marker_survey> survey_markers(shard_state& shard, std::vector<marker_query> queries);

bool is_marker_survey(const protocol::describe_producers_request& message) noexcept;
task<> respond_to_marker_survey(request_ptr r, protocol::describe_producers_request message);

}  // namespace jackdaw::broker
