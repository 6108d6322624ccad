#include "cluster/report_filter.hpp"

#include <gtest/gtest.h>

namespace jackdaw::cli {
namespace {

TEST(report_filter, no_setting_reveals_a_password_or_the_credentials_in_a_url) {
  for (const auto scope : {config_scope::broker, config_scope::topic, config_scope::group}) {
    for (const auto* key : keys_of(scope)) {
      for (const auto& name : {std::string(key->name), "listener.name.x.plain." + std::string(key->name)}) {
        for (const char* value : {"https://user:planted@host", "https://host/path?sig=planted", "u:planted@host"})
          EXPECT_EQ(filter_setting(scope, name, value).value, "[redacted]") << name;
        if (!key->is_sensitive()) continue;
        for (const char* value : {"planted", "1234", "true"})
          EXPECT_EQ(filter_setting(scope, name, value).value, "[redacted]") << name;
      }
    }
  }
}

TEST(report_filter, keeps_numbers_enumerations_and_listed_settings) {
  const std::pair<const char*, const char*> kept[] = {{"num.partitions", "3"},
                                                      {"log.cleanup.policy", "compact,delete"},
                                                      {"listeners", "SSL://:9093"},
                                                      {"controller.quorum.voters", "1@one:9093"},
                                                      {"listener.name.ssl.ssl.client.auth", "required"}};
  for (const auto& [name, value] : kept) EXPECT_EQ(filter_setting(config_scope::broker, name, value).value, value);
  EXPECT_EQ(filter_setting(config_scope::broker, "num.partitions", "planted").value, "[redacted]");
  EXPECT_EQ(filter_setting(config_scope::broker, "sasl.oauthbearer.scope", "planted").value, "[redacted]");
  EXPECT_EQ(filter_setting(config_scope::broker, "planted", "1").name, "[redacted]");
}

TEST(report_filter, redacts_free_text_in_events) {
  const auto filtered = [](const char* type, std::vector<events::field> fields) {
    return events::format_fields(filter_event({type, {}, {}, std::move(fields)}).fields);
  };
  EXPECT_EQ(filtered("link_failing", {{"link", "dc1"}, {"error", "planted"}, {"count", std::int64_t{2}}}),
            " (link=dc1 error=[redacted] count=2)");
  EXPECT_EQ(filtered("of_a_later_release", {{"reason", "planted"}}), " (reason=[redacted])");
  EXPECT_EQ(filtered("config_changed", {{"topic", "t"}, {"key", "retention.ms"}, {"old", "[default]"}, {"new", "5"}}),
            " (topic=t key=retention.ms old=[default] new=5)");
  EXPECT_EQ(filtered("config_changed", {{"key", "sasl.oauthbearer.scope"}, {"new", "planted"}}),
            " (key=sasl.oauthbearer.scope new=[redacted])");
}

TEST(report_filter, redacts_findings_that_quote_other_systems) {
  EXPECT_EQ(filter_finding(admin::uploads_failing(broker_id{1}, 1, "planted")), "[redacted]");
  EXPECT_EQ(filter_finding({"link_sync_failing", {"Link failing", "planted", "planted"}}), "Link failing");
}

TEST(report_filter, drops_the_metrics_of_clients) {
  EXPECT_EQ(
      filter_metrics("# HELP x\nkafka_brokers 3\njackdaw_client_metric{metric=\"planted\"} 1\nprocess_open_fds 9"),
      "kafka_brokers 3\nprocess_open_fds 9\n");
}

}  // namespace
}  // namespace jackdaw::cli
