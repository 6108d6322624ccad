#include "jackdaw/coordinator/group_table.hpp"

#include <algorithm>
#include <utility>
#include <variant>
#include <vector>

#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/containment.hpp"
#include "jackdaw/coordinator/runtime/stored_kinds.hpp"

namespace jackdaw::coordinator {
namespace {

// About the memory of entries: the nodes of the trees, and texts that lie outside them.
constexpr std::size_t tree_node_bytes = 64;

std::size_t cost_of(const std::string& group) noexcept { return tree_node_bytes + sizeof(group_entry) + group.size(); }

std::size_t cost_of(const offset_key_view& key, std::string_view metadata) noexcept {
  return tree_node_bytes + sizeof(offset_key) + sizeof(stored_offset) + key.topic.size() + metadata.size();
}

std::size_t cost_of(const offset_key& key, const stored_offset& o) noexcept {
  return cost_of(offset_key_view{key.topic, key.partition}, o.metadata);
}

// A pending offset lies in two trees.
std::size_t cost_of_pending(const offset_key& key, const stored_offset& o) noexcept {
  return cost_of(key, o) + tree_node_bytes + sizeof(unstable_key) + key.topic.size();
}

std::size_t cost_of(const metadata::group_stored* g) noexcept {
  if (!g) return 0;
  std::size_t bytes = sizeof *g;
  for (const auto& m : g->members) {
    bytes += sizeof m + m.subscription.size() + m.assignment.size() + m.member_id.size() + m.client_id.size() +
             m.client_host.size() + (m.instance_id ? m.instance_id->size() : 0);
  }
  return bytes;
}

std::size_t cost_of(const std::string& group, const group_entry& entry) {
  std::size_t bytes = cost_of(group) + cost_of(entry.stored()) + bytes_of(entry.kind());
  for (const auto& [key, o] : entry.offsets()) bytes += cost_of(key, o);
  for (const auto& [key, o] : entry.pending()) bytes += cost_of_pending(key.offset_of, o);
  return bytes;
}

stored_offset stored_of(const metadata::committed_offset& o) {
  return {o.topic_id, o.offset, o.metadata, o.committed_at, o.expires_at, o.leader_epoch, o.is_mirrored};
}

template <class Map, class Same>
bool same_entries(const Map& a, const Map& b, const Same& same) {
  if (a.size() != b.size()) return false;
  auto other = b.begin();
  for (auto it = a.begin(); it != a.end(); ++it, ++other) {
    if (it.key() != other.key() || !same(it.value(), other.value())) return false;
  }
  return true;
}

}  // namespace

bool group_entry::operator==(const group_entry& other) const {
  const bool same_stored = stored_ && other.stored_ ? *stored_ == *other.stored_ : stored_ == other.stored_;
  const auto same = [](const auto& a, const auto& b) { return a == b; };
  return same_stored && are_equal(kind(), other.kind()) && same_entries(offsets_, other.offsets_, same) &&
         same_entries(pending_, other.pending_, same);
}

std::optional<timestamp_ms> group_entry::newest_pending(const offset_key_view& key) const noexcept {
  std::optional<timestamp_ms> newest;
  for (auto at = unstable_.lower_bound(unstable_key_view{key.topic, key.partition}); at != unstable_.end(); ++at) {
    if (!std::is_eq(key <=> at.key().offset_of)) break;
    newest = std::max(newest.value_or(at.value()), at.value());
  }
  return newest;
}

void stamp(const group_entry* entry, std::vector<metadata::committed_offset>& offsets, bool with_transaction,
           timestamp_ms now) {
  for (auto& o : offsets) {
    o.committed_at = now;
    if (entry == nullptr) continue;
    const offset_key_view key{o.topic, o.partition};
    const auto* committed = with_transaction ? entry->offsets().find(key) : nullptr;
    if (committed) o.committed_at = std::max(now, committed->committed_at);
    if (const auto pending = entry->newest_pending(key)) o.committed_at = std::max(o.committed_at, add_ms(*pending, 1));
  }
}

bool group_table::replay(const metadata::record& r) {
  if (is_partial_ && metadata::is_omitted_from_partial_copy(r)) return true;
  const bool is_ours = std::visit([this](const auto& alternative) { return on(alternative); }, r);
  replays_ += is_ours ? 1 : 0;
  return is_ours;
}

namespace {

// The group or transactional id whose state the record changes; empty if there is none.
std::string named_in(const metadata::record& r) {
  return std::visit(
      [](const auto& a) -> std::string {
        if constexpr (requires { a.group; }) return a.group;
        if constexpr (requires { a.transactional_id; }) return a.transactional_id;
        if constexpr (requires { a.change->group; }) return a.change ? a.change->group : std::string();
        return {};
      },
      r);
}

}  // namespace

bool group_table::replay_committed(const metadata::record& r) {
  const auto replays = replays_;
  try {
    const containment here;
    return replay(r);
  } catch (const std::exception& why) {
    broken_.push_back({named_in(r), std::string(name_of(r)) + ": " + why.what()});
  }
  set_aside(broken_.back().name);
  replays_ = replays + 1;
  return true;
}

void group_table::set_aside(const std::string& group) {
  if (find(group) != nullptr) {
    auto& entry = change(group);
    entry.stored_.reset();
    entry.kind_.reset();
    note_members(group, entry);
  }
  bytes_ = 0;
  for (const auto& [name, entry] : groups_) bytes_ += cost_of(name, *entry);
}

const group_entry* group_table::find(std::string_view group) const noexcept {
  const auto* found = groups_.find(group);
  return found ? found->get() : nullptr;
}

group_table group_table::share() {
  group_table copy = *this;
  // Neither table may change in place what both share.
  edit_ = metadata::edit_id::fresh();
  copy.edit_ = metadata::edit_id::fresh();
  transactions_.unshare();
  copy.transactions_.unshare();
  return copy;
}

group_entry& group_table::change(const std::string& group) {
  auto* at = groups_.mutate(edit_, group);
  if (!at) {
    groups_.set(edit_, group, boost::intrusive_ptr<group_entry>(new group_entry(edit_)));
    at = groups_.mutate(edit_, group);
    bytes_ += cost_of(group);
  } else if ((*at)->edit_ != edit_) {
    *at = boost::intrusive_ptr<group_entry>(new group_entry(edit_, **at));
  }
  JD_ASSERT(at && (*at)->edit_ == edit_, group);  // no copy of the table shares the entry that is changed
  return **at;
}

void group_table::drop(const std::string& group) {
  const auto* found = find(group);
  JD_ASSERT(found != nullptr, group);
  const auto bytes = cost_of(group, *found);
  JD_ASSERT(bytes <= bytes_, group, bytes, bytes_);
  bytes_ -= bytes;
  groups_.erase(edit_, group);
  occupied_.erase(edit_, group);
  JD_ASSERT(groups_.empty() == (bytes_ == 0), groups_.size(), bytes_);
}

void group_table::note_members(const std::string& group, const group_entry& entry) {
  const bool has_any = entry.kind() ? has_members(*entry.kind()) : entry.stored() && !entry.stored()->members.empty();
  if (has_any == (occupied_.find(group) != nullptr)) return;
  if (has_any) {
    occupied_.set(edit_, group, true);
  } else {
    occupied_.erase(edit_, group);
  }
}

// A group is of one kind: this record replaces its state of another kind.
bool group_table::on(const metadata::group_stored& r) {
  auto& entry = change(r.group);
  auto& stored = entry.stored_;
  const auto before = cost_of(stored.get()) + bytes_of(entry.kind());
  JD_ASSERT(before <= bytes_, r.group, bytes_);
  bytes_ -= before;
  entry.kind_.reset();
  stored = std::make_shared<const metadata::group_stored>(r);
  bytes_ += cost_of(stored.get());
  note_members(r.group, entry);
  return true;
}

bool group_table::on(const metadata::group_changed& r) {
  JD_ASSERT(r.change != nullptr);
  auto& entry = change(r.change->group);
  const auto before = cost_of(entry.stored()) + bytes_of(entry.kind());
  JD_ASSERT(before <= bytes_, r.change->group, bytes_);
  bytes_ -= before;
  entry.stored_.reset();
  coordinator::replay(entry.kind_, *r.change, edit_);
  bytes_ += bytes_of(entry.kind());
  has_shared_ = has_shared_ || has_progress(entry.kind());
  note_members(r.change->group, entry);
  return true;
}

bool group_table::on(const metadata::group_removed& r) {
  const auto* found = find(r.group);
  const bool has_offsets = found && !(found->offsets().empty() && found->pending().empty());
  if (found && !(r.only_without_offsets && has_offsets)) drop(r.group);
  return true;
}

void group_table::set_offset(group_entry& entry, const offset_key_view& key, stored_offset value) {
  bytes_ += cost_of(key, value.metadata);
  if (auto* there = entry.offsets_.mutate(edit_, key)) {
    bytes_ -= cost_of(key, there->metadata);
    *there = std::move(value);
  } else {
    entry.offsets_.set(edit_, {std::string(key.topic), key.partition}, std::move(value));
  }
}

bool group_table::on(const metadata::offsets_committed& r) {
  auto& entry = change(r.group);
  for (const auto& o : r.offsets) {
    if (!o.is_unchanged) {
      set_offset(entry, {o.topic, o.partition}, stored_of(o));
      continue;
    }
    auto* stored = entry.offsets_.mutate(edit_, offset_key_view{o.topic, o.partition});
    JD_ASSERT(stored != nullptr, o.topic, o.partition.value());
    stored->committed_at = o.committed_at;
    stored->expires_at = o.expires_at;
  }
  return true;
}

void group_table::set_pending(group_entry& entry, pending_key key, stored_offset value) {
  if (const auto* before = entry.pending_.find(key)) bytes_ -= cost_of_pending(key.offset_of, *before);
  bytes_ += cost_of_pending(key.offset_of, value);
  entry.unstable_.set(edit_, {key.offset_of, key.producer_id}, value.committed_at);
  entry.pending_.set(edit_, std::move(key), std::move(value));
}

// The key must have a pending offset.
void group_table::forget_pending(group_entry& entry, const pending_key& key) {
  const auto* found = entry.pending_.find(key);
  JD_ASSERT(found != nullptr && cost_of_pending(key.offset_of, *found) <= bytes_, key.offset_of.topic, bytes_);
  bytes_ -= cost_of_pending(key.offset_of, *found);
  entry.pending_.erase(edit_, key);
  entry.unstable_.erase(edit_, unstable_key{key.offset_of, key.producer_id});
}

// An offset that was removed doesn't come back with the end of a transaction that had sent it before.
void group_table::forget_all_pending(group_entry& entry, const offset_key& key) {
  std::vector<pending_key> gone;
  for (auto at = entry.unstable_.lower_bound(unstable_key_view{key.topic, key.partition}); at != entry.unstable_.end();
       ++at) {
    if (at.key().offset_of != key) break;
    gone.push_back({at.key().producer_id, key});
  }
  for (const auto& pending : gone) forget_pending(entry, pending);
}

bool group_table::on(const metadata::offsets_pending& r) {
  auto& entry = change(r.group);
  for (const auto& o : r.offsets) set_pending(entry, {r.producer_id, {o.topic, o.partition}}, stored_of(o));
  return true;
}

// The group may have been removed meanwhile, together with its pending offsets.
bool group_table::on(const metadata::offsets_settled& r) {
  if (!find(r.group)) return true;
  auto& entry = change(r.group);
  std::vector<std::pair<offset_key, stored_offset>> settled;
  for (auto at = entry.pending_.lower_bound(pending_key{r.producer_id, {}}); at != entry.pending_.end(); ++at) {
    if (at.key().producer_id != r.producer_id) break;
    settled.emplace_back(at.key().offset_of, at.value());
  }
  for (auto& [key, o] : settled) {
    forget_pending(entry, {r.producer_id, key});
    const auto* newer = entry.offsets_.find(key);
    const bool counts = r.are_committed && !(newer && newer->committed_at > o.committed_at);
    if (counts) set_offset(entry, {key.topic, key.partition}, std::move(o));
  }
  // An entry without a stored generation or kind existed only for its pending offsets.
  const bool has_members = entry.stored() != nullptr || entry.kind() != nullptr;
  if (!settled.empty() && !has_members && entry.offsets().empty() && entry.pending().empty()) drop(r.group);
  return true;
}

bool group_table::on(const metadata::transaction_stored& r) {
  transactions_.replay(r);
  return true;
}

bool group_table::on(const metadata::transaction_removed& r) {
  transactions_.replay(r);
  return true;
}

bool group_table::on(const metadata::offsets_removed& r) {
  if (!find(r.group)) return true;
  auto& entry = change(r.group);
  for (const auto& o : r.offsets) {
    const offset_key key{o.topic, o.partition};
    if (!r.committed_until) forget_all_pending(entry, key);
    const auto* found = entry.offsets_.find(key);
    if (!found || (r.committed_until && found->committed_at > *r.committed_until)) continue;
    JD_ASSERT(cost_of(key, *found) <= bytes_, r.group, bytes_);
    bytes_ -= cost_of(key, *found);
    entry.offsets_.erase(edit_, key);
  }
  return true;
}

bool group_table::operator==(const group_table& other) const {
  return transactions_ == other.transactions_ &&
         same_entries(groups_, other.groups_, [](const auto& a, const auto& b) { return *a == *b; });
}

}  // namespace jackdaw::coordinator
