// Sources whose leader epochs decrease or are missing, and their old message formats.
#include <fmt/format.h>

#include "entry/shard_calls.hpp"
#include "jackdaw/link/legacy_messages.hpp"
#include "links_feature.hpp"
#include "mirror_fetcher.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t tails_per_request = 256;
constexpr std::size_t first_tail_bytes = 16 << 10;
constexpr int throttled_tail_requests_max = 3;

struct converted_frame {
  std::shared_ptr<buffer> frame;
  std::vector<std::vector<std::byte>> records;
};

// Runs on the owner. Null unless it leads the mirror, and the log still ends at `end`.
struct find_last_batch {
  partition_key key;
  offset end;

  std::shared_ptr<log::read_outcome> operator()(shard_state& owner) const {
    const auto position = mirrors_of(owner).position(key);
    if (!position || position->log_end != end) return nullptr;
    auto& stored = *owner.partitions.find_open(key);
    if (end <= stored.log().local_log_start_offset()) return std::make_shared<log::read_outcome>();
    auto found = stored.read_checked(end - 1, 1, end, true);
    return found ? std::make_shared<log::read_outcome>(std::move(*found)) : nullptr;
  }
};

result<link::tail_match> compare_with_stored(log::read_outcome& found, bytes_view source, leader_epoch fork_epoch) {
  if (found.cold) {
    auto slice = found.cold->run();
    if (!slice) return slice.error();
    found.slice = std::move(*slice);
  }
  if (found.slice.empty()) return link::tail_match::unknown;
  std::vector<std::byte> bytes(found.slice.size_bytes);
  const auto size = found.slice.file->read_at(bytes, found.slice.position);
  if (!size || *size != bytes.size()) return fail(errc::io, "failed to read the mirror's last batch");
  return link::compare_tails(bytes, source, fork_epoch);
}

// -1 unless a failback kept the mirror's last batch.
leader_epoch fork_epoch_of_tail(const metadata::image& image, const link::tail_check& check) {
  const auto* mirror = image.find_mirror(check.key.topic);
  const auto index = static_cast<std::size_t>(check.key.partition.value());
  if (mirror == nullptr || index >= mirror->forks.size()) return {};
  return check.mirror_end <= mirror->forks[index].end ? mirror->fork_epoch : leader_epoch{};
}

task<result<link::tail_match>> compare_tail(shard_context& shard, const link::tail_check* check,
                                            std::vector<std::byte> source) {
  if (source.empty()) co_return link::tail_match::unknown;
  const find_last_batch read{{check->key.topic, check->key.partition}, check->mirror_end};
  const auto found = co_await unless_stalled(shard, shard.owner_of(check->key.topic, check->key.partition), read);
  if (!found || !*found) co_return fail(errc::busy, "waiting to read the mirror's last batch");
  const auto fork_epoch = fork_epoch_of_tail(*shard.image, *check);
  co_return co_await on_worker(shard, work_class::read,
                               [&] { return compare_with_stored(**found, source, fork_epoch); });
}

}  // namespace

task<> mirror_fetcher::convert_legacy(call_response<protocol::fetch_response>* response) {
  if (!link::has_legacy_messages(response->body)) co_return;
  const auto owner = std::make_shared<converted_frame>();
  owner->frame = response->frame;
  owner->records =
      co_await on_worker(shard_, work_class::read, [&] { return link::convert_legacy_messages(response->body); });
  // Whatever keeps the frame alive now keeps the converted records too.
  response->frame = std::shared_ptr<buffer>(owner, owner->frame.get());
}

// Only the first batch of a response is always complete, so large batches take several requests.
task<> mirror_fetcher::check_tails(broker_id broker, std::int16_t version, link::fetch_effects* effects) {
  auto& checks = effects->tails;
  std::size_t partition_bytes = first_tail_bytes;
  auto cause = errc::timed_out;
  for (int throttled = 0; !checks.empty();) {
    const auto count = std::min(checks.size(), tails_per_request);
    const auto request = link::tail_request({checks.data(), count}, static_cast<std::int32_t>(fair_fetch_bytes()),
                                            static_cast<std::int32_t>(partition_bytes));
    auto response = co_await call(to_source(*client_, broker), with_version(version, request));
    if (!response) {
      cause = errc::closed;
      break;
    }
    count_received(response->frame->size());
    co_await convert_legacy(&*response);
    std::set<link::mirror_key> done;
    for (std::size_t i = 0; i < count; ++i) {
      const auto tail = link::source_tail(checks[i], response->body);
      if (tail && !*tail) continue;
      done.insert(checks[i].key);
      if (!tail) {
        state_.on_tail(checks[i], tail.error(), *effects, shard_.now.steady);
        continue;
      }
      std::vector<std::byte> batch((*tail)->begin(), (*tail)->end());
      const auto match = co_await compare_tail(shard_, &checks[i], std::move(batch));
      state_.on_tail(checks[i], match, *effects, shard_.now.steady);
    }
    std::erase_if(checks, [&done](const link::tail_check& check) { return done.contains(check.key); });
    if (done.size() == 1)
      partition_bytes = std::max(std::min(4 * partition_bytes, fair_fetch_bytes() / 4), first_tail_bytes);
    // A source that enforces a quota returns no records.
    const auto throttle = std::chrono::milliseconds(std::clamp(response->body.throttle_time_ms, 0, 30'000));
    throttled = done.empty() ? throttled + 1 : 0;
    if (throttled > (throttle.count() == 0 ? 0 : throttled_tail_requests_max)) break;
    if (throttle.count() != 0) co_await pause(shard_, throttle);
  }
  for (const auto& check : checks) {
    const auto why = fmt::format("the source returned no batch at offset {}", check.mirror_end.value() - 1);
    state_.on_tail(check, fail(cause, why), *effects, shard_.now.steady);
  }
}

// The link coordinator sees only the source's current epochs, and batches can have higher ones. If this fails, the
// next fetch finds the batch again.
task<> mirror_fetcher::raise_epochs(std::map<uuid, leader_epoch> epochs) {
  const auto image = shard_.image;
  auto request = link_request(shard_, link_, link::action::update_mirrors);
  for (const auto& [id, epoch] : epochs) {
    const auto* topic = image->find_topic(id);
    if (topic == nullptr) continue;
    auto& update = request.mirrors.emplace_back(link::update_of(link::mirror_change::follow, *topic));
    update.partition_count = topic->partition_count();
    update.source_epoch = epoch;
  }
  co_await update_link(shard_, asker(), std::move(request));
  is_raising_epochs_ = false;
}

}  // namespace jackdaw::broker
