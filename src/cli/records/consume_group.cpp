// jackdaw consume --group: reads as a member of a group.
#include <algorithm>
#include <csignal>

#include "consuming.hpp"
#include "jackdaw/admin/offsets.hpp"
#include "kit/terminal.hpp"
#include "topic_reader.hpp"

namespace jackdaw::cli {

using std::chrono::milliseconds;

namespace {

milliseconds duration(const std::string& text) {
  auto ms = need(parse_duration_ms(text));
  return milliseconds(ms);
}

net::group_member_options member_options(const std::vector<std::string>& topics, const group_options& o) {
  auto session = duration(o.session_timeout);
  auto commit = duration(o.commit_interval);
  net::group_member_options out;
  out.group = o.name;
  out.topics = topics;
  std::sort(out.topics.begin(), out.topics.end());
  out.topics.erase(std::unique(out.topics.begin(), out.topics.end()), out.topics.end());
  out.instance_id = o.instance;
  out.session_timeout = session;
  out.heartbeat_interval = std::min(out.heartbeat_interval, session / 3);
  out.commit_interval = commit;
  return out;
}

class printing_sink : public record_sink {
 public:
  explicit printing_sink(record_printer& out) : out_(out) {}
  void add(const read_record& r) override { out_.append(text, r.topic, r.partition, r.record); }

 private:
  record_printer& out_;
};

}  // namespace

void declare_group(command verb, group_options& o) {
  verb.add_option("-g,--group", o.name, "Join this consumer group and resume from its committed offsets");
  verb.add_option("--instance", o.instance, "Instance ID for static membership (group.instance.id)");
  verb.add_option("--session-timeout", o.session_timeout, "With --group: session timeout").show_default();
  verb.add_option("--commit-interval", o.commit_interval, "With --group: interval between offset commits")
      .show_default();
  verb.add_flag("-v,--verbose", o.is_verbose, "With --group: print partition assignments");
}

void consume_as_member(context& ctx, const std::vector<std::string>& topics, const group_options& o,
                       const std::optional<position_spec>& start, const reading_limits& limits, record_printer& out) {
  reading_options options;
  options.member = member_options(topics, o);
  options.start = start.value_or(position_spec{position_spec::kind::end, 0});
  options.resumes_at_log_start = true;
  options.rejects_offset_after_end = !start;
  options.rejects_hidden_records = limits.is_read_committed;
  options.max_poll_interval = std::chrono::minutes(5);  // Kafka's default
  options.fetching.is_read_committed = limits.is_read_committed;
  if (limits.count != 0) options.count = limits.count;
  if (limits.idle_ms >= 0) options.idle_limit = milliseconds(limits.idle_ms);
  options.is_verbose = o.is_verbose;
  options.is_stopped = interrupted;
  auto& client = ctx.client();
  find_topics(client, topics);
  catch_interrupts();
  printing_sink sink(out);
  // By `| head` it ends as everybody does, but not before it has left the group.
  const auto on_broken_pipe = std::signal(SIGPIPE, SIG_IGN);
  auto done = attempt([&] { read_topics(ctx, options, sink); });
  std::signal(SIGPIPE, on_broken_pipe);
  if (!done && is_output_abandoned()) std::raise(SIGPIPE);
  if (!done) throw failure(done.error());
}

}  // namespace jackdaw::cli
