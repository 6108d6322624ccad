// The requests about delegation tokens that `jackdaw token` and kafka-delegation-tokens share. Refusals are thrown.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/admin/requests.hpp"
#include "jackdaw/protocol/messages/create_delegation_token.hpp"
#include "jackdaw/protocol/messages/describe_delegation_token.hpp"

namespace jackdaw::admin {

struct token_principal {
  std::string principal_type;
  std::string principal_name;
};

// Without `owner` the token stands for the user who asks.
net::answer<protocol::create_delegation_token_response> issue_token(net::client& client,
                                                                    const std::optional<token_principal>& owner,
                                                                    const std::vector<token_principal>& renewers,
                                                                    std::int64_t lifetime_ms);
// Without `owners`: all tokens that the user may see.
net::answer<protocol::describe_delegation_token_response> fetch_tokens(net::client& client,
                                                                       const std::vector<token_principal>& owners);
// Both return when the token expires now.
std::int64_t extend_token(net::client& client, std::string_view hmac, std::int64_t period_ms);
std::int64_t expire_token(net::client& client, std::string_view hmac, std::int64_t period_ms);
// Removes all tokens that `user` owns or requested, and returns their number. With `validate_only`, only counts them.
std::int32_t revoke_tokens(net::client& client, const std::string& user, bool validate_only = false);

}  // namespace jackdaw::admin
