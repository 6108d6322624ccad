#include "state_converter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "jackdaw/coordinator/transactions/transaction_messages.hpp"
#include "share_state.hpp"
#include "transaction_state.hpp"

namespace jackdaw::migration {
namespace {

finding unreadable_state_finding(coordinator::state_topic topic, const error& e) {
  auto message = fmt::format("Cannot read {}: {}", name_of(topic), e.detail);
  if (e.code == errc::unsupported) {
    return {severity::blocker, "unknown_state_record", std::move(message),
            "Use a Jackdaw release that supports this Kafka version."};
  }
  return {severity::blocker, "invalid_state_record", std::move(message),
          "Start Kafka and delete the group, or restart the producer that has the transactional ID."};
}

finding misplaced_state_finding(coordinator::state_topic topic) {
  return {
      severity::warning, "misplaced_state",
      fmt::format("Skipped records from before partitions were added to {}. Kafka ignores them too after a restart.",
                  name_of(topic)),
      "Check the offsets of the affected applications."};
}

}  // namespace

void state_converter::add(coordinator::state_topic topic, std::optional<partition_id> partition,
                          std::span<const folded_record> records) {
  partition_ = partition;
  const auto* internal = image_.find_topic(name_of(topic));
  std::map<std::string_view, record_list> by_name;
  for (const auto& record : records) {
    const auto name = protocol::reader(record.live().key).string(false);
    if (partition && coordinator::partition_of(topic, record.key, internal->partition_count()) != *partition) {
      tally_.add(name, {misplaced_state_finding(topic)});
    } else {
      by_name[name].push_back(record);
    }
  }
  for (const auto& [view, of_name] : by_name) {
    const std::string name(view);
    result<void> added;
    switch (topic) {
      case coordinator::state_topic::transactions: added = add_transaction(name, of_name); break;
      case coordinator::state_topic::shares: added = add_share_partitions(name, of_name); break;
      case coordinator::state_topic::offsets: added = add_group(name, of_name); break;
    }
    if (!added) found_.push_back(unreadable_state_finding(topic, added.error()));
    tally_.add(name, std::exchange(found_, {}));
  }
}

result<void> state_converter::add_transaction(const std::string& id, const record_list& records) {
  for (const auto& record : records) {
    auto imported = import_transaction(id, record.live(), image_, found_);
    if (!imported) return imported.error();
    auto& t = *imported;
    if (!t) continue;
    ++out_.counts.transactional_ids;
    if (t->state == metadata::transaction_state::ongoing || coordinator::is_prepared(t->state))
      ++out_.counts.open_transactions;
    by_producer_[t->producer_id] = transactions_.size();
    transactions_.push_back(std::move(*t));
  }
  return {};
}

result<void> state_converter::add_share_partitions(const std::string& group, const record_list& records) {
  for (const auto& record : records) {
    auto p = import_share_partition(record.live());
    if (!p) return p.error();
    if (!partition_) ++out_.counts.share_partitions;
    if (image_.find_partition(p->topic, p->partition) != nullptr) share_partitions_[group].push_back(std::move(*p));
  }
  return {};
}

result<void> state_converter::add_group(const std::string& group, const record_list& records) {
  std::vector<live_record> of_share_group;
  std::vector<live_record> others;
  record_list pending;
  for (const auto& record : records) {
    const auto live = record.live();
    if (record.producer != producer_id{}) {
      pending.push_back(record);
    } else {
      (is_share_group_type(live.type) ? of_share_group : others).push_back(live);
      if (live.type == 1) ++out_.counts.offsets;
    }
  }
  ++out_.counts.groups;
  const auto first_record = out_.records.size();
  if (!others.empty()) {
    if (auto imported = import_group(group, others, image_, out_.records, found_); !imported) return imported;
    // Without metadata, every topic appears to be deleted.
    if (!partition_) std::erase_if(found_, [](const finding& f) { return f.code == "offsets_of_deleted_topics"; });
  }
  if (!of_share_group.empty()) {
    const auto kept = import_share_group(group, of_share_group, std::move(share_partitions_[group]), out_.records);
    if (!kept) return kept.error();
    out_.counts.share_partitions += *kept;
  }
  return pending.empty() ? result<void>{} : add_pending_offsets(group, pending, first_record);
}

// Kafka orders the commits of a partition by log offset, and Jackdaw by timestamp, so the timestamps must increase.
result<void> state_converter::add_pending_offsets(const std::string& group, const record_list& records,
                                                  std::size_t first_record) {
  std::map<coordinator::offset_key, timestamp_ms> earliest;
  for (const auto& r : std::span(out_.records).subspan(first_record)) {
    const auto* committed = std::get_if<metadata::offsets_committed>(&r);
    if (committed == nullptr) continue;
    for (const auto& o : committed->offsets) earliest[{o.topic, o.partition}] = o.committed_at;
  }
  for (const auto& record : records) {
    const auto live = record.live();
    auto offsets = import_offsets({&live, 1}, image_);
    if (!offsets) return offsets.error();
    for (auto& o : *offsets) {
      auto& at = earliest[{o.topic, o.partition}];
      o.committed_at = std::max(o.committed_at, at);
      at = add_ms(o.committed_at, 1);
      add_pending_offset(group, record, std::move(o));
    }
  }
  return {};
}

void state_converter::add_pending_offset(const std::string& group, const folded_record& record,
                                         metadata::committed_offset pending) {
  if (!partition_) return;
  const auto known = by_producer_.find(record.producer);
  const auto outcome = known == by_producer_.end() ? pending_outcome::unknown
                                                   : outcome_of_pending(transactions_[known->second], *partition_,
                                                                        record.epoch, record.timestamp);
  if (outcome == pending_outcome::open) {
    auto& groups = transactions_[known->second].groups;
    if (groups.empty() || groups.back() != group) groups.push_back(group);
    out_.records.emplace_back(metadata::offsets_pending{group, record.producer, {std::move(pending)}});
  } else if (outcome == pending_outcome::committed) {
    out_.records.emplace_back(metadata::offsets_committed{group, {std::move(pending)}});
  } else if (outcome == pending_outcome::unknown) {
    found_.push_back({severity::warning, "hanging_offsets",
                      "Discarded offsets of a hanging transaction whose outcome Kafka no longer stores.",
                      "The groups resume at their last committed offsets. Check them with jackdaw group describe."});
  }
}

converted_state state_converter::finish() && {
  for (auto& t : transactions_) {
    std::sort(t.groups.begin(), t.groups.end());
    if (coordinator::is_prepared(t.state)) std::erase_if(t.partitions, coordinator::is_offsets_partition);
    out_.records.emplace_back(std::move(t));
  }
  out_.found = tally_.summary();
  return std::move(out_);
}

}  // namespace jackdaw::migration
