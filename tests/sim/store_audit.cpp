#include "store_audit.hpp"

#include <fmt/format.h>

#include "entry/shard_state.hpp"
#include "jackdaw/tier/location.hpp"
#include "jackdaw/tier/objects.hpp"
#include "numbered_records.hpp"
#include "sim_store.hpp"
#include "tiering/remote_leaders.hpp"
#include "tiering/tiering.hpp"
#include "tiering/tiering_feature.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

bool elects_uncleanly(const metadata::image& image, const uuid& topic) {
  const auto& configs = image.configs(metadata::config_resource::topic, image.find_topic(topic)->name());
  return configs.contains("unclean.leader.election.enable");
}

bool has_found_gap(sim_node& leader, const uuid& topic, partition_id p, offset gap_start) {
  const auto* tiering = broker::tiering_of(leader.state(leader.state(0).owner_of(topic, p).value()));
  const auto* led = tiering ? tiering->leaders->find({topic, p}) : nullptr;
  return led != nullptr && led->missing_until > gap_start && !led->recovery_error.empty();
}

}  // namespace

void store_audit::refresh() {
  world_.remember_newest_image();
  const auto last_refresh = std::exchange(refreshed_at_, world_.time().now());
  if (!world_.newest_image() || world_.newest_image() == image_) return;
  const auto before = std::exchange(image_, world_.newest_image());
  if (image_->remote_roots().empty()) return;
  roots_.insert(image_->remote_roots().begin(), image_->remote_roots().end());
  for (const auto& [id, remote] : image_->remote_topics()) {
    for (auto g = before->remote_generation_of(id); g < remote.generation; g = g + 1) end_generation(id, g);
    for (const auto& [p, log] : remote.logs) {
      const auto* old = before->find_remote_log(id, p);
      if (old == nullptr || *old != *log) add_ranges(*tier::location_of(*image_, id, p), log->start, log->ranges);
      count_election(*before, id, p);
    }
  }
  note_obsolete_objects(last_refresh);
}

void store_audit::add_ranges(const tier::log_location& where, offset start,
                             std::span<const metadata::remote_range> ranges) {
  using tier::object_kind;
  auto& bucket = world_.store()->bucket();
  for (const auto& range : ranges) {
    if (range.end <= start || !add_object(where, range, range.level > 0 ? object_kind::manifest : object_kind::index))
      continue;
    world_.struck(range.level > 0 ? "tiered: manifest committed" : "tiered: segment committed");
    if (range.level > 0) {
      add_ranges(where, start, tier::load_manifest(bucket, where, range).value());
    } else if (add_object(where, range, object_kind::log)) {
      promise_records(where, bucket.objects.at(tier::key_of(where, range, object_kind::log)));
    }
  }
}

// Returns whether the object is newly committed and exists.
bool store_audit::add_object(const tier::log_location& where, const metadata::remote_range& range,
                             tier::object_kind kind) {
  const auto key = tier::key_of(where, range, kind);
  if (!committed_.try_emplace(key, committed_object{where.topic, where.partition, where.generation, range.end}).second)
    return false;
  if (world_.store()->bucket().objects.contains(key)) return true;
  world_.violated("committed objects exist", key + " is committed, but missing");
  return false;
}

// An unclean election can lose acknowledged records, but not uploaded ones.
void store_audit::promise_records(const tier::log_location& where, bytes_view batches) {
  const auto log = number_of_log(where.topic, where.partition);
  if (!log || !elects_uncleanly(*image_, where.topic)) return;
  protocol::record_reader reader;
  for_each_number(batches, reader, [&](const auto&, offset at, std::optional<std::uint64_t> record) {
    if (record) world_.facts().add(records_acknowledged{*log, *record, 1, at, true});
  });
}

// Uses the bucket, because the generation's last commit may never have been sampled.
void store_audit::end_generation(const uuid& topic, metadata::remote_generation generation) {
  world_.struck("tiered: tiering disabled");
  for (std::int32_t p = 0; const auto log = number_of_log(topic, partition_id{p}); ++p) {
    const tier::log_location where{image_->remote_roots(), topic, generation, partition_id{p}};
    auto& dropped = dropped_[*log];
    const auto raise = [&dropped](const tier::object_info& object) {
      if (const auto name = tier::parse_object_name(object.key)) dropped = std::max(dropped, name->end);
      return true;
    };
    tier::for_each_object(world_.store()->bucket(), tier::partition_prefix(where, where.own_root()), raise).value();
    world_.facts().add(records_deleted{*log, dropped});
  }
}

