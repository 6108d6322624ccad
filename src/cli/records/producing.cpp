#include "producing.hpp"

#include <random>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/counted.hpp"

namespace jackdaw::cli {

namespace {

constexpr std::chrono::milliseconds topic_patience{5000};  // a topic that was just made gets its leaders soon

net::producer_options parse(const producing_options& o) {
  net::producer_options out;
  out.acks = o.acks == "all" || o.acks == "-1" ? std::int16_t{-1} : o.acks == "1" ? std::int16_t{1} : std::int16_t{0};
  out.is_idempotent = out.acks == -1 && !o.no_idempotence;
  auto codec = need(parse_compression(o.codec));
  out.compression = codec;
  auto batch = need(parse_bytes(o.batch));
  out.batch_bytes = static_cast<std::size_t>(batch);
  out.request_bytes_max = std::max(out.request_bytes_max, out.batch_bytes);
  auto linger = need(parse_duration_ms(o.linger));
  out.linger = std::chrono::milliseconds(linger);
  out.in_flight_max = o.in_flight;
  return out;
}

}  // namespace

void declare_producing(command verb, producing_options& o) {
  verb.add_option("--acks", o.acks, "Required acknowledgments: 0 (none), 1 (leader), all (ISR)")
      .one_of({"0", "1", "all", "-1"})
      .show_default();
  verb.add_option("-z,--codec", o.codec,
                  "Compression: none, gzip, snappy, lz4 or zstd, with an optional level (zstd:7)")
      .show_default();
  verb.add_flag("--no-idempotence", o.no_idempotence, "Disable idempotence; retries may duplicate or reorder records");
  verb.add_option("--in-flight", o.in_flight, "Maximum in-flight requests per broker").within(1, 1000).show_default();
  verb.add_option("--batch", o.batch, "Maximum batch size before compression").show_default();
  verb.add_option("--linger", o.linger, "How long a batch waits for more records").show_default();
}

std::unique_ptr<producing> start_producing(context& ctx, const std::string& topic, const producing_options& o) {
  auto options = parse(o);
  if (options.is_idempotent && options.in_flight_max > 5) {
    throw usage("an idempotent producer allows at most 5 in-flight requests; add --no-idempotence");
  }
  auto& client = ctx.client();
  auto out = std::make_unique<producing>(client, std::move(options), std::random_device{}());
  auto known = client.topic(topic, std::chrono::milliseconds(0));
  if (!known && known.error().code == errc::not_found) {
    throw failure{exit_status::not_found, known.error().detail + "; create it with: jackdaw topic create " + topic};
  }
  auto added = need(out->producer.add_topic(topic, topic_patience));
  out->topic = added;
  need(out->producer.start());
  return out;
}

void finish_producing(context& ctx, const producing& p) {
  const auto& producer = p.producer;
  if (ctx.is_json()) {
    protocol::json_printer json;
    json.begin_object();
    json.key("delivered");
    json.value(static_cast<std::int64_t>(producer.records_delivered()));
    json.key("failed");
    json.value(static_cast<std::int64_t>(producer.records_failed()));
    json.end_object();
    context::print(json);
  }
  if (producer.records_failed() == 0) return;
  throw failure{exit_status::failed, "failed to produce " + std::to_string(producer.records_failed()) + " of " +
                                         counted(producer.records_failed() + producer.records_delivered(), "record") +
                                         ", " + producer.first_failure()->detail};
}

}  // namespace jackdaw::cli
