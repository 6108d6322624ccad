#include "jackdaw/admin/transaction_diagnosis.hpp"

#include <algorithm>
#include <tuple>

#include "common/partial_results.hpp"
#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/endian.hpp"
#include "jackdaw/protocol/messages/describe_transactions.hpp"
#include "jackdaw/protocol/messages/list_transactions.hpp"
#include "jackdaw/protocol/open_producers_tag.hpp"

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

// Tests the wildcard, and every ID and prefix in the ACLs.
bool may_hide_transactional_ids(net::client& client) {
  protocol::describe_transactions_request request;
  auto ids = ids_with_acls(client);
  if (!ids) return true;
  ids->insert("*");
  request.transactional_ids.assign(ids->begin(), ids->end());
  // Any broker will do, because authorization precedes the check for the coordinator.
  const auto response = need(client.call<protocol::describe_transactions_response>(request));
  return std::ranges::any_of(response.body.transaction_states, [](const auto& t) {
    return t.error_code == protocol::error_code::transactional_id_authorization_failed;
  });
}

// Returns the producers that may have an open transaction although no coordinator listed one.
std::set<producer_id> possibly_live(net::client& client, const std::set<producer_id>& unlisted) {
  protocol::list_transactions_request request;
  request.state_filters = {"Ongoing", "PrepareCommit", "PrepareAbort"};
  for (const producer_id id : unlisted) request.producer_id_filters.push_back(id.value());
  request.unknown_tags.add({protocol::open_producers_tag, {}});
  const auto response = need(client.call<protocol::list_transactions_response>(request));
  if (response.body.error_code != protocol::error_code::none)
    throw refused("the transaction coordinator", response.body.error_code);
  const auto* tag = response.body.unknown_tags.find(protocol::open_producers_tag);
  // Kafka ignores the tag.
  if (tag == nullptr) return may_hide_transactional_ids(client) ? unlisted : std::set<producer_id>();
  std::set<producer_id> live;
  for (auto rest = tag->value; rest.size() >= sizeof(std::int64_t); rest = rest.subspan(sizeof(std::int64_t)))
    live.emplace(load_be<std::int64_t>(rest.data()));
  return live;
}

// Coordinators omit the transactional IDs that the caller may not describe.
void mark_hidden(net::client& client, std::vector<diagnosed_transaction>& all, omissions* omitted) {
  std::set<producer_id> unlisted;
  for (const auto& t : all)
    if (!t.transactional_id) unlisted.insert(t.open.producer);
  if (unlisted.empty()) return;
  const auto live = attempt([&] { return possibly_live(client, unlisted); });
  if (!live) omit_or_throw(omitted, broker_id{-1}, live.error());
  for (auto& t : all) {
    if (!t.transactional_id && (!live || live->contains(t.open.producer))) t.verdict = transaction_verdict::unknown;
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
  mark_hidden(client, all, tolerated);
  recheck_hanging(client, all, tolerated);
  if (omitted != nullptr) omitted->insert(omitted->end(), own.begin(), own.end());
  return all;
}

std::string hanging_transactions::warning() const {
  return "warning: could not check " + counted(unverified, "transaction") + "; " + std::string(hidden_transaction_hint);
}

hanging_transactions hanging(net::client& client, const std::vector<open_transaction>& open) {
  hanging_transactions out;
  for (auto& t : diagnose_transactions(client, open)) {
    if (t.verdict == transaction_verdict::unknown) ++out.unverified;
    if (t.verdict == transaction_verdict::hanging) out.found.push_back(std::move(t.open));
  }
  return out;
}

}  // namespace jackdaw::admin
