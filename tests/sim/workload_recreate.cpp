// Topics that are deleted and made again under the same name, with other partitions and replicas.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>

#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/delete_topics.hpp"
#include "sole_user.hpp"

namespace jackdaw::sim {
namespace {

using protocol::error_code;

constexpr option_rule recreate_options[] = {{"names", option_type::count, "2"},
                                            {"every", option_type::wait, "1ms-20ms"},
                                            {"lives", option_type::wait, "300ms-5s"},
                                            {"partitions", option_type::count, "1-3"},
                                            {"replicas", option_type::count, "1-3"},
                                            {"records", option_type::count, "1-5"},
                                            {"bytes", option_type::count, "20"},
                                            {"keys", option_type::count, "0"},  // of records: the topics are compacted
                                            {"retention", option_type::wait, "0ms"},  // 0: for ever
                                            {"reads", option_type::percent, "3%"},
                                            {"deletes", option_type::percent, "3%"},  // of records
                                            {"looks", option_type::percent, "5%"},    // for offsets
                                            {"commits", option_type::percent, "10%"},
                                            {"disables", option_type::percent, "0%"},  // tiered storage
                                            {"reassigns", option_type::percent, "2%"},
                                            {"changes_directory", option_type::percent, "0%"}};

// One name, and one topic after the other that has it.
class recreated_name {
 public:
  recreated_name(world& w, const option_values& options, std::uint64_t seed, const std::string& name)
      : world_(w), options_(options), random_(w.source(seed)), user_(w, options, seed + 1, name) {}

  void start() {
    user_.get_producer_id([this] { create(); });
    if (retention() != duration{}) expire();
  }
  void finish() { is_finishing_ = true; }
  // After faults, each partition took one more batch, and was read whole.
  bool is_finished() const { return is_finished_; }
  std::string what_is_left() const { return fmt::format("nobody can {} {}", user_.doing(), user_.name()); }

 private:
  void create() {
    protocol::create_topics_request asked;
    auto& t = asked.topics.emplace_back();
    t.name = user_.name();
    t.num_partitions = static_cast<std::int32_t>(options_.range("partitions").draw(random_));
    t.replication_factor = static_cast<std::int16_t>(options_.range("replicas").draw(random_));
    const auto retention_ms = std::to_string(retention() / std::chrono::milliseconds(1));
    const auto set = [&t](std::string_view name, std::string_view value) { t.configs.push_back({name, value, {}}); };
    set("min.insync.replicas", t.replication_factor > 1 ? "2" : "1");
    if (is_compacted() || retention() != duration{}) set("segment.ms", "300");
    if (retention() != duration{}) set("retention.ms", retention_ms);
    if (is_compacted()) {
      set("cleanup.policy", "compact");
      set("min.cleanable.dirty.ratio", "0.01");
      set("delete.retention.ms", "300");  // shorter than most outages
    }
    if (world_.store() != nullptr) {
      set("remote.storage.enable", "true");
      set("remote.log.delete.on.disable", "true");
    }
    asked.timeout_ms = 1'500;
    user_.ask<protocol::create_topics_response>(
        user_.anybody(), 7, asked, [this](const protocol::create_topics_response* r) {
          const auto code = r == nullptr ? error_code::network_exception : r->topics.at(0).error_code;
          user_.tell("create", code);
          const bool is_there = code == error_code::none || code == error_code::topic_already_exists;
          user_.after_a_while([this, is_there] { is_there ? find(20) : create(); });
        });
  }
  // Whichever there is under that name now: a request that seemed to fail may have come late.
  void find(int times) {
    if (times == 0) return create();
    protocol::metadata_request asked;
    asked.topics.emplace().emplace_back().name = user_.name();
    asked.allow_auto_topic_creation = false;
    user_.ask<protocol::metadata_response>(
        user_.anybody(), 12, asked, [this, times](const protocol::metadata_response* r) {
          const auto* t = r == nullptr ? nullptr : &r->topics.at(0);
          if (t == nullptr || t->error_code != error_code::none || deleted_.contains(t->topic_id))
            return user_.after_a_while([this, times] { find(times - 1); });
          id_ = t->topic_id;
          ends_ = world_.time().now() + options_.wait("lives", random_);
          user_.adopt(*t);
          go_on();
        });
  }
  bool is_compacted() const { return options_.count("keys") != 0; }
  duration retention() const { return duration(options_.range("retention").low); }
  // With half of the time to spare.
  void expire() {
    user_.expire(retention() / 2);
    world_.time().after(retention() / 10, [this] { expire(); });
  }

