#include "recovery_survey.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include <cstdio>
#include "jackdaw/base/quorum_recovery.hpp"

namespace jackdaw::cli {
namespace {

result<net::answer<node_log>> call_until_attempted(net::client& client,
                                                   const protocol::recover_quorum_request& request) {
  const auto deadline = net::client::clock::now() + client.options().request_timeout;
  for (;; std::this_thread::sleep_for(retry_pause)) {
    auto response = client.call<node_log>(request);
    if (!response || response->body.error_code == protocol::error_code::none) return response;
    const auto& body = response->body;
    if (body.error_code != protocol::error_code::operation_not_attempted || net::client::clock::now() >= deadline)
      return fail(
          errc::io,
          refused(net::to_string(client.options().bootstrap.front()), body.error_code, body.error_message).text);
  }
}

}  // namespace

recovery_survey::recovery_survey(net::client_options brokers, net::client_options controllers)
    : broker_options_(std::move(brokers)), controller_options_(std::move(controllers)) {
  for (const auto& address : broker_options_.bootstrap) add({broker_id{}, address, false});
  for (const auto& address : controller_options_.bootstrap) add({broker_id{}, address, true});
  // Each response can add contacts.
  for (std::size_t i = 0; i < contacts_.size(); ++i) {
    if (!logs_.contains(contacts_[i].id)) query(contacts_[i]);
  }
  if (!logs_.empty()) return;
  const auto rejected = std::ranges::find_if(contacts_, &contact::is_rejected);
  if (rejected != contacts_.end()) throw failure{exit_status::failed, rejected->error};
  throw failure{exit_status::unreachable, "no node responded: " + contacts_.front().error};
}

void recovery_survey::add(contact next) {
  if (next.address.host.empty()) return;
  const auto known = std::ranges::find(contacts_, next.address, &contact::address);
  if (known == contacts_.end()) return contacts_.push_back(std::move(next));
  if (known->id == broker_id{}) known->id = next.id;
}

void recovery_survey::query(contact& target) {
  auto options = target.is_controller_listener ? controller_options_ : broker_options_;
  options.bootstrap = {target.address};
  options.client_id = recovery_client_id;
  auto client = std::make_unique<net::client>(std::move(options));
  auto response = call_until_attempted(*client, {});
  if (!response) {
    target.error = response.error().detail;
    target.is_rejected = response.error().code != errc::closed && response.error().code != errc::timed_out;
    if (response.error().code == errc::timed_out)
      std::fprintf(stderr, "%s; continuing (--timeout shortens the wait)\n", target.error.c_str());
    return;
  }
  const node_log& node = response->body;
  if (!logs_.empty() && node.cluster_id != logs_.begin()->second.cluster_id) {
    target.error = fmt::format("{} belongs to another cluster ({})", net::to_string(target.address), node.cluster_id);
    const auto& given = (target.is_controller_listener ? controller_options_ : broker_options_).bootstrap;
    if (std::ranges::count(given, target.address) != 0)
      throw usage("the bootstrap addresses are not in the same cluster: " + target.error);
    return;
  }
  const auto [known, is_new] = logs_.try_emplace(node.node_id, node);
  if (known->second.incarnation != node.incarnation) {
    throw failure{exit_status::failed, fmt::format("two processes have node ID {}: {} and {}", node.node_id.value(),
                                                   address_of(node.node_id), net::to_string(target.address))};
  }
  if (!is_new) return;
  for (const auto* list : {&node.brokers, &node.voters, &node.configured_controllers}) {
    for (const auto& other : *list) add({other.node_id, {std::string(other.host), other.port}, list != &node.brokers});
  }
  clients_[node.node_id] = std::move(client);
  frames_.push_back(std::move(response->frame));
}

std::vector<recovery_survey::contact> recovery_survey::failures() const {
  std::vector<contact> failed;
  std::ranges::copy_if(contacts_, std::back_inserter(failed),
                       [this](const contact& c) { return !c.error.empty() && !logs_.contains(c.id); });
  return failed;
}

std::string recovery_survey::address_of(broker_id id) const {
  return net::to_string(clients_.at(id)->options().bootstrap.front());
}

net::answer<node_log> recovery_survey::call(broker_id id, const protocol::recover_quorum_request& request) {
  return need(call_until_attempted(*clients_.at(id), request));
}

}  // namespace jackdaw::cli
