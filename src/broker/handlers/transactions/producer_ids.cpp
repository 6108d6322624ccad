#include "producer_ids.hpp"

#include <utility>

#include "handlers/decisions.hpp"
#include "handlers/handler_waits.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/metadata/fenced_producers.hpp"
#include "jackdaw/protocol/messages/allocate_producer_ids.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

producer_id take_next(producer_id_block& block) {
  JD_ASSERT(block.next < block.end, block.next.value(), block.end.value());
  const auto id = block.next;
  ++block.next;
  return id;
}

// The active controller coordinates transactions, and needs ids for new producers, whether it is a broker or not.
task<std::optional<controller::producer_ids>> allocate_here(shard_state& shard) {
  controller::producer_ids given;
  const auto decide = [&given](const metadata::image& image, random_source&) {
    auto decided = controller::allocate_producer_ids(image);
    given = std::move(decided.reply);
    return std::move(decided.records);
  };
  const auto committed =
      co_await wait_for<result<void>>([&](auto done) { submit_metadata(shard, decide, std::move(done)); });
  if (!committed || !given.outcome.ok()) co_return std::nullopt;
  co_return given;
}

task<std::optional<controller::producer_ids>> allocate_block(shard_state& shard) {
  if (shard.controller.is_here) co_return co_await allocate_here(shard);
  const auto* self = shard.image->find_broker(shard.node_id());
  protocol::allocate_producer_ids_request message;
  message.broker_id = shard.node_id();
  message.broker_epoch = self != nullptr ? self->epoch : broker_epoch{};
  const auto response = co_await call(shard, to_this_node(), message);
  if (!response || response->body.error_code != error_code::none) co_return std::nullopt;
  co_return controller::producer_ids{{}, response->body.producer_id_start, response->body.producer_id_len};
}

// Answers all callers that wait for the next block, whether it comes or not.
task<> refill_block(shard_state& shard) {
  const auto given = co_await allocate_block(shard);
  auto& block = shard.producer_ids;
  // The last block is used up: no id is given twice, and none is dropped.
  JD_ASSERT(block.requested && block.next >= block.end, block.next.value(), block.end.value());
  block.requested = false;
  if (given) {
    JD_ASSERT(given->first >= block.end && given->count > 0, given->first.value(), given->count, block.end.value());
    block.next = given->first;
    block.end = given->first + given->count;
  }
  for (auto& then : std::exchange(block.waiting, {})) {
    given ? take_producer_id(shard, std::move(then)) : then(std::nullopt);
  }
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
  auto& block = shard.producer_ids;
  // The block may be from before a quorum recovery.
  if (block.next < metadata::first_unfenced_producer_id(*shard.image)) block.next = block.end;
  if (block.next < block.end) return then(take_next(block));
  block.waiting.push_back(std::move(then));
  if (!std::exchange(block.requested, true)) shard.tasks.spawn(refill_block(shard));
}

}  // namespace jackdaw::broker
