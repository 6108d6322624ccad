#include "jackdaw/protocol/messages/discard_corrupt_records.hpp"

#include "handlers/handlers.hpp"
#include "handlers/partition_answers.hpp"
#include "jackdaw/protocol/partition_rows.hpp"

namespace jackdaw::broker {
namespace {

struct discard_entry : partition_question {
  discard_request request;
};

protocol::error_code error_of_discard(errc code) {
  switch (code) {
    case errc::invalid_argument: return protocol::error_code::invalid_request;
    case errc::unreachable: return protocol::error_code::replica_not_available;
    case errc::unsupported: return protocol::error_code::policy_violation;
    default: return protocol::error_code::kafka_storage_error;
  }
}

task<> discard_on_owner(shard_state& owner, discard_entry* entry) {
  result<void> discarded;
  // The background repair can rewrite the segment first.
  for (int attempt = 0; attempt < 2; ++attempt) {
    auto* p = co_await open_partition(owner, entry, true);
    if (p == nullptr) co_return;
    discarded = co_await owner.partitions.repairer().discard(p, entry->request);
    if (discarded || (discarded.error().code != errc::busy && discarded.error().code != errc::corrupt)) break;
  }
  if (discarded) co_return;
  entry->error = error_of_discard(discarded.error().code);
  entry->error_message = discarded.error().detail;
}

}  // namespace

task<> handle_discard_corrupt_records(request_ptr r) {
  protocol::discard_corrupt_records_request request;
  if (!r->decode(request)) co_return;
  auto& shard = r->home();
  std::vector<discard_entry> entries;
  protocol::for_each_partition(request, [&](const protocol::named_partition& name, const auto& wanted) {
    auto& entry = entries.emplace_back(ask_partition<discard_entry>(*shard.image, name.topic, name.partition));
    const offset last = std::clamp(wanted.last_offset, no_offset, offset{INT64_MAX - 1});
    entry.request = {{wanted.first_offset, last + 1}, request.allow_partial_transactions, origin_of(*r)};
    // Each entry reads a whole segment.
    if (entries.size() == 1 || entry.error != protocol::error_code::none) return;
    entry.error = protocol::error_code::invalid_request;
    entry.error_message = "a request can discard only one range";
  });
  co_await on_owners(shard, &entries, discard_on_owner);
  protocol::discard_corrupt_records_response response;
  protocol::answer_partitions(request, response, [&](auto& row, std::size_t i) {
    row.error_code = entries[i].error;
    if (!entries[i].error_message.empty()) row.error_message = entries[i].error_message;
  });
  r->respond(response);
}

}  // namespace jackdaw::broker
