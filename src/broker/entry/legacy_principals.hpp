// In 0.1.0, the L and U flags of principal mapping rules converted only ASCII letters. A certificate keeps that
// principal while an ACL or super.users names it, so that an upgrade neither lifts a DENY nor locks a client out.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "clients/connection.hpp"
#include "jackdaw/metadata/image.hpp"

namespace jackdaw::broker {

// One per shard.
class legacy_principals {
 public:
  // `name` or `legacy_name`, which is empty if the two do not differ.
  const std::string& select(const shard_state& shard, const std::string& name, const std::string& legacy_name);
  // Before each request on a connection with two names: it may have been opened before the ACLs were loaded.
  void update(const shard_state& shard, connection& c);

 private:
  std::optional<metadata::edit_id> acls_;
  std::set<std::string> acl_principals_;  // only the non-ASCII ones
  std::set<std::string> logged_;
};

}  // namespace jackdaw::broker
