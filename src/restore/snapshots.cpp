#include "jackdaw/restore/snapshots.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <iterator>
#include <optional>

#include "jackdaw/base/config.hpp"
#include "jackdaw/controller/configs.hpp"
#include "jackdaw/link/settings.hpp"
#include "jackdaw/metadata/image_builder.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/frame.hpp"
#include "record_object.hpp"

namespace jackdaw::restore {
namespace {

// Ordered by sequence number, because clocks can be wrong and restoring a file backup rewinds the position.
struct snapshot_name {
  std::int64_t sequence = 0;
  metadata::log_position position;
  timestamp_ms taken_at;

  std::string key(const std::string& root) const {
    return fmt::format("{}{:012}-{:010}-{:020}-{}.snapshot", tier::metadata_prefix(root), sequence,
                       position.term.value(), position.index.value(), taken_at.value);
  }
};

struct listed_snapshot {
  snapshot_name name;
  tier::object_info object;
};

std::optional<snapshot_name> parse_snapshot_name(const std::string& root, std::string_view key) {
  auto rest = key.substr(key.rfind('/') + 1);
  std::array<std::int64_t, 4> fields{};
  for (auto& field : fields) {
    std::from_chars(rest.data(), rest.data() + rest.size(), field);
    rest.remove_prefix(rest.find('-') + 1);
  }
  const snapshot_name name{fields[0], {raft_index{fields[2]}, raft_term{fields[1]}}, {fields[3]}};
  return name.key(root) == key ? std::optional(name) : std::nullopt;
}

// Newest first.
result<std::vector<listed_snapshot>> list_snapshots(tier::object_store& store, const std::string& root) {
  std::vector<listed_snapshot> found;
  const auto listed = tier::for_each_object(store, tier::metadata_prefix(root), [&](const tier::object_info& object) {
    if (const auto name = parse_snapshot_name(root, object.key)) found.push_back({*name, object});
    return true;
  });
  if (!listed) return listed.error();
  std::ranges::reverse(found);
  return found;
}

// The keys stay, so that a restore can list them.
void clear_link_secrets(metadata::link_changed& r) {
  auto cleared = std::make_shared<metadata::cluster_link>(*r.link);
  for (auto& [key, value] : cleared->settings) {
    if (link::is_secret(key)) value.clear();
  }
  r.link = std::move(cleared);
}

void remove_secrets(metadata::record& r) {
  if (auto* changed = std::get_if<metadata::link_changed>(&r)) clear_link_secrets(*changed);
  if (auto* cluster = std::get_if<metadata::cluster_created>(&r)) cluster->session_key.clear();
  if (auto* broker = std::get_if<metadata::broker_registered>(&r)) broker->incarnation = {};
  // Clients can put anything in their subscriptions.
  if (auto* group = std::get_if<metadata::group_stored>(&r)) group->members.clear();
  auto* config = std::get_if<metadata::config_changed>(&r);
  if (config == nullptr || config->type != metadata::config_resource::broker) return;
  const auto* key = find_key(config_scope::broker, controller::key_without_listener(config->key));
  // An unknown key may hold a secret too.
  if (key == nullptr || key->is_sensitive()) config->value.reset();
}

result<snapshot> load_listed_snapshot(tier::object_store& store, const std::string& root,
                                      const listed_snapshot& listed) {
  auto batches = load_record_object(store, listed.object);
  if (!batches) return batches.error();
  snapshot out{listed.object.key, listed.name.taken_at, {}, {}, {}};
  for (auto& batch : *batches) std::ranges::move(std::exchange(batch, {}), std::back_inserter(out.records));
  auto image = metadata::image_from_snapshot(listed.name.position, out.records);
  if (!image) return tier::corrupt_object(out.key, image.error().detail);
  out.image = std::move(*image);
  const auto& roots = out.image->remote_roots();
  if (roots.empty() || roots.back() != root) return tier::corrupt_object(out.key, "it belongs to another root");
  return out;
}

}  // namespace

result<void> upload_snapshot(tier::object_store& store, const metadata::image& image, const record_source& others,
                             timestamp_ms now) {
  const auto& root = image.remote_roots().back();
  const auto existing = list_snapshots(store, root);
  if (!existing) return existing.error();
  auto kept = snapshots_kept;
  if (existing->empty() || existing->front().name.position != image.position()) {
    record_object_writer writer;
    record_batcher batcher([&writer](const record_list& batch) { writer.add(batch); });
    const auto add = [&batcher](metadata::record r) {
      remove_secrets(r);
      batcher.add(std::move(r));
    };
    image.for_each_record(add);
    others(add);
    batcher.flush();
    const snapshot_name name{existing->empty() ? 0 : existing->front().name.sequence + 1, image.position(), now};
    if (auto stored = writer.put(store, name.key(root)); !stored) return stored;
    --kept;
  }
  std::vector<std::string> obsolete;
  for (auto i = kept; i < existing->size(); ++i) obsolete.push_back((*existing)[i].object.key);
  return obsolete.empty() ? result<void>() : store.remove(obsolete);
}

result<snapshot> load_snapshot(tier::object_store& store, const std::string& root) {
  const auto existing = list_snapshots(store, root);
  if (!existing) return existing.error();
  std::vector<std::string> skipped;
  for (const auto& listed : *existing) {
    auto loaded = load_listed_snapshot(store, root, listed);
    if (loaded) loaded->skipped = skipped;
    if (loaded || !tier::is_lost(loaded.error())) return loaded;
    skipped.push_back(loaded.error().detail);
  }
  if (skipped.empty()) return fail(errc::not_found, "No metadata snapshot in root " + root);
  return fail(errc::corrupt, fmt::format("No valid metadata snapshot in root {}. {}", root, skipped.front()));
}

result<std::vector<std::string>> list_roots(tier::object_store& store) {
  const auto names = tier::list_directories(store, "");
  if (!names) return names.error();
  std::vector<std::string> roots;
  for (const auto& name : *names) {
    for (const auto& prefix : {tier::metadata_prefix(name), tier::topics_prefix(name)}) {
      const auto page = store.list(prefix, "");
      if (!page) return page.error();
      if (page->objects.empty()) continue;
      roots.push_back(name);
      break;
    }
  }
  return roots;
}

}  // namespace jackdaw::restore
