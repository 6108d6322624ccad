// Collects what one production check finds, and derives its status.
#pragma once

#include <functional>
#include <initializer_list>
#include <span>

#include "jackdaw/admin/production_checks.hpp"

namespace jackdaw::admin {

// Empty if the config is null or absent.
std::string_view config_text_of(const config_values& configs, std::string_view key);
// 0 if the config is not a number.
std::int64_t config_number_of(const config_values& configs, std::string_view key);

class check_evidence {
 public:
  using config_visitor = std::function<void(const std::string& subject, const config_values& configs)>;

  explicit check_evidence(const production_facts& facts) : facts_(facts) {}

  const production_facts& facts() const { return facts_; }

  // `subject` is "broker 1" or "topic orders", or empty for the cluster. Subjects with the same text share a line.
  void violation(const std::string& subject, const std::string& text) { violations_[text].push_back(subject); }
  void unknown(const std::string& subject, const std::string& text) { unknown_[text].push_back(subject); }
  void needs_person(const std::string& subject, const std::string& text) { manual_[text].push_back(subject); }
  // A check that never calls this, and records nothing, is not applicable.
  void applies() { applies_ = true; }

  // Null if the fact is unknown, which is then recorded.
  template <class T>
  const T* known(const std::string& subject, const surveyed<T>& fact) {
    if (!fact.value) unknown(subject, fact.error);
    return fact.value ? &*fact.value : nullptr;
  }
  // Null unless all `keys` were reported.
  const config_values* known(const std::string& subject, const surveyed<config_values>& configs,
                             std::initializer_list<std::string_view> keys);
  // Visits the brokers that reported all `keys`, and records the others as unknown.
  void for_each_broker(std::initializer_list<std::string_view> keys, const config_visitor& visit);
  // Records a violation for each broker that has another value.
  void expect_broker_config(std::string_view key, std::string_view expected);

  // The voters that are not brokers. Empty if the voters are unknown, which is then recorded.
  std::vector<broker_id> dedicated_controllers();

  check_status status() const;
  std::vector<std::string> details() const;

 private:
  using subjects_by_text = std::map<std::string, std::vector<std::string>>;

  const production_facts& facts_;
  subjects_by_text violations_;
  subjects_by_text unknown_;
  subjects_by_text manual_;
  bool applies_ = false;
};

inline std::string broker_subject(broker_id id) { return "broker " + std::to_string(id.value()); }

struct production_check {
  std::string_view name;
  void (*run)(check_evidence&);
  std::string_view requirement;
  std::string_view fix;
};

std::span<const production_check> availability_checks();
std::span<const production_check> durability_checks();
std::span<const production_check> security_checks();
std::span<const production_check> operations_checks();

}  // namespace jackdaw::admin
