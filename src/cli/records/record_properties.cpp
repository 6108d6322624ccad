#include "record_properties.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/trim.hpp>
#include <charconv>

#include "kit/terminal.hpp"
#include "stop_signals.hpp"

namespace jackdaw::cli {

using std::chrono::milliseconds;

namespace {

class property_reader {
 public:
  explicit property_reader(const client_settings& all) : all_(all) {}

  bool has(std::string_view key) const { return !text(key).empty(); }
  std::string text(std::string_view key) const { return boost::trim_copy(setting_of(all_, key)); }

  // The first choice is the default.
  std::string choice(std::string_view key, std::initializer_list<std::string_view> choices) const {
    if (!has(key)) return std::string(*choices.begin());
    auto value = boost::to_lower_copy(text(key));
    if (std::ranges::count(choices, value) != 0) return value;
    throw usage(fmt::format("invalid property {}={}: expected one of {}", key, text(key), fmt::join(choices, ", ")));
  }

  bool is_on(std::string_view key, bool otherwise) const {
    return has(key) ? choice(key, {"true", "false"}) == "true" : otherwise;
  }

  // Leaves `to` alone when the property isn't given. Larger values are as good as endless, and are cut.
  template <class Number>
  void read(std::string_view key, Number& to, std::int64_t least = 0) const {
    if (!has(key)) return;
    const auto value = text(key);
    std::int64_t parsed = 0;
    const auto [stop, problem] = std::from_chars(value.data(), value.data() + value.size(), parsed);
    if (problem != std::errc() || stop != value.data() + value.size() || parsed < least)
      throw usage(fmt::format("invalid property {}={}: expected an integer >= {}", key, value, least));
    to = static_cast<Number>(std::min<std::int64_t>(parsed, std::numeric_limits<std::int32_t>::max()));
  }

  void refuse_interceptors() const {
    if (has("interceptor.classes")) throw usage("interceptor.classes: cannot load Java classes; remove the property");
  }

