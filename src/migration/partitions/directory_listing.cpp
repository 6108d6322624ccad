#include "directory_listing.hpp"

#include <algorithm>

#include "jackdaw/controller/topic_names.hpp"
#include "jackdaw/log/scrub_progress.hpp"
#include "jackdaw/migration/layout.hpp"
#include "name_list.hpp"

namespace jackdaw::migration::partitions {
namespace {

struct checkpoint_file {
  const char* name;
  offset log::checkpoint_offsets::*field;
};
constexpr checkpoint_file checkpoint_files[] = {
    {"recovery-point-offset-checkpoint", &log::checkpoint_offsets::recovery_point},
    {"log-start-offset-checkpoint", &log::checkpoint_offsets::log_start},
    {"replication-offset-checkpoint", &log::checkpoint_offsets::high_watermark},
    {"cleaner-offset-checkpoint", &log::checkpoint_offsets::cleaned_to}};

bool is_side_file(std::string_view name) {
  return name == "data-directories" || name == "disk-identity" || name == "registered-broker" ||
         name == "log-end-offsets" || name == "initial-users" || name == "tls-restrictions" ||
         name == "startup-reserve" || name == log::imported_logs_name || name == log::scrub_progress_name ||
         name.starts_with("replicas-in-") || name.ends_with("-offset-checkpoint-topics");
}

result<log::offset_checkpoint> load_checkpoint(log::disk& d, const directory_listing& listing,
                                               const checkpoint_file& file) {
  const auto path = listing.path + '/' + file.name;
  auto loaded = log::offset_checkpoint::load(d, path, listing.is_clean);
  if (loaded || loaded.error().code != errc::corrupt) return loaded;
  // Kafka creates empty checkpoint files. Without the cleaner's offsets, compaction only repeats some work.
  const auto size = d.file_size(path);
  if ((size && *size == 0) || file.field == &log::checkpoint_offsets::cleaned_to) return log::offset_checkpoint();
  const bool has_log_starts = file.field == &log::checkpoint_offsets::log_start;
  return fail(errc::corrupt, "Corrupt checkpoint: " + path + ". Restore or remove the file" +
                                 (has_log_starts ? "; without it, records removed by DeleteRecords can reappear" : ""));
}

}  // namespace

result<directory_listing> list_data_directory(log::disk& d, const std::string& path) {
  directory_listing out{path, d.exists(path + "/.kafka_cleanshutdown")};
  auto entries = d.list(path);
  if (!entries && entries.error().code == errc::not_found) return out;
  if (!entries) return entries.error();
  std::ranges::sort(*entries, {}, &log::directory_entry::name);
  for (const auto& entry : *entries) {
    if (!entry.is_directory) {
      if (is_side_file(entry.name)) out.side_files.push_back(entry.name);
    } else if (const auto tp = log::parse_directory_name(entry.name)) {
      if (tp->topic != "__cluster_metadata" && !controller::is_internal_topic(tp->topic))
        out.logs.push_back({*tp, entry.name, path + '/' + entry.name});
    } else if (path + '/' + entry.name != migration_directory(path)) {
      out.subdirectories.push_back(entry.name);
    }
  }
  return out;
}

result<void> for_each_log(log::disk& d, directory_listing& listing,
                          const std::function<result<void>(listed_log&, std::size_t index)>& step) {
  std::vector<result<void>> outcomes(listing.logs.size());
  d.do_together(outcomes.size(), [&](std::size_t i) { outcomes[i] = step(listing.logs[i], i); });
  for (const auto& outcome : outcomes) {
    if (!outcome) return outcome;
  }
  return {};
}

result<void> survey_log(log::disk& d, listed_log& one) {
  auto files = log::survey_partition(d, one.path);
  if (!files) return files.error();
  one.files = std::move(*files);
  return {};
}

result<void> read_checkpoints(log::disk& d, directory_listing& listing) {
  for (const auto& file : checkpoint_files) {
    const auto loaded = load_checkpoint(d, listing, file);
    if (!loaded) return loaded.error();
    for (auto& one : listing.logs) {
      const auto entry = loaded->find(one.tp).value_or(log::checkpointed{});
      one.offsets.*file.field = one.topic_id ? entry.of(*one.topic_id) : entry.value;
    }
  }
  return {};
}

directory_changes changes_for(log::disk& d, const directory_listing& listing) {
  directory_changes out{listing.path, listing.side_files, {}};
  for (const auto& file : checkpoint_files) {
    log::offset_checkpoint::table entries;
    for (const auto& one : listing.logs) {
      if (!one.is_retired && one.offsets.*file.field > offset{0}) entries[one.tp] = {one.offsets.*file.field};
    }
    if (!entries.empty() || d.exists(listing.path + '/' + file.name))
      out.written.push_back({file.name, log::offset_checkpoint::file_content(entries)});
  }
  return out;
}

void report_paths(findings& to, finding what, const std::vector<std::string>& paths) {
  if (paths.empty()) return;
  what.message += ": " + list_names(paths, 10);
  to.push_back(std::move(what));
}

}  // namespace jackdaw::migration::partitions
