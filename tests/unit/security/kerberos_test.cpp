#include <gtest/gtest.h>

#include <array>

#include "jackdaw/security/gssapi_client.hpp"
#include "jackdaw/security/gssapi_server.hpp"

namespace jackdaw::security {
namespace {

std::string kerberos_user(const std::vector<std::string>& rules, std::string_view principal) {
  const auto user = kerberos_name_rules::parse(rules).value().user_of(principal, "A.COM");
  return user ? *user : "(failed)";
}

TEST(kerberos_names, applies_rules_like_kafka) {
  const std::array<const char*, 3> cases[] = {{"DEFAULT", "etl/host1@A.COM", "etl"},
                                              {"DEFAULT", "etl@B.COM", "(failed)"},
                                              {"DEFAULT", "a/b/c@A.COM", "(failed)"},
                                              {"DEFAULT", "admin\\@A.COM@B.COM", "(failed)"},
                                              {"RULE:[1:$1@$0](.*@B\\.COM)s/@.*//", "Ann@B.COM", "Ann"},
                                              {"RULE:[1:$1@$0](.*@B\\.COM)s/@.*//", "Ann@B.COM.ORG", "(failed)"},
                                              {"RULE:[1:$1@$0](.*@B\\.COM)s/@.*///L", "Ann@B.COM", "ann"},
                                              {"RULE:[2:$2.$1]/U", "etl/host@B.COM", "HOST.ETL"},
                                              {"RULE:[1:$1]", "etl/host@A.COM", "(failed)"},
                                              {"RULE:[1:$1]s/a/o/", "banana@A.COM", "bonana"},
                                              {"RULE:[1:$1]s/a/o/g", "banana@A.COM", "bonono"},
                                              {"RULE:[1:$1]s/.*/x/g", "ann@A.COM", "xx"},
                                              {"RULE:[1:$1](app-.*)s/app-(.*)/$10\\$/", "app-pay@A.COM", "pay0$"},
                                              {"RULE:[1:$1]s/a/$1/", "ann@A.COM", "(failed)"},
                                              {"RULE:[1:$2]", "ann@A.COM", "(failed)"}};
  for (const auto& [rule, principal, user] : cases) EXPECT_EQ(kerberos_user({rule}, principal), user) << rule;
  EXPECT_EQ(kerberos_user({"RULE:[1:$1](bob)s/b/r/", "DEFAULT"}, "ann@A.COM"), "ann");
  EXPECT_EQ(kerberos_user({"RULE:[1:$1@$0]", "DEFAULT"}, "ann@A.COM"), "(failed)") << "the first match is final";
  for (const char* rule :
       {"default", "DEFAULT/L", "RULE:[:$1]", "RULE:[1:$1]((a|b))", "RULE:[1:$1]s/a/b", "RULE:[1:$1](*)"})
    EXPECT_FALSE(kerberos_name_rules::parse({rule})) << rule;
}

struct transparent_gss_context : gss_context {
  result<std::string> wrap(std::string_view message) override { return std::string(message); }
  result<std::string> unwrap(std::string_view token) override { return std::string(token); }
};

struct fake_gss_acceptor : gss_acceptor {
  result<accepted_ticket> accept(std::string_view token) const override {
    if (token.ends_with("replay")) return fail(errc::busy, "replay");
    return accepted_ticket{std::make_unique<transparent_gss_context>(), token.ends_with("mutual") ? "AP-REP" : "",
                           "ann@A.COM", token.ends_with("http") ? "HTTP/host@A.COM" : "kafka/host@A.COM"};
  }
  const std::string& default_realm() const noexcept override { return realm; }
  std::string realm = "A.COM";
};

std::unique_ptr<sasl_exchange> fake_gssapi_exchange() {
  kerberos_login login;
  login.principal = "*";
  return make_gssapi_exchange(
      {login, "kafka", kerberos_name_rules::parse({"DEFAULT"}).value(), std::make_shared<fake_gss_acceptor>()});
}

std::string fake_ticket(const std::string& kind) { return "\x60\x20\x06\x09" + std::string(kerberos_oid) + kind; }

TEST(gssapi_server, takes_the_user_from_the_ticket_and_offers_no_security_layer) {
  const std::string no_layer("\x01\0\0\0", 4);
  const auto exchange = fake_gssapi_exchange();
  exchange->blocking_work(fake_ticket("mutual"))();
  EXPECT_EQ(exchange->step(fake_ticket("mutual")).answer, "AP-REP");
  EXPECT_EQ(exchange->step("").answer, no_layer);
  const auto last = exchange->step(no_layer + "admin");
  EXPECT_EQ(last.what, sasl_outcome::state::done);
  EXPECT_EQ(last.user, "ann");
  for (const auto& choice : {std::string("\x04\0\0\0", 4), std::string("\x01"), std::string()}) {
    const auto other = fake_gssapi_exchange();
    EXPECT_EQ(other->step(fake_ticket("")).answer, no_layer);
    EXPECT_EQ(other->step(choice).what, sasl_outcome::state::failed);
  }
}

TEST(gssapi_server, rejects_other_mechanisms_other_services_and_large_tokens) {
  for (const auto& token :
       {std::string(), std::string("\x60\xff"), std::string("\x60\x08\x06\x06\x2b\x06\x01\x05\x05\x02"),
        fake_ticket("http"), fake_ticket(std::string(200'000, 'x')), fake_ticket("replay")}) {
    const auto outcome = fake_gssapi_exchange()->step(token);
    EXPECT_EQ(outcome.what, sasl_outcome::state::failed);
    EXPECT_EQ(outcome.is_retriable, token.ends_with("replay"));
  }
}

TEST(gssapi_server, a_step_can_run_after_its_connection_has_closed) {
  const auto work = fake_gssapi_exchange()->blocking_work(fake_ticket(""));
  ASSERT_TRUE(work);
  work();
}

struct unprotected_client_context final : gss_context, gss_pending_context, gss_initiator {
  result<std::string> wrap(std::string_view message) override { return std::string(message); }
  result<std::string> unwrap(std::string_view token) override { return std::string(token); }
  result<std::unique_ptr<gss_context>> finish(std::string_view response) override {
    if (response != "AP-REP") return fail(errc::invalid_argument, "invalid token");
    return std::unique_ptr<gss_context>(std::make_unique<unprotected_client_context>());
  }
  result<initiated_context> initiate(std::string_view) override {
    return initiated_context{fake_ticket("mutual"), std::make_unique<unprotected_client_context>()};
  }
};

TEST(gssapi_client, finishes_only_when_the_server_has_accepted_the_layer_choice) {
  const auto client = make_gssapi_client(std::make_shared<unprotected_client_context>(), "a");
  const auto server = fake_gssapi_exchange();
  sasl_outcome outcome;
  for (int round = 0; round < 3; ++round) outcome = server->step(client->answer(outcome.answer).value());
  EXPECT_EQ(outcome.user, "ann");
  EXPECT_FALSE(client->is_over());
  EXPECT_TRUE(client->answer(outcome.answer));
  EXPECT_TRUE(client->is_over());
}

TEST(gssapi_client, rejects_an_unverified_server_and_security_layers) {
  const std::pair<std::string, std::string> cases[] = {
      {"", std::string("\x01\0\0\0", 4)}, {"AP-REP", std::string("\x04\0\0\0", 4)}, {"AP-REP", ""}};
  for (const auto& [proof, offer] : cases) {
    const auto client = make_gssapi_client(std::make_shared<unprotected_client_context>(), "a");
    ASSERT_TRUE(client->answer(""));
    EXPECT_EQ(client->answer(proof).has_value(), !proof.empty());
    EXPECT_FALSE(client->answer(offer));
    EXPECT_FALSE(client->answer(""));
    EXPECT_FALSE(client->is_over());
  }
}

}  // namespace
}  // namespace jackdaw::security
