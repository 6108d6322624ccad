// Holds the records that clients write against the schemas that topics ask for (docs/schema-registry.md), before the
// log takes it.
//
//   lets_pass()        most batches: judged where they are, by schemas that this shard knows
//   begin(), finish_check()  batches that take longer: the registry is asked, a worker reads the records, refused ones
//   go
//                      to the dead-letter queue; the partition takes no other batch meanwhile
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "hosted_partition.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "schema_check.hpp"
#include "schema_validator.hpp"
#include "topic_configs.hpp"

namespace jackdaw::broker {

// What the checks need of other parts of the node (schema_lookups). `done` runs once on the shard's thread, at once or
// later.
class schema_sources {
 public:
  using table_ptr = std::shared_ptr<const registry::registry_table>;

  virtual ~schema_sources() = default;
  // The registry as this node has it, or with `all_committed` with every schema that is committed by now. Null: no
  // active controller could tell.
  virtual void fetch_registry(bool all_committed, unique_function<void(table_ptr)> done) = 0;
  // Writes letters into the dead-letter queue `to`. errc::busy: it may work later.
  virtual void write_letters(const std::string& to, const schema_check::place& from, letter_batches letters,
                             unique_function<void(result<void>)> done) = 0;
};

// Of one shard's partitions, on its thread.
class schema_checks final : public log::batch_guard {
 public:
  schema_checks(shard_context& shard, topic_configs& configs) : shard_(shard), configs_(configs) {}

  void set_sources(std::unique_ptr<schema_sources> sources) { sources_ = std::move(sources); }

  // The guard for the next append to `p`; null if its topic asks for no schemas.
  log::batch_guard* guard_of(const hosted_partition& p);
  bool lets_pass(const protocol::batch_view& batch, const std::optional<bytes_view>& plain,
                 log::append_outcome& out) override;
  // lets_pass() neither let the last batch pass nor refused it.
  bool must_wait() const noexcept { return must_wait_; }

  // Begins the check of the batch that was held back.
  std::shared_ptr<schema_check> begin(const hosted_partition& p, mutable_bytes records,
                                      const log::append_options& options);
  // `done` is called once `check` says whether the batch, or which part of it, may be appended.
  void finish_check(std::shared_ptr<schema_check> check, unique_function<void()> done);

 private:
  struct registry_wait {
    bool all_committed = false;
    unique_function<void(bool is_there)> then;
  };
  using check_ptr = std::shared_ptr<schema_check>;

  bool is_current() const noexcept;
  task<bool> fetch(bool all_committed);
  void fetch_next();
  task<> decide(check_ptr check);
  task<> run(schema_check* check, bool is_newest);
  task<> write_dead_letters(schema_check* check);

  shard_context& shard_;
  topic_configs& configs_;
  std::unique_ptr<schema_sources> sources_;
  schema_sources::table_ptr registry_;
  time_point fetched_at_;
  std::vector<registry_wait> waiting_;  // for the next answer of the registry
  bool is_fetching_ = false;
  // Of the append that is under way.
  std::shared_ptr<const record_validation_config> rules_;
  std::string topic_;
  bool must_wait_ = false;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
