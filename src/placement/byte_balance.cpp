// Balances bytes between pairs of disks, with single moves where the counts allow them, and otherwise with swaps.
#include <algorithm>
#include <tuple>

#include "planning.hpp"

namespace jackdaw::placement {

namespace {

constexpr std::size_t partners_in_small_cluster = 12;
constexpr std::size_t partners_per_kind = 2;
// A step must reduce the imbalance by this share of the bytes that it copies, unless it balances both disks.
constexpr amount least_yield = 0.05;

class disk_pair {
 public:
  disk_pair(cluster_model& model, std::size_t from, std::size_t to)
      : m_(model), from_(from), to_(to), source_(model.disks[from]), destination_(model.disks[to]) {}

  void balance() {
    if (wanted() <= 0) return;
    auto leaving = candidates(from_, to_);
    move_singly(leaving);
    if (wanted() > 0 && !leaving.empty()) swap(leaving);
  }

 private:
  struct candidate {
    std::size_t group;  // the topic, or `nowhere` if the replica can move without harming the counts of its topic
    amount bytes;
    std::size_t position;
    auto operator<=>(const candidate&) const = default;
  };

  // The bytes that balance both disks, or make them equally full.
  amount wanted() const {
    const amount needed = std::max(source_.bytes - source_.high, destination_.low - destination_.bytes);
    return std::min(needed, (source_.fill() - destination_.fill()) / (1 / source_.weight + 1 / destination_.weight));
  }

  bool is_allowed(std::size_t position, std::size_t disk) const {
    return m_.accepts(position, disk) && m_.rack_change(position, m_.disks[disk].broker) <= 0;
  }

  // Largest first.
  std::vector<candidate> candidates(std::size_t from, std::size_t to) const {
    std::vector<candidate> out;
    for (const std::size_t r : m_.disks[from].replicas)
      if (m_.is_movable(r) && is_allowed(r, to)) out.push_back({nowhere, m_.replicas[r].bytes, r});
    std::sort(out.rbegin(), out.rend());
    return out;
  }

  std::size_t topic_of(std::size_t position) const { return m_.partitions[m_.replicas[position].partition].topic; }

  bool is_worthwhile(amount source_change, amount destination_change, amount copied) const {
    const amount after = source_.penalty(source_change) + destination_.penalty(destination_change);
    const amount gain = source_.penalty() + destination_.penalty() - after;
    const amount gain_per_byte =
        std::max(source_.excess() / source_.weight, destination_.excess() / destination_.weight);
    return gain > 0 && (after == 0 || gain >= least_yield * copied * gain_per_byte);
  }

  bool try_move(std::size_t r) {
    if (m_.replicas[r].disk != from_ || m_.count_change(r, destination_.broker) > 0 || !m_.fits_target(r, to_))
      return false;
    const amount copied = m_.bytes_on(r, to_);
    if (!is_worthwhile(-m_.replicas[r].bytes, copied, copied) || !is_worthwhile(-copied, copied, copied)) return false;
    m_.move(r, to_, plan_reason::bytes);
    return true;
  }

  void move_singly(const std::vector<candidate>& leaving) {
    for (const auto& c : leaving)
      if (c.bytes <= wanted()) try_move(c.position);
    for (auto c = leaving.rbegin(); c != leaving.rend() && wanted() > 0; ++c) try_move(c->position);
  }

  bool stays_within_target(std::size_t disk, amount change) const {
    const auto& v = m_.volume_of(disk);
    return !v.is_known || change <= 0 || source_.volume == destination_.volume || v.used + change <= v.target;
  }

  // Whether `first` fits on `there`, and `second` then fits on `here`.
  bool fits_in_order(std::size_t first, std::size_t here, std::size_t second, std::size_t there) const {
    const auto& r = m_.replicas[first];
    const amount added = source_.volume == destination_.volume ? m_.bytes_on(first, there) : 0;
    return m_.fits(first, there) && m_.fits(second, here, added - (r.is_estimated ? 0 : r.bytes));
  }

