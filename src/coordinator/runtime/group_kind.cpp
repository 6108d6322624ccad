#include "jackdaw/coordinator/runtime/group_kind.hpp"

#include "jackdaw/coordinator/runtime/stored_kinds.hpp"

namespace jackdaw::coordinator {

group_kind make_kind(const std::string& group, const group_entry* newest, const surroundings& s, now_t now) {
  if (stored_as<stored_consumer_group>(newest)) return consumer_group(group, s, now);
  if (stored_as<stored_share_group>(newest)) return share_group(group, s, now);
  if (newest && newest->stored()) return classic_group(group, *newest->stored(), now);
  if (stored_as<stored_streams_group>(newest)) return streams_group(group, newest, s, now);
  return classic_group(group, now);
}

protocol::error_code check_offsets(const group_kind* kind, const member_claim& claim,
                                   const std::vector<metadata::committed_offset>& offsets) {
  if (kind == nullptr) return protocol::error_code::none;
  const auto check = std::visit(
      [&claim](const auto& group) -> offset_check {
        if constexpr (requires { group.may_commit(claim); }) return group.may_commit(claim);
        return nullptr;
      },
      *kind);
  for (const auto& o : offsets) {
    const auto code = check ? check(o) : protocol::error_code::none;
    if (code != protocol::error_code::none) return code;
  }
  return protocol::error_code::none;
}

}  // namespace jackdaw::coordinator
