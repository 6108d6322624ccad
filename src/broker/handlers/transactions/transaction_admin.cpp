// DescribeTransactions, ListTransactions (KIP-664): transactions as an administrator sees them.
#include <algorithm>
#include <optional>

#include "entry/group_coordinators.hpp"
#include "handlers/ask_coordinator.hpp"
#include "handlers/groups/group_answers.hpp"
#include "jackdaw/coordinator/transactions/transaction_filter.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "jackdaw/protocol/messages/describe_transactions.hpp"
#include "jackdaw/protocol/messages/list_transactions.hpp"
#include "jackdaw/protocol/open_producers_tag.hpp"
#include "jackdaw/protocol/software_name.hpp"
#include "jackdaw/protocol/wire.hpp"

namespace jackdaw::broker {
namespace {

using coordinator::stored_transaction;
using metadata::transaction_state;
using protocol::error_code;

struct found_transactions {
  error_code error = error_code::none;
  std::vector<std::optional<stored_transaction>> all;
};

// The committed transaction, or its end that isn't committed yet: the producer may have been told of the end already,
// and it can't be undone, because all partitions have their markers.
const stored_transaction& as_producer_sees(const coordinator::group_runtime& groups, const stored_transaction& t) {
  const auto is_complete = [](const stored_transaction& other) {
    return other.state == transaction_state::complete_commit || other.state == transaction_state::complete_abort;
  };
  const auto* newest = groups.newest().transactions().find(t.transactional_id);
  const bool has_ended = newest != nullptr && newest->started_at == t.started_at && is_complete(*newest) &&
                         coordinator::is_prepared(t.state);
  return has_ended ? *newest : t;
}

// `choose(group_runtime, found)` runs once it is certain that no other coordinator has decided something that this node
// doesn't know.
template <class Choose, class Reply>
void look_up(request_ptr r, Choose choose, Reply reply) {
  ask_coordinator<found_transactions>(
      std::move(r),
      [choose = std::move(choose)](active_coordinator& host, request&, auto done) mutable {
        host.confirm([&host, choose = std::move(choose), done = std::move(done)](error_code outcome) mutable {
          found_transactions found{outcome, {}};
          if (outcome == error_code::none) choose(host.groups(), found);
          done(std::move(found));
        });
      },
      std::move(reply));
}

void fill(const request& r, protocol::describe_transactions_response::transaction_state_entry& row,
          const stored_transaction& t) {
  row.transaction_state = coordinator::name_of(t.state);
  row.transaction_timeout_ms = t.timeout_ms;
  row.transaction_start_time_ms = t.started_at.value;
  row.producer_id = t.producer_id;
  row.producer_epoch = t.producer_epoch;
  for (const auto& p : t.partitions) {
    if (!is_allowed(r, acl_operation::describe, resource_type::topic, p.topic)) continue;
    if (row.topics.empty() || row.topics.back().topic != p.topic) row.topics.emplace_back().topic = p.topic;
    row.topics.back().partitions.push_back(p.partition);
  }
}

// While a coordinator moves, the old and the new one can both omit a transaction. The CLI and the console would treat
// it as hanging, so they get a producer's transactions from every broker, and remove the duplicates.
bool is_producer_lookup_by_tool(const request& r) {
  protocol::list_transactions_request asked;
  const auto* from = r.client();
  return from != nullptr && from->software_name == protocol::own_software_name && r.peek(asked) &&
         !asked.producer_id_filters.empty();
}

// DescribeProducers shows these producer IDs to the same callers.
std::vector<std::byte> encode_readable_producers(const request& r, const found_transactions& found) {
  const auto is_readable = [&r](const auto& p) {
    return is_allowed(r, acl_operation::read, resource_type::topic, p.topic);
  };
  std::vector<std::byte> bytes(found.all.size() * sizeof(std::int64_t));
  protocol::writer out(bytes);
  for (const auto& t : found.all)
    if (std::ranges::any_of(t->partitions, is_readable)) out.fixed<std::int64_t>(t->producer_id.value());
  bytes.resize(out.written());
  return bytes;
}

void respond_own(request& r, protocol::list_transactions_response message) {
  if (!r.is_addressed_here() || is_producer_lookup_by_tool(r)) return r.respond(message);
  keep_own(message.transaction_states, r.home(), coordinator::state_topic::transactions,
           [](const auto& row) { return row.transactional_id; });
  r.respond(message);
}

}  // namespace

void handle_describe_transactions(request_ptr r) {
  protocol::describe_transactions_request asked;
  if (!r->decode(asked)) return;
  keep_first_of_each(asked.transactional_ids);
  std::vector<std::string> ids(asked.transactional_ids.begin(), asked.transactional_ids.end());
  look_up(
      std::move(r),
      [ids = std::move(ids)](const coordinator::group_runtime& groups, found_transactions& found) {
        for (const auto& id : ids) {
          const auto* t = groups.committed().transactions().find(id);
          found.all.push_back(t != nullptr ? std::optional(as_producer_sees(groups, *t)) : std::nullopt);
        }
      },
      [asked = std::move(asked)](request& it, const found_transactions& found) {
        protocol::describe_transactions_response message;
        for (std::size_t i = 0; i < asked.transactional_ids.size(); ++i) {
          auto& row = message.transaction_states.emplace_back();
          row.transactional_id = asked.transactional_ids[i];
          row.error_code = found.error;
          if (found.error != error_code::none) continue;
          if (row.transactional_id.empty()) {
            row.error_code = error_code::invalid_request;
          } else if (!found.all.at(i)) {
            row.error_code = error_code::transactional_id_not_found;
          } else {
            fill(it, row, *found.all.at(i));
          }
        }
        it.respond(message);
      });
}

void handle_list_transactions(request_ptr r) {
  protocol::list_transactions_request asked;
  if (!r->decode(asked)) return;
  protocol::list_transactions_response none;
  coordinator::transaction_filter filter;
  filter.producer_ids.insert(asked.producer_id_filters.begin(), asked.producer_id_filters.end());
  filter.longer_than_ms = asked.duration_filter;
  for (const auto state : asked.state_filters) {
    if (!coordinator::is_state_name(state)) none.unknown_state_filters.push_back(state);
    filter.states.emplace(state);
  }
  const auto pattern = asked.transactional_id_pattern.value_or("");
  if (!pattern.empty() && !filter.set_pattern(pattern)) {
    none.error_code = error_code::invalid_regular_expression;
    return r->respond(none);
  }
  const auto now = r->home().now.wall;
  look_up(
      std::move(r),
      [filter = std::move(filter), now](const coordinator::group_runtime& groups, found_transactions& found) {
        for (const auto& [id, t] : groups.committed().transactions().all()) {
          const auto& seen = as_producer_sees(groups, *t);
          if (filter.lets(seen, now)) found.all.emplace_back(seen);
        }
      },
      [asked = std::move(asked), none = std::move(none)](request& it, const found_transactions& found) {
        auto message = none;
        message.error_code = found.error;
        for (const auto& t : found.all) {
          if (!is_allowed(it, acl_operation::describe, resource_type::transactional_id, t->transactional_id)) continue;
          auto& row = message.transaction_states.emplace_back();
          row.transactional_id = t->transactional_id;
          row.producer_id = t->producer_id;
          row.transaction_state = coordinator::name_of(t->state);
        }
        const bool wants_producers = asked.unknown_tags.find(protocol::open_producers_tag) != nullptr;
        const auto producers = wants_producers ? encode_readable_producers(it, found) : std::vector<std::byte>();
        if (wants_producers) message.unknown_tags.add({protocol::open_producers_tag, producers});
        respond_own(it, std::move(message));
      });
}

void answer_own_transactions(request& r, bytes_view answer) {
  auto decoded = protocol::decode_response<protocol::list_transactions_response>(answer, r.version());
  if (!decoded)
    return r.close_connection("failed to decode the active controller's response: " + decoded.error().detail);
  respond_own(r, std::move(decoded->body));
}

}  // namespace jackdaw::broker