  bool try_swap(std::size_t out, std::size_t in) {
    if (m_.replicas[in].disk != to_) return false;
    if (topic_of(out) != topic_of(in) &&
        (m_.count_change(out, destination_.broker) > 0 || m_.count_change(in, source_.broker) > 0))
      return false;
    const amount sent = m_.bytes_on(out, to_), received = m_.bytes_on(in, from_);
    const auto& a = m_.replicas[out];
    const auto& b = m_.replicas[in];
    if (!is_worthwhile(received - a.bytes, sent - b.bytes, sent + received)) return false;
    // A gain must not depend on a copy being larger than the replica that it replaces.
    if (!is_worthwhile(received - sent, sent - received, sent + received)) return false;
    if (!stays_within_target(to_, sent - (b.is_estimated ? 0 : b.bytes)) ||
        !stays_within_target(from_, received - (a.is_estimated ? 0 : a.bytes)))
      return false;
    const bool sends_first = fits_in_order(out, from_, in, to_);
    if (!sends_first && !fits_in_order(in, to_, out, from_)) return false;
    if (sends_first) m_.move(out, to_, plan_reason::bytes);
    m_.move(in, from_, plan_reason::bytes);
    if (!sends_first) m_.move(out, to_, plan_reason::bytes);
    return true;
  }

  // The smallest replica of the group that has not moved yet, which yields the most for the bytes copied.
  bool try_group(const candidate& out, std::size_t group, const std::vector<candidate>& returning, bool may_overshoot) {
    auto in = std::ranges::lower_bound(returning, candidate{group, 0, 0});
    while (in != returning.end() && in->group == group && m_.replicas[in->position].disk != to_) ++in;
    if (in == returning.end() || in->group != group || in->bytes >= out.bytes) return false;
    if (!may_overshoot)
      return out.bytes - in->bytes <= wanted() && out.bytes >= 2 * in->bytes && try_swap(out.position, in->position);
    if (try_swap(out.position, in->position)) return true;
    // Otherwise the two replicas that come closest to the wanted difference are tried.
    const auto closest = std::ranges::lower_bound(returning, candidate{group, out.bytes - wanted(), 0});
    if (closest > in && try_swap(out.position, (closest - 1)->position)) return true;
    return closest != returning.end() && closest->group == group && try_swap(out.position, closest->position);
  }

  void swap(const std::vector<candidate>& leaving) {
    std::vector<candidate> returning;
    for (const auto& c : candidates(to_, from_)) {
      returning.push_back({topic_of(c.position), c.bytes, c.position});
      if (m_.count_change(c.position, source_.broker) <= 0) returning.push_back(c);
    }
    std::sort(returning.begin(), returning.end());
    const auto attempt = [&](const candidate& c, bool may_overshoot) {
      if (wanted() <= 0 || m_.replicas[c.position].disk != from_) return;
      if (try_group(c, topic_of(c.position), returning, may_overshoot)) return;
      if (m_.count_change(c.position, destination_.broker) <= 0) try_group(c, nowhere, returning, may_overshoot);
    };
    for (const auto& c : leaving) attempt(c, false);
    for (auto c = leaving.rbegin(); c != leaving.rend(); ++c) attempt(*c, true);
  }

  cluster_model& m_;
  std::size_t from_;
  std::size_t to_;
  const model_disk& source_;
  const model_disk& destination_;
};

// The broker's other disks come first, then the disks at the other extreme. A large cluster tries only a few of those,
// inside and outside the rack.
std::vector<std::size_t> partners_of(const cluster_model& m, std::size_t disk, bool is_source) {
  const auto& own = m.disks[disk];
  std::vector<std::tuple<bool, amount, std::size_t>> ranked;
  for (std::size_t d = 0; d < m.disks.size(); ++d) {
    const auto& other = m.disks[d];
    if (d != disk && other.weight > 0)
      ranked.emplace_back(other.broker != own.broker, is_source ? other.fill() : -other.fill(), d);
  }
  std::ranges::sort(ranked);
  std::vector<std::size_t> out;
  std::size_t inside = 0, outside = 0;
  for (const auto& [is_remote, fill, d] : ranked) {
    auto& taken = m.brokers[m.disks[d].broker].rack == m.brokers[own.broker].rack ? inside : outside;
    if (!is_remote || ranked.size() <= partners_in_small_cluster || taken++ < partners_per_kind) out.push_back(d);
  }
  return out;
}

}  // namespace

void balance_bytes(cluster_model& m) {
  std::vector<std::pair<amount, std::size_t>> worst_first;
  for (std::size_t d = 0; d < m.disks.size(); ++d)
    if (m.disks[d].excess() > 0) worst_first.emplace_back(-m.disks[d].excess() / m.disks[d].weight, d);
  std::ranges::sort(worst_first);
  for (const auto& entry : worst_first) {
    const std::size_t disk = entry.second;
    const bool is_source = m.disks[disk].fill() > 0;
    for (const std::size_t partner : partners_of(m, disk, is_source)) {
      if (m.disks[disk].excess() == 0) break;
      disk_pair(m, is_source ? disk : partner, is_source ? partner : disk).balance();
    }
  }
}

}  // namespace jackdaw::placement
