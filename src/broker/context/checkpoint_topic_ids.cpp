#include "checkpoint_topic_ids.hpp"

#include <map>
#include <set>
#include <string>

#include "directory_survey.hpp"
#include "jackdaw/log/orphans.hpp"

namespace jackdaw::broker {
namespace {

struct logs_without_ids {
  std::map<log::topic_partition, std::string> paths;  // empty: neither the log nor an orphan of it exists
  std::map<std::string, std::set<uuid>> topic_ids;    // by name; zero: unknown

  void add(log::disk& disk, const log::log_directory& directory, const log::topic_partition& tp) {
    if (tp.topic == metadata_topic || paths.contains(tp)) return;
    auto& path = paths[tp] = directory.partition_path(tp);
    if (!disk.exists(path)) path = orphan_path(directory, tp);
    if (!path.empty()) topic_ids[tp.topic].insert(log::topic_id_of(disk, path).value_or(uuid{}));
  }

  // After a crash, such a log start offset can already be an earlier topic's. Opening the log decides.
  void distrust_if_beyond_end(log::disk& disk, const log::topic_partition& tp, offset start) {
    const auto path = paths.find(tp);
    if (path == paths.end() || path->second.empty() || start == offset{0}) return;
    if (start > log::extent_of(disk, path->second).second) topic_ids[tp.topic].insert(uuid{});
  }

  // Zero if the logs disagree, because a checkpoint has only one ID per name.
  uuid id_of(const std::string& topic) const {
    const auto found = topic_ids.find(topic);
    return found != topic_ids.end() && found->second.size() == 1 ? *found->second.begin() : uuid{};
  }

  std::string orphan_path(const log::log_directory& directory, const log::topic_partition& tp) {
    if (!orphans) orphans = directory.orphans();
    if (!*orphans) return directory.partition_path(tp);  // unknown, so the entry stays
    for (const auto& orphan : **orphans) {
      if (orphan.name.topic == tp.topic && orphan.name.partition == tp.partition) return orphan.path;
    }
    return {};
  }
  std::optional<result<std::vector<log::log_directory::found_orphan>>> orphans;
};

// After a failure, such as a full disk, the changes remain for the periodic write.
void write_now(log::disk& disk, log::offset_checkpoint& checkpoint) {
  auto job = checkpoint.prepare_write();
  if (!job) return;
  static_cast<void>(job->run(disk));
  checkpoint.write_done(std::move(*job));
}

}  // namespace

void add_topic_ids_to_checkpoints(log::disk& disk, log::log_directory& directory) {
  logs_without_ids logs;
  for (auto* checkpoint :
       {&directory.log_starts(), &directory.recovery_points(), &directory.high_watermarks(), &directory.cleaned()}) {
    const bool is_log_start = checkpoint == &directory.log_starts();
    for (const auto& [tp, row] : checkpoint->written()) {
      if (!row.topic.is_zero()) continue;
      logs.add(disk, directory, tp);
      if (is_log_start && !directory.was_clean()) logs.distrust_if_beyond_end(disk, tp, row.value);
    }
    for (const auto& [tp, row] : checkpoint->written()) {
      const auto path = logs.paths.find(tp);
      if (!row.topic.is_zero() || path == logs.paths.end()) continue;
      if (path->second.empty()) {
        // A recovery point or high watermark stays as the evidence of a lost log.
        if (is_log_start || checkpoint == &directory.cleaned()) checkpoint->remove(tp, row.topic);
        continue;
      }
      if (const uuid id = logs.id_of(tp.topic); !id.is_zero()) checkpoint->set(tp, id, row.value);
    }
    write_now(disk, *checkpoint);
  }
}

}  // namespace jackdaw::broker
