#include "pushed_metrics.hpp"

#include <string>

namespace jackdaw::broker {
namespace {

constexpr std::size_t series_at_a_time = 64;

// "partition=0,topic=orders"
std::string text_of(const std::map<std::string, std::string>& labels) {
  std::string text;
  for (const auto& [name, value] : labels) {
    if (!text.empty()) text += ',';
    text.append(name).append("=").append(value);
  }
  return text;
}

}  // namespace

bool pushed_metrics::add_some(const shard_state& shard, chosen_samples& out) {
  if (!out.wants(metric::client_metric)) return false;
  if (!clients_) {
    clients_.emplace();
    shard.telemetry.for_each([this](const uuid& id, const client_metrics&) { clients_->push_back(id); });
  }
  if (clients_->empty()) return false;
  const auto* client = shard.telemetry.find(clients_->back());
  auto at = client == nullptr ? decltype(client->metrics.begin()){}
            : last_           ? client->metrics.upper_bound(*last_)
                              : client->metrics.begin();
  for (std::size_t i = 0; client != nullptr && at != client->metrics.end() && i < series_at_a_time; ++i, ++at) {
    if (!series_.try_acquire(1)) return false;
    const auto& [key, kept] = *at;
    const auto& client_id = client->client[static_cast<std::size_t>(controller::client_fact::client_id)];
    const auto& instance = client->client[static_cast<std::size_t>(controller::client_fact::client_instance_id)];
    out.add(metric::client_metric, kept.value, out.keep({key.name, client_id, instance, text_of(key.labels)}));
    last_ = key;
  }
  if (client == nullptr || at == client->metrics.end()) {
    clients_->pop_back();
    last_.reset();
  }
  return true;
}

}  // namespace jackdaw::broker
