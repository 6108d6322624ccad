// Requests to a link's source cluster. Each connection negotiates versions and checks the cluster ID before its first
// request.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "context/waits.hpp"
#include "jackdaw/broker/source_connection.hpp"
#include "jackdaw/link/source_metadata.hpp"
#include "jackdaw/protocol/frames.hpp"
#include "link_pools.hpp"

namespace jackdaw::broker {

template <class Response>
struct source_response {
  std::shared_ptr<buffer> frame;
  std::int16_t version = 0;
  Response body;  // has views into `frame`
};

struct version_range {
  std::int16_t min = 0;
  std::int16_t max = 0;
};
inline constexpr version_range source_metadata_versions{9, 12};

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

  // Connects if necessary, so that a request can be built afterwards from the newest state.
  task<result<std::int16_t>> negotiate(broker_id to, std::int16_t api_key, version_range wanted);
  // Over the connection that negotiate() has just verified.
  template <class Request, class Response = typename Request::response>
  task<result<source_response<Response>>> send(broker_id to, std::int16_t version, const Request* request) {
    auto frame = co_await exchange(find_verified(to), version, protocol::message_ref::of(*request));
    co_return decode<Response>(std::move(frame), version);
  }
  template <class Request, class Response = typename Request::response>
  task<result<source_response<Response>>> call(broker_id to, version_range wanted, const Request* request) {
    const auto version = co_await negotiate(to, Request::api_key, wanted);
    if (!version) co_return version.error();
    co_return co_await send(to, *version, request);
  }
  void disconnect(broker_id from) { channels_.erase(from); }

 private:
  struct channel {
    link::source_endpoint at;
    std::shared_ptr<source_connection> connection;
    std::map<std::int16_t, version_range> versions{};
    bool is_verified = false;
    std::optional<error> failure{};
    wait_list settled{};  // verified or failed

    bool is_usable() const { return !failure && (!is_verified || connection->is_usable()); }
    result<std::int16_t> version_of(std::int16_t api_key, version_range wanted) const;
  };
  using channel_ptr = std::shared_ptr<channel>;
  using frame_result = result<std::shared_ptr<buffer>>;

  // Decoded rows are larger than their bytes, so the link's memory limits them too.
  template <class Response>
  result<source_response<Response>> decode(frame_result frame, std::int16_t version) const {
    if (!frame) return frame.error();
    source_response<Response> out{std::move(*frame), version, {}};
    protocol::reader in(out.frame->view(), limits_->memory.limit());
    const auto header = protocol::decode_response_header(in, *protocol::find_api(Response::api_key), version);
    if (header) out.body.decode(in, version);
    in.expect_end();
    if (header && in.ok()) return out;
    const auto why = header ? protocol::wire_failure(in, Response::message_name, version) : header.error();
    return fail(errc::corrupt, "invalid response from the source, or too large for the link's --memory: " + why.detail);
  }

  channel_ptr find_verified(broker_id to) const;
  task<result<channel_ptr>> connect(broker_id to, link::source_endpoint at);
  task<result<channel_ptr>> connect_to_any();
  task<> verify(channel_ptr to);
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
  std::size_t next_address_ = 0;
  task_scope tasks_{shard_.tasks};
};

}  // namespace jackdaw::broker
