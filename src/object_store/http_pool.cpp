#include "http_pool.hpp"

#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/net/tls.hpp"

namespace jackdaw::store {
namespace {

// NAT gateways drop idle connections silently, and the addresses of a service change.
constexpr auto connection_idle_max = std::chrono::seconds(15);
constexpr auto connection_age_max = std::chrono::minutes(5);
constexpr std::size_t transfer_rate_min = 32 * 1024;
constexpr std::size_t buffered_response_max = 16 * 1024 * 1024;  // fits Azure's 5,000 entries with long keys

}  // namespace

result<std::shared_ptr<net::tls_context>> load_tls_context(const std::string& ca_file) {
  net::tls_options options;
  if (ca_file.empty()) return net::tls_context::for_client(options);
  const auto bytes = disk::whole_file(ca_file);
  if (bytes) options.trust.bytes = *bytes;
  auto context = bytes ? net::tls_context::for_client(options) : bytes.error();
  if (context) return context;
  return fail(errc::invalid_argument,
              "Invalid CA file in jackdaw.remote.storage.ca.file or AWS_CA_BUNDLE: " + context.error().detail);
}

result<http_pool::connection> http_pool::acquire(const net::web_address& server, duration timeout) {
  const auto now = clock::now();
  {
    const auto idle = idle_.lock();
    idle->remove_if([now](const connection& c) {
      return now - c.used_at > connection_idle_max || now - c.opened_at > connection_age_max;
    });
    for (auto at = idle->begin(); at != idle->end(); ++at) {
      const auto& peer = at->client.server();
      if (peer.host != server.host || peer.port != server.port || peer.is_secure != server.is_secure ||
          at->timeout != timeout)
        continue;
      auto found = std::move(*at);
      idle->erase(at);
      return found;
    }
  }
  net::http_client_options options{.patience = timeout,
                                   .body_bytes_max = buffered_response_max,
                                   .bytes_per_second_min = transfer_rate_min,
                                   .cancel = cancellation_,
                                   .proxy = settings_.proxy};
  if (server.is_secure) {
    const std::lock_guard lock(tls_mutex_);
    if (!tls_) {
      auto loaded = load_tls_context(settings_.ca_file);
      if (!loaded) return loaded.error();
      tls_ = std::move(*loaded);
    }
    options.tls = tls_;
  }
  return connection{net::http_client(server, std::move(options)), timeout, now, now};
}

error http_pool::explain(error failure) {
  const auto mentions = [&](std::string_view text) { return failure.detail.find(text) != std::string::npos; };
  if (mentions("certificate verify failed")) {
    const std::lock_guard lock(tls_mutex_);
    if (!settings_.ca_file.empty()) tls_.reset();  // so that a new CA needs no restart
    return fail(errc::invalid_argument,
                failure.detail + (mentions("mismatch")
                                      ? ". Use a host name from the server's certificate in the endpoint"
                                      : ". For a private CA, set jackdaw.remote.storage.ca.file or AWS_CA_BUNDLE"));
  }
  if (mentions("wrong version number"))
    return fail(errc::invalid_argument, failure.detail + ". The server does not use TLS on this port");
  // Never errc::corrupt, which would blame the object.
  failure.code = mentions("timed out") ? errc::timed_out : errc::unreachable;
  return failure;
}

result<net::http_answer> http_pool::send(const net::web_address& server, const net::http_question& request,
                                         duration timeout) {
  if (cancellation_->is_cancelled()) return shut_down_error();
  auto used = acquire(server, timeout);
  if (!used) return used.error();
  auto response = used->client.ask(request);
  if (!response) {
    auto failure = explain(response.error());
    // The other connections probably lead to the same dead host, and each would cost another timeout.
    if (failure.code == errc::timed_out) idle_.lock()->clear();
    return cancellation_->is_cancelled() ? shut_down_error() : failure;
  }
  used->used_at = clock::now();
  // After a server error, a new connection can reach a healthier host.
  if (response->status < 500) idle_.lock()->push_front(std::move(*used));
  return response;
}

}  // namespace jackdaw::store
