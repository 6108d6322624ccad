#include "metrics_page.hpp"

#include <utility>

#include "process_metrics.hpp"

namespace jackdaw::app {

metrics_page::metrics_page(const broker_config& config, broker::node_host& host)
    : host_(host), directories_(config.log_dirs), usual_(metrics::name_choice::without(config.metrics_excludes)) {}

metrics_page::wish metrics_page::read(const http::request& asked) {
  std::vector<std::string> names;
  for (const auto& [key, value] : asked.query) {
    if (key == "name[]") names.push_back(value);
  }
  const auto* accept = asked.header("accept");
  return {std::move(names), metrics::format_for(accept == nullptr ? std::string_view() : std::string_view(*accept)),
          http::takes_gzip(asked)};
}

void metrics_page::answer(broker::node& node, const http::request& asked, http::responder respond) {
  ask(node, {read(asked), std::move(respond)});
}

void metrics_page::ask(broker::node& node, scrape one) {
  {
    const std::lock_guard lock(waiting_mutex_);
    waiting_.push_back(std::move(one));
    if (std::exchange(is_walking_, true)) return;
  }
  walk(node);
}

void metrics_page::stop() {
  const std::lock_guard lock(waiting_mutex_);
  is_stopped_ = true;
}

// For the scrape that has waited longest, and all that want the same.
void metrics_page::walk(broker::node& node) {
  std::vector<scrape> served;
  {
    const std::lock_guard lock(waiting_mutex_);
    is_walking_ = !waiting_.empty() && !is_stopped_;
    if (!is_walking_) return;
    for (auto& one : std::exchange(waiting_, {}))
      (served.empty() || one.wanted == served.front().wanted ? served : waiting_).push_back(std::move(one));
  }
  const auto& names = served.front().wanted.names;
  const auto chosen = names.empty() ? usual_ : metrics::name_choice(names);
  node.gather_metrics(
      chosen, [this, &node, chosen, served = std::move(served)](broker::node::finish_metrics finish) mutable {
        auto write = [this, &node, chosen, served = std::move(served), finish = std::move(finish)]() mutable {
          walk(node);  // before the disks are asked, which may never answer
          auto page = written(std::move(finish), served.front().wanted, chosen);
          hand_out(node, std::move(page), std::move(served));
        };
        // These workers never sync, so the metrics stay available while a disk hangs.
        host_.environment_of(shard_id{0}).run_on_worker(broker::work_class::schemas, std::move(write), [] {});
      });
}

// Each scrape gets a copy. Of a very large page there are few at a time: the other scrapes wait for the next walk.
void metrics_page::hand_out(broker::node& node, http::response page, std::vector<scrape> served) {
  constexpr std::size_t copies_bytes_max = 32 * 1024 * 1024;
  for (std::size_t i = 1; i < served.size(); ++i) {
    if (i * page.body.size() <= copies_bytes_max) {
      served[i].respond(page);
    } else {
      ask(node, std::move(served[i]));
    }
  }
  served.front().respond(std::move(page));
}

http::response metrics_page::written(broker::node::finish_metrics finish, const wish& wanted,
                                     const metrics::name_choice& chosen) {
  metrics::samples all;
  add_process_metrics(all);
  add_disks(all);
  constexpr int pending_controlled_shutdown = 6;  // the shards tell a lower state, and the highest counts
  if (is_handing_over_) all.add(metrics::metric::broker_state, pending_controlled_shutdown);
  const std::lock_guard lock(mutex_);  // several servers may scrape at a time
  all.merge(finish(paces_));
  http::response r;
  r.content_type = metrics::content_type_of(wanted.format);
  if (wanted.is_packed) {
    r.body = packed_.write(all, wanted.format, chosen);
    r.headers = {{"Content-Encoding", "gzip"}, {"Vary", "Accept-Encoding"}};
  } else {
    r.body = metrics::write(all, wanted.format, chosen);
  }
  return r;
}

// A disk that doesn't answer holds up one scrape; later ones leave out the metrics of disks.
void metrics_page::add_disks(metrics::samples& all) {
  if (is_asking_disks_.exchange(true)) return;
  add_disk_metrics(all, directories_);
  is_asking_disks_ = false;
}

}  // namespace jackdaw::app
