#include "switchover_attempts.hpp"

#include <algorithm>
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

// One rejected topic holds back all others, so waiting for them is pointless.
bool is_switchover_settled(const link_result& result) {
  return result.count(link::topic_outcome::rejected) != 0 ||
         result.count(link::topic_outcome::done) == result.topics.size();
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
      out = {std::move(*tried), std::nullopt};
      if (is_switchover_settled(out.result)) return out;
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
