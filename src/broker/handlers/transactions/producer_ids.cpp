#include "producer_ids.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "context/node_pools.hpp"
#include "context/waits.hpp"
#include "entry/forwarding.hpp"
#include "handlers/decisions.hpp"
#include "handlers/handler_waits.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/protocol/messages/allocate_producer_ids.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr duration prefetch_backoff = std::chrono::seconds(1);

// A quorum recovery fences the earlier IDs. After the first cluster link, they can collide with those of the source.
producer_id first_valid_producer_id(const metadata::image& image) {
  return std::max(metadata::first_unfenced_producer_id(image), image.skipped_producer_ids().end);
}

std::optional<producer_id> take_from_pool(shard_state& shard) {
  const auto pool = shard.pools().producer_ids.lock();
  pool->discard_below(first_valid_producer_id(*shard.image));
  return pool->take();
}

std::optional<producer_id_pool::block> block_of(const controller::producer_ids& given) {
  JD_ASSERT(given.count > 0, given.first.value(), given.count);
  return producer_id_pool::block{given.first, given.first + given.count};
}

// The active controller coordinates transactions, and needs ids for new producers, whether it is a broker or not.
task<std::optional<producer_id_pool::block>> allocate_here(shard_state& shard) {
  controller::producer_ids given;
  const auto decide = [&given](const metadata::image& image, random_source&) {
    auto decided = controller::allocate_producer_ids(image);
    given = std::move(decided.reply);
    return std::move(decided.records);
  };
  const auto committed =
      co_await wait_for<result<void>>([&](auto done) { submit_metadata(shard, decide, std::move(done)); });
  if (!committed || !given.outcome.ok()) co_return std::nullopt;
  co_return block_of(given);
}

task<std::optional<producer_id_pool::block>> allocate_block(shard_state& shard) {
  if (shard.controller.is_here) co_return co_await allocate_here(shard);
  const auto* self = shard.image->find_broker(shard.node_id());
  protocol::allocate_producer_ids_request message;
  message.broker_id = shard.node_id();
  message.broker_epoch = self != nullptr ? self->epoch : broker_epoch{};
  const auto response = co_await call(shard, to_this_node(), message);
  if (!response || response->body.error_code != error_code::none) co_return std::nullopt;
  co_return block_of({{}, response->body.producer_id_start, response->body.producer_id_len});
}

// A shard does not wait for another one's request, because that shard may be stalled.
task<> allocate_for_waiters(shard_state& shard) {
  shard.pools().producer_ids.lock()->begin_request();
  const auto allocated = co_await allocate_block(shard);
  shard.pools().producer_ids.lock()->end_request(allocated);
  for (auto& then : std::exchange(shard.producer_id_waiters, {})) {
    allocated ? take_producer_id(shard, std::move(then)) : then(take_from_pool(shard));
  }
  prefetch_producer_ids(shard);
}

task<> prefetch_block(shard_state& shard) {
  co_await next_turn(shard);  // the caller may be applying a metadata change
  const auto allocated = co_await allocate_block(shard);
  if (!allocated) co_await pause(shard, prefetch_backoff);
  shard.pools().producer_ids.lock()->end_request(allocated);
  prefetch_producer_ids(shard);
}

bool begin_prefetch(shard_state& shard) {
  const auto pool = shard.pools().producer_ids.lock();
  pool->discard_below(first_valid_producer_id(*shard.image));
  return pool->begin_prefetch();
}

using allocation = change<protocol::allocate_producer_ids_request, controller::producer_ids>;

void answer_allocation(allocation& c) {
  protocol::allocate_producer_ids_response message;
  message.error_code = c.reply.outcome.code;
  if (c.reply.outcome.ok()) {
    message.producer_id_start = c.reply.first;
    message.producer_id_len = c.reply.count;
  }
  c.r->respond(message);
}

}  // namespace

void handle_allocate_producer_ids(request_ptr r) {
  auto c = decode_change<allocation>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](allocation& it, const metadata::image& image, random_source&) {
        return controller::allocate_producer_ids(image, it.asked.broker_id, it.asked.broker_epoch);
      },
      answer_allocation);
}

void take_producer_id(shard_state& shard, unique_function<void(std::optional<producer_id>)> then) {
  auto& waiters = shard.producer_id_waiters;
  // Requests keep their order.
  if (const auto id = waiters.empty() ? take_from_pool(shard) : std::nullopt) {
    prefetch_producer_ids(shard);
    return then(id);
  }
  waiters.push_back(std::move(then));
  if (waiters.size() == 1) shard.tasks.spawn(allocate_for_waiters(shard));
}

void prefetch_producer_ids(shard_state& shard) {
  // A cluster without idempotent producers allocates no IDs, so that a cluster link can skip all those of its source.
  if (shard.image->next_producer_id() == producer_id{0} || shard.forwarding->has_stopped()) return;
  if (!shard.config().is_broker && !shard.controller.is_here) return;
  if (begin_prefetch(shard)) shard.tasks.spawn(prefetch_block(shard));
}

}  // namespace jackdaw::broker
