#include "jackdaw/protocol/messages/metadata_part.hpp"

#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/migration/kafka_metadata.hpp"
#include "metadata/kafka_format.hpp"

namespace jackdaw::migration {

std::vector<std::byte> encode_metadata_part(const kafka_metadata& from) {
  constexpr std::size_t records_per_payload = 4096;
  protocol::metadata_part part;
  part.end_epoch = from.end.epoch;
  part.end_offset = from.end.end_offset;
  part.kraft_version = from.kraft_version;
  for (const auto& v : from.voters) part.voters.push_back({v.id, v.at.host, v.at.port, v.directory, {}});
  for (const auto& f : from.found)
    part.findings.push_back({f.level == severity::blocker, f.code, f.message, f.fix, {}});
  std::vector<std::vector<std::byte>> payloads;
  std::vector<metadata::record> records;
  from.image->for_each_record([&](metadata::record r) {
    records.push_back(std::move(r));
    if (records.size() == records_per_payload) payloads.push_back(metadata::encode(std::exchange(records, {})));
  });
  if (!records.empty()) payloads.push_back(metadata::encode(records));
  for (const auto& payload : payloads) part.payloads.emplace_back(bytes_view(payload));
  return kraft::encode_unframed(part);
}

result<kafka_metadata> decode_metadata_part(bytes_view part) {
  const auto message = kraft::decode_versioned<protocol::metadata_part>(part);
  if (!message) return message.error();
  kafka_metadata out;
  out.end = {message->end_epoch, message->end_offset};
  out.kraft_version = message->kraft_version;
  for (const auto& v : message->voters) out.voters.push_back({v.id, {std::string(v.host), v.port}, v.directory});
  for (const auto& f : message->findings) {
    out.found.push_back({f.is_blocker ? severity::blocker : severity::warning, std::string(f.code),
                         std::string(f.message), std::string(f.fix)});
  }
  metadata::image_builder builder(out.image);
  for (const auto& payload : message->payloads) {
    const auto records = metadata::decode(payload);
    if (!records) return records.error();
    for (const auto& r : *records) {
      if (auto applied = builder.apply(r); !applied) return applied.error();
    }
  }
  out.image = builder.finish({}).after;
  return out;
}

}  // namespace jackdaw::migration
