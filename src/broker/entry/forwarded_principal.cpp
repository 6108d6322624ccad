#include "forwarded_principal.hpp"

#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/default_principal.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::int16_t principal_version = 0;
constexpr std::int16_t principal_version_with_groups = 10000;

}  // namespace

std::vector<std::byte> encode_forwarded_principal(const caller& from) {
  protocol::default_principal message;
  message.type = from.identity.type;
  message.name = from.identity.name;
  auto size = sizeof(std::int16_t) + message.encoded_size(principal_version);
  if (!from.groups.empty()) size += sizeof(std::int32_t);
  for (const auto& group : from.groups) size += sizeof(std::int32_t) + group.size();
  std::vector<std::byte> bytes(size);
  protocol::writer out(bytes);
  out.fixed(from.groups.empty() ? principal_version : principal_version_with_groups);
  if (!from.groups.empty()) out.array_count(from.groups.size(), false);
  // A protocol string would truncate a long name.
  for (const auto& group : from.groups) out.bytes(as_bytes(group), false);
  message.encode(out, principal_version);
  return bytes;
}

std::optional<authenticated_identity> decode_forwarded_principal(bytes_view bytes) {
  protocol::reader in(bytes);
  const auto version = in.fixed<std::int16_t>();
  if (version != principal_version && version != principal_version_with_groups) return std::nullopt;
  std::vector<std::string> groups;
  const std::size_t count = version == principal_version ? 0 : in.array_count(false, sizeof(std::int32_t));
  if (!in.reserve(groups, count)) return std::nullopt;
  while (in.ok() && groups.size() < count) groups.emplace_back(as_text(in.bytes(false)));
  const auto message = protocol::decode_message<protocol::default_principal>(in, principal_version);
  if (!message) return std::nullopt;
  return authenticated_identity(principal{std::string(message->type), std::string(message->name)}, std::move(groups));
}

}  // namespace jackdaw::broker
