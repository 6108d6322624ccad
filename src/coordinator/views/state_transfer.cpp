#include "jackdaw/coordinator/views/state_transfer.hpp"

#include <utility>

#include "jackdaw/protocol/coordinator_partition.hpp"

namespace jackdaw::coordinator {
namespace {

// Pages share a connection with forwarded commits and heartbeats. Packed offsets take about a tenth of the estimate.
constexpr std::size_t state_page_bytes = 512 * 1024;

class state_encoder {
 public:
  state_encoder(const state_source& from, const state_filter& filter) : from_(from), filter_(filter) {}

  void add_all() {
    const bool wants_groups = filter_.include_groups || filter_.include_offsets;
    if (wants_groups && filter_.group) {
      add_group(*filter_.group, from_.state.find(*filter_.group));
    } else if (wants_groups) {
      for (const auto& [name, entry] : from_.state.groups()) {
        if (is_in_partition(name)) add_group(name, entry.get());
      }
    }
    if (!filter_.include_transactions) return;
    for (const auto& [id, transaction] : from_.state.transactions().all()) {
      if (is_in_partition(id) && has_selected_state(*transaction)) add(*transaction);
    }
  }

  void add_changes_since(const group_table& base) {
    const auto replace_group = [this, &base](const std::string& name) {
      if (!is_in_partition(name) || (filter_.group && *filter_.group != name)) return;
      if (add_changed_offsets(name, base.find(name), from_.state.find(name))) return;
      add(metadata::group_removed{name, false});
      add_group(name, from_.state.find(name));
    };
    const auto replace_transaction = [this](const std::string& id) {
      if (!is_in_partition(id)) return;
      const auto* transaction = from_.state.transactions().find(id);
      const bool is_kept = transaction != nullptr && has_selected_state(*transaction);
      add(is_kept ? metadata::record(*transaction) : metadata::transaction_removed{id});
    };
    if (filter_.include_groups) for_each_changed_key(base.groups(), from_.state.groups(), replace_group);
    if (filter_.include_transactions)
      for_each_changed_key(base.transactions().all(), from_.state.transactions().all(), replace_transaction);
  }

  state_pages take() {
    if (!records_.empty()) end_page();
    return std::move(pages_);
  }

 private:
  bool is_in_partition(const std::string& name) const {
    return filter_.partition_count <= 0 ||
           protocol::coordinator_partition(name, filter_.partition_count) == filter_.partition;
  }

  bool has_selected_state(const stored_transaction& t) const {
    return !filter_.only_committable || t.state == metadata::transaction_state::ongoing ||
           t.state == metadata::transaction_state::prepare_commit ||
           t.state == metadata::transaction_state::prepare_abort;
  }

  // Adds nothing and returns false unless the group differs only by new commits.
  bool add_changed_offsets(const std::string& name, const group_entry* before, const group_entry* after) {
    if (before == nullptr || after == nullptr || before->stored() != after->stored() ||
        before->kind() != after->kind() || !before->pending().is_same(after->pending()))
      return false;
    std::vector<metadata::offsets_committed> commits;
    bool has_deletions = false;
    for_each_changed_key(before->offsets(), after->offsets(), [&](const offset_key& key) {
      const auto* stored = after->offsets().find(key);
      has_deletions = has_deletions || stored == nullptr;
      if (has_deletions) return;
      if (commits.empty() || commits.back().offsets.size() == metadata::offsets_per_record)
        commits.emplace_back().group = name;
      commits.back().offsets.push_back(committed_of(key, *stored));
    });
    if (has_deletions) return false;
    for (auto& commit : commits) add(std::move(commit));
    return true;
  }

  bool is_selected(const offset_key& key) {
    if (filter_.topic && *filter_.topic != key.topic) return false;
    if (filter_.leader == broker_id{}) return true;
    if (topic_ == nullptr || topic_->name() != key.topic) topic_ = from_.image.find_topic(key.topic);
    return topic_ != nullptr && topic_->has(key.partition) && topic_->partition(key.partition).leader == filter_.leader;
  }

  void add_group(const std::string& name, const group_entry* entry) {
    if (entry == nullptr) return;
    if (filter_.include_groups) return for_each_record(name, *entry, [this](metadata::record r) { add(std::move(r)); });
    std::vector<metadata::committed_offset> some;
    for (const auto& [key, stored] : entry->offsets()) {
      if (!is_selected(key)) continue;
      if (some.size() == metadata::offsets_per_record) add(metadata::offsets_committed{name, std::exchange(some, {})});
      some.push_back(committed_of(key, stored));
    }
    // An empty record shows that the group exists.
    if (!some.empty() || (!filter_.topic && filter_.leader == broker_id{}))
      add(metadata::offsets_committed{name, std::move(some)});
  }

  void add(metadata::record r) {
    bytes_ += metadata::roughly_bytes(r);
    records_.push_back(std::move(r));
    if (bytes_ >= state_page_bytes) end_page();
  }

  void end_page() {
    pages_.push_back(metadata::encode(records_, metadata::offset_encoding::packed));
    records_.clear();
    bytes_ = 0;
  }

  state_source from_;
  const state_filter& filter_;
  const metadata::topic* topic_ = nullptr;  // of the previous offset
  std::vector<metadata::record> records_;
  std::size_t bytes_ = 0;
  state_pages pages_;
};

}  // namespace

state_pages encode_state(const state_source& from, const state_filter& filter, const group_table* base) {
  JD_ASSERT(!from.state.is_partial() && (base == nullptr || !filter.include_offsets));
  state_encoder encoder(from, filter);
  if (base != nullptr) {
    encoder.add_changes_since(*base);
  } else {
    encoder.add_all();
  }
  return encoder.take();
}

result<changed_names> replay_state(const state_pages& pages, group_table& table) {
  JD_ASSERT(!table.is_partial());
  changed_names changed;
  for (const auto& page : pages) {
    const auto records = metadata::decode(page);
    if (!records) return records.error();
    for (const auto& r : *records) {
      table.replay_committed(r);
      changed.add(r);
    }
    if (const auto broken = table.take_broken(); !broken.empty()) return fail(errc::corrupt, broken.front().why);
  }
  return changed;
}

}  // namespace jackdaw::coordinator
