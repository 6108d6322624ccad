#include "jackdaw/broker/node.hpp"

#include <algorithm>

#include "context/node_pools.hpp"
#include "entry/metadata_currency.hpp"
#include "entry/own_requests.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/controller/safe_shutdown.hpp"
#include "jackdaw/storage/data_directories.hpp"
#include "jackdaw/tier/object_store.hpp"
#include "metadata_feed.hpp"
#include "metrics/node_metrics.hpp"
#include "sync_check.hpp"

namespace jackdaw::broker {

result<std::unique_ptr<node>> node::open(node_options options, log::disk& d, node_host& host) {
  JD_ASSERT(options.shard_count > 0);
  random_source random(options.random_seed);
  auto storage = storage::data_directories::open(d, options.config, random);
  if (!storage) return storage.error();
  auto info = std::make_shared<server_info>();
  info->cluster_id = (*storage)->cluster_id();
  info->storage = std::move(*storage);
  info->version = std::move(options.version);
  info->commit = std::move(options.commit);
  info->incarnation = random_uuid(random);
  info->shard_count = options.shard_count;
  info->feed = std::make_shared<metadata_feed>(options.shard_count);
  info->monitor = std::make_shared<shard_monitor>(options.shard_count);
  info->open_files_max = options.open_files_max;
  info->machine = std::move(options.machine);
  info->task_memory_bytes = options.task_memory_bytes;
  info->loggers = std::move(options.loggers);
  info->advertised_listeners = std::move(options.advertised_listeners);
  info->quorum_endpoint = std::move(options.quorum_endpoint);
  info->login_policies = std::move(options.login_policies);
  info->login_secret = std::move(options.login_secret);
  info->certificates = std::move(options.certificates);
  info->check_tls = std::move(options.check_tls);
  info->remote_store = std::move(options.remote_store);
  info->link_schemas = std::move(options.link_schemas);
  info->kafka_import = std::move(options.kafka_import);
  info->audit = std::move(options.audit);
  info->journals = std::move(options.journals);
  info->config = std::move(options.config);
  info->pools = std::make_shared<node_pools>(
      *info, [&host](shard_id id, unique_function<void()> task) { host.run_at(id, std::move(task)); });
  host.node_pools_ = info->pools;
  std::unique_ptr<node> made(new node(host, std::move(info)));
  made->pace_disks(d);
  for (std::uint32_t i = 0; i < made->info_->shard_count; ++i) {
    shard_options o{shard_id{i}, made->info_, random.next(), {}, {}, &host.environment_of(control_shard_id)};
    if (i == 0) {
      o.settings_changed = std::move(options.settings_changed);
      o.connection_rates_changed = std::move(options.connection_rates_changed);
    }
    made->shards_.push_back(std::make_unique<shard>(std::move(o), host.environment_of(shard_id{i})));
  }
  return made;
}

node::node(node_host& host, std::shared_ptr<const server_info> info) : host_(host), info_(std::move(info)) {}

void node::pace_disks(log::disk& d) {
  const auto& storage = *info_->storage;
  auto& devices = info_->pools->devices;
  for (std::size_t i = 0; i < storage.directory_count(); ++i) {
    // The log must be rewritten while the page cache still has its bytes, and its next sync may be days away.
    const auto on_error = [this, i] {
      for (std::uint32_t s = 0; s < info_->shard_count; ++s)
        host_.run_at(shard_id{s}, [this, i, s] { shards_[s]->state().partitions.flush_all(i); });
    };
    if (auto device = d.pace(storage.directory_path(i), on_error)) devices[i] = std::move(device);
  }
  if (auto device = d.pace(storage.metadata_directory(), [] {})) devices.back() = std::move(device);
}

// No task goes on while the shards are taken apart, whichever callback a destructor drops or calls.
node::~node() {
  for (const auto& s : shards_) s->state().tasks.close();
  for (const auto& s : shards_) s->state().peers.abandon();
  shards_.clear();
  // The host keeps the pools, and the journals' files must not outlive the disk.
  info_->pools->journals.clear();
}

void node::start(unique_function<void(result<void>)> ready) {
  for (std::uint32_t i = info_->shard_count; i-- > 1;) {
    host_.run_at(shard_id{i}, [this, i] { shards_[i]->start([](const result<void>&) {}); });
  }
  host_.run_at(shard_id{0}, [this, ready = std::move(ready)]() mutable { shards_[0]->start(std::move(ready)); });
}

void node::when_metadata_is_current(unique_function<void()> done) {
  auto& s = shards_[0]->state();
  // The host runs tasks in order, so each shard first closes the connections that `done` has asked it to close.
  unique_function<void()> apply = [this, done = std::move(done)]() mutable {
    done();
    for (std::uint32_t i = 0; i < info_->shard_count; ++i)
      host_.run_at(shard_id{i}, [this, i] { shards_[i]->state().are_tls_configs_current = true; });
  };
  // A broker is ready only after it has read its own registration from the metadata log.
  if (info_->config.is_broker || !s.metadata) return apply();
  s.tasks.spawn(then_call(until_metadata_is_current(&s), std::move(apply)));
}

void node::hand_over(unique_function<void()> done) {
  host_.run_at(shard_id{0}, [this, done = std::move(done)]() mutable { shards_[0]->hand_over(std::move(done)); });
}

void node::check_sync(unique_function<void(sync_status)> done) {
  host_.run_at(shard_id{0}, [this, done = std::move(done)]() mutable {
    if (!sync_check_) sync_check_ = std::make_unique<sync_check>();
    done(sync_check_->status(shards_[0]->state()));
  });
}

void node::check_lag(unique_function<void(bool)> done) {
  host_.run_at(shard_id{0}, [this, done = std::move(done)]() mutable {
    const auto& shard = shards_[0]->state();
    done(controller::should_report_lag(*shard.image, shard.node_id()));
  });
}

void node::gather_metrics(metrics::name_choice chosen, unique_function<void(finish_metrics)> done) {
  auto shared = std::make_shared<const metrics::name_choice>(chosen);
  host_.run_at(shard_id{0}, [this, shared = std::move(shared), done = std::move(done)]() mutable {
    gather_node_metrics(shards_[0]->state(), std::move(shared), std::move(done));
  });
}

void node::execute_as_broker(std::int16_t version, const protocol::message_ref& message, reply_sink done) {
  ask_for_all(shards_[0]->state(), asker{}, version, message, std::move(done));
}

void node::stop(unique_function<void()> done) {
  if (info_->remote_store) info_->remote_store->shut_down();
  auto shared = std::make_shared<unique_function<void()>>(std::move(done));
  if (info_->shard_count == 1) return stop_others(shared);
  for (std::uint32_t i = 1; i < info_->shard_count; ++i) {
    host_.run_at(shard_id{i}, [this, i, shared] {
      shards_[i]->stop([this, shared] { host_.run_at(shard_id{0}, [this, shared] { stop_others(shared); }); });
    });
  }
}

// Stops shard 0 when the last of the other shards has stopped, or there are none.
void node::stop_others(std::shared_ptr<unique_function<void()>> done) {
  if (info_->shard_count > 1 && ++stopped_ + 1 < info_->shard_count) return;
  JD_ASSERT(stopped_ < info_->shard_count, stopped_, info_->shard_count);
  host_.run_at(shard_id{0}, [this, done] { shards_[0]->stop([done] { (*done)(); }); });
}

result<bool> node::close() {
  info_->storage->write_log_starts();
  const bool is_clean = std::all_of(shards_.begin(), shards_.end(), [](const auto& s) { return s->closed_cleanly(); });
  if (!is_clean) return false;
  if (auto closed = info_->storage->close_clean(shards_.front()->epoch()); !closed) return closed.error();
  return true;
}

}  // namespace jackdaw::broker
