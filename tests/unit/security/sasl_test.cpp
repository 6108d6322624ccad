// Logins by password: RFC 7677's own example, what clients may send wrong, and what nobody learns by trying.
#include "jackdaw/security/sasl.hpp"

#include <gtest/gtest.h>

#include "jackdaw/base/random.hpp"
#include "jackdaw/security/client_token.hpp"
#include "jackdaw/security/node_login.hpp"
#include "jackdaw/security/sasl_client.hpp"
#include "jackdaw/security/scram.hpp"
#include "jackdaw/security/web_tokens.hpp"

namespace jackdaw::security {
namespace {

using metadata::scram_credential;
using metadata::scram_mechanism;
using state = sasl_outcome::state;

constexpr std::string_view secret = "of this process";

scram_credential stored(scram_mechanism mechanism, std::string_view password) {
  const std::string salt = "0123456789abcdef";
  return credential_of(mechanism, salted_password_of(mechanism, password, salt, metadata::scram_iterations_min), salt,
                       metadata::scram_iterations_min);
}

find_credential only(std::string name, scram_credential credential) {
  return [=](const std::string& user) { return user == name ? std::optional(credential) : std::nullopt; };
}

// Both sides until one of them ends it.
sasl_outcome talk(sasl_exchange& server, sasl_client& client) {
  std::string said;
  for (int i = 0; i < 5; ++i) {
    const auto token = client.answer(said);
    EXPECT_TRUE(token);
    if (!token) break;
    auto outcome = server.step(*token);
    if (outcome.what == state::done) {
      EXPECT_TRUE(client.answer(outcome.answer)) << "the client believes the server, too";
      EXPECT_TRUE(client.is_over());
    }
    if (outcome.what != state::more) return outcome;
    said = outcome.answer;
  }
  return {};
}

TEST(sasl, scram_is_spoken_as_rfc_7677_has_it) {
  // The salt of the example in base64: W22ZaJ0SNY7soEsUEjb6gQ==
  const std::string salt("\x5b\x6d\x99\x68\x9d\x12\x35\x8e\xec\xa0\x4b\x14\x12\x36\xfa\x81", 16);
  const auto credential = credential_of(scram_mechanism::sha_256,
                                        salted_password_of(scram_mechanism::sha_256, "pencil", salt, 4096), salt, 4096);
  const auto server =
      make_scram_exchange(scram_mechanism::sha_256, only("user", credential), "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0", secret);
  const auto first = server->step("n,,n=user,r=rOprNGfwEbeRWgbNEkqO");
  EXPECT_EQ(first.what, state::more);
  EXPECT_EQ(first.answer, "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096");
  const auto last = server->step(
      "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
  EXPECT_EQ(last.what, state::done) << last.reason;
  EXPECT_EQ(last.user, "user");
  EXPECT_EQ(last.answer, "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
}

TEST(sasl, who_knows_the_password_gets_in_by_each_mechanism_and_nobody_else) {
  const std::string name = "a=b,c";  // both signs are written in another way
  const password_map users{{name, "s3cret-r"}};
  for (const std::string_view mechanism : {plain_mechanism, scram_256_mechanism, scram_512_mechanism}) {
    const auto scram = scram_mechanism_named(mechanism);
    const auto begin = [&] {
      return scram ? make_scram_exchange(*scram, only(name, stored(*scram, "s3cret-r")), "server", secret)
                   : make_plain_exchange(users);
    };
    const auto in = talk(*begin(), **make_sasl_client(mechanism, {name, "s3cret-r"}, "client"));
    EXPECT_EQ(in.what, state::done) << mechanism << ": " << in.reason;
    EXPECT_EQ(in.user, name);
    for (const auto& [user, password] : {std::pair{name, "s3cret-w"}, {std::string("nobody"), "s3cret-r"}}) {
      const auto out = talk(*begin(), **make_sasl_client(mechanism, {user, password}, "client"));
      EXPECT_EQ(out.what, state::failed) << mechanism << ' ' << user;
      EXPECT_EQ(out.reason.find(password), std::string::npos) << "the log has no passwords";
    }
  }
  EXPECT_FALSE(make_sasl_client("GSSAPI", {"a", "b"}, "c"));
}

TEST(sasl, salt_of_an_unknown_user_does_not_reveal_the_node_password) {
  const auto server = make_scram_exchange(scram_mechanism::sha_256, only("user", {}), "n", secret);
  const auto first = server->step("n,,n=a password for nodes,r=c");
  ASSERT_EQ(first.what, state::more);
  EXPECT_EQ(first.answer.find(password_for_nodes(secret).substr(0, 16)), std::string::npos);
}

// KIP-48: the same exchange, but the server looks among the tokens.
TEST(sasl, whoever_has_a_token_says_so) {
  const auto of_token = stored(scram_mechanism::sha_512, "of the token");
  const auto of_user = stored(scram_mechanism::sha_512, "of the user");
  for (const bool is_token : {false, true}) {
    const auto server =
        make_scram_exchange(scram_mechanism::sha_512, only("same", of_user), "n", secret, only("same", of_token));
    const auto client = *make_sasl_client(scram_512_mechanism, {"same", "of the token", is_token}, "c");
    const auto outcome = talk(*server, *client);
    EXPECT_EQ(outcome.what, is_token ? state::done : state::failed);
    EXPECT_EQ(outcome.has_token, is_token);
  }
}

TEST(sasl, a_client_bears_its_token_and_hears_why_it_isnt_taken) {
  constexpr timestamp_ms now{1'800'000'000'000};
  const auto token = make_unsigned_token({{"unsecuredLoginStringClaim_sub", "alice"}}, now);
  ASSERT_TRUE(token);
  EXPECT_EQ(token->subject, "alice");
  const token_rules rules{};
  const auto in = talk(*make_oauth_exchange(rules, now), **make_sasl_client(oauth_mechanism, {"", token->text}, ""));
  EXPECT_EQ(in.what, state::done) << in.reason;
  EXPECT_EQ(in.user, "alice");
  EXPECT_EQ(in.lasts_ms, 3'600'000);
  const auto out = talk(*make_oauth_exchange(rules, now), **make_sasl_client(oauth_mechanism, {"", "a.b.c"}, ""));
  EXPECT_EQ(out.what, state::failed);
  EXPECT_NE(out.reason, "");
  EXPECT_FALSE(make_unsigned_token({{"unsecuredLoginStringClaim_name", "alice"}}, now)) << "whose would it be?";
  EXPECT_FALSE(
      make_unsigned_token({{"unsecuredLoginStringClaim_sub", "a"}, {"unsecuredLoginLifetimeSeconds", "long"}}, now));
}

TEST(sasl, nobody_learns_by_scram_which_names_exist) {
  const auto ask = [](const std::string& user, std::string_view of) {
    const auto server =
        make_scram_exchange(scram_mechanism::sha_256, only("known", stored(scram_mechanism::sha_256, "x")), "n", of);
    return server->step("n,,n=" + user + ",r=c").answer;
  };
  const auto told = ask("unknown", secret);
  EXPECT_EQ(told.size(), ask("another", secret).size());
  EXPECT_EQ(told, ask("unknown", secret)) << "the same salt at each try";
  EXPECT_NE(told, ask("another", secret));
  EXPECT_NE(told, ask("unknown", "another secret")) << "and nobody can tell it before";
}

TEST(sasl, a_server_that_doesnt_know_the_password_is_found_out) {
  const auto client = *make_sasl_client(scram_256_mechanism, {"a", "b"}, "nonce");
  ASSERT_TRUE(client->answer({}));
  ASSERT_TRUE(client->answer("r=nonceX,s=c2FsdA==,i=4096"));
  EXPECT_FALSE(client->answer("v=AAAA"));
  EXPECT_FALSE(client->is_over());
}

TEST(sasl, tokens_out_of_place_are_refused_with_words) {
  const password_map users{{"a", "b"}};
  for (const std::string& token : {std::string(), std::string("a\0b", 3), std::string("\0\0b", 3),
                                   std::string("\0a\0", 3), std::string("c\0a\0b", 5), std::string("\0a\0b\0", 5)}) {
    const auto outcome = make_plain_exchange(users)->step(token);
    EXPECT_EQ(outcome.what, state::failed) << token;
    EXPECT_FALSE(outcome.reason.empty());
  }
  for (const std::string token : {"", "n,,", "p=tls-unique,,n=a,r=x", "n,,n=a=2X,r=x", "n,,n=a,r=", "n,a=b,n=a,r=x"}) {
    const auto server = make_scram_exchange(scram_mechanism::sha_256, only("a", {}), "n", secret);
    EXPECT_EQ(server->step(token).what, state::failed) << token;
    EXPECT_EQ(server->step("n,,n=a,r=x").what, state::failed) << "it is over";
  }
}

// Whatever comes is answered or refused.
TEST(sasl, random_tokens_let_nobody_in) {
  random_source random(20);
  constexpr std::string_view letters = "nacrp=,yv0A+/\0x";
  for (int i = 0; i < 20'000; ++i) {
    const auto server = make_scram_exchange(scram_mechanism::sha_512, only("a", {}), "n", secret);
    for (int step = 0; step < 3; ++step) {
      std::string token = step == 0 && random.below(2) == 0 ? "n,,n=a,r=x" : "";
      for (auto n = random.below(30); n != 0; --n) token += letters[random.below(letters.size())];
      ASSERT_NE(server->step(token).what, state::done) << token;
    }
  }
}

}  // namespace
}  // namespace jackdaw::security
