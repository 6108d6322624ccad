// Makes a link's mirrors follow the source's topics, partitions and configs.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "access_sync.hpp"
#include "jackdaw/link/omissions.hpp"
#include "link_command.hpp"

namespace jackdaw::broker {

// By topic; an error says why the source did not return them.
using source_configs = std::map<std::string, result<metadata::config_map>, std::less<>>;
task<result<source_configs>> describe_source_configs(source_client* source, std::vector<std::string> topics,
                                                     broker_id broker = source_client::any_broker);

class topic_sync {
 public:
  // One round. It reads the configs of new topics and of a rotating part of the others, or of those that `complete`
  // selects. It fails only if the source does not respond; failed() has the problems of single topics.
  task<result<link::source_metadata>> run(const link_session* session, const link_command* complete,
                                          access_sync* access);

  const std::map<std::string, std::string>& failed() const noexcept { return failed_; }
  // Of one such topic, or empty.
  std::string error() const;
  const std::map<std::string, std::string>& skipped() const noexcept { return skipped_; }
  // The topics and configs that are not copied. A dry run (link_session::is_dry_run) also lists them.
  const std::vector<link::omission>& omissions() const noexcept { return omissions_; }

 private:
  std::vector<std::string> topics_to_describe(const link_session& session, const link_command* complete);
  task<> create_mirrors(const link_session* session, std::vector<link::mirror_update> creations, access_sync* access);
  task<> send_updates(const link_session* session, std::vector<link::mirror_update> updates,
                      bool validate_only = false);
  void list_omissions(const link_session& session, const std::vector<std::string>& added,
                      const std::map<std::string, std::string>& recopying);

  std::map<std::string, std::string> failed_;
  std::map<std::string, std::string> skipped_;
  // For each topic whose last comparison succeeded. They outlive a round, which describes only some topics.
  std::map<std::string, std::vector<std::string>, std::less<>> config_notes_;
  std::vector<link::omission> omissions_;
  std::string last_described_;
};

}  // namespace jackdaw::broker
