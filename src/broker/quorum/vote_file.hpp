// The text of `quorum-state`: what a voter must not forget.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "jackdaw/log/disk.hpp"
#include "jackdaw/raft/types.hpp"

namespace jackdaw::broker {

struct stored_vote {
  raft::hard_state state;
  uuid own_directory{};  // by which the node counts among the voters; zero: by the metadata directory's id
};

std::string encode_vote(const stored_vote& v);
// Nothing: the text is damaged.
std::optional<stored_vote> decode_vote(std::string_view text);

// `directory` is the metadata log's. A partial copy also has an empty marker file there, because an operator may delete
// or replace `quorum-state`.
result<void> write_vote(log::disk& d, const std::string& directory, const stored_vote& v);
result<stored_vote> read_vote(log::disk& d, const std::string& directory);

// Brings the name of the file's directory to the disk: without it a vote would be gone after a power cut, however well
// its file was synced.
result<void> sync_name(log::disk& d, const std::string& directory);

}  // namespace jackdaw::broker
