// How a client of some language logs in, as people paste it into their programs.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace jackdaw::cli {

struct client_login {
  std::string bootstrap;  // "broker:9093", or several with commas
  bool has_tls = true;
  std::string authority;  // file of the certificates that are trusted; empty: those of the system
  std::string mechanism;  // SCRAM-SHA-512
  std::string user;
  std::string password;
  bool has_token = false;  // user and password are the id and the secret of a delegation token
};

// For java (Kafka's client properties), librdkafka, python (confluent-kafka), kafkajs, go (franz-go). Nothing for
// another word, and for clients that can't log in by a token where it is one: only java and go can.
std::optional<std::string> snippet_for(std::string_view client, const client_login& login);

}  // namespace jackdaw::cli
