// The server.properties of a cluster's nodes on which clients log in and everything is encrypted.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace jackdaw::cli {

struct secured_cluster {
  std::string id;
  std::vector<std::string> hosts;  // of its nodes 1, 2, ...; nodes on one host get ports of their own
  std::uint16_t first_port = 9092;
  std::string directory;         // where keys and data lie on each of them, without a '/' at the end
  std::string admin;             // a SCRAM user, and a super user
  std::string admin_credential;  // as `storage format --add-scram` takes it
};

// "node-2": its files begin with that, and its certificate is in this name.
std::string name_of_node(std::size_t index);
// "localhost:9092,localhost:9102"
std::string bootstrap_of(const secured_cluster& cluster);
// `index` is 0 for node 1.
std::string settings_of_node(const secured_cluster& cluster, std::size_t index);

}  // namespace jackdaw::cli
