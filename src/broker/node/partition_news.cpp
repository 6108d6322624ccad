// What the partitions of a shard tell other shards (partition_events), as messages.
#include "directory_watch.hpp"
#include "entry/request.hpp"
#include "entry/shard_calls.hpp"
#include "entry/shard_state.hpp"
#include "handlers/records/fetch_operation.hpp"
#include "housekeeping.hpp"
#include "member/cluster_member.hpp"
#include "metadata_publisher.hpp"
#include "partitions/topic_settings.hpp"

namespace jackdaw::broker {

void shard_state::cursors_found(fetch_key reader, cursor_news& news) {
  if (reader.home == id()) return take_cursor_news(*this, reader.fetch_id, news);
  env.post(reader.home, [number = reader.fetch_id, sent = std::move(news)](broker::shard& s) mutable {
    take_cursor_news(s.state(), number, sent);
  });
}

void shard_state::post_to_fetchers(shard_id to, unique_function<void(replica_fetchers&)> message) {
  env.post(to, [run = std::move(message)](broker::shard& s) mutable { run(s.state().partitions.fetchers()); });
}

void shard_state::completeness_changed(const uuid& topic, bool is_incomplete) {
  env.post(control_shard_id, [topic, is_incomplete](broker::shard& s) {
    if (const auto& member = s.state().metadata) member->failover().count_incomplete(topic, is_incomplete);
  });
}

void shard_state::acks_summarized(std::vector<replica::ack_summary> summaries) {
  env.post(control_shard_id, [sent = std::move(summaries), at = now.steady](broker::shard& control) mutable {
    auto& s = control.state();
    const auto timeout = setting<std::int32_t>(*s.image, s.config(), "jackdaw.slow.follower.timeout.ms");
    if (s.metadata) s.metadata->liveness().slow_followers().add(std::move(sent), at, duration_of_ms(timeout));
  });
}

void shard_state::checkpoints_moved(std::vector<checkpoint_row> rows) {
  env.post(control_shard_id, [storage = options.server->storage, rows = std::move(rows)](broker::shard& s) {
    bool has_start_moved = false;
    for (const auto& r : rows) {
      // A late row of a topic that was deleted: another topic may have its name.
      if (s.state().image->find_topic(r.topic) == nullptr) continue;
      auto& directory = storage->directory(r.directory);
      if (r.recovery_point) directory.recovery_points().set(r.name, r.topic, *r.recovery_point);
      if (r.log_start) {
        const auto known = directory.log_starts().find(r.name).value_or(log::checkpointed{});
        has_start_moved = has_start_moved || *r.log_start != known.of(r.topic);
        directory.log_starts().set(r.name, r.topic, *r.log_start);
      }
      if (r.high_watermark) directory.high_watermarks().set(r.name, r.topic, *r.high_watermark);
      if (r.cleaned_to) directory.cleaned().set(r.name, r.topic, *r.cleaned_to);
    }
    // Else a crash would bring deleted records back on some replicas, and each new leader might tell another start.
    if (has_start_moved) write_log_starts(s.state());
    if (std::ranges::any_of(rows, &checkpoint_row::is_urgent)) write_recovery_points(s.state());
  });
}

// Bounded, because other partitions can keep the file busy.
task<> shard_state::wait_for_log_starts() {
  const auto is_writing = [](shard_state& s) {
    for (std::size_t i = 0; i < s.storage().directory_count(); ++i) {
      if (!s.storage().is_failed(i) && s.storage().directory(i).log_starts().is_being_written()) return true;
    }
    return false;
  };
  for (int attempt = 0; attempt < 500; ++attempt) {
    const bool must_wait = co_await on_shard(*this, control_shard_id, is_writing);
    if (!must_wait) break;
    co_await pause(*this, std::chrono::milliseconds(10));
  }
}

void shard_state::checkpoints_forgotten(std::size_t directory, const log::topic_partition& name, const uuid& topic) {
  storage().partition_went(directory);
  env.post(control_shard_id, [storage = options.server->storage, directory, name, topic](broker::shard&) {
    auto& d = storage->directory(directory);
    d.recovery_points().remove(name, topic);
    d.log_starts().remove(name, topic);
    d.high_watermarks().remove(name, topic);
    d.cleaned().remove(name, topic);
  });
}

void shard_state::topics_left(std::vector<uuid> topics) {
  env.post(control_shard_id,
           [from = id(), ids = std::move(topics)](broker::shard& s) { s.state().publisher->logs_removed(from, ids); });
}

void shard_state::disk_erred(std::size_t directory) {
  env.post(control_shard_id, [directory](broker::shard& s) { s.state().directories->suspect(directory); });
}

void shard_state::recovery_begins(std::size_t logs) {
  env.post(control_shard_id, [logs](broker::shard& s) {
    auto& control_shard = s.state();
    if (auto news = control_shard.recovery.begins(logs, control_shard.shard_count(), control_shard.now.steady))
      control_shard.log(log_level::info, *news);
  });
}

void shard_state::log_recovered(std::uint64_t bytes_checked) {
  env.post(control_shard_id, [bytes_checked](broker::shard& s) {
    auto& control_shard = s.state();
    if (auto news = control_shard.recovery.recovered(bytes_checked, control_shard.now.steady))
      control_shard.log(log_level::info, *news);
  });
}

}  // namespace jackdaw::broker
