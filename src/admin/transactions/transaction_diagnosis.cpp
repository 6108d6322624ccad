#include "jackdaw/admin/transaction_diagnosis.hpp"

#include <tuple>

namespace jackdaw::admin {

namespace {

std::map<producer_id, coordinated_transaction> transactions_of(net::client& client,
                                                               const std::vector<open_transaction>& open,
                                                               omissions* omitted) {
  std::set<std::int64_t> producers;
  for (const auto& o : open) producers.insert(o.producer.value());
  transaction_filter filter;
  filter.producers.assign(producers.begin(), producers.end());
  coordinators directory(client, coordinators::coordinated::transactions);
  std::map<producer_id, coordinated_transaction> out;
  for (auto& t : describe_transactions(directory, filter, omitted)) {
    const auto producer = t.producer;
    out[producer] = std::move(t);
  }
  return out;
}

// A transaction that completed after the leader reported it is unknown to its coordinator too.
void recheck_hanging(net::client& client, std::vector<diagnosed_transaction>& all, omissions* omitted) {
  partition_selection suspects;
  for (const auto& t : all) {
    if (t.verdict != transaction_verdict::hanging) continue;
    auto& partitions = suspects[t.open.topic];
    if (!partitions) partitions.emplace();
    if (partitions->empty() || partitions->back() != t.open.partition) partitions->push_back(t.open.partition);
  }
  std::set<std::tuple<std::string, partition_id, std::pair<producer_id, offset>>> still_open;
  for (const auto& o : open_transactions(client, suspects, omitted)) still_open.emplace(o.topic, o.partition, o.key());
  for (auto& t : all) {
    if (t.verdict != transaction_verdict::hanging) continue;
    if (omitted != nullptr && !omitted->empty()) {
      t = {t.open, transaction_verdict::unknown, t.transactional_id};
    } else if (still_open.contains({t.open.topic, t.open.partition, t.open.key()})) {
      t = {t.open, transaction_verdict::hanging, t.transactional_id};
    } else {
      t.verdict = transaction_verdict::ended;
    }
  }
}

}  // namespace

std::vector<diagnosed_transaction> diagnose_transactions(net::client& client, const std::vector<open_transaction>& open,
                                                         omissions* omitted) {
  if (open.empty()) return {};
  omissions own;  // earlier omissions do not affect the verdicts
  auto* const tolerated = omitted != nullptr ? &own : nullptr;
  const auto known = transactions_of(client, open, tolerated);
  std::vector<diagnosed_transaction> all;
  for (const auto& o : open) {
    const auto found = known.find(o.producer);
    if (found == known.end()) {
      all.push_back({o, transaction_verdict::hanging});
      continue;
    }
    const auto& t = found->second;
    all.push_back({o, is_hanging(o, &t) ? transaction_verdict::hanging : transaction_verdict::tracked,
                   t.transactional_id, t.state, t.started_ms, t.times_out_ms()});
  }
  recheck_hanging(client, all, tolerated);
  if (omitted != nullptr) omitted->insert(omitted->end(), own.begin(), own.end());
  return all;
}

std::vector<open_transaction> hanging(net::client& client, const std::vector<open_transaction>& open) {
  std::vector<open_transaction> out;
  for (auto& t : diagnose_transactions(client, open))
    if (t.verdict == transaction_verdict::hanging) out.push_back(std::move(t.open));
  return out;
}

bool may_describe_all_transactions(coordinators& directory) {
  const auto probe = attempt([&] { return describe_transaction(directory, "*"); });
  return probe.has_value() || probe.error().status == failure_kind::not_found;
}

}  // namespace jackdaw::admin
