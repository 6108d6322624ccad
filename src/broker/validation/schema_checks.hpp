// Holds the records that clients write against the schemas that topics ask for (docs/schema-registry.md), before the
// log takes it.
//
//   lets_pass()       most batches: validated in place, with the schemas that this shard knows
//   remaining_work()  the others: the registry is queried, a worker reads the records, and invalid ones go to the
//                     dead-letter queue
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "context/shard_context.hpp"
#include "jackdaw/base/unique_function.hpp"
#include "partitions/partition.hpp"
#include "partitions/record_validator.hpp"
#include "partitions/topic_configs.hpp"
#include "schema_check.hpp"
#include "schema_validator.hpp"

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
class schema_checks final : public record_validator, private log::batch_guard {
 public:
  schema_checks(shard_context& shard, topic_configs& configs, std::unique_ptr<schema_sources> sources)
      : shard_(shard), configs_(configs), sources_(std::move(sources)) {}

  log::batch_guard* guard_of(const partition& p) override;
  batch_work remaining_work(const partition& p, const append_item& item, const log::append_options& options) override;

 private:
  struct registry_wait {
    bool all_committed = false;
    unique_function<void(bool is_there)> then;
  };
  using check_ptr = std::shared_ptr<schema_check>;

  bool lets_pass(const protocol::batch_view& batch, const std::optional<bytes_view>& plain,
                 log::append_outcome& out) override;
  task<> validate(check_ptr check, append_item* item);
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
  bool must_wait_ = false;  // lets_pass() neither accepted nor rejected the batch
};

}  // namespace jackdaw::broker
