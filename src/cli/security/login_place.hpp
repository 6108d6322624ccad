// Where people log in to the cluster that the command line talks to.
#pragma once

#include "client_snippets.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

// Enough to find the others, also while one of them is down.
inline constexpr std::size_t bootstrap_servers_max = 3;

// Of the listeners that take logins, as the brokers' settings have them: those with TLS, if there are any. Where there
// is none yet, that is said, and the client gets the address that is used now. `authority`: the file of certificates
// that the client is to trust, or empty.
client_login find_login(context& ctx, const std::string& authority);

// For a client that logs in where the command line does: the servers that it was given, and others where it was given
// one broker of several.
std::string servers_for_clients(const context& ctx, net::client& client);

// The file of certificates that a client is told to trust: that of --ca, else that of --config; empty: none.
std::string authority_for_clients(const context& ctx, const std::string& given);

}  // namespace jackdaw::cli
