// A read-only view of an object store, in which the roots have the records of only one topic.
#pragma once

#include <string>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/tier/earlier_store.hpp"
#include "jackdaw/tier/keys.hpp"

namespace jackdaw::restore {

class topic_store final : public tier::object_store {
 public:
  topic_store(tier::earlier_store& store, const uuid& topic) : store_(store), directory_(to_string(topic)) {}

  result<tier::object_page> list(const std::string& prefix, const std::string& after) override {
    if (!has_all_topics(prefix)) return store_.list(prefix, after);
    const auto own = prefix + directory_ + '/';
    return store_.list(own, after < own ? std::string() : after);
  }
  result<std::vector<std::string>> directories(const std::string& prefix) override {
    if (has_all_topics(prefix)) return std::vector{directory_};
    return store_.directories(prefix);
  }
  result<void> get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                   const tier::object_sink& sink) override {
    return store_.get(key, position, size_bytes, sink);
  }
  result<void> put(const std::string& key, std::uint64_t size_bytes, const tier::object_source& source) override {
    return store_.put(key, size_bytes, source);
  }
  result<void> remove(std::span<const std::string> keys) override { return store_.remove(keys); }
  bool can_start_after_key() const override { return store_.can_start_after_key(); }
  void shut_down() override { store_.shut_down(); }
  std::string url() const override { return store_.url(); }

 private:
  static bool has_all_topics(std::string_view prefix) {
    return prefix.ends_with(tier::topics_prefix("")) || prefix.ends_with(tier::backups_prefix(""));
  }

  tier::earlier_store& store_;
  std::string directory_;
};

}  // namespace jackdaw::restore
