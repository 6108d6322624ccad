// Protects stored DENY ACLs. Release 0.1.0 applied the L and U flags of principal mapping rules only to ASCII letters,
// and up to 0.5.0 a certificate kept that legacy principal while an ACL named it. The client is rejected until such a
// DENY ACL is copied or deleted. Failing startup instead would leave no broker on which to change the ACL.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/metadata/image.hpp"

namespace jackdaw::broker {

class shard_state;
struct connection;
struct outside_caller;

// One per shard.
class legacy_denies {
 public:
  explicit legacy_denies(shard_state& shard) noexcept : shard_(shard) {}

  // Sets the connection's `refusal`. Called for each request, because a connection can be older than the ACLs.
  void check(connection& c);
  // The reason to reject the request, or an empty string.
  std::string rejection_of(const outside_caller& from);

 private:
  struct client {
    std::string_view name;
    std::string_view legacy_name;  // empty unless it differs
    std::string_view listener;
    std::string_view address;
  };

  std::string rejection_of(const client& from);
  const metadata::acl* find_uncopied(const std::string& legacy, const std::string& current);

  shard_state& shard_;
  std::optional<metadata::edit_id> acls_;
  std::vector<metadata::acl> non_ascii_denies_;
};

}  // namespace jackdaw::broker
