// Whom HTTP lets in, by the settings and by what a request says of its sender.
#include "http_rules.hpp"

#include <gtest/gtest.h>

namespace jackdaw::app {
namespace {

constexpr const char* authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

broker_config config_of(std::vector<std::string> overrides) {
  auto loaded = load_broker_config({"", "", {}, overrides});
  EXPECT_TRUE(loaded) << loaded.error().detail;
  return loaded ? loaded->config : broker_config();
}

http_rules rules_of(std::vector<std::string> overrides) {
  const auto config = config_of(std::move(overrides));
  auto rules = http_rules_of(config, config.http_listeners, {});
  EXPECT_TRUE(rules) << rules.error().detail;
  return rules ? *rules : http_rules();
}

http::request request_with(http::header_list headers, std::string certificate = {}) {
  http::request asked;
  asked.headers = std::move(headers);
  asked.listener = "https://:9644";
  asked.peer_address = "10.0.0.1:4711";
  if (!certificate.empty()) asked.certificate_trusted_by.emplace_back(own_truststore);
  asked.certificate_subject = std::move(certificate);
  return asked;
}

const broker::outside_caller* caller_in(const http_greeting& g) { return std::get_if<broker::outside_caller>(&g); }
int status_of(const http_greeting& g) {
  const auto* refusal = std::get_if<http::response>(&g);
  return refusal == nullptr ? 0 : refusal->status;
}

TEST(http_rules, a_login_is_needed_where_clients_need_one) {
  const std::string map = "listener.security.protocol.map=A:PLAINTEXT,B:SASL_SSL,C:SSL";
  const std::string between = "inter.broker.listener.name=B";
  EXPECT_FALSE(rules_of({}).has_logins);
  EXPECT_TRUE(rules_of({authorizer}).has_logins);
  EXPECT_TRUE(rules_of({"listeners=B://localhost:1", map}).has_logins);
  EXPECT_FALSE(rules_of({"listeners=A://localhost:1,B://localhost:2", map, between}).has_logins);
  EXPECT_FALSE(rules_of({"listeners=B://localhost:1,C://localhost:2", map, between}).has_logins);
  EXPECT_TRUE(
      rules_of({"listeners=B://localhost:1,C://localhost:2", map, between, "listener.name.c.ssl.client.auth=required"})
          .has_logins);
}

TEST(http_rules, without_logins_everybody_is_anonymous_whatever_he_says) {
  const auto who = greet(rules_of({}), request_with({{"authorization", "Basic YWxpY2U6c2VjcmV0"}}));
  ASSERT_NE(caller_in(who), nullptr);
  EXPECT_EQ(caller_in(who)->name, "ANONYMOUS");
  EXPECT_EQ(caller_in(who)->proof, "");
  EXPECT_EQ(caller_in(who)->address, "10.0.0.1:4711");
}

TEST(http_rules, with_logins_nobody_is_anonymous_unless_that_is_allowed) {
  const auto refused = greet(rules_of({authorizer}), request_with({}));
  ASSERT_EQ(status_of(refused), 401);
  EXPECT_EQ(std::get<http::response>(refused).headers.at(0).first, "WWW-Authenticate");
  EXPECT_EQ(status_of(greet(rules_of({authorizer}), request_with({{"authorization", "Digest x"}}))), 401);
  const auto open = rules_of({authorizer, "jackdaw.http.allow.anonymous=true"});
  EXPECT_EQ(caller_in(greet(open, request_with({})))->name, "ANONYMOUS");
  const auto named = greet(open, request_with({{"authorization", "Basic YWxpY2U6c2VjcmV0"}}));
  ASSERT_TRUE(std::holds_alternative<security::http_credentials>(named)) << "who gives a name has to prove it";
  EXPECT_EQ(std::get<security::http_credentials>(named).user, "alice");
}

TEST(http_rules, a_certificate_names_the_caller_by_the_rules_of_its_listener) {
  const auto rules =
      rules_of({authorizer, "jackdaw.http.listeners=https://:9644", "listener.name.http.ssl.client.auth=requested",
                "listener.name.http.ssl.principal.mapping.rules=RULE:^CN=([^,]+),O=Kit$/$1/"});
  const auto alice = greet(rules, request_with({}, "CN=alice,O=Kit"));
  ASSERT_NE(caller_in(alice), nullptr);
  EXPECT_EQ(caller_in(alice)->name, "alice");
  EXPECT_EQ(caller_in(alice)->proof, "a certificate");
  EXPECT_EQ(status_of(greet(rules, request_with({}, "CN=alice,O=Other"))), 401);
  const auto both = greet(rules, request_with({{"authorization", "Bearer t"}}, "CN=alice,O=Kit"));
  EXPECT_TRUE(std::holds_alternative<security::http_credentials>(both)) << "as SASL goes before certificates";
}

TEST(http_rules, a_bad_mapping_is_told_with_its_setting) {
  const auto config = config_of({"listener.name.http.ssl.principal.mapping.rules=RULE:nonsense"});
  const auto rules = http_rules_of(config, config.http_listeners, {});
  ASSERT_FALSE(rules);
  EXPECT_NE(rules.error().detail.find("ssl.principal.mapping.rules"), std::string::npos) << rules.error().detail;
}

TEST(http_rules, passwords_that_others_can_read_are_warned_of) {
  const auto warning = [](std::vector<std::string> overrides) {
    return warning_of_readable_passwords(config_of(std::move(overrides)));
  };
  EXPECT_EQ(warning({authorizer}), "");
  EXPECT_EQ(warning({authorizer, "jackdaw.http.listeners=https://:9644"}), "");
  EXPECT_EQ(warning({"jackdaw.http.listeners=http://:9644"}), "") << "nobody has a password";
  EXPECT_NE(warning({authorizer, "jackdaw.http.listeners=http://:9644"}).find("http://:9644"), std::string::npos);
}

broker_config config_with_protocols(const std::string& protocols, std::vector<std::string> more = {}) {
  more.insert(more.begin(), {"listeners=CLIENTS://:9092,NODES://:9093", "inter.broker.listener.name=NODES",
                             "ssl.client.auth=required", "jackdaw.console.listeners=http://:9680",
                             "listener.security.protocol.map=" + protocols});
  return config_of(std::move(more));
}

TEST(http_rules, the_registry_requires_credentials_whenever_a_console_at_its_address_would) {
  const auto is_required = [](const std::string& protocols, const std::string& registry) {
    const auto config = config_of({"listeners=CLIENTS://localhost:9092,NODES://:9093", "ssl.client.auth=required",
                                   "inter.broker.listener.name=NODES", "listener.security.protocol.map=" + protocols,
                                   "jackdaw.schema.registry.listeners=" + registry});
    return http_rules_of(config, config.registry_listeners, {}).value().has_logins;
  };
  EXPECT_FALSE(is_required("CLIENTS:PLAINTEXT,NODES:PLAINTEXT", "http://:8081"));
  EXPECT_TRUE(is_required("CLIENTS:SASL_PLAINTEXT,NODES:PLAINTEXT", "http://localhost:8081"));
  EXPECT_FALSE(is_required("CLIENTS:PLAINTEXT,NODES:SSL", "http://localhost:8081"));
  EXPECT_TRUE(is_required("CLIENTS:PLAINTEXT,NODES:SSL", "http://:8081"));
}

http_access access_with(const std::string& protocols, std::vector<std::string> more = {}) {
  const auto config = config_with_protocols(protocols, std::move(more));
  return http_access_of(config, config.console_listeners);
}

TEST(console_rules, one_authenticating_client_listener_requires_sign_in) {
  EXPECT_TRUE(needs_console_sign_in(config_with_protocols("CLIENTS:SASL_SSL,NODES:PLAINTEXT")));
  EXPECT_TRUE(needs_console_sign_in(config_with_protocols("CLIENTS:SSL,NODES:PLAINTEXT")));
  EXPECT_FALSE(needs_console_sign_in(config_with_protocols("CLIENTS:PLAINTEXT,NODES:SSL")));
  EXPECT_TRUE(needs_console_sign_in(
      config_with_protocols("CLIENTS:PLAINTEXT,NODES:SSL", {"listeners=CLIENTS://localhost:9092,NODES://:9093"})));
}

TEST(console_rules, accepts_only_what_a_client_listener_accepts) {
  const std::string https = "jackdaw.console.listeners=https://:9680";
  const auto mtls = access_with("CLIENTS:SSL,NODES:SSL", {https});
  EXPECT_TRUE(mtls.accepts_certificates() && mtls.sasl_listeners.empty());
  EXPECT_EQ(mtls.trusted_listeners, std::vector<std::string>{"CLIENTS"});
  const std::string sasl = "CLIENTS:SASL_SSL,NODES:SSL";
  EXPECT_FALSE(access_with(sasl, {https}).accepts_certificates());
  const std::string two_factors = "listener.name.clients.ssl.client.auth=required";
  EXPECT_TRUE(access_with(sasl, {two_factors}).sasl_listeners.empty());
  const auto both = access_with(sasl, {two_factors, https, "listener.name.console.ssl.client.auth=required"});
  EXPECT_TRUE(!both.accepts_certificates() && both.sasl_listeners.size() == 1);
  EXPECT_EQ(both.two_factor_listeners, std::vector<std::string>{"CLIENTS"});
}

TEST(http_rules, the_inter_broker_listener_does_not_add_credentials) {
  using names = std::vector<std::string>;
  const auto registry = [](const std::string& protocols, names more = {}) {
    more.emplace_back("jackdaw.schema.registry.listeners=https://:8081");
    const auto config = config_with_protocols(protocols, std::move(more));
    return http_access_of(config, config.registry_listeners);
  };
  const std::string sasl = "CLIENTS:SASL_SSL,NODES:SSL";
  const std::string two_factors = "listener.name.clients.ssl.client.auth=required";
  EXPECT_FALSE(registry(sasl).accepts_certificates());
  EXPECT_FALSE(registry(sasl, {two_factors}).accepts_certificates());
  EXPECT_TRUE(registry(sasl, {"listener.name.registry.ssl.client.auth=required"}).accepts_certificates());
  EXPECT_TRUE(registry("CLIENTS:SSL,NODES:SSL").fallback_listeners.empty());
  EXPECT_EQ(registry("CLIENTS:SASL_SSL,NODES:SASL_SSL").sasl_listeners, names{"CLIENTS"});
  EXPECT_EQ(registry("CLIENTS:SASL_SSL,NODES:SASL_SSL", {two_factors}).sasl_listeners, names{"CLIENTS"});
}

TEST(http_rules, an_inter_broker_certificate_does_not_become_anonymous) {
  const auto problem = [](std::vector<std::string> more) {
    more.insert(more.begin(),
                {"jackdaw.http.listeners=https://:9644", "jackdaw.http.allow.anonymous=true", authorizer});
    const auto config = config_with_protocols("CLIENTS:SASL_SSL,NODES:SSL", std::move(more));
    const auto rules = http_rules_of(config, config.http_listeners, {});
    return rules ? std::string() : rules.error().detail;
  };
  EXPECT_TRUE(problem({}).ends_with("Set listener.name.http.ssl.client.auth=required"));
  EXPECT_TRUE(problem({"listener.name.nodes.ssl.truststore.location=/ca"})
                  .ends_with("Copy listener.name.nodes.ssl.truststore.* to listener.name.http.ssl.truststore.*"));
  for (const char* setting : {"listener.name.http.ssl.client.auth=required",
                              "listener.name.http.ssl.truststore.location=/ca", "jackdaw.http.allow.anonymous=false",
                              "authorizer.class.name=", "listener.name.clients.ssl.client.auth=required",
                              "listener.name.nodes.ssl.principal.mapping.rules=RULE:.*/node/"})
    EXPECT_EQ(problem({setting}), "") << setting;
}

TEST(http_rules, a_certificate_gets_only_a_principal_that_a_listener_gives_it) {
  const auto mapping = [](std::string_view text) { return *security::principal_mapping::parse(text); };
  http_rules rules{.has_logins = true};
  rules.certificates.emplace("A", mapping("RULE:^CN=(.*)$/a-$1/"));
  rules.certificates.emplace("B", mapping("RULE:^CN=(.*)$/b-$1/"));
  rules.own_mapping = mapping("DEFAULT");
  auto asked = request_with({}, "CN=alice");
  asked.certificate_trusted_by = {"A", "B"};
  EXPECT_EQ(status_of(greet(rules, asked)), 401);
  rules.own_mapping = rules.certificates.at("B");
  const auto alice = greet(rules, asked);
  ASSERT_NE(caller_in(alice), nullptr);
  EXPECT_EQ(caller_in(alice)->name, "b-alice");
}

TEST(http_rules, a_password_needs_a_certificate_that_its_listener_trusts) {
  const http_rules rules{.has_logins = true, .access = {.two_factor_listeners = {"CLIENTS"}}};
  auto asked = request_with({{"authorization", "Basic YWxpY2U6c2VjcmV0"}}, "CN=alice");
  EXPECT_EQ(status_of(greet(rules, asked)), 401);
  asked.certificate_trusted_by = {"CLIENTS"};
  EXPECT_TRUE(std::holds_alternative<security::http_credentials>(greet(rules, asked)));
  asked.headers.clear();
  EXPECT_EQ(status_of(greet(rules, asked)), 401);
}

TEST(console_rules, is_off_by_default_and_on_dedicated_controllers) {
  EXPECT_TRUE(config_of({}).console_listeners.empty());
  EXPECT_TRUE(config_of({"jackdaw.console.listeners=http://:9680", "process.roles=controller", "node.id=1",
                         "listeners=CONTROLLER://:9093", "controller.listener.names=CONTROLLER",
                         "controller.quorum.voters=1@localhost:9093"})
                  .console_listeners.empty());
}

}  // namespace
}  // namespace jackdaw::app
