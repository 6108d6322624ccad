// Decides what a bug report may contain. Pure.
//
// Every rule is an allow list, so a new setting, event field or finding is redacted until it is listed here. Resource
// names, addresses and numbers are allowed. Free text is not: a URL or another system's error can contain a secret.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/admin/node_health.hpp"
#include "jackdaw/base/config.hpp"
#include "jackdaw/events/named_event.hpp"

namespace jackdaw::cli {

struct reported_setting {
  std::string name;
  std::string value;
};

// The name of an unknown setting is redacted too: a line break in a password turns the remainder into a name.
reported_setting filter_setting(config_scope scope, std::string_view name, std::optional<std::string_view> value);
events::named_event filter_event(events::named_event event);
// The finding's summary.
std::string filter_finding(const admin::node_problem& problem);
// The broker's own samples on a page in the Prometheus text format.
std::string filter_metrics(std::string_view page);

}  // namespace jackdaw::cli
