// Finds the messages of a file by name.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"
#include "protobuf/declarations.hpp"

namespace jackdaw::schema::proto {

struct named_message {
  const pb::Descriptor* type = nullptr;
  std::vector<std::byte> prefix;  // the encoded message indexes
};

// In file order, each message before its nested messages.
std::vector<std::string> list_message_names(const std::vector<indexed_message>& messages);
// `name` is a full name, an unambiguous suffix such as "Order.Item", or empty for the first message.
result<named_message> find_message(const std::vector<indexed_message>& messages, std::string_view name);

}  // namespace jackdaw::schema::proto
