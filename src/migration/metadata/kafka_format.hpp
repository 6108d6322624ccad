// The framing and the constants of Kafka's metadata records.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/metadata/image.hpp"
#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::migration::kraft {

inline constexpr std::uint32_t frame_version = 1;

enum class record_type : std::uint32_t {
  register_broker = 0,
  unregister_broker = 1,
  topic = 2,
  partition = 3,
  config = 4,
  partition_change = 5,
  fence_broker = 7,
  unfence_broker = 8,
  remove_topic = 9,
  delegation_token = 10,
  user_scram_credential = 11,
  feature_level = 12,
  client_quota = 14,
  producer_ids = 15,
  broker_registration_change = 17,
  access_control_entry = 18,
  remove_access_control_entry = 19,
  no_op = 20,
  zk_migration_state = 21,
  remove_user_scram_credential = 22,
  begin_transaction = 23,
  end_transaction = 24,
  abort_transaction = 25,
  remove_delegation_token = 26,
  register_controller = 27,
  clear_elr = 28,
  unregister_controller = 29,
};

// The levels of metadata.version that introduced something.
namespace since {
inline constexpr std::int16_t oldest = 7;
inline constexpr std::int16_t zk_migration = 8;
inline constexpr std::int16_t scram = 11;
inline constexpr std::int16_t metadata_transactions = 13;
inline constexpr std::int16_t tokens = 14;
inline constexpr std::int16_t directories = 17;
inline constexpr std::int16_t kafka_4_0 = 22;
inline constexpr std::int16_t elr = 23;
inline constexpr std::int16_t kafka_4_1 = 26;
inline constexpr std::int16_t cordons = 30;
inline constexpr std::int16_t dead_letter_queues = 31;
inline constexpr std::int16_t cidr_acls = 32;
}  // namespace since

// Jackdaw's reserved directory IDs differ from these.
inline constexpr uuid unassigned_directory{0, 1};
inline constexpr uuid lost_directory{0, 2};
inline bool is_reserved_directory(const uuid& id) noexcept { return id.high == 0 && id.low < 100; }

// The ACL hosts that Jackdaw matches by address, and Kafka only as text.
bool is_unsupported_range(std::string_view host, std::int16_t metadata_version);
bool is_noncanonical_ipv6(std::string_view host);

// For findings.
std::string label_of(const metadata::acl& entry);
std::string label_of(const metadata::config_key& resource, std::string_view key);

template <class Message>
std::vector<std::byte> encode_unframed(const Message& message, std::int16_t version = 0) {
  std::vector<std::byte> bytes(message.encoded_size(version));
  protocol::writer out(bytes);
  message.encode(out, version);
  return bytes;
}

std::vector<std::byte> add_frame(record_type type, std::int16_t version, bytes_view message);

template <class Message>
std::vector<std::byte> encode_record(record_type type, const Message& message, std::int16_t version = 0) {
  return add_frame(type, version, encode_unframed(message, version));
}

// errc::unsupported: a newer Kafka release wrote the message. errc::corrupt: it is malformed.
template <class Message>
result<Message> decode_unframed(bytes_view bytes, std::uint32_t version) {
  const std::string_view name = Message::message_name;
  if (version > static_cast<std::uint32_t>(Message::version_max))
    return fail(errc::unsupported, std::string(name) + " version " + std::to_string(version));
  protocol::reader in(bytes);
  Message message;
  message.decode(in, static_cast<std::int16_t>(version));
  in.expect_end();
  if (!in.ok()) return fail(errc::corrupt, "malformed " + std::string(name) + ": " + protocol::name_of(in.status()));
  if (!message.unknown_tags.empty())
    return fail(errc::unsupported,
                std::string(name) + " with tag " + std::to_string(message.unknown_tags.all()[0].tag));
  return message;
}

// For messages whose first field is their version.
template <class Message>
result<Message> decode_versioned(bytes_view bytes) {
  return decode_unframed<Message>(bytes, protocol::reader(bytes).fixed<std::uint16_t>());
}

}  // namespace jackdaw::migration::kraft
