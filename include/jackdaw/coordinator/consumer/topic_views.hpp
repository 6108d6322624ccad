// What subscriptions by pattern give the members of a group: the topics that match, as far as each member's user may
// see them. The members of a user share one view, unless ACLs of these topics name hosts.
//
// When ACLs have changed, the next heartbeat of a user's member looks its rights up again: a request costs as many
// look-ups as its pattern matches topics, however many members and ACLs there are. Apache Kafka looks every
// group.consumer.regex.refresh.interval.ms, by the rights of the member whose heartbeat is the first one then.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "jackdaw/base/time.hpp"
#include "jackdaw/coordinator/consumer/consumer_messages.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::coordinator {

class topic_views {
 public:
  using names = std::vector<std::string>;  // ascending
  // For each topic that the pattern matches, in their order, whether it is hidden; empty if none is.
  using hidden_topics = std::vector<std::uint8_t>;

  struct view {
    std::shared_ptr<const topic_visibility> visible_topics;  // of one of the user's members
    hidden_topics hidden{};
    std::optional<metadata::edit_id> acls{};  // that the rights were looked up in; nothing: they have to be
    bool is_by_host = false;                  // each of the user's hosts has a view of its own
  };
  using view_ptr = std::shared_ptr<const view>;

  // The topics that match. `pattern` is valid.
  const names& matching(const std::string& pattern, const metadata::image& image);
  // Null until matching() was called with this pattern.
  const names* find(const std::string& pattern) const noexcept;

  struct lookup {
    view_ptr current;
    bool is_changed = false;  // members that have had this very view see other topics from here on
  };
  lookup view_of(const std::string& pattern, const std::shared_ptr<const topic_visibility>& visible_topics,
                 const metadata::image& image, time_point now);

  // Topics came or went. Rights are looked up for new ones only.
  void topics_changed(const metadata::image& image);
  // Forgets what former members had. `patterns` are those of today's.
  void keep_only(const std::set<std::string_view>& patterns);
  std::size_t size() const noexcept { return patterns_.size() + views_.size(); }
  std::size_t bytes() const noexcept;

 private:
  struct user {
    std::string pattern;
    std::string principal;
    std::string host;  // empty: the view of all hosts
    bool operator<(const user& other) const {
      return std::tie(pattern, principal, host) < std::tie(other.pattern, other.principal, other.host);
    }
  };
  struct matches {
    names topics;
    metadata::image::topic_names candidates;  // all topics at that time; shares its nodes with the image
  };
  using view_map = std::map<user, std::shared_ptr<view>>;

  std::shared_ptr<view> at(const std::string& pattern, const std::shared_ptr<const topic_visibility>& visible_topics,
                           std::string host);

  std::map<std::string, matches> patterns_;
  view_map views_;
  time_point next_lookup_ = time_point::min();
};

}  // namespace jackdaw::coordinator
