// Which missing topics a link will create as mirrors. A link and automatic topic creation use the same decision, so a
// missing topic is created by exactly one of them.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/link/sync_plan.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

// Sets source_topic::mirrors_this_cluster and source_topic::promoted_epoch in `topics`.
task<result<void>> mark_mirrors_of_this_cluster(shard_context& shard, source_client* source,
                                                link::source_metadata* topics);
// link::select_topics(), after it has marked these mirrors.
task<result<link::topic_selection>> select_source_topics(shard_context& shard, source_client* source, uuid link_id,
                                                         link::source_metadata* topics);

// Queries the sources for automatic topic creation. Each query opens a connection, so a shard has one in flight per
// link, and the names that arrive meanwhile share the next one.
class future_mirrors {
 public:
  explicit future_mirrors(shard_context& shard) : shard_(shard) {}

  // Removes the names that a link will mirror. A paused link, or one whose source does not respond, removes none,
  // because the loss of the source must not stop this cluster's own applications.
  task<> remove_from(std::vector<std::string>* names);

 private:
  struct query;
  struct busy_link {
    std::shared_ptr<query> next;
    bool has_timed_out = false;
  };

  // Null if the source need not be queried.
  std::shared_ptr<query> join_query(const metadata::cluster_link& stored, const std::vector<std::string>& names);
  task<> run_queries(uuid link_id);
  task<link_result> run_query(std::shared_ptr<query> current);

  shard_context& shard_;
  std::map<uuid, busy_link> busy_;  // the links for which run_queries() runs
};

}  // namespace jackdaw::broker
