#include "view_content.hpp"

#include <iterator>
#include <utility>

#include "entry/internal_writer.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/registry/topic_view.hpp"

namespace jackdaw::broker {
namespace {

class groups_content final : public view_content {
 public:
  groups_content(coordinator::state_topic topic, partition_id partition, std::int32_t partitions)
      : core_(topic, partition, partitions) {}

  std::string_view topic() const noexcept override { return coordinator::name_of(core_.topic()); }
  std::optional<coordinator::state_filter> omitted_state() const override {
    using coordinator::state_topic;
    if (core_.topic() == state_topic::shares) return std::nullopt;
    return coordinator::state_filter{.include_groups = core_.topic() == state_topic::offsets,
                                     .include_transactions = core_.topic() == state_topic::transactions};
  }
  void holds(bytes_view key, const std::optional<bytes_view>& value) override { core_.holds(key, value); }
  bool is_concerned(const coordinator::changed_names& changed, std::int32_t partitions) const override {
    return changed.are_all || partitions != core_.partitions() || !changed.of(core_.topic()).empty();
  }
  std::optional<changes> missing_little(const state_report& newest, const coordinator::changed_names& changed,
                                        std::int32_t partitions, timestamp_ms now) const override {
    if (changed.are_all || partitions != core_.partitions()) return std::nullopt;
    return core_.missing({*newest.state, *newest.image}, changed.of(core_.topic()), now);
  }
  // Only asked for after missing_little() found that many groups may have changed, so it compares all.
  changes missing(const state_report& newest, const coordinator::changed_names&, std::int32_t partitions,
                  timestamp_ms now) override {
    core_.spread_over(partitions);
    return core_.missing({*newest.state, *newest.image}, now);
  }

 private:
  coordinator::partition_view core_;
};

class schemas_content final : public view_content {
 public:
  std::string_view topic() const noexcept override { return registry::schemas_topic; }
  void holds(bytes_view key, const std::optional<bytes_view>& value) override {
    core_.holds(as_text(key), value ? std::optional(as_text(*value)) : std::nullopt);
  }
  bool is_concerned(const coordinator::changed_names& changed, std::int32_t) const override {
    return changed.are_all || !changed.schemas.empty();
  }
  // One schema may have megabytes.
  std::optional<changes> missing_little(const state_report&, const coordinator::changed_names&, std::int32_t,
                                        timestamp_ms) const override {
    return std::nullopt;
  }
  changes missing(const state_report& newest, const coordinator::changed_names& changed, std::int32_t,
                  timestamp_ms) override {
    changes out;
    const auto bytes_of = [](std::string_view text) {
      return std::vector<std::byte>(as_bytes(text).begin(), as_bytes(text).end());
    };
    const auto records =
        changed.are_all ? core_.missing(*newest.schemas) : core_.missing(*newest.schemas, changed.schemas);
    for (const auto& r : records)
      out.push_back({bytes_of(r.key), r.value ? std::optional(bytes_of(*r.value)) : std::nullopt});
    return out;
  }

 private:
  registry::topic_view core_;
};

// Other partitions than the first stay empty: readers expect all schemas in the first.
class empty_content final : public view_content {
 public:
  std::string_view topic() const noexcept override { return registry::schemas_topic; }
  void holds(bytes_view, const std::optional<bytes_view>&) override {}
  bool is_concerned(const coordinator::changed_names&, std::int32_t) const override { return false; }
  std::optional<changes> missing_little(const state_report&, const coordinator::changed_names&, std::int32_t,
                                        timestamp_ms) const override {
    return changes();
  }
  changes missing(const state_report&, const coordinator::changed_names&, std::int32_t, timestamp_ms) override {
    return {};
  }
};

}  // namespace

std::unique_ptr<view_content> content_of(std::string_view topic, partition_id partition, std::int32_t partitions) {
  if (const auto of_groups = coordinator::find_state_topic(topic))
    return std::make_unique<groups_content>(*of_groups, partition, partitions);
  JD_ASSERT(topic == registry::schemas_topic, topic);
  if (partition != partition_id{0}) return std::make_unique<empty_content>();
  return std::make_unique<schemas_content>();
}

std::vector<std::pair<uuid, std::string_view>> views_of(const metadata::image& image) {
  std::vector<std::pair<uuid, std::string_view>> all;
  for (const auto t : coordinator::state_topics) {
    if (const auto* topic = image.find_topic(coordinator::name_of(t)))
      all.emplace_back(topic->id(), coordinator::name_of(t));
  }
  const auto* schemas = image.find_topic(registry::schemas_topic);
  const auto key = std::string(schemas_view_key);
  if (schemas != nullptr &&
      image.configs(metadata::config_resource::topic, std::string(registry::schemas_topic)).contains(key)) {
    all.emplace_back(schemas->id(), registry::schemas_topic);
  }
  return all;
}

}  // namespace jackdaw::broker