void store_audit::count_election(const metadata::image& before, const uuid& topic, partition_id p) {
  const auto* old = before.find_partition(topic, p);
  const auto leader = image_->find_partition(topic, p)->leader;
  if (old == nullptr || leader == old->leader || leader == broker_id{}) return;
  world_.struck(old->isr.contains(leader) || old->elr.contains(leader) ? "tiered: clean election"
                                                                       : "tiered: unclean election");
  const auto* hosted = world_.node(leader).is_up() ? world_.node(leader).find_log(topic, p) : nullptr;
  if (hosted != nullptr && hosted->log().log_end_offset() < image_->find_remote_log(topic, p)->end)
    world_.struck("tiered: leader elected below the tiered end");
}

std::optional<log_number> store_audit::number_of_log(const uuid& topic, partition_id p) const {
  for (const auto& known : world_.topics()) {
    if (known.id == topic && p.value() < known.partitions) return known.first + static_cast<log_number>(p.value());
  }
  return std::nullopt;
}

bool store_audit::is_referenced(const std::string& key) const {
  const auto found = committed_.find(key);
  return found != committed_.end() && is_unexpired(found->second);
}

bool store_audit::is_unexpired(const committed_object& object) const {
  const auto* log = image_->find_remote_log(object.topic, object.partition);
  return log != nullptr && image_->remote_generation_of(object.topic) == object.generation && object.end > log->start;
}

// An upload of records that an unclean election lost may be their only copy. It stays until the log grows past it.
bool store_audit::is_lost_tail(const std::string& key) const {
  for (const auto& known : world_.topics()) {
    for (std::int32_t p = 0; p < known.partitions && elects_uncleanly(*image_, known.id); ++p) {
      const auto where = tier::location_of(*image_, known.id, partition_id{p});
      const auto* remote = image_->find_remote_log(known.id, partition_id{p});
      if (remote != nullptr && key.starts_with(tier::partition_prefix(*where, where->own_root())))
        return key > tier::key_after(*where, where->own_root(), remote->end);
    }
  }
  return false;
}

void store_audit::before_put(const std::string& key, bytes_view content, process_id by) {
  check_root(key);
  puts_.try_emplace(key, first_put{by, world_.time().now()});
  check_mark(key);
  const auto& objects = world_.store()->bucket().objects;
  const auto old = objects.find(key);
  if (old != objects.end() && !std::ranges::equal(old->second, content))
    world_.violated("objects are immutable", key + " is overwritten with different contents");
}

void store_audit::forget_commits() {
  refresh();
  for (auto& [key, object] : std::exchange(committed_, {})) {
    if (tier::parse_object_name(key)->kind != tier::object_kind::manifest) before_recovery_.emplace(key, object);
  }
  image_ = metadata::image::empty();
}

void store_audit::before_remove(const std::string& key, process_id by) {
  refresh();
  check_root(key);
  if (key.find("/obsolete-objects/") != std::string::npos) return world_.struck("tiered: queued deletion completed");
  check_due_time(key);
  if (key.find("/topics/") == std::string::npos) return check_other_removal(key);
  if (tier::parse_start_mark(key)) return check_start_mark_removal(key);
  if (const auto old = before_recovery_.find(key); old != before_recovery_.end() && is_unexpired(old->second))
    return world_.violated("committed objects exist", key + " was committed before a quorum recovery, but was deleted");
  if (is_referenced(key)) return world_.violated("committed objects exist", key + " is committed, but was deleted");
  const auto found = committed_.find(key);
  if (found == committed_.end()) return check_grace_period(key, by);
  const auto& object = found->second;
  const bool is_current =
      image_->is_tiered(object.topic) && image_->remote_generation_of(object.topic) == object.generation;
  world_.struck(is_current ? "tiered: expired object deleted" : "tiered: object of an ended generation deleted");
}

