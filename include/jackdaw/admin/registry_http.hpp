// Reaches a schema registry over HTTP.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "jackdaw/admin/registry_client.hpp"
#include "jackdaw/net/http_client.hpp"

namespace jackdaw::admin {

// `urls` is a comma-separated list. Throws a failure.
std::vector<net::web_address> parse_registry_urls(const std::string& urls);

// Uses the first of `servers` that responds. Follows no redirects.
std::unique_ptr<registry_transport> http_registry_transport(std::vector<net::web_address> servers,
                                                            const net::http_client_options& options);

}  // namespace jackdaw::admin
