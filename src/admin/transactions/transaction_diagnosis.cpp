#include "jackdaw/admin/transaction_diagnosis.hpp"

#include <algorithm>
#include <tuple>

#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/protocol/messages/describe_transactions.hpp"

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

// One ID for each ACL resource. Returns nothing if the caller may not describe ACLs.
std::optional<std::set<std::string>> ids_with_acls(net::client& client) {
  const auto acls = attempt([&] { return fetch_acls(client, {.type = metadata::resource_type::transactional_id}); });
  if (!acls) {
    using enum protocol::error_code;
    if (acls.error().code == security_disabled) return std::set<std::string>();
    if (acls.error().code == cluster_authorization_failed) return std::nullopt;
    throw failure(acls.error());
  }
  std::set<std::string> ids;
  for (const auto& e : *acls) ids.insert(e.pattern == metadata::pattern_type::prefixed ? e.name + '*' : e.name);
  return ids;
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

bool can_verify_hanging(coordinators& directory, const std::vector<diagnosed_transaction>& found) {
  const auto is_unknown = [](const auto& t) {
    return t.verdict == transaction_verdict::hanging && !t.transactional_id;
  };
  if (std::ranges::none_of(found, is_unknown)) return true;
  if (!may_describe_all_transactions(directory)) return false;
  const auto ids = ids_with_acls(directory.client());
  if (!ids || ids->empty()) return ids.has_value();
  protocol::describe_transactions_request request;
  request.transactional_ids.assign(ids->begin(), ids->end());
  // Any broker will do, because authorization precedes the check for the coordinator.
  const auto response = need(directory.client().call<protocol::describe_transactions_response>(request));
  return std::ranges::none_of(response.body.transaction_states, [](const auto& t) {
    return t.error_code == protocol::error_code::transactional_id_authorization_failed;
  });
}

}  // namespace jackdaw::admin
