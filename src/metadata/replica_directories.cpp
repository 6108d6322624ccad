#include "jackdaw/metadata/replica_directories.hpp"

#include <algorithm>

#include "jackdaw/metadata/replica_places.hpp"

namespace jackdaw::metadata {

uuid replica_directories::of(broker_id id) const noexcept {
  for (const entry& e : all()) {
    if (e.broker == id) return e.directory;
  }
  return {};
}

void replica_directories::set(broker_id id, const uuid& directory) {
  if (of(id) == directory) return;
  std::vector<entry> next(all().begin(), all().end());
  const auto known = std::find_if(next.begin(), next.end(), [id](const entry& e) { return e.broker == id; });
  if (known == next.end()) {
    next.push_back({id, directory});
  } else if (directory.is_zero()) {
    next.erase(known);
  } else {
    known->directory = directory;
  }
  assign(std::move(next));
}

void replica_directories::keep_only(const broker_list& replicas) {
  const auto is_kept = [&replicas](const entry& e) { return replicas.contains(e.broker); };
  if (std::all_of(all().begin(), all().end(), is_kept)) return;
  std::vector<entry> next;
  std::copy_if(all().begin(), all().end(), std::back_inserter(next), is_kept);
  assign(std::move(next));
}

bool replica_directories::operator==(const replica_directories& other) const noexcept {
  return all_ == other.all_ || std::equal(all().begin(), all().end(), other.all().begin(), other.all().end());
}

void replica_directories::assign(std::vector<entry> all) {
  all_ = all.empty() ? nullptr : std::make_shared<const std::vector<entry>>(std::move(all));
}

namespace {

bool has(const std::vector<uuid>& directories, const uuid& one) {
  return std::find(directories.begin(), directories.end(), one) != directories.end();
}

}  // namespace

bool has_its_directory(const partition_state& state, const broker_registered& broker) noexcept {
  if (state.is_unallocated) return true;
  const uuid named = state.directories.of(broker.id);
  if (named.is_zero() || named == moving_directory) return broker.missing_directories.empty();
  return broker.directories.empty() || has(broker.directories, named);
}

bool has_to_name(const partition_state& state, const broker_registered& broker, const uuid& directory) noexcept {
  if (state.is_unallocated) return false;
  const uuid named = state.directories.of(broker.id);
  if (!named.is_zero()) return named != directory;
  return broker.directories.size() > 1 || !broker.missing_directories.empty();
}

bool has_heard(const partition_state& state, broker_id broker, const uuid& what) noexcept {
  if (!state.lost_replicas.contains(broker)) return false;
  if (what == read_only_directory) return true;
  // An only replica stays in the last known ELR, and is elected again.
  const bool must_be_forgotten = what == damaged_directory && state.replicas.size() > 1;
  return !state.elr.contains(broker) && !(must_be_forgotten && state.last_known_elr.contains(broker));
}

}  // namespace jackdaw::metadata
