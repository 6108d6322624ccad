// An HTTP server on a thread of its own: however slow a scraper or browser is, no shard waits for it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/http/message.hpp"

namespace jackdaw::net {
class tls_context;
}

namespace jackdaw::http {

// The live TLS context of a listener, which verifies the certificates of HTTP clients.
struct truststore {
  std::string listener;
  std::shared_ptr<const net::tls_context> context;
  bool admits = true;  // false: it is only reported in request::certificate_trusted_by
};

// A client that the server denies before a handler gets its request.
struct denial {
  std::string peer_address;
  std::string untrusted_subject;  // empty unless the client's certificate is the cause
  std::string reason;             // never contains text from the request
};

// A listener on a loopback address answers browsers only if their Host header names such an address, "localhost" or one
// of `own_hosts` (else 421): a page whose name was pointed there later gets nothing. With `own_hosts` that holds for
// all clients. With `node_names`, other plaintext listeners reject browsers that use an unknown public DNS name. Web
// pages of other servers get nothing from any listener (403).
struct listener_options {
  std::string name;                                  // as errors and request::listener have it
  std::string host;                                  // name, IPv4 or IPv6 address; empty: all interfaces
  std::uint16_t port = 0;                            // 0: the system picks one, see server::start
  std::shared_ptr<const net::tls_context> tls = {};  // as a Kafka listener's; null: plain text
  handler answer = {};                               // who answers the requests that come in here
  std::vector<std::string> own_hosts = {};           // "schemas.example.com", "ui.example.com:8443": names at a proxy
  std::vector<std::string> node_names = {};          // this node's host names
  // Replaces the Host rules above: every client must use an IP address, localhost, `node_names` or `own_hosts`.
  bool requires_known_host = false;
  void (*finish)(response&) = nullptr;  // edits every response, including the server's own errors
  // One of them must admit a client's certificate, in the handshake and for every request. Empty: `tls` must.
  std::vector<truststore> truststores = {};
  std::function<void(const denial&)> on_denial = {};  // optional; runs on the server's thread
};

// What one connection may take. A client that reaches a limit is told by a status (408, 413, 431) and cut off.
struct connection_limits {
  std::size_t header_bytes_max = 64 * 1024;         // fits a bearer token with the maximum number of groups
  std::size_t body_bytes_max = 16 * 1024 * 1024;    // as it is sent, and unpacked
  std::size_t bodies_bytes_max = 64 * 1024 * 1024;  // of all requests, until they are answered
  int busy_status = 503;                            // beyond bodies_bytes_max
  std::size_t exempt_body_bytes = 0;                // bodies up to this size are limited only by connections_max
  // At bodies_bytes_max, uploads that have taken this long are closed.
  duration body_time_when_short = std::chrono::seconds(30);
  // Bytes of all large answers that clients haven't taken yet; a single answer may be larger. At this limit a client
  // whose answer has waited for `send_time_when_short` is cut off; if room is still short, a new answer becomes 503.
  std::size_t answers_bytes_max = 64 * 1024 * 1024;
  duration send_time_when_short = std::chrono::seconds(2);
  duration header_time = std::chrono::seconds(10);   // from its first byte on; for a TLS handshake as long
  duration body_time = std::chrono::seconds(30);     // for all of it
  duration idle_time = std::chrono::seconds(60);     // between an answer and the next request
  duration send_time = std::chrono::seconds(30);     // for the client to take an answer
  duration farewell_time = std::chrono::seconds(2);  // for the client to close after the last answer
  // Of all listeners. The connection that has waited longest for its client, idle or slow, gives way to a new one.
  std::size_t connections_max = 256;
};

struct server_options {
  std::vector<listener_options> listeners;
  connection_limits limits = {};
  duration stop_time = std::chrono::seconds(5);  // for answers that are under way when the server stops
};

class server {
 public:
  explicit server(server_options options);
  ~server();  // stops
  server(const server&) = delete;
  server& operator=(const server&) = delete;

  // Listens and answers from now on; called once. The results are in the listeners' order: the port, or why this one
  // doesn't listen, which keeps no other from it. Looks up host names and may wait for that: not on a shard.
  std::vector<result<std::uint16_t>> start();
  // Takes no more requests, lets answers finish for `stop_time` at most, and returns when all connections are closed.
  // On any thread but the server's own, so not in a handler.
  void stop();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace jackdaw::http
