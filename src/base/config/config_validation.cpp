// A topic's settings for the validation of records, as a whole.
#include "jackdaw/base/config_validation.hpp"

#include <string_view>

#include "jackdaw/base/assert.hpp"

namespace jackdaw {
namespace {

constexpr std::string_view queue_key = "errors.deadletterqueue.topic.name";
constexpr std::string_view prefix_key = "errors.deadletterqueue.topic.name.prefix";

config_value validation_value(config_scope scope, std::string_view name, const config_layers& layers) {
  const config_key* key = find_key(scope, name);
  JD_ASSERT(key != nullptr, name);
  return effective_parsed(scope, *key, layers);
}

subject_strategy strategy_named(std::string_view class_name) {
  if (class_name.ends_with(".TopicRecordNameStrategy")) return subject_strategy::topic_record_name;
  if (class_name.ends_with(".RecordNameStrategy")) return subject_strategy::record_name;
  return subject_strategy::topic_name;
}

}  // namespace

record_validation_config effective_record_validation(const config_layers& layers) {
  const auto of_topic = [&](std::string_view name) { return validation_value(config_scope::topic, name, layers); };
  record_validation_config c;
  c.keys = {of_topic("confluent.key.schema.validation").boolean(),
            strategy_named(of_topic("confluent.key.subject.name.strategy").text())};
  c.values = {of_topic("confluent.value.schema.validation").boolean(),
              strategy_named(of_topic("confluent.value.subject.name.strategy").text())};
  c.reads_payload = of_topic("jackdaw.schema.validation").text() == "payload";
  // If only this is set, values are checked.
  if (c.reads_payload && !c.is_on()) c.values.is_on = true;
  c.dead_letter_topic = of_topic(queue_key).text();
  return c;
}

result<void> check_record_validation(const config_layers& layers) {
  const std::string queue = validation_value(config_scope::topic, queue_key, layers).text();
  const std::string prefix = validation_value(config_scope::broker, prefix_key, layers).text();
  if (queue.empty() || queue.starts_with(prefix)) return {};
  return fail(errc::invalid_argument, "Invalid value " + queue + " for configuration " + std::string(queue_key) +
                                          ": Value must begin with '" + prefix + "' (" + std::string(prefix_key) + ")");
}

}  // namespace jackdaw
