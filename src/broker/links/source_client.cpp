#include "source_client.hpp"

#include <fmt/format.h>

#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/software_name.hpp"

namespace jackdaw::broker {
namespace {

// A request times out once its connection receives less than `source_progress_bytes_min` in this time.
constexpr auto source_timeout = std::chrono::seconds(15);
constexpr std::uint64_t source_progress_bytes_min = 4096;
// No further address is tried after this, so that the CLI gets the reason before its own timeout.
constexpr auto bootstrap_time = std::chrono::seconds(12);
constexpr std::int16_t api_versions_to_try[] = {3, 0};
// No consumer works without them. Metadata is checked with the cluster ID.
constexpr protocol::api_key required_source_apis[] = {protocol::api_key::fetch, protocol::api_key::list_offsets};

struct pending_response {
  std::optional<result<std::shared_ptr<buffer>>> frame;
  wait_list arrived;
};

bool overlaps(const std::map<std::int16_t, version_range>& versions, protocol::api_key key, version_range wanted) {
  const auto offered = versions.find(static_cast<std::int16_t>(key));
  return offered != versions.end() && offered->second.max >= wanted.min && offered->second.min <= wanted.max;
}

}  // namespace

source_client::source_client(shard_context& shard, link::settings settings, std::string cluster_id,
                             std::shared_ptr<link_limits> limits)
    : shard_(shard), settings_(std::move(settings)), cluster_id_(std::move(cluster_id)), limits_(std::move(limits)) {
  limits_->apply(settings_, shard.server().task_memory_bytes, shard.now.steady);
}

result<std::int16_t> source_client::channel::version_of(protocol::api_key key, version_range wanted) const {
  const auto api_key = static_cast<std::int16_t>(key);
  if (overlaps(versions, key, wanted)) return std::min(versions.at(api_key).max, wanted.max);
  return fail(errc::unsupported, fmt::format("{} does not support {} in any version from {} to {}", to_string(at),
                                             protocol::find_api(api_key)->name, wanted.min, wanted.max));
}

std::uint64_t source_client::connection_id(broker_id to) const {
  const auto found = channels_.find(to);
  return found != channels_.end() ? found->second->id : 0;
}

link::source_features source_client::features() const {
  using protocol::api_key;
  const auto has = [this](api_key key, std::int16_t min = 0) {
    const version_range wanted{std::max(min, source_versions(key).min), source_versions(key).max};
    return std::ranges::all_of(offered_, [&](const auto& broker) { return overlaps(broker.second, key, wanted); });
  };
  return {.describes_configs = has(api_key::describe_configs),
          .lists_groups = has(api_key::list_groups),
          .fetches_offsets = has(api_key::offset_fetch),
          .finds_coordinators = has(api_key::find_coordinator),
          .has_group_states = has(api_key::list_groups, link::list_groups_with_states),
          .has_stable_offsets = has(api_key::offset_fetch, link::offset_fetch_with_stable),
          .has_last_stable_offset = has(api_key::list_offsets, link::list_offsets_with_isolation),
          .has_log_end_offset = !hides_log_end_,
          .has_topic_ids = has(api_key::metadata, link::metadata_with_topic_ids),
          .reports_divergence = has(api_key::fetch, link::fetch_with_divergence)};
}

task<result<source_client::channel_ptr>> source_client::find_channel(broker_id to) {
  if (to == any_broker) co_return co_await connect_to_any();
  if (!brokers_.contains(to)) co_return fail(errc::not_found, fmt::format("the source has no broker {}", to.value()));
  co_return co_await connect(to, brokers_.at(to));
}

task<result<std::int16_t>> source_client::negotiate(broker_id to, protocol::api_key key) {
  const auto found = co_await find_channel(to);
  if (!found) co_return found.error();
  co_return (*found)->version_of(key, source_versions(key));
}

task<result<source_client::channel_ptr>> source_client::connect(broker_id to, link::source_endpoint at) {
  auto current = channels_[to];
  if (!current || current->at != at || !current->is_usable()) {
    const std::shared_ptr<shared_budget> memory(limits_, &limits_->memory);
    current = std::make_shared<channel>(channel{at, shard_.env.connect_source({at, settings_.security, memory})});
    current->id = ++last_connection_id_;
    channels_[to] = current;
    tasks_.spawn(verify(to, current));
  }
  while (!current->is_verified && !current->failure) co_await current->settled.wait();
  if (current->failure) co_return *current->failure;
  co_return current;
}

// The bootstrap servers come first, because their names can follow a source whose brokers were all replaced.
task<result<source_client::channel_ptr>> source_client::connect_to_any() {
  if (const auto current = channels_.find(any_broker); current != channels_.end() && current->second->is_usable())
    co_return co_await connect(any_broker, current->second->at);
  auto addresses = settings_.bootstrap;
  for (const auto& [id, at] : brokers_) {
    if (std::ranges::count(settings_.bootstrap, at) == 0) addresses.push_back(at);
  }
  const auto deadline = shard_.now.steady + bootstrap_time;
  std::optional<error> first;
  for (std::size_t i = 0; i < addresses.size() && shard_.now.steady < deadline; ++i) {
    const auto& address = addresses[next_address_++ % addresses.size()];
    auto found = co_await connect(any_broker, address);
    if (found) co_return found;
    if (!first || found.error().code == errc::fenced) first = found.error();
  }
  co_return *first;
}

task<> source_client::verify(broker_id id, channel_ptr to) {
  auto checked = co_await read_versions(to);
  if (checked) checked = co_await check_cluster_id(to);
  if (checked) {
    to->is_verified = true;
    offered_[id] = to->versions;
  } else {
    to->failure = checked.error();
    to->connection.reset();
  }
  to->settled.wake_all();
}

task<result<void>> source_client::read_versions(channel_ptr to) {
  protocol::api_versions_request request;
  request.client_software_name = protocol::own_software_name;
  request.client_software_version = "link";
  // A broker that lacks the first version responds with an error in version 0 (KIP-511).
  for (const auto version : api_versions_to_try) {
    auto frame = co_await exchange(to, version, protocol::message_ref::of(request));
    if (!frame) co_return frame.error();
    const auto response = decode<protocol::api_versions_response>(std::move(frame), version);
    if (!response || response->body.error_code != protocol::error_code::none) continue;
    for (const auto& api : response->body.api_keys) to->versions[api.api_key] = {api.min_version, api.max_version};
    for (const auto key : required_source_apis) {
      if (const auto offered = to->version_of(key, source_versions(key)); !offered) co_return offered.error();
    }
    co_return result<void>();
  }
  co_return fail(errc::unsupported, to_string(to->at) + " is not a Kafka broker (check the port)");
}

task<result<void>> source_client::check_cluster_id(channel_ptr to) {
  const auto version = to->version_of(protocol::api_key::metadata, source_versions(protocol::api_key::metadata));
  if (!version) co_return version.error();
  protocol::metadata_request request;
  request.topics.emplace();
  request.allow_auto_topic_creation = false;
  auto frame = co_await exchange(to, *version, protocol::message_ref::of(request));
  const auto response = decode<protocol::metadata_response>(std::move(frame), *version);
  if (!response) co_return response.error();
  const auto id = response->body.cluster_id.value_or("");
  if (id.empty() || link::sanitized(id) != id)
    co_return fail(errc::corrupt, to_string(to->at) + " did not return a valid cluster ID");
  if (cluster_id_.empty()) cluster_id_ = id;
  if (id == cluster_id_) co_return result<void>();
  co_return fail(errc::fenced, fmt::format("{} belongs to cluster {}, but the link's source is cluster {}",
                                           to_string(to->at), id, cluster_id_));
}

task<frame_result> source_client::exchange(channel_ptr over, std::int16_t version, protocol::message_ref request) {
  protocol::request_header header;
  header.api_version = version;
  header.client_id = "jackdaw-link";
  return transmit(std::move(over), protocol::encode_request_frame(std::move(header), request), request.name);
}

task<frame_result> source_client::transmit(channel_ptr over, result<std::vector<std::byte>> frame, const char* name) {
  if (!over->connection) co_return fail(errc::closed, "no connection to the source");
  if (!frame) co_return frame.error();
  const auto pending = std::make_shared<pending_response>();
  const auto connection = over->connection;
  connection->call(std::move(*frame), [pending](frame_result response) {
    pending->frame = std::move(response);
    pending->arrived.wake_all();
  });
  while (!pending->frame) {
    const auto received = connection->received_bytes();
    co_await pending->arrived.wait_until(shard_, shard_.now.steady + source_timeout);
    if (!pending->frame && connection->received_bytes() < received + source_progress_bytes_min) {
      pending->frame = fail(errc::timed_out, fmt::format("{}: {} timed out after {} s", to_string(over->at), name,
                                                         source_timeout.count()));
    }
  }
  if (!*pending->frame) {
    over->failure = pending->frame->error();
    over->connection.reset();
  }
  co_return std::move(*pending->frame);
}

task<result<link::source_metadata>> source_client::fetch_metadata(const std::vector<std::string>* topics) {
  protocol::metadata_request request;
  request.allow_auto_topic_creation = false;
  request.topics.reset();
  if (topics != nullptr) {
    request.topics.emplace();
    for (const auto& name : *topics) request.topics->emplace_back().name = name;
  }
  const auto response = co_await call(to_source(*this), request);
  if (!response) co_return response.error();
  auto read = link::read_metadata(response->body);
  if (read.brokers.empty()) {
    disconnect(any_broker);
    co_return fail(errc::not_found, "the source's metadata lists no brokers");
  }
  brokers_ = read.brokers;
  const auto is_removed = [this](const auto& c) { return c.first != any_broker && !brokers_.contains(c.first); };
  std::erase_if(channels_, is_removed);
  std::erase_if(offered_, is_removed);
  co_return read;
}

}  // namespace jackdaw::broker
