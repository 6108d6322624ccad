// The audit of roots, orphans, and the objects that no metadata refers to: claims, snapshots, checkpoints and backups.
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/base/quorum_recovery.hpp"
#include "jackdaw/metadata/remote_updates.hpp"
#include "jackdaw/restore/survey.hpp"
#include "jackdaw/tier/location.hpp"
#include "jackdaw/tier/ownership.hpp"
#include "sim_store.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

// The current claim, the previous one, and one whose deletion is in flight.
constexpr std::size_t stored_claims_max = 3;

std::string root_of_key(const std::string& key) { return key.substr(0, key.find('/')); }

std::size_t count_newer_snapshots(const testing::memory_store& bucket, const std::string& key) {
  const auto prefix = tier::metadata_prefix(root_of_key(key));
  const auto stem = key.substr(0, key.rfind('.') + 1);
  std::size_t count = 0;
  for (auto at = bucket.objects.upper_bound(key); at != bucket.objects.end() && at->first.starts_with(prefix); ++at) {
    if (at->first.ends_with(".snapshot") && !at->first.starts_with(stem)) ++count;
  }
  return count;
}

}  // namespace

bool store_audit::is_in_roots(const std::string& key) {
  refresh();
  return roots_.contains(root_of_key(key));
}

std::int64_t store_audit::stored_claim() {
  refresh();
  if (image_->remote_roots().empty()) return 0;
  const auto claims = tier::list_claims(world_.store()->bucket(), image_->remote_roots().back()).value();
  return claims.empty() ? 0 : claims.back().sequence;
}

// Nothing if the key is not in the current generation of a partition with a remote log.
std::optional<store_audit::committed_object> store_audit::locate(const std::string& key) const {
  const auto name = tier::parse_object_name(key);
  const auto mark = tier::parse_start_mark(key);
  if (!name && !mark) return std::nullopt;
  const auto end = name ? name->end : mark->start;
  for (const auto& [id, remote] : image_->remote_topics()) {
    const auto prefix = tier::generation_prefix(root_of_key(key), id, remote.generation);
    if (!key.starts_with(prefix)) continue;
    const partition_id p{std::stoi(key.substr(prefix.size()))};
    if (image_->find_remote_log(id, p) != nullptr) return committed_object{id, p, remote.generation, end};
  }
  return std::nullopt;
}

// A marker is stored before its root is committed.
void store_audit::check_root(const std::string& key) {
  if (key != tier::marker_key(root_of_key(key)) && !is_in_roots(key))
    world_.violated("a cluster writes only to its roots", key + " is in another root");
}

// Only the uploader knows that an upload was abandoned.
void store_audit::check_grace_period(const std::string& key, process_id by) {
  world_.struck("tiered: uncommitted object deleted");
  const auto object = locate(key);
  const auto& put = puts_.at(key);
  if (!object || !is_unexpired(*object) || put.by == by) return;
  world_.struck("tiered: orphan of another process deleted");
  if (is_never_swept(key, *object))
    world_.violated("possibly committed objects stay", key + " is inherited or predates a recovery, but is deleted");
  const auto age = world_.time().now() - put.at;
  if (age < orphan_grace)
    world_.violated("orphans have a grace period", fmt::format("{} is deleted after {} s", key, in_seconds(age)));
}

// A restore needs the highest mark. A successor's root needs none, because its snapshots are newer.
void store_audit::check_start_mark_removal(const std::string& key) {
  puts_.erase(key);
  const auto mark = locate(key);
  if (!mark || !image_->is_tiered(mark->topic) || root_of_key(key) != image_->remote_roots().back()) return;
  const auto& objects = world_.store()->bucket().objects;
  const auto prefix = key.substr(0, key.rfind('/') + 1);
  for (auto at = objects.upper_bound(key); at != objects.end() && at->first.starts_with(prefix); ++at) {
    const auto higher = tier::parse_start_mark(at->first);
    if (higher && higher->recoveries >= tier::parse_start_mark(key)->recoveries) return;
  }
  if (mark->end >= image_->find_remote_log(mark->topic, mark->partition)->start)
    world_.violated("the current start mark stays", key + " is deleted");
}

