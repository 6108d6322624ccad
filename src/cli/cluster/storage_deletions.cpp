#include "storage_deletions.hpp"

#include <fmt/format.h>

#include <charconv>
#include <map>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/restore/snapshots.hpp"
#include "jackdaw/tier/deletion_queue.hpp"
#include "jackdaw/tier/discovery.hpp"
#include "jackdaw/tier/final_upload.hpp"
#include "kit/terminal.hpp"
#include "remote_options.hpp"
#include "storage_restore.hpp"

namespace jackdaw::cli {
namespace {

struct storage_deletions_options {
  remote_options remote;
  std::string root;
  std::string topic;
  bool all = false;
  bool yes = false;
};

struct waiting_topic {
  std::string name;
  std::int64_t size_bytes = 0;
  std::optional<timestamp_ms> since;  // of the oldest entry
  bool is_backup_queued = false;
  bool may_have_lost_records = false;
  bool lacks_backup_entry = false;  // the topic was deleted after the last sweep
};
using waiting_topics = std::map<uuid, waiting_topic>;

// The only place that has the name of a deleted topic that was not tiered.
std::string topic_name_in_backup(tier::object_store& bucket, const metadata::image& image, const uuid& topic) {
  const auto prefix = tier::backup_prefix(image.remote_roots().back(), topic);
  const auto page = from_bucket(bucket.list(prefix, ""));
  for (const auto& object : page.objects) {
    const auto parsed = tier::parse_backup_key(object.key);
    if (!parsed || parsed->name.kind != tier::object_kind::index) continue;
    std::int32_t partition = 0;
    std::from_chars(object.key.data() + prefix.size(), object.key.data() + object.key.size(), partition);
    const tier::log_location where{image.remote_roots(), topic, {}, partition_id{partition}, parsed->chain};
    if (const auto index = tier::load_listed_index(bucket, where, object)) return index->topic_name;
  }
  const auto definition = from_bucket(tier::load_topic_definition(bucket, image.remote_roots().back(), topic));
  return definition ? definition->name : std::string();
}

void add_obsolete_backups(tier::object_store& bucket, const metadata::image& image, waiting_topics& found) {
  const auto& root = image.remote_roots().back();
  for (const auto& directory : from_bucket(bucket.directories(tier::backups_prefix(root)))) {
    const auto id = parse_uuid(directory);
    if (!id) continue;
    const bool is_queued = found.contains(*id) && found.at(*id).is_backup_queued;
    if (!is_queued && image.find_topic(*id) != nullptr) continue;
    auto& topic = found[*id];
    topic.lacks_backup_entry = !is_queued;
    topic.size_bytes += from_bucket(tier::stored_bytes(bucket, tier::backup_prefix(root, *id)));
    topic.name = topic_name_in_backup(bucket, image, *id);
  }
}

waiting_topics list_waiting_topics(tier::object_store& bucket, const std::string& root) {
  const auto image = from_bucket(restore::load_snapshot(bucket, root)).image;
  waiting_topics found;
  from_bucket(tier::for_each_object(bucket, tier::obsolete_prefix(root), [&](const tier::object_info& object) {
    const auto entry = tier::parse_queue_key(root, object.key);
    if (!entry || (entry->is_whole_backup() && entry->backup_root != root)) return true;
    auto& topic = found[entry->topic];
    topic.since = std::min(topic.since.value_or(object.modified), object.modified);
    topic.size_bytes += entry->size_bytes;
    if (entry->wait == tier::deletion_wait::grace && !entry->is_whole_backup()) topic.may_have_lost_records = true;
    topic.is_backup_queued = topic.is_backup_queued || entry->is_whole_backup();
    return true;
  }));
  add_obsolete_backups(bucket, *image, found);
  for (const auto& [deletion, name] : image->remote_deletions()) {
    if (found.contains(deletion.topic)) found.at(deletion.topic).name = name;
  }
  for (auto& [id, topic] : found) {
    if (const auto* live = image->find_topic(id)) topic.name = live->name();
  }
  return found;
}

table waiting_topic_rows(const waiting_topics& topics) {
  table rows({{"topic"}, {"topic_id"}, {"bytes"}, {"waiting_since"}});
  for (const auto& [id, topic] : topics) {
    rows.add({topic.name.empty() ? cell() : cell(topic.name), to_string(id), topic.size_bytes,
              topic.since ? cell(admin::format_time(topic.since->value)) : cell()});
  }
  return rows;
}

void show_waiting_deletions(context& ctx, const storage_deletions_options& o) {
  const auto bucket = open_remote_store(remote_settings(o.remote));
  ctx.print(waiting_topic_rows(list_waiting_topics(*bucket, select_root(ctx, *bucket, o.root))));
}

// The brokers delete, because only they know that the objects are still obsolete and that the cluster owns its root.
void request_purge(context& ctx, const storage_deletions_options& o) {
  if (o.all != o.topic.empty()) throw usage("specify either --topic or --all");
  const auto bucket = open_remote_store(remote_settings(o.remote));
  const auto root = select_root(ctx, *bucket, o.root);
  auto topics = list_waiting_topics(*bucket, root);
  std::erase_if(topics, [&o](const auto& one) {
    return !o.all && one.second.name != o.topic && to_string(one.first) != o.topic;
  });
  if (topics.empty() && !o.all) {
    throw failure{exit_status::not_found,
                  "no objects of topic " + o.topic + " wait for deletion; see jackdaw storage deletions"};
  }
  ctx.print(waiting_topic_rows(topics));
  if (topics.empty()) return;
  for (const auto& [id, topic] : topics) {
    if (!topic.may_have_lost_records) continue;
    ctx.warn(fmt::format("warning: the objects of topic {} may be the only copy of records that its log has lost",
                         topic.name.empty() ? to_string(id) : topic.name));
  }
  if (!o.yes) {
    const auto is_confirmed = confirm("These objects will be deleted permanently, and cannot be restored. Continue?");
    if (!is_confirmed) throw usage("this permanently deletes records; add --yes to confirm");
    if (!*is_confirmed) throw failure{exit_status::failed, "cancelled; nothing was changed"};
  }
  auto random = seeded_random();
  for (const auto& [id, topic] : topics) {
    if (topic.lacks_backup_entry)
      from_bucket(tier::enqueue_deletion(*bucket, root, tier::queued_deletion::of_backup(root, id)));
    const auto key = tier::purge_key(root, id, random_uuid(random));
    from_bucket(tier::put_bytes(*bucket, key, as_bytes(key)));
  }
  ctx.note("purge requested; the running cluster deletes the objects. Verify with: jackdaw storage deletions");
}

void add_bucket_options(command verb, storage_deletions_options& o) {
  add_remote_options(verb, o.remote, "--from");
  verb.add_option("--root", o.root, "The cluster's root, if the bucket contains several");
}

}  // namespace

void add_storage_deletions(command noun, context& ctx) {
  add_verb<storage_deletions_options>(noun, ctx, "deletions", "List the topics with objects that wait for deletion",
                                      add_bucket_options, show_waiting_deletions);
  add_verb<storage_deletions_options>(
      noun, ctx, "purge", "Delete waiting objects before their undo period ends",
      [](command verb, storage_deletions_options& o) {
        add_bucket_options(verb, o);
        verb.add_option("--topic", o.topic, "Name or ID of a live or deleted topic");
        verb.add_flag("--all", o.all, "Purge the waiting objects of all topics");
        verb.add_flag("--yes", o.yes, "Skip the confirmation prompt");
        verb.footer("Needs write permission on the bucket. Live records are never deleted.");
      },
      request_purge);
}

}  // namespace jackdaw::cli
