#include "saved_copy.hpp"

#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::migration::exporting {
namespace {

constexpr std::string_view saved_magic = "jackdaw-saved-metadata 1\n";

struct saved_writer {
  std::vector<std::byte> out;

  template <class T>
  void fixed(T value) {
    out.resize(out.size() + sizeof value);
    store_be(&out[out.size() - sizeof value], value);
  }
  void id(const uuid& value) {
    fixed(value.high);
    fixed(value.low);
  }
  void raw(bytes_view value) { out.insert(out.end(), value.begin(), value.end()); }
  void bytes(bytes_view value) {
    fixed(static_cast<std::int32_t>(value.size()));
    raw(value);
  }
};

result<void> read_saved_records(protocol::reader& in, const metadata::log_position& position, cluster_copy& copy) {
  metadata::image_builder builder(metadata::image::empty());
  while (in.ok() && in.remaining() != 0) {
    const auto records = metadata::decode(in.bytes(false));
    if (!records) return records.error();
    for (const auto& r : *records) {
      if (copy.groups.replay_committed(r)) continue;
      if (auto applied = builder.apply(r); !applied) return applied;
    }
  }
  copy.image = builder.finish(position).after;
  return {};
}

}  // namespace

std::vector<std::byte> encode_saved_copy(const cluster_copy& copy, timestamp_ms now) {
  saved_writer file;
  file.raw(as_bytes(saved_magic));
  file.fixed<std::int64_t>(copy.image->position().index.value());
  file.fixed<std::int64_t>(copy.image->position().term.value());
  file.fixed<std::int64_t>(now.value);
  file.id(copy.log_id);
  file.fixed(static_cast<std::int8_t>(copy.has_schemas));
  file.fixed(static_cast<std::int32_t>(copy.voters.size()));
  for (const auto& v : copy.voters) {
    file.fixed<std::int32_t>(v.id.value());
    file.bytes(as_bytes(v.at.host));
    file.fixed(v.at.port);
    file.id(v.directory);
  }
  const auto add = [&file](const metadata::record& r) {
    // Links are not exported, and hold the credentials of other clusters.
    if (!std::holds_alternative<metadata::link_changed>(r)) file.bytes(metadata::encode(std::span(&r, 1)));
  };
  copy.image->for_each_record(add);
  copy.groups.for_each_record(add);
  file.fixed<std::uint32_t>(crc32c(file.out));
  return std::move(file.out);
}

result<saved_copy> decode_saved_copy(bytes_view file) {
  auto corrupt = fail(errc::corrupt,
                      "Invalid --metadata file: it is corrupt, or was not written by --save-metadata of "
                      "this version. Save and copy it again");
  if (file.size() < saved_magic.size() + 4 || !as_text(file).starts_with(saved_magic)) return corrupt;
  const auto body = file.first(file.size() - 4);
  if (crc32c(body) != load_be<std::uint32_t>(&file[body.size()])) return corrupt;
  protocol::reader in(body.subspan(saved_magic.size()));
  const metadata::log_position position{raft_index{in.fixed<std::int64_t>()}, raft_term{in.fixed<std::int64_t>()}};
  if (position.index.value() < 0 || position.term.value() < 0) return corrupt;
  saved_copy saved;
  saved.saved_at = timestamp_ms{in.fixed<std::int64_t>()};
  saved.copy.log_id = in.uuid();
  saved.copy.has_schemas = in.boolean();
  for (auto left = in.fixed<std::int32_t>(); left > 0 && in.ok(); --left) {
    auto& v = saved.copy.voters.emplace_back();
    v.id = broker_id{in.fixed<std::int32_t>()};
    v.at.host = as_text(in.bytes(false));
    v.at.port = in.fixed<std::uint16_t>();
    v.directory = in.uuid();
  }
  if (!read_saved_records(in, position, saved.copy) || !in.ok()) return corrupt;
  return saved;
}

}  // namespace jackdaw::migration::exporting
