#include "holdings.hpp"

#include <algorithm>
#include <iterator>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::coordinator {

std::size_t count_of(const partition_list& list) noexcept {
  std::size_t count = 0;
  for (const auto& t : list) count += t.partitions.size();
  return count;
}

namespace {

// `at`: where the epochs of this list begin.
holdings with_epochs(const partition_list& list, const std::vector<std::int32_t>& epochs, std::size_t at) {
  JD_ASSERT(at + count_of(list) <= epochs.size(), at, epochs.size());
  auto all = holdings_of(list, 0);
  for (auto& h : all) h.since = epochs[at++];
  return all;
}

}  // namespace

holdings holdings_of(const partition_list& list, std::int32_t since) {
  holdings all;
  all.reserve(count_of(list));
  for (const auto& t : list) {
    for (const auto p : t.partitions) all.push_back({t.topic, p, since});
  }
  return all;
}

holdings assigned_to(const metadata::consumer_member& m) { return with_epochs(m.assigned, m.since_epochs, 0); }

holdings to_be_revoked_from(const metadata::consumer_member& m) {
  return with_epochs(m.to_revoke, m.since_epochs, count_of(m.assigned));
}

partition_list list_of(const holdings& all) {
  partition_list list;
  for (const auto& h : all) {
    if (list.empty() || list.back().topic != h.topic) list.push_back({h.topic, {}});
    list.back().partitions.push_back(h.partition);
  }
  return list;
}

void set_holdings(metadata::consumer_member& m, const holdings& assigned, const holdings& to_revoke) {
  m.assigned = list_of(assigned);
  m.to_revoke = list_of(to_revoke);
  m.since_epochs.clear();
  m.since_epochs.reserve(assigned.size() + to_revoke.size());
  for (const auto* all : {&assigned, &to_revoke}) {
    for (const auto& h : *all) m.since_epochs.push_back(h.since);
  }
}

holdings without(const holdings& from, const holdings& less) {
  holdings out;
  std::set_difference(from.begin(), from.end(), less.begin(), less.end(), std::back_inserter(out));
  return out;
}

holdings common(const holdings& from, const holdings& with) {
  holdings out;
  std::set_intersection(from.begin(), from.end(), with.begin(), with.end(), std::back_inserter(out));
  return out;
}

holdings joined(const holdings& a, const holdings& b) {
  holdings out;
  std::set_union(a.begin(), a.end(), b.begin(), b.end(), std::back_inserter(out));
  return out;
}

namespace {

// Calls `visit(ours, theirs)` for each topic of `a`: with the partitions of the same topic in `b`, or null.
template <class Visit>
bool all_topics(const partition_list& a, const partition_list& b, const Visit& visit) {
  auto other = b.begin();
  for (const auto& t : a) {
    while (other != b.end() && other->topic < t.topic) ++other;
    const bool is_there = other != b.end() && other->topic == t.topic;
    if (!visit(t.partitions, is_there ? &other->partitions : nullptr)) return false;
  }
  return true;
}

}  // namespace

bool have_common(const partition_list& a, const partition_list& b) {
  return !all_topics(a, b, [](const auto& ours, const auto* theirs) {
    return theirs == nullptr || std::none_of(ours.begin(), ours.end(), [theirs](partition_id p) {
             return std::binary_search(theirs->begin(), theirs->end(), p);
           });
  });
}

bool is_part(const partition_list& part, const partition_list& whole) {
  return all_topics(part, whole, [](const auto& ours, const auto* theirs) {
    return ours.empty() ||
           (theirs != nullptr && std::includes(theirs->begin(), theirs->end(), ours.begin(), ours.end()));
  });
}

}  // namespace jackdaw::coordinator
