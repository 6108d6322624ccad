// What listeners ask of who connects, as people write it: JAAS, rules for certificates, mechanisms.
#include "jackdaw/security/login_policy.hpp"

#include <gtest/gtest.h>

#include "jackdaw/security/unenforced_restrictions.hpp"

#include "jackdaw/security/scram.hpp"

namespace jackdaw::security {
namespace {

constexpr std::string_view file = R"(// kept as people write it
KafkaServer {
  org.apache.kafka.common.security.plain.PlainLoginModule required
    username="admin" /* of this server */
    user_alice="alice's \"secret\""
    user_bob=plain-word;
  org.apache.kafka.common.security.scram.ScramLoginModule required;
};
internal.KafkaServer { a.PlainLoginModule required user_inside="x"; };
)";

TEST(jaas, a_file_has_entries_with_modules_and_their_options) {
  const auto entries = parse_jaas_file(file);
  ASSERT_TRUE(entries) << entries.error().detail;
  EXPECT_EQ(entries->size(), 2U);
  EXPECT_EQ(users_of(entries->at("KafkaServer")),
            (password_map{{"alice", "alice's \"secret\""}, {"bob", "plain-word"}}));
  EXPECT_EQ(users_of(entries->at("internal.KafkaServer")), (password_map{{"inside", "x"}}));
}

TEST(jaas, what_is_wrong_is_told_by_its_line_and_without_passwords) {
  for (const std::string text : {"", "m", "m required", "m required a", "m required a=", "m required a=\"secret\"",
                                 "m required;;", "; m required;", "m required\n a=\"secret\" = b;"}) {
    const auto read = parse_jaas_modules(text);
    ASSERT_FALSE(read) << text;
    EXPECT_NE(read.error().detail.find("line "), std::string::npos);
    EXPECT_EQ(read.error().detail.find("secret"), std::string::npos) << read.error().detail;
  }
  for (const std::string text : {"a", "a {", "a { m required; }", "a { m required };", "}"})
    EXPECT_FALSE(parse_jaas_file(text)) << text;
}

std::string user_of(std::string_view rules, const std::string& subject) {
  const auto mapping = principal_mapping::parse(rules);
  EXPECT_TRUE(mapping) << mapping.error().detail;
  return mapping ? mapping->user_of(subject).value_or("nobody") : "";
}

TEST(principal_mapping, the_first_rule_that_fits_names_the_user) {
  constexpr std::string_view rules =
      "RULE:^CN=([^,]+),OU=Clients,O=Kit$/$1/L,RULE:^CN=([^,]+),OU=([^,]+),.*$/$1@$2/,DEFAULT";
  EXPECT_EQ(user_of(rules, "CN=Alice,OU=Clients,O=Kit"), "alice");
  EXPECT_EQ(user_of(rules, "CN=bob,OU=Guests,O=Other"), "bob@Guests");
  EXPECT_EQ(user_of(rules, "O=Other"), "O=Other");
  EXPECT_EQ(user_of("", "CN=x"), "CN=x") << "as DEFAULT";
  EXPECT_EQ(user_of("RULE:^CN=(.*)$/$1/U", "CN=ann"), "ANN");
  EXPECT_EQ(user_of(R"(RULE:^CN=a\/(.*)$/\$$1\/x/)", "CN=a/b"), "$b/x");
  EXPECT_EQ(user_of("RULE:^CN=(.*)$/$1/", "O=x"), "nobody");
}

TEST(principal_mapping, rules_have_their_java_meaning) {
  EXPECT_EQ(user_of("RULE:CN=([a-z&&[^b]]+)/$1/", "CN=ann"), "ann");
  EXPECT_EQ(user_of("RULE:CN=([a-z&&a-n]+)/$1/", "CN=root"), "nobody");
  EXPECT_EQ(user_of("RULE:(?i)CN=kafka/admin/", "CN=\u212aafka"), "nobody") << "the Kelvin sign is not a K";
  EXPECT_EQ(user_of(R"(RULE:CN=(.*)/CORP\\$1/)", "CN=ann"), R"(CORP\ann)");
}

TEST(principal_mapping, rejects_a_pattern_in_re2_syntax) {
  for (const std::string pattern : {"CN=([[:alpha:]]+)", "CN=(?P<name>.*)"})
    EXPECT_FALSE(principal_mapping::parse("RULE:" + pattern + "/$1/")) << pattern;
}

TEST(principal_mapping, warns_if_java_would_apply_the_replacement_twice) {
  for (const std::string pattern : {"(.*)", "(.*)$", "^CN=a|(.*)"})
    EXPECT_EQ(principal_mapping::parse("RULE:" + pattern + "/u-$1/")->syntax_warnings().size(), 1U) << pattern;
  for (const std::string pattern : {"^(.*)$", "(.+)", "CN=(.*)"})
    EXPECT_TRUE(principal_mapping::parse("RULE:" + pattern + "/u-$1/")->syntax_warnings().empty()) << pattern;
}

TEST(principal_mapping, rules_that_make_no_sense_are_refused) {
  for (const std::string rules : {"RULE:a", "RULE:a/b", "RULE:(/b/", "RULE:a/$1/", "FALLBACK", "RULE:(?=a)a/b/"})
    EXPECT_FALSE(principal_mapping::parse(rules)) << rules;
}

result<std::vector<login_policy>> policies(std::vector<std::string> settings, std::string_view jaas = "") {
  config_input input;
  input.overrides = {"listeners=INTERNAL://:1,OPEN://:2,CERT://:3", "inter.broker.listener.name=OPEN",
                     "listener.security.protocol.map=INTERNAL:SASL_PLAINTEXT,OPEN:PLAINTEXT,CERT:SSL"};
  input.overrides.insert(input.overrides.end(), settings.begin(), settings.end());
  const auto loaded = load_broker_config(input);
  EXPECT_TRUE(loaded) << loaded.error().detail;
  const auto entries = parse_jaas_file(jaas);
  EXPECT_TRUE(entries);
  return login_policies(loaded->config, *entries);
}

TEST(login_policy, a_listeners_own_settings_go_before_those_of_all) {
  const auto made =
      policies({"sasl.enabled.mechanisms=PLAIN", "connections.max.reauth.ms=7000",
                "listener.name.internal.sasl.enabled.mechanisms=SCRAM-SHA-256,GSSAPI,NTLM,PLAIN",
                "listener.name.internal.plain.connections.max.reauth.ms=5000",
                "listener.name.internal.plain.sasl.jaas.config=a.PlainLoginModule required user_eve=\"e\";",
                "listener.name.cert.ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/L"},
               file);
  ASSERT_TRUE(made) << made.error().detail;
  const auto& internal = made->at(0);
  EXPECT_EQ(internal.mechanisms, (std::vector<std::string>{"SCRAM-SHA-256", "PLAIN"}));
  EXPECT_EQ(internal.left_out, (std::vector<std::string>{"NTLM"}));
  EXPECT_NE(internal.gssapi_problem.find("internal.gssapi.sasl.jaas.config"), std::string::npos);
  EXPECT_EQ(internal.users, (password_map{{"eve", "e"}}));
  EXPECT_EQ(internal.longest_ms.at("PLAIN"), 5000);
  EXPECT_EQ(internal.longest_ms.at("SCRAM-SHA-256"), 7000);
  EXPECT_TRUE(made->at(1).mechanisms.empty());
  EXPECT_EQ(made->at(2).certificates.user_of("CN=Ann"), "ann");
}

TEST(login_policy, users_come_from_the_file_if_no_setting_has_them) {
  const auto made = policies({"sasl.enabled.mechanisms=PLAIN"}, file);
  ASSERT_TRUE(made) << made.error().detail;
  EXPECT_EQ(made->at(0).users, (password_map{{"inside", "x"}})) << "the listener's own entry goes before that of all";
}

TEST(login_policy, a_listener_where_nobody_could_log_in_is_refused_with_the_way_out) {
  const auto by_default = policies({});
  ASSERT_FALSE(by_default);
  EXPECT_NE(by_default.error().detail.find("sasl.enabled.mechanisms"), std::string::npos) << by_default.error().detail;
  const auto nobody = policies({"sasl.enabled.mechanisms=PLAIN"});
  ASSERT_FALSE(nobody);
  EXPECT_NE(nobody.error().detail.find("listener.name.internal.plain.sasl.jaas.config"), std::string::npos);
}

TEST(login_policy, controllers_know_each_others_user_of_scram_before_there_is_a_cluster) {
  const auto made = policies({"listeners=OPEN://:2,INTERNAL://:1", "controller.listener.names=INTERNAL",
                              "sasl.enabled.mechanisms=SCRAM-SHA-512",
                              "listener.name.internal.scram-sha-512.sasl.jaas.config=a.ScramLoginModule required "
                              "username=\"node\" password=\"secret\";"});
  ASSERT_TRUE(made) << made.error().detail;
  const auto& known = made->at(1).controllers;
  ASSERT_EQ(known.size(), 1U);
  EXPECT_EQ(known.begin()->first, (metadata::scram_user{"node", metadata::scram_mechanism::sha_512}));
  EXPECT_TRUE(is_password_of(metadata::scram_mechanism::sha_512, known.begin()->second, "secret"));
  EXPECT_FALSE(is_password_of(metadata::scram_mechanism::sha_512, known.begin()->second, "other"));
}

TEST(jaas, escapes_are_those_of_java) {
  const auto read = parse_jaas_modules(R"(PlainLoginModule required user_a="a\tb\101\0\3771\477\d\\\"";)");
  ASSERT_TRUE(read) << read.error().detail;
  EXPECT_EQ(users_of(*read).at("a"), std::string("a\tbA") + '\0' +
                                         "\xc3\xbf"
                                         "1'7d\\\"");
}

TEST(jaas, each_letter_behind_a_backslash_has_its_meaning) {
  const auto read = parse_jaas_modules(R"(PlainLoginModule required user_a="\a\b\f\n\r\t\v";)");
  ASSERT_TRUE(read) << read.error().detail;
  EXPECT_EQ(users_of(*read).at("a"), "\a\b\f\n\r\t\v");
}

TEST(jaas, no_part_of_a_password_without_quotes_is_told) {
  for (const std::string password :
       {"open sesame", "open;sesame", "open;sesame x", "a sesame=", "x};sesame", "x;};sesame"}) {
    const auto read = parse_jaas_file("a { m required user_alice=" + password + "; };");
    ASSERT_FALSE(read) << password;
    EXPECT_EQ(read.error().detail.find("sesame"), std::string::npos) << read.error().detail;
  }
}

TEST(login_policy, signed_tokens_need_an_audience_and_an_issuer) {
  const auto starts = [](std::vector<std::string> settings) {
    for (auto& s : settings) s.insert(0, "sasl.oauthbearer.");
    settings.insert(settings.end(),
                    {"sasl.enabled.mechanisms=OAUTHBEARER", "sasl.oauthbearer.jwks.endpoint.url=file:///k"});
    return policies(std::move(settings)).has_value();
  };
  EXPECT_FALSE(starts({}));
  EXPECT_FALSE(starts({"expected.audience=kafka"}));
  EXPECT_FALSE(starts({"expected.issuer=i", "allow.unverified.issuer=true"}));
  EXPECT_FALSE(starts({"allow.unverified.audience=true"}));
  EXPECT_TRUE(starts({"expected.audience=kafka", "expected.issuer=i"}));
  EXPECT_TRUE(starts({"allow.unverified.audience=true", "allow.unverified.issuer=true"}));
}

TEST(login_policy, unsigned_tokens_are_not_taken_in_place_of_a_java_class) {
  const std::string key = "listener.name.internal.oauthbearer.sasl.server.callback.handler.class=";
  EXPECT_FALSE(policies({"sasl.enabled.mechanisms=OAUTHBEARER", key + "com.example.Validator"}));
  EXPECT_TRUE(
      policies({"sasl.enabled.mechanisms=OAUTHBEARER", key + "a.OAuthBearerUnsecuredValidatorCallbackHandler"}));
}

TEST(login_policy, unsigned_tokens_must_be_selected_explicitly) {
  const std::string jaas = "listener.name.internal.oauthbearer.sasl.jaas.config=OAuthBearerLoginModule required";
  EXPECT_FALSE(policies({"sasl.enabled.mechanisms=OAUTHBEARER"}));
  EXPECT_FALSE(policies({"sasl.enabled.mechanisms=OAUTHBEARER", jaas + ';'}));
  for (const char* option : {" unsecuredLoginStringClaim_sub=admin;", " unsecuredValidatorPrincipalClaimName=sub;"})
    EXPECT_TRUE(policies({"sasl.enabled.mechanisms=OAUTHBEARER", jaas + option})) << option;
}

bool is_enforced(const std::string& setting, const std::string& variable = "A", const std::string& value = "") {
  config_input input;
  input.file_name = "server.properties";
  input.file_text =
      "listeners=PLAINTEXT://:1,SASL_SSL://:2\nsasl.enabled.mechanisms=PLAIN,OAUTHBEARER\n" + setting + '\n';
  const auto config = load_broker_config(input).value().config;
  return reject_unenforced(config, unenforced_in_settings(config)).has_value() &&
         reject_unenforced(config, unenforced_outside_settings(config, {}, {{variable, value}})).has_value();
}

TEST(unenforced_restrictions, fail_startup_only_if_they_restrict_access) {
  const std::string strimzi =
      "listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class="
      "io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler";
  for (const char* setting : {"principal.builder.class=a.B", "create.topic.policy.class.name=a.B",
                              "listener.name.sasl_ssl.plain.sasl.server.callback.handler.class=a.Ldap",
                              "listener.name.sasl_ssl.plain.sasl.jaas.config=a.PlainLoginModule required;",
                              "ssl.trustmanager.algorithm=Spiffe", "ssl.crl.location=/crl"})
    EXPECT_FALSE(is_enforced(setting)) << setting;
  for (const char* setting :
       {"create.topic.policy.class.name=", "sasl.login.class=a.B", "listener.name.other.principal.builder.class=a.B",
        "listener.name.sasl_ssl.scram-sha-256.sasl.server.callback.handler.class=a.B",
        "security.providers=a.B\njackdaw.import.kafka.ignore.settings=security.providers"})
    EXPECT_TRUE(is_enforced(setting)) << setting;
  const std::string validator = "sasl.oauthbearer.jwt.validator.class=a.B\n";
  const std::string mechanisms = "listener.name.sasl_ssl.sasl.enabled.mechanisms=PLAIN,NTLM\n";
  EXPECT_FALSE(is_enforced(validator));
  EXPECT_TRUE(is_enforced(mechanisms + validator));
  EXPECT_TRUE(is_enforced(mechanisms + "listener.name.sasl_ssl.ntlm.sasl.server.callback.handler.class=a.B"));
  EXPECT_TRUE(is_enforced("ssl.trustmanager.algorithm=pkix"));
  EXPECT_FALSE(is_enforced("", "KAFKA_OPTS", "-Xmx1g -Dcom.sun.net.ssl.checkRevocation=true"));
  EXPECT_TRUE(is_enforced("", "KAFKA_OPTS", "-Dcom.sun.net.ssl.checkRevocation=false"));
  EXPECT_FALSE(is_enforced(strimzi, "OAUTH_USERNAME_CLAIM", "name"));
  EXPECT_TRUE(is_enforced(strimzi, "OAUTH_CLIENT_ID", "kafka"));
  EXPECT_TRUE(is_enforced("", "OAUTH_USERNAME_CLAIM", "name"));
}

TEST(login_policy, the_text_of_a_reference_is_no_password) {
  for (const std::string password : {"${file:/secrets:alice}", "${alice.password}", "prod-${a} ", "a}${"}) {
    const auto text = "KafkaServer { PlainLoginModule required user_alice=\"" + password + "\"; };";
    EXPECT_EQ(policies({"sasl.enabled.mechanisms=PLAIN"}, text).has_value(), password == "a}${") << password;
  }
}

}  // namespace
}  // namespace jackdaw::security
