// Producers' ids and epochs, and the partitions that a transaction has written to. How transactions end:
// transaction_end.cpp.
#include "jackdaw/coordinator/transactions/transaction_requests.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "claimed_producer.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/coordinator/offsets/offset_requests.hpp"
#include "jackdaw/protocol/coordinator_partition.hpp"

namespace jackdaw::coordinator {

using metadata::transaction_partition;
using metadata::transaction_state;
using protocol::error_code;

namespace {

template <class Item>
bool contains_all(const std::vector<Item>& sorted, const std::vector<Item>& items) {
  return std::ranges::all_of(items, [&](const Item& item) { return std::ranges::binary_search(sorted, item); });
}

// Keeps the list ascending and free of duplicates.
template <class Item>
void insert(std::vector<Item>& list, std::vector<Item> items) {
  std::sort(items.begin(), items.end());
  items.erase(std::unique(items.begin(), items.end()), items.end());
  std::erase_if(items, [&](const Item& item) { return std::ranges::binary_search(list, item); });
  const auto added =
      list.insert(list.end(), std::make_move_iterator(items.begin()), std::make_move_iterator(items.end()));
  std::inplace_merge(list.begin(), added, list.end());
}

member_claim claim_of(const pending_offsets_request& r) {
  member_claim member{r.member_id, {}, r.generation};
  if (r.instance_id) member.instance_id = *r.instance_id;
  return member;
}

// Transactional producers don't know STALE_MEMBER_EPOCH.
error_code in_older_words(error_code code) noexcept {
  return code == error_code::stale_member_epoch ? error_code::illegal_generation : code;
}

rows_answer rows_of(error_code code, std::size_t count) { return {error_code::none, {count, code}}; }

bool includes_group(const stored_transaction& t, const std::string& group, const metadata::image& image) {
  if (std::binary_search(t.groups.begin(), t.groups.end(), group)) return true;
  return std::any_of(t.partitions.begin(), t.partitions.end(), [&](const transaction_partition& p) {
    const auto* topic = is_offsets_partition(p) ? image.find_topic(p.topic_id) : nullptr;
    return topic != nullptr && p.partition == protocol::coordinator_partition(group, topic->partition_count());
  });
}

// Gives the producer a new epoch, or a new id when its epochs are used up or its id is fenced. A producer that names
// its id and epoch may repeat the request with them, so they stay known.
void give_epoch(stored_transaction& t, const init_producer_request& r, bool is_fenced) {
  const bool goes_on = r.claim.epoch != producer_epoch{};
  t.previous_id = goes_on ? r.claim.id : producer_id{};
  t.previous_epoch = goes_on ? r.claim.epoch : producer_epoch{};
  if (is_fenced || has_last_epoch(t.producer_epoch)) {
    JD_ASSERT(r.new_id != producer_id{}, t.transactional_id);
    t.producer_id = r.new_id;
    t.producer_epoch = producer_epoch{0};
  } else {
    ++t.producer_epoch;
  }
}

}  // namespace

void transaction_requests::init(init_producer_request r, waiter w, now_t now, coordinator_effects& out) {
  const auto refuse_it = [&](error_code why) { out.answers.emplace_back(w, producer_answer{why}); };
  const auto& settings = runtime_.settings().transactions;
  if (r.claim.transactional_id.empty()) return refuse_it(error_code::invalid_request);
  if (r.timeout_ms <= 0 || r.timeout_ms > settings.timeout_max_ms)
    return refuse_it(error_code::invalid_transaction_timeout);
  if (is_fenced(r.claim.id)) return refuse_it(error_code::producer_fenced);
  if (is_fenced(r.new_id)) return refuse_it(error_code::coordinator_load_in_progress);
  const auto* known = find(r.claim.transactional_id);
  stored_transaction next;
  if (known == nullptr) {
    if (runtime_.refuse_for_memory()) return refuse_it(error_code::coordinator_not_available);
    next.transactional_id = r.claim.transactional_id;
    next.producer_id = r.new_id;
    next.producer_epoch = producer_epoch{0};
  } else {
    if (is_prepared(known->state)) return refuse_it(error_code::concurrent_transactions);
    const bool begins = r.claim.epoch == producer_epoch{};
    const auto sender = claimant_of(*known, r.claim);
    const bool is_ongoing = known->state == transaction_state::ongoing;
    // A late request by the id before the last one doesn't end what the producer has begun since.
    const bool is_late = is_ongoing && r.claim.id != known->producer_id;
    if (!begins && (sender == claimant::other || is_late)) return refuse_it(error_code::producer_fenced);
    if (is_ongoing) {
      // The open transaction is aborted, and the producer gets a new epoch. The client has to ask again. Where it is a
      // new client, the one before it is fenced at once.
      decide_end(*known, {.new_epoch = true, .may_come_again = !begins, .new_id = r.new_id}, now, out);
      return refuse_it(error_code::concurrent_transactions);
    }
    next = *known;
    next.state = transaction_state::empty;
    next.started_at = timestamp_ms{-1};
    if (sender != claimant::previous || !has_epoch(next, next.producer_epoch))
      give_epoch(next, r, is_fenced(next.producer_id));
  }
  next.timeout_ms = r.timeout_ms;
  next.changed_at = now.wall;
  const producer_answer response{error_code::none, next.producer_id, next.producer_epoch};
  runtime_.propose({std::move(next)}, w, response, out);
}

// ---- what a transaction writes to

error_code transaction_requests::check(const producer_claim& claim) const {
  if (is_fenced(claim.id)) return error_code::producer_fenced;
  return check_current(find(claim.transactional_id), claim);
}

error_code transaction_requests::check_add(const producer_claim& claim) const {
  if (is_fenced(claim.id)) return error_code::producer_fenced;
  return check_after_markers(find(claim.transactional_id), claim);
}

// No record if the transaction has all these partitions and groups already.
std::vector<metadata::record> transaction_requests::begin_or_extend(
    const producer_claim& claim, std::int16_t version, now_t now, const std::vector<transaction_partition>& partitions,
    const std::vector<std::string>& groups) {
  const auto& known = *find(claim.transactional_id);
  const bool begins = known.state != transaction_state::ongoing;
  if (!begins && contains_all(known.partitions, partitions) && contains_all(known.groups, groups)) return {};
  // Built in place, because each copy can allocate a topic name per partition.
  std::vector<metadata::record> records(1);
  auto& next = records.front().emplace<stored_transaction>();
  next.partitions.reserve(known.partitions.size() + partitions.size());
  next = known;
  if (begins) {
    next.state = transaction_state::ongoing;
    next.partitions.clear();
    next.groups.clear();
    next.started_at = now.wall;
  }
  next.version = version;
  insert(next.partitions, partitions);
  insert(next.groups, groups);
  next.changed_at = change_time(next.changed_at, now.wall);
  if (begins) schedule_check(next.transactional_id, now.steady + duration_of_ms(next.timeout_ms));
  return records;
}

// Without records the transaction has all partitions already, but the record that added them may still be on its way to
// the log.
void transaction_requests::propose(std::vector<metadata::record> records, waiter w, rows_answer response,
                                   coordinator_effects& out) {
  if (records.empty()) return runtime_.answer_when_stored(w, std::move(response), out);
  runtime_.propose(std::move(records), w, std::move(response), out);
}

void transaction_requests::add(const producer_claim& claim, std::int16_t version,
                               const std::vector<transaction_partition>& partitions, waiter w, now_t now,
                               coordinator_effects& out) {
  const auto wrong = check_add(claim);
  auto response = rows_of(wrong, partitions.size());
  if (wrong != error_code::none) {
    out.answers.emplace_back(w, std::move(response));
    return;
  }
  propose(begin_or_extend(claim, version, now, partitions, {}), w, std::move(response), out);
}

void transaction_requests::add_group(const producer_claim& claim, const std::string& group, waiter w, now_t now,
                                     coordinator_effects& out) {
  const auto wrong = check_add(claim);
  if (wrong != error_code::none) {
    out.answers.emplace_back(w, rows_answer{wrong, {}});
    return;
  }
  const auto version = find(claim.transactional_id)->version;
  propose(begin_or_extend(claim, version, now, {}, {group}), w, rows_answer{}, out);
}

error_code transaction_requests::verify(const producer_claim& claim, const transaction_partition& partition) const {
  if (is_fenced(claim.id)) return error_code::producer_fenced;
  const auto* t = runtime_.committed().transactions().find(claim.transactional_id);
  if (const auto wrong = check_current(t, claim); wrong != error_code::none) return wrong;
  const bool has_it = t->state == transaction_state::ongoing &&
                      std::binary_search(t->partitions.begin(), t->partitions.end(), partition);
  return has_it ? error_code::none : error_code::transaction_abortable;
}

// ---- offsets

error_code transaction_requests::check_offsets(const pending_offsets_request& r, now_t now) {
  const auto wrong = r.version >= epoch_per_transaction ? check_add(r.claim) : check(r.claim);
  if (wrong != error_code::none) return wrong;
  const auto& t = *find(r.claim.transactional_id);
  const bool has_group = t.state == transaction_state::ongoing && includes_group(t, r.group, *runtime_.around().image);
  if (refuse_growth(runtime_, r.group, r.offsets)) return error_code::coordinator_not_available;
  if (!has_group && r.version < epoch_per_transaction) return error_code::transaction_abortable;
  // A commit without a member id is let through: clients older than KIP-447 send none.
  if (r.generation < 0 && r.member_id.empty()) return error_code::none;
  auto* kind = runtime_.find(r.group, now);
  if (kind == nullptr) return r.generation < 0 ? error_code::none : error_code::illegal_generation;
  const auto claim = claim_of(r);
  auto code = in_older_words(std::visit([&](auto& g) { return g.check_commit(claim, now); }, *kind));
  if (code == error_code::none) code = in_older_words(coordinator::check_offsets(kind, claim, r.offsets));
  // A member of the new generation may commit before it has its partitions: it settles what it had read before.
  return code == error_code::rebalance_in_progress ? error_code::none : code;
}

void transaction_requests::commit_offsets(pending_offsets_request r, waiter w, now_t now, coordinator_effects& out) {
  const auto wrong = check_offsets(r, now);
  if (wrong != error_code::none) {
    out.answers.emplace_back(w, rows_answer{wrong, {}});
    return;
  }
  auto records =
      begin_or_extend(r.claim, std::max(r.version, find(r.claim.transactional_id)->version), now, {}, {r.group});
  stamp(runtime_.newest().find(r.group), r.offsets, true, now.wall);
  metadata::offsets_pending pending{r.group, r.claim.id, {}};
  const auto metadata_max = static_cast<std::size_t>(runtime_.settings().offset_metadata_max_bytes);
  rows_answer response;
  for (auto& o : r.offsets) {
    const bool fits = o.metadata.size() <= metadata_max;
    response.rows.push_back(fits ? error_code::none : error_code::offset_metadata_too_large);
    if (response.rows.back() != error_code::none) continue;
    pending.offsets.push_back(std::move(o));
  }
  if (!pending.offsets.empty()) records.emplace_back(std::move(pending));
  runtime_.propose(std::move(records), w, std::move(response), out);
}

}  // namespace jackdaw::coordinator
