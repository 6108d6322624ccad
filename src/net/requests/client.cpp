#include "jackdaw/net/client.hpp"

#include <algorithm>
#include <map>

namespace jackdaw::net {

using std::chrono::milliseconds;

namespace {

constexpr milliseconds refresh_interval_min{100};
constexpr milliseconds retry_pause{50};
// A healthy first bootstrap server on a local network is the only one that gets a connection.
constexpr milliseconds bootstrap_head_start{200};

bool is_elsewhere_better(errc code, bool may_be_sent) noexcept {
  return code == errc::closed || code == errc::unreachable || (code == errc::timed_out && !may_be_sent);
}

error missing_topic(std::string_view name) {
  return fail(errc::not_found, "topic '" + std::string(name) + "' doesn't exist");
}

}  // namespace

client::client(client_options options, std::unique_ptr<client_transport> transport)
    : options_(std::move(options)), transport_(std::move(transport)) {}

client::~client() = default;

void client::send(raw_request request, broker_id to) {
  transport_->send(std::move(request), to == any_broker ? preferred_ : to);
}

bool client::is_idle() const noexcept { return transport_->is_idle(); }

bool client::poll(milliseconds wait, int also_fd) { return transport_->poll(wait, also_fd); }

result<raw_reply> client::wait_once(raw_request& request, broker_id to) {
  std::optional<result<raw_reply>> got;
  raw_request sent;
  sent.key = request.key;
  sent.version_max = request.version_max;
  sent.encode = [&request](std::int16_t version, correlation_id id) { return request.encode(version, id); };
  sent.done = [&got](result<raw_reply> reply) { got = std::move(reply); };
  send(std::move(sent), to);
  if (got) poll(milliseconds(0));  // discards a connection that failed as it started
  while (!got) poll(options_.request_timeout);
  return std::move(*got);
}

result<std::vector<std::byte>> client::encode_frame(const protocol::message_ref& request, std::int16_t version,
                                                    correlation_id id) const {
  protocol::request_header header;
  header.api_version = version;
  header.correlation_id = id;
  header.client_id = options_.client_id;
  return protocol::encode_request_frame(header, request);
}

result<raw_reply> client::wait_for(const protocol::message_ref& request, broker_id to, std::int16_t version_max) {
  raw_request raw;
  raw.key = static_cast<protocol::api_key>(request.api_key);
  raw.version_max = version_max;
  raw.encode = [&request, this](std::int16_t version, correlation_id id) { return encode_frame(request, version, id); };
  return wait_for(std::move(raw), to);
}

// With any broker, the next address is tried when one can't be reached. A timeout counts only if it precedes the
// request, as in the handshake with a stalled broker: a broker may still execute a request that it has received.
result<raw_reply> client::wait_for(raw_request request, broker_id to) {
  bool may_be_sent = false;
  auto encode = std::move(request.encode);
  request.encode = [&](std::int16_t version, correlation_id id) {
    may_be_sent = true;
    return encode(version, id);
  };
  error first{};
  const std::size_t tries = to == any_broker ? transport_->attempts_for_any_broker() : 1;
  for (std::size_t i = 0; i < tries; ++i) {
    auto reply = wait_once(request, to);
    if (reply || !is_elsewhere_better(reply.error().code, may_be_sent)) return reply;
    if (i == 0) first = reply.error();
    if (to == any_broker) preferred_ = any_broker;
  }
  return first;
}

result<client::clock::duration> client::race_bootstrap_servers() {
  const auto count = std::max<std::size_t>(options_.bootstrap.size(), 1);
  std::optional<result<raw_reply>> outcome;
  std::map<std::size_t, error> failures;
  clock::duration took{};
  const auto start = [&](std::size_t index) {
    raw_request raw;
    raw.key = protocol::api_key::metadata;
    raw.encode = [this](std::int16_t version, correlation_id id) {
      protocol::metadata_request request;
      request.allow_auto_topic_creation = version < 4;  // before 4 there is no choice
      return encode_frame(request, version, id);
    };
    raw.done = [&, index, sent = clock::now()](result<raw_reply> reply) {
      if (!reply && is_elsewhere_better(reply.error().code, false)) {
        failures.emplace(index, reply.error());
      } else if (!outcome) {
        outcome = std::move(reply);
        took = clock::now() - sent;
      }
    };
    transport_->send_to_bootstrap_server(std::move(raw), index);
  };
  const auto others_at = clock::now() + bootstrap_head_start;
  for (std::size_t started = 0; !outcome && failures.size() < count;) {
    const bool is_due = started < count && (started == 0 || !failures.empty() || clock::now() >= others_at);
    if (is_due) start(started++);
    poll(is_due ? milliseconds(0) : retry_pause);
  }
  transport_->abandon_requests();
  if (!outcome) return failures.begin()->second;
  if (!*outcome) return outcome->error();
  const auto response = decode_answer<protocol::metadata_response>(std::move(**outcome));
  if (!response) return response.error();
  metadata_.update(response->body, false);
  refreshed_ = clock::now();
  return took;
}

result<void> client::refresh_metadata(const std::optional<std::vector<std::string>>& topics, bool may_create) {
  protocol::metadata_request request;
  request.allow_auto_topic_creation = may_create;
  if (topics) {
    for (const auto& name : *topics) request.topics->emplace_back().name = name;
  } else {
    request.topics.reset();
  }
  auto answered = call<protocol::metadata_response>(request);
  if (!answered) return answered.error();
  metadata_.update(answered->body, !topics);
  refreshed_ = clock::now();
  if (topics) watched_topics_.insert(topics->begin(), topics->end());
  return {};
}

void client::refresh_metadata_later() {
  if (refreshing_ || clock::now() < refreshed_ + refresh_interval_min) return;
  refreshing_ = true;
  refreshed_ = clock::now();
  raw_request raw;
  raw.key = protocol::api_key::metadata;
  raw.encode = [this](std::int16_t version, correlation_id id) {
    protocol::metadata_request request;
    request.allow_auto_topic_creation = version < 4;  // before 4 there is no choice
    for (const auto& name : watched_topics_) request.topics->emplace_back().name = name;
    return encode_frame(request, version, id);
  };
  raw.done = [this](result<raw_reply> reply) {
    refreshing_ = false;
    refreshed_ = clock::now();
    if (!reply) return;
    auto answered = decode_answer<protocol::metadata_response>(std::move(*reply));
    if (answered) metadata_.update(answered->body, false);
  };
  send(std::move(raw), any_broker);
}

result<const topic_metadata*> client::topic(std::string_view name, milliseconds patience) {
  const auto until = clock::now() + patience;
  const std::vector<std::string> names{std::string(name)};
  while (true) {
    if (auto fresh = refresh_metadata(names); !fresh) return fresh.error();
    const topic_metadata* topic = metadata_.topic(name);
    if (topic == nullptr) return missing_topic(name);
    const bool led = std::all_of(topic->partitions.begin(), topic->partitions.end(),
                                 [](const auto& p) { return p.leader.value() >= 0; });
    if (topic->error == protocol::error_code::none && led && !topic->partitions.empty()) return topic;
    if (clock::now() >= until) {
      if (topic->error == protocol::error_code::none) return topic;
      if (topic->error == protocol::error_code::unknown_topic_or_partition) return missing_topic(name);
      return fail(errc::invalid_argument, "topic '" + std::string(name) + "': " + std::string(name_of(topic->error)));
    }
    poll(retry_pause);
  }
}

}  // namespace jackdaw::net
