#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <set>
#include <sstream>

#include "config/config_docs.hpp"
#include "jackdaw/base/config.hpp"
#include "support/source_path.hpp"

namespace jackdaw {
namespace {

constexpr config_scope scopes[] = {config_scope::broker,         config_scope::topic,        config_scope::group,
                                   config_scope::client_metrics, config_scope::client_quota, config_scope::ip_quota};

TEST(config_table, names_are_unique_and_sorted) {
  for (const auto scope : scopes) {
    std::set<std::string_view> names;
    for (const config_key* key : keys_of(scope)) {
      EXPECT_TRUE(names.empty() || *names.rbegin() < key->name) << key->name;
      names.insert(key->name);
      EXPECT_EQ(find_key(scope, key->name), key);
    }
    EXPECT_FALSE(names.empty());
  }
}

TEST(config_table, defaults_are_allowed_values) {
  for (const auto scope : scopes) {
    for (const config_key* key : keys_of(scope)) {
      if (!key->fallback) {
        EXPECT_TRUE(default_value(*key).is_null()) << key->name;
        continue;
      }
      const auto value = parse(*key, *key->fallback);
      EXPECT_TRUE(value.has_value()) << key->name << ": " << (value ? "" : value.error().detail);
      EXPECT_EQ(canonical(*key, *key->fallback), *key->fallback) << key->name;
    }
  }
}

TEST(config_table, every_key_says_what_it_does_and_why_it_has_no_effect) {
  for (const auto scope : scopes) {
    for (const config_key* key : keys_of(scope)) {
      EXPECT_TRUE(key->help.ends_with('.')) << key->name;
      EXPECT_TRUE(key->effect == config_effect::honoured || !key->note.empty()) << key->name;
    }
  }
}

TEST(config_table, synonyms_are_broker_keys) {
  for (const auto scope : scopes) {
    for (const config_key* key : keys_of(scope)) {
      if (key->synonyms.empty()) continue;
      for (const auto& rule : synonyms_of(*key)) {
        EXPECT_NE(find_key(config_scope::broker, rule.name), nullptr) << key->name << " " << rule.name;
        EXPECT_GE(rule.times, 1) << key->name;
      }
    }
  }
}

TEST(config_table, knows_every_key_of_kafka) {
  const auto topic = keys_of(config_scope::topic);
  const auto of_others = std::count_if(topic.begin(), topic.end(), [](const config_key* key) {
    return key->name.starts_with("jackdaw.") || key->name.starts_with("confluent.") ||
           key->name == "errors.deadletterqueue.topic.name";
  });
  EXPECT_EQ(topic.size() - static_cast<std::size_t>(of_others), 38u);
  EXPECT_EQ(keys_of(config_scope::group).size(), 27u);
  EXPECT_EQ(keys_of(config_scope::client_metrics).size(), 3u);
  const auto broker = keys_of(config_scope::broker);
  const auto own = std::count_if(broker.begin(), broker.end(),
                                 [](const config_key* key) { return key->name.starts_with("jackdaw."); });
  EXPECT_EQ(broker.size() - static_cast<std::size_t>(own), 384u);  // 379, three dynamic ones, and two of the authorizer
}

TEST(config_table, unknown_names_are_not_found) {
  EXPECT_EQ(find_key(config_scope::broker, "log.segment.byte"), nullptr);
  EXPECT_EQ(find_key(config_scope::broker, ""), nullptr);
  EXPECT_EQ(find_key(config_scope::topic, "log.segment.bytes"), nullptr);
}

TEST(config_table, a_misspelt_key_has_a_nearest_one) {
  EXPECT_EQ(nearest_key(config_scope::broker, "log.segmet.bytes"), "log.segment.bytes");
  EXPECT_EQ(nearest_key(config_scope::broker, "node_id"), "node.id");
  EXPECT_EQ(nearest_key(config_scope::topic, "retension.ms"), "retention.ms");
  EXPECT_EQ(nearest_key(config_scope::broker, "something.completely.different"), std::nullopt);
}

TEST(config_table, units_come_from_names) {
  EXPECT_EQ(unit_of(*find_key(config_scope::broker, "log.retention.hours")), "hours");
  EXPECT_EQ(unit_of(*find_key(config_scope::broker, "log.segment.bytes")), "bytes");
  EXPECT_EQ(unit_of(*find_key(config_scope::broker, "node.id")), "");
  EXPECT_EQ(unit_of(*find_key(config_scope::broker, "log.cleanup.policy")), "");
}

TEST(config_docs, pages_match_the_key_tables) {
  for (const auto& [name, page] : {std::pair("configuration.md", configuration_page()),
                                   std::pair("ignored-settings.md", ignored_settings_page())}) {
    const std::string path = jackdaw::testing::source_path("docs/reference/") + name;
    if (std::getenv("JACKDAW_WRITE_DOCS") != nullptr) std::ofstream(path) << page;
    std::ostringstream file;
    file << std::ifstream(path).rdbuf();
    EXPECT_TRUE(file.str() == page) << path << " is out of date. Run: JACKDAW_WRITE_DOCS=1 build/release/bin/unit_base";
  }
}

TEST(config_docs, every_public_key_is_listed_on_the_page_for_its_effect) {
  const std::string supported = configuration_page();
  const std::string ignored = ignored_settings_page();
  for (const auto scope : scopes) {
    for (const config_key* key : keys_of(scope)) {
      if (key->internal) continue;
      const std::string row = std::string("\n| `").append(key->name).append("` |");
      const bool is_ignored = key->effect == config_effect::ignored;
      EXPECT_EQ(ignored.find(row) != std::string::npos, is_ignored) << key->name;
      EXPECT_EQ(supported.find(row) != std::string::npos, !is_ignored) << key->name;
    }
  }
}

}  // namespace
}  // namespace jackdaw