// A completed deletion removes the lower marks, except those that a late write stored after its own.
bool store_audit::may_keep_start_mark(const std::string& key) const {
  const auto mark = locate(key);
  if (!mark) return false;
  const auto deleted_to = image_->find_remote_log(mark->topic, mark->partition)->deleted_to;
  const tier::log_location where{{root_of_key(key)}, mark->topic, mark->generation, mark->partition};
  const auto epoch = image_->find_partition(mark->topic, mark->partition)->leader_epoch;
  const auto current = puts_.find(tier::start_mark_key(where, {deleted_to, recovery_generation(epoch)}));
  const auto own = puts_.find(key);
  return mark->end >= deleted_to || current == puts_.end() ||
         (own != puts_.end() && own->second.at >= current->second.at);
}

void store_audit::check_other_removal(const std::string& key) {
  auto& bucket = world_.store()->bucket();
  const auto root = root_of_key(key);
  if (key == tier::marker_key(root)) {
    if (is_in_roots(key)) world_.violated("a root keeps its marker", key + " is deleted");
    return;
  }
  if (key.starts_with(tier::marker_key(root))) {
    const auto claims = tier::list_claims(bucket, root).value();
    if (tier::claim_key(root, claims.back()) == key) world_.violated("the newest claim stays", key + " is deleted");
    return;
  }
  const bool is_snapshot = key.starts_with(tier::metadata_prefix(root));
  world_.struck(is_snapshot ? "tiered: snapshot or checkpoint deleted" : "tiered: backup object deleted");
  if (is_snapshot && count_newer_snapshots(bucket, key) < restore::snapshots_kept)
    world_.violated("the newest snapshots stay", key + " is deleted");
  if (!world_.scenario().must_restore) return;
  auto removed = bucket.objects.extract(key);
  const bool is_restorable = has_complete_checkpoint();
  bucket.objects.insert(std::move(removed));
  if (!is_restorable && has_complete_checkpoint())
    world_.violated("a complete checkpoint stays", "the last one needs " + key + ", which is deleted");
}

// Another cluster, or the metadata that a quorum recovery lost, may have committed such an object.
bool store_audit::is_never_swept(const std::string& key, const committed_object& object) const {
  if (root_of_key(key) != image_->remote_roots().back()) return true;
  const auto name = *tier::parse_object_name(key);
  const auto epoch = image_->find_partition(object.topic, object.partition)->leader_epoch;
  return name.kind != tier::object_kind::manifest &&
         recovery_generation(name.upload_epoch) < recovery_generation(epoch);
}

bool store_audit::may_stay_unreferenced(const std::string& key) const {
  const auto& roots = image_->remote_roots();
  const auto root = std::ranges::find(roots, root_of_key(key));
  // A copy's root, or one whose commit a quorum recovery lost.
  if (root == roots.end()) return world_.scenario().clone.has_value() || roots_.contains(root_of_key(key));
  if (*root != roots.back() && !image_->claim().owns_inherited) return true;  // only the owner deletes
  if (tier::parse_start_mark(key)) return may_keep_start_mark(key);
  if (is_lost_tail(key)) return true;
  const auto object = locate(key);
  return object && is_unexpired(*object) && is_never_swept(key, *object);
}

// Uses the code of `jackdaw storage restore`.
bool store_audit::has_complete_checkpoint() const {
  auto& bucket = world_.store()->bucket();
  const auto newest = restore::load_snapshot(bucket, image_->remote_roots().back());
  if (!newest) return false;
  const restore::job_runner in_order = [](std::size_t count, const std::function<void(std::size_t)>& job) {
    for (std::size_t i = 0; i < count; ++i) job(i);
  };
  auto found = restore::survey_bucket(bucket, *newest->image, in_order);
  return found && restore::apply_checkpoint(bucket, *newest->image, in_order, *found) &&
         found->checkpoint.has_value() && !found->is_checkpoint_damaged;
}

std::optional<violation> store_audit::pending_root_work() const {
  constexpr const char* rule = "a cluster owns its root";
  if (image_->remote_roots().empty()) return violation{rule, "it has no root"};
  const auto claims = tier::list_claims(world_.store()->bucket(), image_->remote_roots().back()).value();
  if (!tier::is_listed(image_->claim(), claims) || tier::find_rival(image_->claim(), claims) != nullptr)
    return violation{rule, "its claim is not the newest in the bucket"};
  if (claims.size() > stored_claims_max)
    return violation{"no object is leaked", fmt::format("the root has {} claims", claims.size())};
  if (world_.scenario().must_restore && !has_complete_checkpoint())
    return violation{"a checkpoint completes", "a restore finds no complete checkpoint"};
  return std::nullopt;
}

}  // namespace jackdaw::sim
