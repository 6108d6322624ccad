#include "source_credentials.hpp"

#include <algorithm>
#include <utility>

#include "jackdaw/net/kerberos_client.hpp"
#include "jackdaw/net/oauth_token.hpp"
#include "jackdaw/net/tls.hpp"

namespace jackdaw::net {
namespace {

// Limits the rate of requests to a token endpoint that fails, or whose tokens the source rejects.
constexpr duration token_retry_backoff = std::chrono::seconds(2);
// Enough for all brokers of an unreachable source, so that other links need not wait for them.
constexpr std::size_t source_lookups_max = 64;
// At most five shards work for links, which leaves some `dns` workers to this cluster.
constexpr std::size_t token_requests_max = 1;

struct source_preparation {
  std::shared_ptr<const tls_context> tls;
  result<prepared_security> outcome = prepared_security{};
  std::optional<duration> valid_for{};  // nothing: as long as the settings
};

result<std::shared_ptr<tls_context>> source_tls_context(const link::source_security& security) {
  tls_options options;
  options.keys = {security.keystore, security.keystore_password, security.key_password};
  options.trust = {security.truststore, security.truststore_password, {}};
  if (!security.tls_protocols.empty()) options.protocols = security.tls_protocols;
  options.cipher_suites = security.cipher_suites;
  options.checks_host = security.checks_host;
  auto context = tls_context::for_client(options);
  if (context) return context;
  return fail(errc::invalid_argument,
              context.error().detail + "; check the ssl.* settings in the link's source configuration");
}

result<oauth_token> request_source_token(const link::source_security& security,
                                         const std::shared_ptr<const cancellation>& cancel) {
  oauth_client client{security.oauth_endpoint, security.user, security.password, security.oauth_scope};
  if (!security.truststore.empty()) {
    client.private_ca = [&security]() -> result<std::shared_ptr<const tls_context>> {
      tls_options options;
      options.trust = {security.truststore, security.truststore_password, {}};
      auto context = tls_context::for_client(options);
      if (!context) return context.error();
      return std::shared_ptr<const tls_context>(std::move(*context));
    };
  }
  auto token = request_oauth_token(client, cancel);
  if (token) return token;
  return fail(token.error().code, token.error().detail + "; check " + std::string(link::key::oauth_endpoint) +
                                      " and the client credentials in the link's source configuration");
}

// An administrator creates a link remotely, so it has no access to this broker's keytab or ticket cache.
std::shared_ptr<security::gss_initiator> source_initiator(const std::shared_ptr<const link::source_security>& source) {
  kerberos_client_options options;
  options.login.principal = source->user;
  options.login.service_name = source->kerberos_service;
  options.keytab_content = source->keytab;
  options.owner = std::weak_ptr<const void>(source);
  options.logs_failures = true;
  return make_gss_initiator(std::move(options));
}

void prepare_source(const std::shared_ptr<const link::source_security>& source,
                    const std::shared_ptr<const cancellation>& cancel, source_preparation& job) {
  const auto& security = *source;
  if (security.uses_tls && !job.tls) {
    auto context = source_tls_context(security);
    if (!context) {
      job.outcome = context.error();
      return;
    }
    job.tls = std::move(*context);
  }
  job.outcome = prepared_security{job.tls, {}};
  if (security.mechanism == "GSSAPI") job.outcome->kerberos = source_initiator(source);
  if (!uses_token_endpoint(security)) return;
  auto token = request_source_token(security, cancel);
  // Connections are replaced after 85% of their session, and must then get a new token.
  job.valid_for = token ? token->lifetime / 4 * 3 : token_retry_backoff;
  if (token) {
    job.outcome->token = std::move(token->value);
  } else {
    job.outcome = token.error();
  }
}

}  // namespace

peer_names::run_function on_dns_worker(broker::environment& environment) {
  return [&environment](auto work, auto done) {
    environment.run_on_worker(broker::work_class::dns, std::move(work), std::move(done));
  };
}

source_credentials::source_credentials(broker::environment& environment, detached_jobs::post_function post)
    : environment_(environment),
      lookup_threads_(std::move(post), on_dns_worker(environment)),
      lookups_(source_lookups_max,
               [this](auto work, auto done) { lookup_threads_.run(std::move(work), std::move(done)); }),
      token_requests_(token_requests_max, on_dns_worker(environment)) {}

void source_credentials::prepare(const std::shared_ptr<const link::source_security>& security, prepared_function done) {
  std::erase_if(entries_, [](const auto& cached) { return cached.first.expired(); });
  auto& cached = entries_[security];
  if (environment_.read_clock() < cached.valid_until) return done(cached.outcome);
  cached.waiting.push_back(std::move(done));
  if (cached.waiting.size() > 1) return;
  const bool needs_token = uses_token_endpoint(*security);
  if (needs_token && !cancellation_) cancellation_ = std::make_shared<cancellation>();
  auto job = std::make_shared<source_preparation>(source_preparation{cached.tls});
  auto work = [security, job, cancel = cancellation_] { prepare_source(security, cancel, *job); };
  auto store = [this, security, job] {
    auto& ready = entries_[security];
    ready.tls = job->tls;
    ready.outcome = job->outcome;
    ready.prepared_at = environment_.read_clock();
    ready.valid_until = job->valid_for ? ready.prepared_at + *job->valid_for : time_point::max();
    for (auto& waiter : std::exchange(ready.waiting, {})) waiter(job->outcome);
  };
  // A token request waits for the network, which must not hold up the handshakes of this broker's clients.
  if (needs_token) return token_requests_.run(std::move(work), std::move(store));
  environment_.run_on_worker(broker::work_class::logins, std::move(work), std::move(store));
}

void source_credentials::run_lookup(unique_function<void()> work, unique_function<void()> done) {
  lookups_.run(std::move(work), std::move(done));
}

void source_credentials::reject_token(const std::shared_ptr<const link::source_security>& security) {
  auto& cached = entries_[security];
  cached.valid_until = std::min(cached.valid_until, cached.prepared_at + token_retry_backoff);
}

void source_credentials::run_sasl_step(unique_function<void()> work, unique_function<void()> done) {
  environment_.run_on_worker(broker::work_class::logins, std::move(work), std::move(done));
}

void source_credentials::run_node_sasl_step(unique_function<void()> work, unique_function<void()> done) {
  lookup_threads_.run(std::move(work), std::move(done));
}

void source_credentials::cancel() noexcept {
  lookups_.close();
  lookup_threads_.close();
  token_requests_.close();
  if (cancellation_) cancellation_->cancel();
}

}  // namespace jackdaw::net
