// Groups without members that commit ever larger offsets, and ask now and then what is committed.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "cluster_view.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/offset_fetch.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr std::int16_t commit_version = 8;
constexpr std::int16_t offset_fetch_version = 7;

constexpr option_rule commit_options[] = {{"groups", option_type::count, "2"},
                                          {"every", option_type::wait, "10ms-100ms"},
                                          {"fetches", option_type::percent, "20%"},
                                          {"request_timeout", option_type::wait, "2s"}};

// Does one thing after the other.
class committer {
 public:
  committer(world& w, const option_values& options, std::uint64_t seed)
      : world_(w),
        options_(options),
        random_(w.source(seed)),
        client_(w.time(), w.net(), w.next_client()),
        number_(w.next_group()),
        name_("commits-" + std::to_string(number_)),
        next_(w.log_count(), offset{1}),
        request_timeout_(draw_request_timeout(options, w.source(~seed))) {}

  void start() { go_on(); }
  void finish() { is_finishing_ = true; }
  // Each partition's offset was committed, and fetched, after faults.
  bool is_finished() const { return shown_ == world_.log_count(); }
  const std::string& name() const { return name_; }

 private:
  broker_id coordinator() {
    if (coordinator_.value() < 0) {
      coordinator_ = world_.any_broker(random_);
    }
    return coordinator_;
  }
  void tell(const char* what, log_number log, offset value, error_code code) {
    world_.told().say(0, world_.time().now(),
                      fmt::format("group {} was to {} {} of log {} at node {}: {}", number_, what, value.value(), log,
                                  coordinator_.value(), protocol::name_of(code)));
  }
  void look_elsewhere() { coordinator_ = broker_id{}; }
  void go_on() {
    world_.time().after(options_.wait("every", random_), [this] { next(); });
  }
  void next() {
    if (is_finished()) return;
    if (is_finishing_) {
      is_committed_ ? fetch(shown_) : commit(shown_);
      return;
    }
    const auto log = static_cast<log_number>(random_.below(world_.log_count()));
    options_.happens("fetches", random_) ? fetch(log) : commit(log);
  }

  void commit(log_number log) {
    const auto value = next_[log];
    next_[log] = value + 1;
    world_.facts().add(commit_sent{number_, log, value});
    protocol::offset_commit_request asked;
    asked.group_id = name_;
    auto& topic = asked.topics.emplace_back();
    topic.name = world_.topic_of(log).name;
    auto& row = topic.partitions.emplace_back();
    row.partition_index = partition_id{world_.partition_of(log).second};
    row.committed_offset = value;
    row.committed_metadata = "";
    client_.call<protocol::offset_commit_response>(
        coordinator(), commit_version, asked, request_timeout_,
        [this, log, value](const protocol::offset_commit_response* r) {
          const auto code = r == nullptr ? error_code::network_exception : r->topics.at(0).partitions.at(0).error_code;
          const bool is_done = code == error_code::none;
          tell("commit", log, value, code);
          if (r != nullptr && !is_done) world_.facts().add(error_told{client_kind::committer, code});
          if (is_done) world_.facts().add(commit_acknowledged{number_, log, value});
          if (!is_done) world_.facts().add(commit_failed{number_, log, value});
          if (!is_done) look_elsewhere();
          if (is_finishing_ && log == shown_) is_committed_ = is_done;
          go_on();
        });
  }
  void fetch(log_number log) {
    protocol::offset_fetch_request asked;
    asked.group_id = name_;
    asked.require_stable = true;
    auto& topic = asked.topics.emplace().emplace_back();
    topic.name = world_.topic_of(log).name;
    topic.partition_indexes = {partition_id{world_.partition_of(log).second}};
    client_.call<protocol::offset_fetch_response>(coordinator(), offset_fetch_version, asked, request_timeout_,
                                                  [this, log](const protocol::offset_fetch_response* r) {
                                                    fetched(log, r);
                                                    go_on();
                                                  });
  }
  void fetched(log_number log, const protocol::offset_fetch_response* r) {
    if (r == nullptr) return look_elsewhere();
    const auto code = r->error_code != error_code::none ? r->error_code : r->topics.at(0).partitions.at(0).error_code;
    if (code != error_code::none) {
      world_.facts().add(error_told{client_kind::committer, code});
      return look_elsewhere();
    }
    const auto& row = r->topics.at(0).partitions.at(0);
    tell("fetch", log, row.committed_offset, row.error_code);
    world_.facts().add(commit_fetched{number_, log, row.committed_offset});
    if (!is_finishing_ || !is_committed_) return;
    ++shown_;
    is_committed_ = false;
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  std::uint32_t number_;
  std::string name_;
  broker_id coordinator_;
  std::vector<offset> next_;
  duration request_timeout_;
  log_number shown_ = 0;  // partitions before this one have been shown to work
  bool is_committed_ = false;
  bool is_finishing_ = false;
};

class commits final : public workload {
 public:
  commits(world& w, const scenario_line& line) {
    for (std::int64_t i = 0; i < line.options.count("groups"); ++i) {
      const auto seed = static_cast<std::uint64_t>(line.number) * 1000 + static_cast<std::uint64_t>(i);
      committers_.push_back(std::make_unique<committer>(w, line.options, seed));
    }
  }
  void start() override {
    for (auto& c : committers_) c->start();
  }
  void finish() override {
    for (auto& c : committers_) c->finish();
  }
  bool is_writer() const override { return true; }
  bool is_finished() const override {
    return std::all_of(committers_.begin(), committers_.end(), [](const auto& c) { return c->is_finished(); });
  }
  std::string what_is_left() const override {
    for (const auto& c : committers_) {
      if (!c->is_finished()) return fmt::format("group {} can't commit or fetch its offsets", c->name());
    }
    return {};
  }

 private:
  std::vector<std::unique_ptr<committer>> committers_;
};

}  // namespace

const workload_kind commit_workload{{"commit", commit_options},
                                    [](world& w, const scenario_line& line) -> std::unique_ptr<workload> {
                                      return std::make_unique<commits>(w, line);
                                    }};

}  // namespace jackdaw::sim
