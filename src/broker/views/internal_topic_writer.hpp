// Kafka's internal topics, as far as this shard leads their partitions. Their records are made from the replicated
// state only while clients read them: a partition is *followed* from a client's first look on until some minutes after
// the last.
//
//   look -> its log is read once, to know what it has -> records that it lacks are appended -> later changes, too
//
// So they are logs like others, whose offsets only rise, whichever broker leads. Each batch has the position of the
// metadata log that it was made from, so that the next leader, which may be behind, doesn't take anything back.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "context/partition_key.hpp"
#include "context/shard_context.hpp"
#include "context/waits.hpp"
#include "entry/internal_writer.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "partitions/partition_store.hpp"
#include "view_content.hpp"

namespace jackdaw::broker {

// Gets reports from shard 0, which has the replicated state.
class state_reporter {
 public:
  virtual task<state_report> next_report() = 0;
  // Ends the reports: the next one after this has the whole state.
  virtual void leave() = 0;
  // Gets the selected state from the active controller; nothing if that fails. `previous` is the last result, or empty.
  // With `is_awaited`, the state includes everything that was committed before the call.
  virtual task<std::optional<state_report>> fetch_report(state_report previous, coordinator::state_filter filter,
                                                         bool is_awaited) = 0;

 protected:
  ~state_reporter() = default;
};

// This shard's thread only.
class internal_topic_writer final : public internal_writer, private internal_source {
 public:
  // A change shows after so long, at most.
  static constexpr duration looks_every = std::chrono::milliseconds(100);
  // Readers wait no longer, and may get older records then.
  static constexpr duration waits_at_most = std::chrono::seconds(5);
  // Above the time after which clients that read from followers ask the leader again.
  static constexpr duration follows_for = std::chrono::minutes(10);
  // Keeps the controller's FetchGroupState session from expiring.
  static constexpr duration idle_fetch_interval = std::chrono::seconds(2);

  internal_topic_writer(shard_context& shard, partition_store& partitions, state_reporter& reporter)
      : shard_(shard), partitions_(partitions), reporter_(reporter) {}

  // A new image: finds the internal topics in it.
  void apply(const metadata::image& image);
  bool are_any() const noexcept { return !topics_.empty(); }

  void look(const partition_key& key, bool all_until_now, unique_function<void()> then) override;
  bool lacks_state(const partition_key& key) const override;

  // How many partitions are followed.
  std::size_t size() const noexcept { return views_.size(); }
  // At the shard's end: lets all waiting readers go on.
  void stop();

 private:
  struct view;
  using view_ptr = std::shared_ptr<view>;

  view_ptr begin(const partition_key& key);
  view_ptr begin_anew(const view_ptr& v);
  task<> wait_until_readable(partition_key key) override;
  task<> read_log(view_ptr v);
  void request_report();
  void on_report(state_report report);
  task<> catch_up(view_ptr v);
  bool needs_fetches(const view& v) const;
  const state_report* source_of(const view& v, std::int32_t partitions) const;
  task<> fetch_state(view_ptr v);
  task<> find_missing(view_ptr v, state_report source, std::int32_t partitions);
  task<bool> write_batch(view_ptr v);
  bool is_current(const view& v) const;
  void give_up(const view_ptr& v);
  static void release(view& v, std::uint64_t up_to, time_point now);
  bool is_in_use(const view& v) const;
  task<> poll_state();

  shard_context& shard_;
  partition_store& partitions_;
  state_reporter& reporter_;
  std::map<partition_key, view_ptr> views_;
  state_report newest_;
  std::uint64_t reports_requested_ = 0;  // the last of them may be on its way
  std::optional<time_point> fetches_fail_since_;
  bool awaits_report_ = false;
  bool is_polling_ = false;
  bool is_stopped_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
