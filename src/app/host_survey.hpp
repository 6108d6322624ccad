// Reads the facts about this machine that the production checks need.
#pragma once

#include "jackdaw/base/config_broker.hpp"
#include "jackdaw/broker/host_facts.hpp"

namespace jackdaw::app {

broker::host_facts survey_host(const broker_config& config);

}  // namespace jackdaw::app
