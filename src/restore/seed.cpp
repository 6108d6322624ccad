#include "jackdaw/restore/seed.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "jackdaw/tier/keys.hpp"
#include "record_object.hpp"

namespace jackdaw::restore {
namespace {

constexpr std::string_view restored_prefix = "restored_";

std::string seed_key(const std::string& cluster_id) { return "restores/" + cluster_id + ".seed"; }

// A marker alone is left by a leader that was replaced before it completed the restore.
result<void> check_unused(tier::object_store& store, const std::string& cluster_id) {
  std::string used;
  auto listed = tier::for_each_object(store, cluster_id, [&used](const tier::object_info& object) {
    const auto root = object.key.substr(0, object.key.find('/'));
    if (object.key != tier::marker_key(root)) used = root;
    return used.empty();
  });
  if (!listed || used.empty()) return listed;
  return fail(errc::already_exists,
              fmt::format("a cluster has already run with this ID. If its data directories are lost, run `jackdaw "
                          "storage restore --root {}` and use the new cluster ID. To discard that cluster, "
                          "restore from the original root instead",
                          used));
}

}  // namespace

std::string make_cluster_id(const uuid& random) {
  return to_string(random).replace(0, restored_prefix.size(), restored_prefix);
}

bool is_restored_cluster_id(std::string_view cluster_id) { return cluster_id.starts_with(restored_prefix); }

// No producer exists before the last entry, so the next producer ID can count the entries until then.
seed make_seed(std::span<const metadata::record> records, const std::string& cluster_id) {
  seed out;
  record_batcher batcher([&out](record_list batch) {
    batch.emplace_back(metadata::producer_ids_allocated{{}, {}, producer_id{std::ssize(out.entries) + 1}});
    out.entries.push_back(std::move(batch));
  });
  record_list last;
  producer_id next{0};
  for (const auto& r : records) {
    if (const auto* cluster = std::get_if<metadata::cluster_created>(&r)) {
      const auto import_index = std::min<std::int64_t>(cluster->import_index, 1);  // the log starts again
      last.emplace_back(metadata::cluster_created{cluster_id, cluster->automatic_format_level, {}, import_index});
    } else if (const auto* allocated = std::get_if<metadata::producer_ids_allocated>(&r)) {
      next = std::max(next, allocated->next);
    } else if (const auto* skipped = std::get_if<metadata::producer_ids_skipped>(&r)) {
      last.push_back(r);  // it raises the next producer ID too
      next = std::max(next, skipped->end);
    } else {
      batcher.add(r);
    }
  }
  batcher.flush();
  last.emplace_back(metadata::producer_ids_allocated{{}, {}, std::max(next, producer_id{std::ssize(out.entries)})});
  out.entries.push_back(std::move(last));
  return out;
}

result<record_list> seed::next_entry(const metadata::image& committed) const {
  const auto applied = static_cast<std::size_t>(committed.next_producer_id().value());
  if (applied >= entries.size()) return fail(errc::corrupt, "the metadata log was started from another seed");
  return entries[applied];
}

bool seed::has_acls() const {
  return std::ranges::any_of(entries, [](const record_list& entry) {
    return std::ranges::any_of(entry, [](const auto& r) { return std::holds_alternative<metadata::acl_changed>(r); });
  });
}

result<void> store_seed(tier::object_store& store, const std::string& cluster_id, const seed& initial) {
  record_object_writer writer;
  for (const auto& entry : initial.entries) writer.add(entry);
  return writer.put(store, seed_key(cluster_id));
}

result<seed> load_seed(tier::object_store& store, const std::string& cluster_id) {
  if (const auto unused = check_unused(store, cluster_id); !unused) return unused.error();
  const auto key = seed_key(cluster_id);
  const auto page = store.list(key, "");
  if (!page) return page.error();
  if (page->objects.empty() || page->objects.front().key != key) {
    return fail(errc::not_found, fmt::format("{} does not exist in {}. Use the cluster ID and URL that "
                                             "`jackdaw storage restore` printed",
                                             key, store.url()));
  }
  auto entries = load_record_object(store, page->objects.front());
  if (!entries) return entries.error();
  return seed{std::move(*entries)};
}

}  // namespace jackdaw::restore
