// Clients that need two linked clusters. They have nothing to do in other scenarios.
#include <algorithm>
#include <map>

#include "jackdaw/protocol/messages/delete_records.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "mirror_watch.hpp"
#include "transactional_requests.hpp"
#include "workload_stepwise.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr option_rule delete_records_options[] = {{"every", option_type::wait, "200ms-1s"},
                                                  {"limit", option_type::word, "copied", "copied committed"}};

// Deletes records at the source that the mirror has committed and every consumer has read. With
// limit=committed it ignores both, like Kafka Streams when it purges a repartition topic.
class record_deleter final : public stepwise, checker {
 public:
  record_deleter(world& w, const scenario_line& line) : stepwise(w, line) {
    w.facts().add_listener(*this);
    if (w.peer() != nullptr) w.peer()->facts().add_listener(*this);
  }
  bool is_writer() const override { return true; }
  std::string what_is_left() const override { return "DeleteRecords does not return"; }

 private:
  using checker::on;
  std::string_view rule() const override { return {}; }
  void on(const record_read& f) override { positions_[{f.reader, f.log}] = f.offset + 1; }

  void next() override {
    const auto log = static_cast<log_number>(random_.below(world_.log_count()));
    const auto* state = partition_state_of(world_, log);
    if (is_last() || world_.shared().mirrors == nullptr || state->leader.value() < 0) return done();
    auto before = world_.shared().mirrors->committed(log);
    for (std::uint32_t reader = 0; reader < world_.shared().readers; ++reader)
      before = std::min(before, positions_[{reader, log}]);
    if (const auto* source = leader_log_of(world_, log); source != nullptr && options_.word("limit") == "committed")
      before = source->high_watermark();
    world_.facts().add(records_deleted{log, before});
    protocol::delete_records_request request;
    request.timeout_ms = 1'000;
    auto& topic = request.topics.emplace_back();
    topic.name = world_.topic_of(log).name;
    topic.partitions.push_back({partition_id{world_.partition_of(log).second}, before, {}});
    ask_broker<protocol::delete_records_response>(state->leader, 2, request, [this, before](const auto* r) {
      if (r != nullptr && r->topics.at(0).partitions.at(0).error_code == error_code::none && before > offset{0})
        world_.struck("link: DeleteRecords at the source");
      done();
    });
  }

  std::map<std::pair<std::uint32_t, log_number>, offset> positions_;  // by consumer
};

constexpr option_rule mirrored_offsets_options[] = {{"every", option_type::wait, "10ms-100ms"},
                                                    {"commits", option_type::percent, "3%"}};

// Fetches the offsets of the source's `commit` groups at the destination, and sometimes commits there. Finally it
// fetches all of them.
class mirrored_offsets final : public stepwise, checker {
 public:
  mirrored_offsets(world& w, const scenario_line& line) : stepwise(w, line) {
    if (w.peer() != nullptr) w.peer()->facts().add_listener(*this);
  }
  std::string what_is_left() const override { return "the offsets of a mirrored group cannot be fetched"; }

 private:
  static constexpr std::string_view local_metadata = "local";
  using group_log = std::pair<std::uint32_t, log_number>;

  using checker::on;
  std::string_view rule() const override { return {}; }
  void on(const commit_sent& f) override {
    if (std::ranges::count(known_, group_log(f.group, f.log)) == 0) known_.emplace_back(f.group, f.log);
  }

  void next() override {
    if (known_.empty()) return done();
    const auto chosen = is_last() ? known_.back() : known_[random_.below(known_.size())];
    const auto group = "commits-" + std::to_string(chosen.first);
    !is_last() && options_.happens("commits", random_) ? commit(group, chosen) : fetch(group, chosen);
  }
  void commit(const std::string& group, group_log chosen) {
    protocol::offset_commit_request request;
    request.group_id = group;
    auto& topic = request.topics.emplace_back();
    topic.name = world_.topic_of(chosen.second).name;
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = partition_id{world_.partition_of(chosen.second).second};
    partition.committed_offset = first_local_offset;
    partition.committed_metadata = local_metadata;
    ask<protocol::offset_commit_response>(8, request, [this, chosen](const auto* r) {
      if (r != nullptr && r->topics.at(0).partitions.at(0).error_code == error_code::none)
        world_.facts().add(local_commit{chosen.first, chosen.second});
      done();
    });
  }
  void fetch(const std::string& group, group_log chosen) {
    protocol::offset_fetch_request request;
    request.group_id = group;
    auto& topic = request.topics.emplace().emplace_back();
    topic.name = world_.topic_of(chosen.second).name;
    topic.partition_indexes = {partition_id{world_.partition_of(chosen.second).second}};
    const bool is_promoted = world_.shared().mirrors->is_promoted;
    ask<protocol::offset_fetch_response>(7, request, [this, chosen, is_promoted](const auto* r) {
      const auto value = committed_in(r);
      if (value) report(chosen, *value, is_promoted, r->topics[0].partitions[0].metadata == local_metadata);
      if (value && is_last()) known_.pop_back();
      is_last() ? again([this] { next(); }) : done();
    });
  }
  void report(group_log chosen, offset value, bool is_promoted, bool is_local) {
    const auto [group, log] = chosen;
    auto& mirrors = *world_.shared().mirrors;
    mirrors.sample();
    if (value > offset{0} && value < first_local_offset)
      world_.struck(is_local ? "link: rewound offset fetched" : "link: mirrored offset fetched");
    world_.facts().add(
        mirrored_offset_fetched{group, log, value, is_local ? mirrors.mirrored_end(log) : mirrors.log_end(log),
                                is_promoted ? mirrors.committed(log) : no_offset, is_local, mirrors.failover_at(log)});
  }

  std::vector<group_log> known_;
};

template <class Workload>
std::unique_ptr<workload> make_link_workload(world& w, const scenario_line& line) {
  return std::make_unique<Workload>(w, line);
}

}  // namespace

const workload_kind delete_records_workload{{"delete_records", delete_records_options},
                                            make_link_workload<record_deleter>};
const workload_kind mirrored_offsets_workload{{"mirrored_offsets", mirrored_offsets_options},
                                              make_link_workload<mirrored_offsets>};

}  // namespace jackdaw::sim
