#include "schemas_topic_reader.hpp"

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/net/client_fetcher.hpp"

namespace jackdaw::cli {
namespace {

// Registries write only to partition 0.
void read_first_partition(context& ctx, const std::string& topic, net::client_fetcher::on_record handler) {
  auto& client = ctx.client();
  find_topic(client, topic);
  const partition_id first{0};
  net::client_fetcher fetcher(client, {.is_read_committed = true});
  const offset start = list_offsets(client, topic, {first}, earliest_offset)[first];
  fetcher.add(topic, first, start, list_offsets(client, topic, {first}, latest_offset)[first]);
  const std::chrono::milliseconds timeout(need(parse_duration_ms(ctx.timeout)));
  for (auto last_progress = std::chrono::steady_clock::now(); !fetcher.is_done();) {
    const auto now = std::chrono::steady_clock::now();
    if (now - last_progress > timeout)
      throw failure{exit_status::failed, "timed out reading topic " + topic + "; nothing was imported"};
    if (need(fetcher.step(std::chrono::milliseconds(100), handler)) > 0) last_progress = now;
  }
}

}  // namespace

admin::schemas_topic_replay read_schemas_topic(context& ctx, const std::string& topic) {
  admin::schemas_topic_replay replay;
  std::uint64_t skipped = 0;
  offset first_skipped;
  read_first_partition(ctx, topic, [&](std::string_view, partition_id, const protocol::record_view& r) {
    const bool is_known =
        r.key && replay.apply(as_text(*r.key), r.value ? std::optional(as_text(*r.value)) : std::nullopt);
    if (!is_known && skipped++ == 0) first_skipped = r.offset;
    return true;
  });
  if (!replay.has_schemas()) {
    throw failure{exit_status::failed,
                  "topic " + topic + " contains no schemas; specify the kafkastore.topic of the source registry"};
  }
  if (skipped > 0) {
    ctx.warn("skipped " + counted(skipped, "record") + " with an unknown key type, starting at offset " +
             std::to_string(first_skipped.value()));
  }
  return replay;
}

}  // namespace jackdaw::cli
