#include "bench.hpp"
#include "consuming.hpp"
#include "kit/terminal.hpp"

namespace jackdaw::cli {

using std::chrono::milliseconds;
using clock = std::chrono::steady_clock;

namespace {

struct bench_consume_options {
  std::string topic = "jackdaw-bench";
  std::uint64_t records = 0;
};

struct counts {
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
};

counts drain(net::client_fetcher& fetcher, std::uint64_t records_max) {
  counts got;
  progress shown;
  net::client_fetcher::on_record handler = [&](std::string_view, partition_id, const protocol::record_view& r) {
    got.bytes += (r.key ? r.key->size() : 0) + (r.value ? r.value->size() : 0);
    return ++got.records != records_max;
  };
  while (!interrupted() && !fetcher.is_done() && (records_max == 0 || got.records < records_max)) {
    need(fetcher.step(milliseconds(250), handler));
    if (shown.is_due()) shown.show(format_count(static_cast<double>(got.records)) + " records");
  }
  return got;
}

void run(context& ctx, const bench_consume_options& o) {
  auto& client = ctx.client();
  net::fetcher_options fetching;
  net::client_fetcher fetcher(client, fetching);
  const reading_plan plan{
      {o.topic}, std::nullopt, {position_spec::kind::beginning, 0}, position_spec{position_spec::kind::end, 0}};
  add_sources(client, plan, fetcher);
  catch_interrupts();
  const double cpu_before = cpu_seconds();
  const auto start = clock::now();
  auto got = drain(fetcher, o.records);
  const double elapsed = std::chrono::duration<double>(clock::now() - start).count();
  figures out;
  out.add("records", static_cast<std::int64_t>(got.records));
  out.add("time", elapsed, "s");
  out.add("records_per_second", static_cast<double>(got.records) / elapsed);
  out.add("throughput", static_cast<double>(got.bytes) / elapsed / 1e6, "MB/s");
  out.add("fetched", static_cast<double>(fetcher.bytes_fetched()) / 1e6, "MB");
  out.add("client_cpu", cpu_seconds() - cpu_before, "s");
  out.print(ctx);
}

}  // namespace

void add_bench_consume(command noun, context& ctx) {
  add_verb<bench_consume_options>(
      noun, ctx, "consume", "Measure consumer throughput",
      [](command verb, bench_consume_options& o) {
        verb.add_option("-t,--topic", o.topic, "Topic to consume").show_default();
        verb.add_option("-n,--records", o.records, "Exit after this many records").positive();
      },
      run);
}

}  // namespace jackdaw::cli
