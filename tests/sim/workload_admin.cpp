// Topics that come and go, and get more partitions. Nobody else uses them.
#include <fmt/format.h>

#include <memory>
#include <set>

#include "cluster_view.hpp"
#include "jackdaw/protocol/messages/create_partitions.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/delete_topics.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"
#include "world.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr auto admin_answer_max = std::chrono::seconds(3);

constexpr option_rule admin_options[] = {{"every", option_type::wait, "50ms-500ms"},
                                         {"topics", option_type::count, "5"},
                                         {"partitions", option_type::count, "1-4"},
                                         {"replicas", option_type::count, "1"}};

// Does one thing after the other, each at one node after the other until it knows that it is done.
class admin final : public workload {
 public:
  admin(world& w, const scenario_line& line)
      : world_(w),
        options_(line.options),
        random_(w.source(static_cast<std::uint64_t>(line.number) * 1000)),
        client_(w.time(), w.net(), w.next_client()) {}

  void start() override { go_on(); }
  void finish() override { is_finishing_ = true; }
  bool is_finished() const override { return is_finished_; }
  std::string what_is_left() const override { return "the topic " + name_ + " can't be made, changed or removed"; }

 private:
  void go_on() {
    world_.time().after(options_.wait("every", random_), [this] { next(); });
  }
  void next() {
    if (is_finishing_) return is_told_all_ ? list() : create();
    if (!there_.empty() && there_.size() >= static_cast<std::size_t>(options_.count("topics"))) return remove();
    if (there_.empty() || random_.one_in(2)) return create();
    random_.one_in(2) ? remove() : extend();
  }
  broker_id somebody() { return world_.any_broker(random_); }
  broker_id ask(const std::string& what) {
    const auto to = somebody();
    world_.told().say(0, world_.time().now(), fmt::format("asks node {} to {} {}", to.value(), what, name_));
    return to;
  }
  void hear(const std::string& what, error_code code) {
    world_.told().say(0, world_.time().now(), fmt::format("was to {} {}: {}", what, name_, protocol::name_of(code)));
  }
  std::string pick() {
    auto at = there_.begin();
    std::advance(at, static_cast<std::ptrdiff_t>(random_.below(there_.size())));
    return *at;
  }

  // A name that nobody had before: whether it is done is known for sure even if an answer was lost.
  void create() {
    name_ = "made-" + std::to_string(++last_name_);
    try_to_create(false);
  }
  void try_to_create(bool was_asked) {
    protocol::create_topics_request asked;
    auto& t = asked.topics.emplace_back();
    t.name = name_;
    t.num_partitions = static_cast<std::int32_t>(options_.range("partitions").draw(random_));
    t.replication_factor = static_cast<std::int16_t>(options_.count("replicas"));
    asked.timeout_ms = 2'000;
    client_.call<protocol::create_topics_response>(
        ask("create"), 5, asked, admin_answer_max, [this, was_asked](const protocol::create_topics_response* r) {
          const auto code = r == nullptr ? error_code::network_exception : r->topics.at(0).error_code;
          hear("create", code);
          const bool is_done = code == error_code::none || (was_asked && code == error_code::topic_already_exists);
          if (!is_done) return again([this] { try_to_create(true); });
          there_.insert(name_);
          world_.facts().add(topic_changed{name_, topic_fate::made});
          is_told_all_ = is_finishing_;
          go_on();
        });
  }
  void remove() {
    name_ = pick();
    there_.erase(name_);
    try_to_remove(false);
  }
  void try_to_remove(bool was_asked) {
    protocol::delete_topics_request asked;
    asked.topic_names = {name_};
    asked.timeout_ms = 2'000;
    client_.call<protocol::delete_topics_response>(
        ask("delete"), 5, asked, admin_answer_max, [this, was_asked](const protocol::delete_topics_response* r) {
          const auto code = r == nullptr ? error_code::network_exception : r->responses.at(0).error_code;
          hear("delete", code);
          const bool is_gone = code == error_code::unknown_topic_or_partition;
          if (code != error_code::none && !(was_asked && is_gone)) return again([this] { try_to_remove(true); });
          world_.facts().add(topic_changed{name_, topic_fate::removed});
          go_on();
        });
  }
  // Whether it is done can't be told from the answer to a second try, and needn't.
  void extend() {
    const auto name = pick();
    protocol::create_partitions_request asked;
    auto& t = asked.topics.emplace_back();
    t.name = name;
    t.count =
        static_cast<std::int32_t>(options_.range("partitions").high + 1 + static_cast<std::int64_t>(random_.below(3)));
    asked.timeout_ms = 2'000;
    client_.call<protocol::create_partitions_response>(
        somebody(), 2, asked, admin_answer_max, [this](const protocol::create_partitions_response*) { go_on(); });
  }
  void again(timeline::task t) {
    world_.time().after(std::chrono::microseconds(1'000 + random_.below(100'000)), std::move(t));
  }

  // What there is in the end.
  void list() {
    protocol::metadata_request asked;
    asked.topics.reset();
    client_.call<protocol::metadata_response>(somebody(), 9, asked, admin_answer_max,
                                              [this](const protocol::metadata_response* r) {
                                                std::set<std::string> found;
                                                for (std::size_t i = 0; r != nullptr && i < r->topics.size(); ++i)
                                                  found.emplace(*r->topics[i].name);
                                                // A node that is a little behind doesn't know of the last one yet.
                                                if (!found.contains(name_)) return go_on();
                                                for (int i = 1; i <= last_name_; ++i) {
                                                  const auto name = "made-" + std::to_string(i);
                                                  world_.facts().add(topic_found{name, found.contains(name)});
                                                }
                                                is_finished_ = true;
                                              });
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  client client_;
  std::set<std::string> there_;
  std::string name_;  // of the topic that is worked on
  int last_name_ = 0;
  bool is_finishing_ = false;
  bool is_told_all_ = false;  // a topic was made after faults
  bool is_finished_ = false;
};

}  // namespace

const workload_kind admin_workload{
    {"admin", admin_options},
    [](world& w, const scenario_line& line) -> std::unique_ptr<workload> { return std::make_unique<admin>(w, line); }};

}  // namespace jackdaw::sim
