// A read-only view of an object store, in which the roots have the records of only one topic.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/tier/keys.hpp"
#include "jackdaw/tier/store_view.hpp"

namespace jackdaw::restore {

class topic_store final : public tier::store_view {
 public:
  topic_store(tier::object_store& store, const uuid& topic) : store_view(store), directory_(to_string(topic)) {}

  result<tier::object_page> list(const std::string& prefix, const std::string& after) override {
    if (!has_all_topics(prefix)) return inner().list(prefix, after);
    const auto own = prefix + directory_ + '/';
    return inner().list(own, after < own ? std::string() : after);
  }
  result<std::vector<std::string>> directories(const std::string& prefix) override {
    if (has_all_topics(prefix)) return std::vector{directory_};
    return inner().directories(prefix);
  }

 private:
  static bool has_all_topics(std::string_view prefix) {
    return prefix.ends_with(tier::topics_prefix("")) || prefix.ends_with(tier::backups_prefix(""));
  }

  std::string directory_;
};

}  // namespace jackdaw::restore
