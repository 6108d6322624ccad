// Messages and voter sets as bytes (Protobuf, raft.proto).
#pragma once

#include <cstddef>
#include <vector>

#include "jackdaw/base/bytes.hpp"
#include "jackdaw/base/result.hpp"
#include "jackdaw/raft/messages.hpp"

namespace jackdaw::raft {

std::vector<std::byte> encode(const message& m);
// errc::corrupt when the bytes aren't a message, errc::unsupported when it is of a kind this version doesn't know.
result<message> decode_message(bytes_view bytes);

std::vector<std::byte> encode(const voter_set& voters);
result<voter_set> decode_voters(bytes_view bytes);

// The first record of a snapshot: the voter set and the term history.
std::vector<std::byte> encode_snapshot_header(const snapshot_info& snapshot);
result<snapshot_info> decode_snapshot_header(bytes_view bytes, const log_position& position);

}  // namespace jackdaw::raft
