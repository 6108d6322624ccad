// The parts of update_cluster_link(). `current` is the link that the request names.
#pragma once

#include <fmt/format.h>

#include <set>
#include <string_view>
#include <vector>

#include "jackdaw/controller/cluster_links.hpp"
#include "jackdaw/metadata/link_records.hpp"

namespace jackdaw::controller {

using link_request = protocol::update_cluster_link_request;
using mirror_update = link_request::mirror_update;

template <class... Args>
verdict reject_update(fmt::format_string<Args...> format, Args&&... args) {
  return refuse(protocol::error_code::invalid_request, fmt::format(format, std::forward<Args>(args)...));
}

// Returns one verdict for each update.
decision<std::vector<verdict>> update_mirrors(const link_context& context, const metadata::cluster_link& current,
                                              const link_request& request);
decision<std::vector<verdict>> recopy_mirrors(const metadata::image& image, const metadata::cluster_link& current,
                                              const link_request& request);
// Keeps metadata::has_failed_back() true for the sources of `topics`, which are about to lose their fork points.
void remember_failbacks(const metadata::image& image, const std::set<uuid>& topics,
                        std::vector<metadata::record>& records);
// For DeleteTopics: keeps the links from mirroring the promoted ones among `topics` again, and keeps
// metadata::has_failed_back() true.
void remember_deleted_topics(const metadata::image& image, const std::set<uuid>& topics,
                             std::vector<metadata::record>& records);
decision<verdict> update_mirrored_access(const metadata::image& image, const metadata::cluster_link& current,
                                         const link_request& request);
// For a failback: adds the record that makes the link own the local ACLs in `request.acls`, which must not be null.
void take_over_acls(const metadata::image& image, const metadata::cluster_link& current, const link_request& request,
                    std::vector<metadata::record>& records);
// For a failback: a mirror rejects writes by itself, and the fence of an earlier promotion would block the producers
// after the next failover.
void remove_fences(const metadata::image& image, const std::vector<std::string_view>& topics,
                   std::vector<metadata::record>& records);

// The source is not trusted, and must not be able to exhaust this cluster with partitions.
std::int64_t mirror_partitions_left(const metadata::image& image, const metadata::cluster_link& current);
verdict too_many_mirror_partitions(std::string_view link_name);

leader_epoch highest_leader_epoch(const metadata::topic& topic);
verdict check_source_numbers(const mirror_update& u);
verdict check_failback(const metadata::image& image, const metadata::topic& topic, const mirror_update& u);

struct followed_configs {
  verdict outcome;
  config_map configs{};
};
// The source's configs that are followed and valid here. `update.configs` may be null.
followed_configs select_followed_configs(const link_context& context, const mirror_update& update);
// Adds the records that replace the topic's followed configs and keep its other configs. Notes a change of
// delete.retention.ms in `mirror`.
void set_followed_configs(const metadata::image& image, const std::string& topic, const config_map& configs,
                          metadata::mirror_topic& mirror, std::vector<metadata::record>& records);
// At a promotion.
void resolve_tiering_conflict(const metadata::image& image, const std::string& topic,
                              std::vector<metadata::record>& records);
// The topic must be a mirror. Adds no record if the ranges are already stored.
verdict add_skips(const metadata::image& image, const mirror_update& u, timestamp_ms now,
                  std::vector<metadata::record>& records);
verdict set_checkpoints(const metadata::topic& topic, const mirror_update& u, metadata::mirror_topic& mirror);

// Guards for admin requests. They succeed unless the topic is a read-only mirror.
verdict check_mirror_configs(const metadata::image& image, const metadata::topic& topic, const config_map& proposed);
verdict check_mirror_growth(const metadata::image& image, const metadata::topic& topic);

}  // namespace jackdaw::controller
