// Logs what the ACLs refused to which caller: once for each caller, operation and resource, until ACLs change.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "clients/caller.hpp"
#include "context/shard_context.hpp"
#include "jackdaw/metadata/acl_records.hpp"
#include "logged_lines.hpp"

namespace jackdaw::broker {

// Each shard has one.
class denials {
 public:
  explicit denials(const shard_context& shard) noexcept : shard_(shard) {}

  void tell(const caller& requester, metadata::acl_operation what, metadata::resource_type on, std::string_view name);
  // How many refusals there were since the start, by the kind of resource.
  const std::map<metadata::resource_type, std::uint64_t>& counts() const noexcept { return counts_; }

 private:
  const shard_context& shard_;
  metadata::edit_id acls_;  // the ACLs by which the refusals in `logged_` were decided
  logged_lines logged_;     // by principal
  std::map<metadata::resource_type, std::uint64_t> counts_;
};

}  // namespace jackdaw::broker
