// The batches of an exported metadata log and of its bootstrap snapshot.
#include <array>

#include "jackdaw/migration/metadata_export.hpp"
#include "jackdaw/protocol/messages/begin_transaction_record.hpp"
#include "jackdaw/protocol/messages/end_transaction_record.hpp"
#include "jackdaw/protocol/messages/k_raft_version_record.hpp"
#include "jackdaw/protocol/messages/leader_change_message.hpp"
#include "jackdaw/protocol/messages/snapshot_footer_record.hpp"
#include "jackdaw/protocol/messages/snapshot_header_record.hpp"
#include "jackdaw/protocol/messages/voters_record.hpp"
#include "jackdaw/protocol/record_builder.hpp"
#include "metadata/kafka_format.hpp"

namespace jackdaw::migration {
namespace kraft {
namespace {

using protocol::control_type;

class batch_stream {
 public:
  batch_stream(leader_epoch epoch, timestamp_ms now, std::function<result<void>(bytes_view)> write)
      : now_(now), write_(std::move(write)) {
    options_.leader_epoch = epoch;
  }

  void add(bytes_view value) { append(std::nullopt, value); }

  void add_control(control_type type, bytes_view value) {
    const std::array key{std::byte{0}, std::byte{0}, std::byte{0}, static_cast<std::byte>(type)};
    append(key, value);
  }

  void end_batch() {
    if (builder_.empty()) return;
    const auto batch = builder_.finish().value();
    if (written_) written_ = write_(batch.bytes());
    options_.base_offset = batch.next_offset();
    builder_.reset(options_);
  }

  // Returns the end offset, or the first write error.
  result<offset> finish() {
    end_batch();
    if (!written_) return written_.error();
    return options_.base_offset;
  }

 private:
  static constexpr std::size_t batch_bytes = std::size_t{512} << 10U;

  void append(std::optional<bytes_view> control_key, bytes_view value) {
    if (options_.is_control != control_key.has_value() || builder_.uncompressed_size_bytes() > batch_bytes) end_batch();
    options_.is_control = control_key.has_value();
    if (builder_.empty()) builder_.reset(options_);
    builder_.add({now_, control_key, value, {}});
  }

  timestamp_ms now_;
  std::function<result<void>(bytes_view)> write_;
  protocol::batch_options options_;
  protocol::batch_builder builder_;
  result<void> written_;
};

void add_voters(batch_stream& out, const kafka_quorum& quorum) {
  if (!quorum.is_dynamic) return;
  out.add_control(control_type::kraft_version, encode_unframed(protocol::k_raft_version_record{0, 1, {}}));
  protocol::voters_record r;
  for (const auto& v : quorum.voters) {
    auto& voter = r.voters.emplace_back();
    voter.voter_id = v.id;
    voter.voter_directory_id = v.directory;
    voter.endpoints.push_back({quorum.listener, v.at.host, v.at.port, {}});
    voter.k_raft_version_feature.max_supported_version = 1;
  }
  out.add_control(control_type::kraft_voters, encode_unframed(r));
}

}  // namespace
}  // namespace kraft

result<offset> write_metadata_batches(const exported_metadata& from, const kafka_quorum& quorum, leader_epoch epoch,
                                      timestamp_ms now, const std::function<result<void>(bytes_view)>& write) {
  kraft::batch_stream out(epoch, now, write);
  protocol::leader_change_message change;
  for (const auto& v : quorum.voters) {
    change.leader_id = v.id;  // informational
    change.voters.push_back({v.id, {}, {}});
  }
  change.granting_voters = change.voters;
  out.add_control(protocol::control_type::leader_change, kraft::encode_unframed(change));
  kraft::add_voters(out, quorum);
  // A broker that acted on part of the records would treat the remaining topics as deleted.
  const bool is_atomic = from.metadata_version >= kraft::since::metadata_transactions;
  if (is_atomic)
    out.add(kraft::encode_record(kraft::record_type::begin_transaction, protocol::begin_transaction_record{}));
  for (const auto& value : from.values) out.add(value);
  if (is_atomic) out.add(kraft::encode_record(kraft::record_type::end_transaction, protocol::end_transaction_record{}));
  return out.finish();
}

std::vector<std::byte> bootstrap_snapshot(const kafka_quorum& quorum, timestamp_ms now) {
  std::vector<std::byte> bytes;
  kraft::batch_stream out(leader_epoch{0}, now, [&](bytes_view batch) {
    bytes.insert(bytes.end(), batch.begin(), batch.end());
    return result<void>{};
  });
  out.add_control(protocol::control_type::snapshot_header, kraft::encode_unframed(protocol::snapshot_header_record{}));
  kraft::add_voters(out, quorum);
  out.end_batch();
  out.add_control(protocol::control_type::snapshot_footer, kraft::encode_unframed(protocol::snapshot_footer_record{}));
  out.end_batch();
  return bytes;
}

}  // namespace jackdaw::migration