std::optional<violation> store_audit::pending_work() {
  refresh();
  for (const auto& known : world_.topics()) {
    for (std::int32_t i = 0; i < known.partitions && image_->is_tiered(known.id); ++i) {
      const partition_id p{i};
      const auto leader = image_->find_partition(known.id, p)->leader;
      const auto* hosted =
          leader != broker_id{} && world_.node(leader).is_up() ? world_.node(leader).find_log(known.id, p) : nullptr;
      if (hosted == nullptr) continue;
      const auto* remote = image_->find_remote_log(known.id, p);
      if (gap_end(known.id, p) && has_found_gap(world_.node(leader), known.id, p, remote->end)) continue;
      const auto uploaded = std::max(hosted->log().log_start_offset(), remote != nullptr ? remote->end : offset{0});
      const auto end = hosted->log().log_end_offset();
      if (uploaded != end) {
        return violation{"uploads catch up", fmt::format("{}-{} ends at {}, and is uploaded to {}", known.name, i,
                                                         end.value(), uploaded.value())};
      }
    }
  }
  if (!image_->remote_deletions().empty() || world_.store()->has_late_calls())
    return violation{"no object is leaked", "a deletion is still pending"};
  for (const auto& [key, content] : world_.store()->bucket().objects) {
    if (key.find("/topics/") != std::string::npos && !is_referenced(key) && !may_stay_unreferenced(key))
      return violation{"no object is leaked", key + (committed_.contains(key) ? " is obsolete" : " is uncommitted")};
  }
  if (auto overdue = overdue_deletion()) return overdue;
  return pending_root_work();
}

std::vector<std::byte> store_audit::batches_before(const uuid& topic, partition_id p, bytes_view local) {
  refresh();
  const auto where = tier::location_of(*image_, topic, p);
  if (!where) return {};
  const auto first_local = protocol::batch_iterator(local).next();
  const auto end = first_local && *first_local ? (*first_local)->base_offset() : offset{INT64_MAX};
  const auto& objects = world_.store()->bucket().objects;
  std::multimap<offset, bytes_view> segments;
  for (std::int32_t root = 0; root <= where->own_root().value(); ++root) {
    const auto prefix = tier::partition_prefix(*where, metadata::root_index{root});
    for (auto at = objects.lower_bound(prefix); at != objects.end() && at->first.starts_with(prefix); ++at) {
      if (at->first.ends_with(".log") && is_referenced(at->first))
        segments.emplace(committed_.at(at->first).end, at->second);
    }
  }
  std::vector<std::byte> out;
  for (const auto& [segment_end, segment] : segments) {
    protocol::batch_iterator batches(segment);
    for (auto batch = batches.next(); batch && *batch && (*batch)->base_offset() < end; batch = batches.next()) {
      const auto bytes = (*batch)->bytes();
      out.insert(out.end(), bytes.begin(), bytes.end());
    }
  }
  return out;
}

std::optional<offset> store_audit::gap_end(const uuid& topic, partition_id p) {
  refresh();
  const auto* remote = image_->find_remote_log(topic, p);
  const auto log = number_of_log(topic, p);
  if (remote == nullptr || remote->ranges.empty() || !log) return std::nullopt;
  const auto leader = image_->find_partition(topic, p)->leader;
  if (leader == broker_id{} || !world_.node(leader).is_up()) return std::nullopt;
  const auto* hosted = world_.node(leader).find_log(topic, p);
  const auto end = hosted == nullptr ? offset{0} : hosted->log().local_log_start_offset();
  if (end <= remote->end || end > dropped_[*log]) return std::nullopt;
  for (const auto id : image_->find_partition(topic, p)->replicas) {
    const auto* replica = world_.node(id).is_up() ? world_.node(id).find_log(topic, p) : nullptr;
    if (replica == nullptr) return std::nullopt;  // it may have the records
    if (replica->log().local_log_start_offset() <= remote->end && replica->log().log_end_offset() >= end)
      return std::nullopt;
  }
  return end;
}

offset store_audit::dropped_below(log_number log) {
  refresh();
  return dropped_[log];
}

}  // namespace jackdaw::sim
