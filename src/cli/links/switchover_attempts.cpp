#include "switchover_attempts.hpp"

#include <algorithm>
#include <map>
#include <thread>

#include "kit/terminal.hpp"

namespace jackdaw::cli {
namespace {

constexpr std::chrono::milliseconds switchover_backoff{50};

// Prints a line when the reason for waiting changes. A lag or a countdown that changes is not a new reason.
class waiting_reporter {
 public:
  void report(const context& ctx, const std::string& subject, const std::string& reason) {
    auto kind = reason;
    std::erase_if(kind, [](char c) { return c >= '0' && c <= '9'; });
    const auto now = net::client::clock::now();
    if (kind == last_kind_ || now < next_line_) return;
    last_kind_ = std::move(kind);
    next_line_ = now + std::chrono::milliseconds(500);
    ctx.note(subject + ": " + reason);
  }

  void report(const context& ctx, const link_result& result) {
    const auto first = std::ranges::find(result.topics, link::topic_outcome::waiting, &link_topic_result::outcome);
    if (first == result.topics.end()) return;
    const auto others = result.count(link::topic_outcome::waiting) - 1;
    report(ctx, "Waiting for " + first->topic + (others == 0 ? "" : " and " + std::to_string(others) + " more"),
           first->message);
  }

 private:
  std::optional<std::string> last_kind_;
  net::client::clock::time_point next_line_{};
};

// Only the attempt that switches a topic reports its lag, or the offsets that it quarantines.
link_result with_earlier_done_topics(link_result latest, const link_result& earlier) {
  std::map<std::string, link_topic_result> topics;
  for (const auto& t : earlier.topics) {
    if (t.outcome == link::topic_outcome::done) topics.emplace(t.topic, t);
  }
  for (const auto& t : latest.topics) topics.emplace(t.topic, t);
  latest.topics.clear();
  for (auto& [name, t] : topics) latest.topics.push_back(std::move(t));
  return latest;
}

bool is_switchover_settled(const link_request& request, const link_result& result) {
  const auto rejected = result.count(link::topic_outcome::rejected);
  // Only a failback switches some topics without the others.
  if (rejected != 0 && request.action != link::action::failback) return true;
  return rejected + result.count(link::topic_outcome::done) == result.topics.size();
}

}  // namespace

switchover_outcome repeat_switchover(context& ctx, const link_request& request, std::chrono::milliseconds wait) {
  if (request.validate_only) return {send_link_request(ctx, request), std::nullopt};
  need(ctx.client().refresh_metadata(std::vector<std::string>{}));
  catch_interrupts();
  const auto start = net::client::clock::now();
  switchover_outcome out;
  waiting_reporter reporter;
  while (true) {
    if (auto tried = attempt([&] { return send_link_request(ctx, request); })) {
      out = {with_earlier_done_topics(std::move(*tried), out.result), std::nullopt};
      if (is_switchover_settled(request, out.result)) return out;
      reporter.report(ctx, out.result);
    } else {
      out.error = tried.error();
      if (!is_transient_link_failure(*out.error)) return out;
      reporter.report(ctx, "Retrying", std::string(out.error->reason()));
    }
    const auto elapsed = std::chrono::duration_cast<std::chrono::milliseconds>(net::client::clock::now() - start);
    if (elapsed >= wait) return out;
    std::this_thread::sleep_for(switchover_backoff);
    if (interrupted()) return out;
  }
}

}  // namespace jackdaw::cli
