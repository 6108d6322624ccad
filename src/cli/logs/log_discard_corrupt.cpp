// jackdaw log discard-corrupt
#include <fmt/format.h>

#include "jackdaw/admin/corrupt_records.hpp"
#include "jackdaw/log/log_directory.hpp"
#include "kit/terminal.hpp"
#include "kit/verbs.hpp"
#include "log_files.hpp"

namespace jackdaw::cli {
namespace {

struct discard_corrupt_options {
  std::string partition;
  std::int32_t broker = -1;
  std::int64_t first = -1;
  std::int64_t last = -1;
  bool allows_partial_transactions = false;
  bool yes = false;
};

void discard_corrupt(context& ctx, const discard_corrupt_options& o) {
  const auto tp = log::parse_directory_name(o.partition);
  if (!tp) throw usage(o.partition + " is not a valid partition name; expected TOPIC-PARTITION, such as orders-0");
  if (o.broker < 0) throw usage(fmt::format("invalid --broker {}: expected a broker ID", o.broker));
  if (o.first < 0 || o.last < o.first)
    throw usage(fmt::format("invalid offsets {} to {}: expected 0 <= --first <= --last", o.first, o.last));
  const auto records = fmt::format("offsets {} to {} of {}", o.first, o.last, o.partition);
  if (!o.yes) {
    const auto is_confirmed = confirm("The corrupt records at " + records + " will be lost permanently. Continue?");
    if (!is_confirmed) throw usage("this permanently loses records; add --yes to confirm");
    if (!*is_confirmed) throw failure{exit_status::failed, "cancelled; nothing was changed"};
  }
  const corrupt_replica range{tp->topic, tp->partition, offset{o.first}, offset{o.last}};
  admin::discard_corrupt_records(ctx.client(), broker_id{o.broker}, range, o.allows_partial_transactions);
  if (ctx.is_json()) {
    table rows({{"topic"}, {"partition"}, {"first_offset"}, {"last_offset"}});
    rows.add({range.topic, std::int64_t{range.partition.value()}, o.first, o.last});
    ctx.print(rows);
  }
  ctx.note("discarded the corrupt records at " + records +
           ", except those that were restored from a copy; any remaining bytes are in a .quarantined file in the "
           "partition's "
           "directory");
}

}  // namespace

void add_log_discard_corrupt(command noun, context& ctx) {
  add_verb<discard_corrupt_options>(
      noun, ctx, "discard-corrupt", "Give up corrupt records that have no intact copy (Jackdaw brokers only)",
      [](command verb, discard_corrupt_options& o) {
        verb.add_option("partition", o.partition, "TOPIC-PARTITION, such as orders-0").required();
        verb.add_option("--broker", o.broker, "The broker whose replica is corrupt").required();
        verb.add_option("--first", o.first, "First offset of the range, from jackdaw cluster explain").required();
        verb.add_option("--last", o.last, "Last offset of the range").required();
        verb.add_flag("--allow-partial-transactions", o.allows_partial_transactions,
                      "Continue even if the range may contain transactional records or a marker");
        verb.add_flag("--yes", o.yes, "Skip the confirmation prompt");
      },
      discard_corrupt);
}

}  // namespace jackdaw::cli
