#include "link_command.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::broker {

bool link_result::has(link::topic_outcome wanted) const {
  return std::ranges::any_of(topics, [wanted](const auto& topic) { return topic.verdict.outcome == wanted; });
}

void link_result::hold_ready_topics(const link::topic_verdict& verdict) {
  for (auto& topic : topics) {
    if (topic.verdict.outcome == link::topic_outcome::ready) topic.verdict = verdict;
  }
}

link_result link_failure(protocol::error_code code, std::string message) {
  return {controller::refuse(code, std::move(message))};
}

protocol::update_cluster_link_request link_session::request(link::action what) const {
  auto out = link_request(shard, link, what);
  out.coordinator_id = shard.node_id();
  out.validate_only = is_dry_run;
  return out;
}

task<link_result> run_until(shard_context& shard, time_point deadline, task<link_result> work) {
  struct pending_result {
    std::optional<link_result> value;
    wait_list arrived;
  };
  const auto pending = std::make_shared<pending_result>();
  task_scope scope(shard.tasks);
  scope.spawn(then_call(std::move(work), [pending](link_result value) {
    pending->value = std::move(value);
    pending->arrived.wake_all();
  }));
  if (!pending->value) co_await pending->arrived.wait_until(shard, deadline);
  if (pending->value) co_return std::move(*pending->value);
  co_return link_failure(protocol::error_code::request_timed_out,
                         "The source or the controller did not respond in time");
}

task<> apply_to_ready_topics(shard_context& shard, const link_command* command,
                             protocol::update_cluster_link_request request, link_result* into) {
  request.validate_only = request.validate_only || command->validate_only;
  const bool is_applied = !request.validate_only;
  const auto verdicts = co_await update_link(shard, command->sender, std::move(request));
  into->outcome = verdicts.whole;
  auto next = verdicts.mirrors.begin();
  for (auto& topic : into->topics) {
    if (topic.verdict.outcome != link::topic_outcome::ready) continue;
    const auto& v = *next++;
    if (v.ok() && is_applied) topic.verdict.outcome = link::topic_outcome::done;
    if (!v.ok() && v.code != protocol::error_code::operation_not_attempted)
      topic.verdict = {link::topic_outcome::rejected, describe_verdict(v)};
  }
}

std::string some_names(const std::vector<std::string>& names) {
  constexpr std::size_t shown_max = 10;
  std::string out;
  for (std::size_t i = 0; i < std::min(names.size(), shown_max); ++i)
    out += (i == 0 ? "" : ", ") + link::sanitized(names[i]);
  return names.size() > shown_max ? fmt::format("{} and {} more", out, names.size() - shown_max) : out;
}

}  // namespace jackdaw::broker