 private:
  const client_settings& all_;
};

partitioning partitioner_of(const property_reader& in) {
  const auto name = in.text("partitioner.class");
  if (name.empty())
    return in.is_on("partitioner.ignore.keys", false) ? partitioning::ignoring_keys : partitioning::by_key;
  if (name == "org.apache.kafka.clients.producer.RoundRobinPartitioner") return partitioning::round_robin;
  throw usage("partitioner.class=" + name + ": cannot load Java classes; RoundRobinPartitioner is built in");
}

protocol::compression compression_of(const property_reader& in) {
  const auto codec = in.choice("compression.type", {"none", "gzip", "snappy", "lz4", "zstd"});
  const auto level = in.text("compression." + codec + ".level");
  const bool is_usual = level.empty() || (codec == "gzip" && level == "-1");
  return need(parse_compression(is_usual ? codec : codec + ':' + level));
}

std::optional<position_spec> reset_position_of(const property_reader& in) {
  constexpr std::string_view by_duration = "by_duration:";
  if (const auto text = in.text("auto.offset.reset"); text.starts_with(by_duration))
    return {{position_spec::kind::time,
             std::max<std::int64_t>(0, wall_clock_ms() - need(parse_duration_ms(text.substr(by_duration.size()))))}};
  const auto policy = in.choice("auto.offset.reset", {"latest", "earliest", "none"});
  if (policy == "none") return std::nullopt;
  return {{policy == "latest" ? position_spec::kind::end : position_spec::kind::beginning}};
}

std::vector<std::string> assignors_of(const std::string& classes) {
  std::vector<std::string> known;
  for (const auto& item : split_list(classes)) {
    const auto name = boost::trim_copy(item);
    if (name == "org.apache.kafka.clients.consumer.RangeAssignor") known.emplace_back("range");
    if (name == "org.apache.kafka.clients.consumer.RoundRobinAssignor") known.emplace_back("roundrobin");
  }
  if (known.empty())
    throw usage("unsupported assignment strategy " + classes + "; use RangeAssignor or RoundRobinAssignor");
  return known;
}

net::group_member_options member_of(const property_reader& in) {
  net::group_member_options member;
  member.group = in.text("group.id");
  member.instance_id = in.text("group.instance.id");
  member.rebalance_timeout = std::chrono::minutes(5);
  in.read("max.poll.interval.ms", member.rebalance_timeout, 1);
  in.read("session.timeout.ms", member.session_timeout, 1);
  member.heartbeat_interval = std::min(member.heartbeat_interval, member.session_timeout / 3);
  in.read("heartbeat.interval.ms", member.heartbeat_interval, 1);
  in.read("auto.commit.interval.ms", member.commit_interval);
  member.commit_interval = std::max(member.commit_interval, milliseconds(10));
  if (in.has("partition.assignment.strategy"))
    member.assignors = assignors_of(in.text("partition.assignment.strategy"));
  return member;
}

}  // namespace

bool is_true(const client_settings& all, std::string_view key, bool otherwise) {
  return all.contains(key) ? boost::to_lower_copy(property_reader(all).text(key)) == "true" : otherwise;
}

writing_options writing_options_of(const client_settings& all) {
  constexpr std::size_t usual_batch_bytes = 16384;
  constexpr int idempotent_in_flight_max = 5;
  const property_reader in(all);
  in.refuse_interceptors();
  writing_options out;
  auto& p = out.producer;
  const auto acks = in.choice("acks", {"all", "-1", "0", "1"});
  p.acks = static_cast<std::int16_t>(acks == "all" ? -1 : std::stoi(acks));
  p.compression = compression_of(in);
  p.batch_bytes = usual_batch_bytes;
  p.splits_batches = true;
  p.transactional_id = in.text("transactional.id");
  in.read("batch.size", p.batch_bytes);
  in.read("max.request.size", p.request_bytes_max);
  in.read("buffer.memory", p.buffer_bytes);
  in.read("linger.ms", p.linger);
  in.read("max.in.flight.requests.per.connection", p.in_flight_max, 1);
  in.read("delivery.timeout.ms", p.delivery_timeout);
  p.delivery_timeout += p.linger;
  in.read("retry.backoff.ms", p.retry_backoff);
  in.read("retries", p.retries_max);
  in.read("metadata.max.age.ms", p.metadata_age_max);
  in.read("max.block.ms", out.block_max);
  in.read("transaction.timeout.ms", out.transaction_timeout);
  const bool may_be_idempotent = p.acks == -1 && p.retries_max > 0 && p.in_flight_max <= idempotent_in_flight_max;
  p.is_idempotent = in.is_on("enable.idempotence", may_be_idempotent);
  if (p.is_idempotent ? !may_be_idempotent : !p.transactional_id.empty())
    throw usage("idempotence and transactions require acks=all, retries > 0 and at most 5 in-flight requests");
  out.partitioner = partitioner_of(in);
  p.ignores_keys = out.partitioner == partitioning::ignoring_keys;
  p.sticky_bytes = std::max<std::size_t>(p.batch_bytes, 1);
  return out;
}

reading_options reading_options_of(const client_settings& all) {
  const property_reader in(all);
  in.refuse_interceptors();
  reading_options out;
  out.member = member_of(in);
  if (in.choice("group.protocol", {"classic", "consumer"}) == "consumer")
    out.remote_assignor = in.text("group.remote.assignor");
  if (!out.remote_assignor && in.has("group.remote.assignor"))
    throw usage("group.remote.assignor requires group.protocol=consumer");
  out.start = reset_position_of(in);
  out.matches_internal_topics = !in.is_on("exclude.internal.topics", true);
  out.may_create_topics = in.is_on("allow.auto.create.topics", true);
  out.commits = in.is_on("enable.auto.commit", true) ? commit_policy::by_interval : commit_policy::never;
  out.fetching.is_read_committed =
      in.choice("isolation.level", {"read_uncommitted", "read_committed"}) == "read_committed";
  in.read("fetch.min.bytes", out.fetching.min_bytes);
  in.read("fetch.max.bytes", out.fetching.max_bytes);
  in.read("fetch.max.wait.ms", out.fetching.max_wait);
  in.read("max.partition.fetch.bytes", out.fetching.partition_max_bytes);
  in.read("metadata.max.age.ms", out.metadata_age_max);
  out.is_patient = true;
  out.is_stopped = is_stop_signalled;
  return out;
}

}  // namespace jackdaw::cli
