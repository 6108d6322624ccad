// Requests to a link's source cluster. Each connection negotiates versions and checks the cluster ID before its first
// request.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "context/calls.hpp"
#include "jackdaw/broker/source_connection.hpp"
#include "jackdaw/link/source_metadata.hpp"
#include "jackdaw/link/source_versions.hpp"
#include "link_pools.hpp"

namespace jackdaw::broker {

struct version_range {
  std::int16_t min = 0;
  std::int16_t max = 0;
};

// The versions in which a link can send each API. Empty if it does not send the API.
constexpr version_range source_versions(protocol::api_key key) noexcept {
  using protocol::api_key;
  switch (key) {
    case api_key::create_acls:
    case api_key::describe_acls: return {1, 3};
    case api_key::describe_client_quotas: return {0, 1};
    case api_key::describe_cluster:
    case api_key::describe_cluster_links: return {0, 0};
    case api_key::describe_configs: return {1, 4};
    case api_key::fetch: return {5, 15};
    case api_key::find_coordinator: return {0, 3};
    case api_key::list_groups: return {0, 5};
    case api_key::list_offsets: return {1, 7};
    case api_key::metadata: return {4, 12};
    case api_key::offset_fetch: return {2, 9};
    case api_key::offset_for_leader_epoch: return {3, 4};
    default: return {0, -1};
  }
}

// Tasks that use it must not outlive it.
class source_client {
 public:
  static constexpr broker_id any_broker{-1};

  // An empty `cluster_id` is taken from the first connection.
  source_client(shard_context& shard, link::settings settings, std::string cluster_id,
                std::shared_ptr<link_limits> limits);

  const link::settings& settings() const noexcept { return settings_; }
  const std::string& cluster_id() const noexcept { return cluster_id_; }
  link_limits& limits() const noexcept { return *limits_; }

  // Of all topics if `topics` is null. Also updates the brokers' addresses.
  task<result<link::source_metadata>> fetch_metadata(const std::vector<std::string>* topics);

  // Connects if necessary, so that a request can be built afterwards from the newest state and for that version.
  task<result<std::int16_t>> negotiate(broker_id to, protocol::api_key key);
  // Changes with each new connection to the broker; 0 if there is none.
  std::uint64_t connection_id(broker_id to) const;
  // As of the brokers that have been connected. Before the first, everything is treated as supported.
  link::source_features features() const;
  // The source has rejected a ListOffsets request for the log end offset.
  void note_hidden_log_end() noexcept { hides_log_end_ = true; }
  void disconnect(broker_id from) { channels_.erase(from); }

 private:
  friend class to_source;

  struct channel {
    link::source_endpoint at;
    std::shared_ptr<source_connection> connection;
    std::uint64_t id = 0;
    std::map<std::int16_t, version_range> versions{};
    bool is_verified = false;
    std::optional<error> failure{};
    wait_list settled{};  // verified or failed

    bool is_usable() const { return !failure && (!is_verified || connection->is_usable()); }
    result<std::int16_t> version_of(protocol::api_key key, version_range wanted) const;
  };
  using channel_ptr = std::shared_ptr<channel>;

  template <class Request, class Response = typename Request::response>
  task<call_result<Response>> send(broker_id to, version_range wanted, const Request* request) {
    const auto over = co_await find_channel(to);
    if (!over) co_return over.error();
    const auto version = (*over)->version_of(static_cast<protocol::api_key>(Request::api_key), wanted);
    if (!version) co_return version.error();
    auto frame = co_await exchange_downgraded(*over, *version, *request);
    co_return decode<Response>(std::move(frame), *version);
  }

  // exchange() encodes the request before it returns. Only a request in a version below 12 may need a copy.
  template <class Request>
  task<frame_result> exchange_downgraded(channel_ptr over, std::int16_t version, const Request& request) {
    if constexpr (requires(Request& changed) { link::downgrade(changed, version); }) {
      if (version < link::fetch_with_divergence) {
        auto copy = request;
        link::downgrade(copy, version);
        return exchange(std::move(over), version, protocol::message_ref::of(copy));
      }
    }
    return exchange(std::move(over), version, protocol::message_ref::of(request));
  }

  // Decoded rows are larger than their bytes, so the link's memory limits them too.
  template <class Response>
  call_result<Response> decode(frame_result frame, std::int16_t version) const {
    if (!frame) return frame.error();
    call_response<Response> out{std::move(*frame), {}};
    protocol::reader in(out.frame->view(), limits_->memory.limit());
    const auto header = protocol::decode_response_header(in, *protocol::find_api(Response::api_key), version);
    if (header) out.body.decode(in, version);
    in.expect_end();
    if (header && in.ok()) return out;
    const auto why = header ? protocol::wire_failure(in, Response::message_name, version) : header.error();
    return fail(errc::corrupt, "invalid response from the source, or too large for the link's --memory: " + why.detail);
  }

  task<result<channel_ptr>> find_channel(broker_id to);
  task<result<channel_ptr>> connect(broker_id to, link::source_endpoint at);
  task<result<channel_ptr>> connect_to_any();
  task<> verify(broker_id id, channel_ptr to);
  task<result<void>> read_versions(channel_ptr to);
  task<result<void>> check_cluster_id(channel_ptr to);
  task<frame_result> exchange(channel_ptr over, std::int16_t version, protocol::message_ref request);
  task<frame_result> transmit(channel_ptr over, result<std::vector<std::byte>> frame, const char* name);

  shard_context& shard_;
  link::settings settings_;
  std::string cluster_id_;
  std::shared_ptr<link_limits> limits_;
  std::map<broker_id, link::source_endpoint> brokers_;
  std::map<broker_id, channel_ptr> channels_;
  // The versions of each broker's last verified connection, which a reconnection does not forget.
  std::map<broker_id, std::map<std::int16_t, version_range>> offered_;
  std::size_t next_address_ = 0;
  std::uint64_t last_connection_id_ = 0;
  bool hides_log_end_ = false;
  task_scope tasks_{shard_.tasks};
};

// The destination of call() (context/calls.hpp) for a broker of the source.
class to_source {
 public:
  explicit to_source(source_client& client, broker_id id = source_client::any_broker) noexcept
      : client_(&client), id_(id) {}

  template <class Request>
  auto send(const Request& request) const {
    constexpr auto wanted = source_versions(static_cast<protocol::api_key>(Request::api_key));
    static_assert(wanted.min <= wanted.max, "see source_versions()");
    return client_->send(id_, wanted, &request);
  }
  template <class Request>
  auto send(const versioned_request<Request>& request) const {
    // A Fetch request by topic name can be sent in any lower version too.
    constexpr auto key = static_cast<protocol::api_key>(Request::api_key);
    const bool is_by_name = key == protocol::api_key::fetch && request.version < link::fetch_with_topic_ids;
    const version_range wanted{is_by_name ? source_versions(key).min : request.version, request.version};
    return client_->send(id_, wanted, request.message);
  }

 private:
  source_client* client_;
  broker_id id_;
};

// Runs on the client's shard, and may connect first. It has no deadline: it times out when the source stops sending.
// Any error can mean that the request was executed.
template <class Request>
auto call(const to_source& to, const Request& request) {
  return to.send(request);
}

}  // namespace jackdaw::broker
