// How a server listens, and what its connections may cost.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "jackdaw/base/listener_use.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/security/rate.hpp"

namespace jackdaw::security {
class gss_initiator;
}  // namespace jackdaw::security

namespace jackdaw::net {

class claim_limiter;
struct connection_log_limiter;
class last_addresses;
class logged_refusals;
class tls_context;
struct memory_pools;

struct listener_options {
  std::string name;        // as in listeners=: PLAINTEXT
  std::string host;        // name, IPv4 or IPv6 address; empty: all interfaces
  std::uint16_t port = 0;  // 0: the system picks one, see server::bound_port
  listener_use use = listener_use::clients;
  std::shared_ptr<const tls_context> tls = {};  // null: plain text
  bool has_login = false;                       // clients say who they are before they ask for anything
  bool takes_plain_text = false;                // beside TLS, while a running cluster changes to that
  bool is_inter_broker = false;                 // nodes connect here, and clients may, too
};

// How many connections may be open: Kafka's max.connections, max.connections.per.ip and its overrides,
// max.connection.creation.rate; and how many addresses may open per second (KIP-612).
struct admission_options {
  std::uint32_t max_connections = std::numeric_limits<std::uint32_t>::max();
  std::uint32_t max_connections_per_ip = std::numeric_limits<std::uint32_t>::max();
  std::vector<std::pair<std::string, std::uint32_t>> per_ip_overrides;  // host name or address, limit
  std::uint32_t max_new_per_second = std::numeric_limits<std::uint32_t>::max();
  double ip_new_per_second = std::numeric_limits<double>::infinity();       // of each address that has no own rate
  std::vector<std::pair<std::string, double>> ip_new_per_second_overrides;  // host name or address, rate
  // Descriptors of the process that connections may have. At this limit idle connections give way, except at
  // the listeners for controllers.
  std::uint32_t descriptors = std::numeric_limits<std::uint32_t>::max();
  security::rate_window ip_window;  // over which the rates of addresses are measured
};

struct socket_options {
  int send_buffer_bytes = -1;     // -1: the system's, which grows as needed
  int receive_buffer_bytes = -1;  // the same
  int backlog = 50;
};

// What one connection, and all client connections together, may hold: requests that are being read or answered,
// and answers that the peer hasn't taken. Whoever reaches a limit isn't read from until it holds less.
struct connection_options {
  std::uint32_t max_frame_bytes = 100 * 1024 * 1024;  // socket.request.max.bytes; a larger claim closes
  duration max_idle = std::chrono::minutes(10);       // zero or less: never closed for being idle
  std::size_t connection_bytes = 32 * 1024 * 1024;
  std::size_t unsent_reply_bytes = 8 * 1024 * 1024;  // of connection_bytes, what may wait for a slow reader
  std::size_t requests_in_flight = 1024;
  std::size_t pool_bytes = 1024 * 1024 * 1024;         // for the whole node (memory_pool.hpp)
  std::shared_ptr<memory_pools> pools;                 // set by the server
  std::shared_ptr<claim_limiter> claims;               // the same
  std::shared_ptr<connection_log_limiter> log_limits;  // the same
  // While a pool is exhausted, whoever doesn't move for this long (a request begun, an answer not taken) is
  // closed, so that a few stalled peers can't hold the memory that others wait for.
  duration stall_under_pressure = std::chrono::seconds(10);
  // Of a stranger: who hasn't finished the TLS handshake, or the login where there is one. It may send one request at a
  // time, and has so long for all of it.
  std::uint32_t stranger_frame_bytes = 512 * 1024;
  duration stranger_patience = std::chrono::seconds(30);
};

// How this node gets in where others listen for nodes.
struct peer_security {
  std::shared_ptr<const tls_context> tls;  // null: plain text
  std::string mechanism;                   // of SASL; empty: nobody logs in there
  std::string user;
  std::string password;
  // For the log: the settings with the mechanism, and with the name and the password.
  std::string mechanism_setting;
  std::string login_setting;
  std::shared_ptr<security::gss_initiator> kerberos = {};  // for GSSAPI; `user` is then its principal
};

// What the links to other nodes may hold, and how they begin.
struct peer_options {
  peer_security brokers;      // where others listen for brokers
  peer_security controllers;  // where they listen for controllers

  std::shared_ptr<logged_refusals> refusals;  // the server's, for all its shards
  std::shared_ptr<last_addresses> addresses;  // the same

  // Of each link, not sent yet: more than raft has under way to one follower. One frame may be larger.
  std::size_t queue_bytes_max = 64 * 1024 * 1024;
  // The largest answer; memory follows what has arrived of it.
  std::uint32_t answer_bytes_max = 256 * 1024 * 1024;
};

}  // namespace jackdaw::net
