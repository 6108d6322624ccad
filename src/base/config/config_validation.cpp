// A topic's settings for the validation of records, as a whole.
#include "jackdaw/base/config_validation.hpp"

#include <string_view>

#include "jackdaw/base/config_lookup.hpp"

namespace jackdaw {
namespace {

constexpr std::string_view queue_key = "errors.deadletterqueue.topic.name";
constexpr std::string_view prefix_key = "errors.deadletterqueue.topic.name.prefix";

subject_strategy strategy_named(std::string_view class_name) {
  if (class_name.ends_with(".TopicRecordNameStrategy")) return subject_strategy::topic_record_name;
  if (class_name.ends_with(".RecordNameStrategy")) return subject_strategy::record_name;
  return subject_strategy::topic_name;
}

schema_rule rule_for(const std::string& part, const config_layers& layers) {
  return {setting<bool>(config_scope::topic, part + ".schema.validation", layers),
          strategy_named(setting<std::string>(config_scope::topic, part + ".subject.name.strategy", layers))};
}

}  // namespace

record_validation_config effective_record_validation(const config_layers& layers) {
  record_validation_config c;
  c.keys = rule_for("confluent.key", layers);
  c.values = rule_for("confluent.value", layers);
  c.reads_payload = setting<std::string>(config_scope::topic, "jackdaw.schema.validation", layers) == "payload";
  // If only this is set, values are checked.
  if (c.reads_payload && !c.is_on()) c.values.is_on = true;
  c.dead_letter_topic = setting<std::string>(config_scope::topic, queue_key, layers);
  return c;
}

result<void> check_record_validation(const config_layers& layers) {
  const auto queue = setting<std::string>(config_scope::topic, queue_key, layers);
  const auto prefix = setting<std::string>(config_scope::broker, prefix_key, layers);
  if (queue.empty() || queue.starts_with(prefix)) return {};
  return fail(errc::invalid_argument, "Invalid value " + queue + " for configuration " + std::string(queue_key) +
                                          ": Value must begin with '" + prefix + "' (" + std::string(prefix_key) + ")");
}

}  // namespace jackdaw
