// Compares a link's promoted topics with the source, to find the records that exist only there.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "jackdaw/link/omissions.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

class promoted_topics {
 public:
  // Only reads, and does not contact the source unless a topic is promoted. Calls may overlap.
  task<> compare(const link_session* session);
  // The results of the last comparison.
  std::vector<link::omission> omissions(const metadata::image& image) const;
  // An entry for each promoted topic that the last comparison did not include.
  std::vector<link::omission> not_yet_compared(const metadata::image& image, const uuid& link_id) const;

 private:
  std::map<uuid, std::vector<link::omission>> found_;
  std::uint64_t started_ = 0;
  std::uint64_t finished_ = 0;
};

// The warnings for the deletion of a link, after which no comparison follows. It runs on any broker.
task<std::vector<std::string>> compare_for_deletion(shard_context& shard, const metadata::cluster_link* deleted,
                                                    const link_command* command);

}  // namespace jackdaw::broker
