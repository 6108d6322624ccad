// Derives cluster events from the records that the active controller is about to propose. Pure functions.
#pragma once

#include <map>
#include <span>

#include "jackdaw/base/config.hpp"
#include "jackdaw/coordinator/group_history.hpp"
#include "jackdaw/coordinator/group_table.hpp"
#include "jackdaw/events/event.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::broker {

// The incarnation of each node that has announced a controlled shutdown. The image can't tell: it marks unreachable
// brokers as shutting down too.
using stopping_nodes = std::map<broker_id, uuid>;

// The cluster before the records are applied.
struct cluster_before {
  const metadata::image& image;
  const config_map& static_config;
  const stopping_nodes& stopping;

  bool is_stopping(const metadata::broker_registered& b) const {
    const auto found = stopping.find(b.id);
    return found != stopping.end() && found->second == b.incarnation;
  }
};

using record_span = std::span<const metadata::record>;

// Topics, configs, security, brokers and partitions.
events::event_list derive_cluster_events(const cluster_before& before, record_span records, const events::origin& from);
// For derive_cluster_events(). Each appends at most one event.
void append_link_event(const metadata::image& before, const metadata::link_changed& r, events::event_list& out);
void append_mirror_event(const metadata::image& before, const metadata::mirror_changed& r, std::string_view topic,
                         events::event_list& out);
// Deleted groups, and reset or deleted offsets. Not for the commits of group members.
events::event_list derive_group_events(const metadata::image& image, const coordinator::group_table& before,
                                       record_span records, const events::origin& from);
events::event_list derive_schema_events(record_span records, const events::origin& from);
events::event derive_rebalance_event(const coordinator::rebalance_notice& notice);

}  // namespace jackdaw::broker