  void go_on() {
    world_.time().after(options_.wait("every", random_), [this] { next(); });
  }
  void next() {
    const auto then = [this] { go_on(); };
    if (is_finishing_) return show();
    if (world_.time().now() >= ends_) return random_.one_in(2) ? remove() : read_and_remove(0);
    const auto p = random_.below(user_.partition_count());
    if (options_.happens("reads", random_)) return user_.read(p, then);
    if (options_.happens("deletes", random_) && !is_compacted()) return user_.delete_records(p, then);
    if (options_.happens("looks", random_))
      return random_.one_in(2) ? user_.look_up_time(p, then) : user_.look_at_ends(p, then);
    if (options_.happens("commits", random_))
      return random_.one_in(2) ? user_.commit_offset(p, then) : user_.fetch_offset(p, then);
    if (options_.happens("reassigns", random_)) user_.reassign(p);
    if (options_.happens("changes_directory", random_)) user_.change_directory(p);
    if (world_.store() != nullptr) toggle_tiering();
    user_.write(p, then);
  }
  void toggle_tiering() {
    const bool is_tiered = world_.newest_image()->is_tiered(id_);
    if (is_tiered ? options_.happens("disables", random_) : random_.one_in(8)) user_.set_tiering(!is_tiered);
  }
  void show() {
    if (shown_ == user_.partition_count()) {
      is_finished_ = true;
      return;
    }
    const auto p = shown_++;
    user_.write(p, [this, p] { user_.read(p, [this] { go_on(); }); });
  }

  void read_and_remove(std::size_t p) {
    if (p == user_.partition_count()) return remove();
    user_.read(p, [this, p] { read_and_remove(p + 1); });
  }
  void remove() {
    user_.give_up();
    deleted_.insert(id_);
    send_removal(false);
  }
  void send_removal(bool was_asked) {
    protocol::delete_topics_request asked;
    asked.topics.emplace_back().topic_id = id_;
    asked.timeout_ms = 1'500;
    user_.ask<protocol::delete_topics_response>(
        user_.anybody(), 6, asked, [this, was_asked](const protocol::delete_topics_response* r) {
          const auto code = r == nullptr ? error_code::network_exception : r->responses.at(0).error_code;
          user_.tell("delete", code);
          const bool is_gone = code == error_code::none || (was_asked && code == error_code::unknown_topic_id);
          user_.after_a_while([this, is_gone] { is_gone ? create() : send_removal(true); });
        });
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  sole_user user_;
  uuid id_;
  duration ends_{};
  std::set<uuid> deleted_;
  std::size_t shown_ = 0;
  bool is_finishing_ = false;
  bool is_finished_ = false;
};

class recreate final : public workload {
 public:
  recreate(world& w, const scenario_line& line) {
    for (std::int64_t i = 0; i < line.options.count("names"); ++i) {
      const auto seed = static_cast<std::uint64_t>(line.number) * 1000 + static_cast<std::uint64_t>(i) * 2;
      names_.push_back(std::make_unique<recreated_name>(w, line.options, seed, fmt::format("again-{}", seed)));
    }
  }
  void start() override {
    for (auto& n : names_) n->start();
  }
  void finish() override {
    for (auto& n : names_) n->finish();
  }
  bool is_finished() const override {
    return std::all_of(names_.begin(), names_.end(), [](const auto& n) { return n->is_finished(); });
  }
  std::string what_is_left() const override {
    for (const auto& n : names_) {
      if (!n->is_finished()) return n->what_is_left();
    }
    return {};
  }

 private:
  std::vector<std::unique_ptr<recreated_name>> names_;
};

}  // namespace

const workload_kind recreate_workload{{"recreate", recreate_options},
                                      [](world& w, const scenario_line& line) -> std::unique_ptr<workload> {
                                        return std::make_unique<recreate>(w, line);
                                      }};

}  // namespace jackdaw::sim
