#include "producer_ids.hpp"

#include <utility>

#include "decisions.hpp"
#include "entry/own_requests.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/controller/brokers.hpp"
#include "jackdaw/protocol/messages/allocate_producer_ids.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;

constexpr std::int16_t allocate_version = 0;

producer_id take_next(producer_id_block& block) {
  JD_ASSERT(block.next < block.end, block.next.value(), block.end.value());
  const auto id = block.next;
  ++block.next;
  return id;
}

// Answers all callers that waited for the block, which came or failed to come.
void block_arrived(shard_state& shard, const result<void>& outcome, const producer_id_block& got) {
  auto& block = shard.producer_ids;
  // The last block is used up: no id is given twice, and none is dropped.
  JD_ASSERT(block.requested && block.next >= block.end, block.next.value(), block.end.value());
  block.requested = false;
  if (outcome) {
    JD_ASSERT(got.next >= block.end && got.next < got.end, got.next.value(), got.end.value(), block.end.value());
    block.next = got.next;
    block.end = got.end;
  }
  for (auto& then : std::exchange(block.waiting, {})) {
    if (outcome) {
      take_producer_id(shard, std::move(then));
    } else {
      then(std::nullopt);
    }
  }
}

producer_id_block block_of(const controller::producer_ids& given) {
  producer_id_block got;
  got.next = given.first;
  got.end = given.first + given.count;
  return got;
}

// The active controller coordinates transactions, and needs ids for new producers, whether it is a broker or not.
void take_block_here(shard_state& shard) {
  auto given = std::make_shared<controller::producer_ids>();
  submit_metadata(
      shard,
      [given](const metadata::image& image, random_source&) {
        auto decided = controller::allocate_producer_ids(image);
        *given = std::move(decided.reply);
        return std::move(decided.records);
      },
      [&shard, given](const result<void>& outcome) {
        if (!outcome) return block_arrived(shard, outcome, {});
        if (!given->outcome.ok()) return block_arrived(shard, fail(errc::busy, *given->outcome.message), {});
        block_arrived(shard, {}, block_of(*given));
      });
}

void request_block(shard_state& shard) {
  if (shard.controller.is_here) return take_block_here(shard);
  const auto* self = shard.image->find_broker(shard.node_id());
  protocol::allocate_producer_ids_request asked;
  asked.broker_id = shard.node_id();
  asked.broker_epoch = self != nullptr ? self->epoch : broker_epoch{};
  ask_here(shard, {}, allocate_version, protocol::message_ref::of(asked), [&shard](bytes_view frame) {
    const auto answer = protocol::decode_response<protocol::allocate_producer_ids_response>(frame, allocate_version);
    if (!answer) return block_arrived(shard, answer.error(), {});
    const auto& body = answer->body;
    if (body.error_code != error_code::none) {
      return block_arrived(shard, fail(errc::busy, std::string(protocol::name_of(body.error_code))), {});
    }
    block_arrived(shard, {}, block_of({{}, body.producer_id_start, body.producer_id_len}));
  });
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
  auto c = std::make_unique<allocation>();
  c->r = std::move(r);
  if (!c->r->decode(c->asked)) return;
  run_change(
      std::move(c),
      [](allocation& it, const metadata::image& image, random_source&) {
        return controller::allocate_producer_ids(image, it.asked.broker_id, it.asked.broker_epoch);
      },
      answer_allocation);
}

void take_producer_id(shard_state& shard, unique_function<void(std::optional<producer_id>)> then) {
  auto& block = shard.producer_ids;
  if (block.next < block.end) return then(take_next(block));
  block.waiting.push_back(std::move(then));
  if (!std::exchange(block.requested, true)) request_block(shard);
}

}  // namespace jackdaw::broker
