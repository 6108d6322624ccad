#include <fmt/format.h>
#include <openssl/crypto.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <cstdlib>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include "gss_library.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/disk/threads.hpp"
#include "jackdaw/net/log.hpp"
#include "service_ticket.hpp"
#include "source_jobs.hpp"

namespace jackdaw::net {
namespace {

using renewal_clock = std::chrono::steady_clock;

// Shorter than the timeout of a SASL step, so that the error names the KDC.
constexpr std::chrono::seconds kdc_timeout{5};
constexpr std::chrono::seconds kdc_backoff_min{1};
constexpr std::chrono::seconds kdc_backoff_max{8};
constexpr std::chrono::seconds rejected_ticket_backoff{5};
constexpr std::chrono::minutes unused_service_timeout{1};
// A link's source chooses the host names.
constexpr std::size_t kerberos_services_max = 1024;

std::atomic<int>& ticket_threads() {
  static std::atomic<int> count{0};
  return count;
}

// exit() finalizes the library, so threads should have left it. One that takes longer is waiting for the KDC.
void await_ticket_threads() {
  for (int waited_ms = 0; waited_ms < 300 && ticket_threads() != 0; ++waited_ms)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

// The service tickets of one principal, by host. A ticket is replaced only by a new one, and the mutex is never held
// during a request to the KDC.
class ticket_store : public std::enable_shared_from_this<ticket_store> {
 public:
  explicit ticket_store(kerberos_client_options options) : options_(std::move(options)) {}

  result<service_ticket> get(const std::string& host) {
    std::unique_lock lock(mutex_);
    if (auto started = start_thread(); !started) return started.error();
    if (services_.size() >= kerberos_services_max && !services_.contains(host))
      services_.erase(std::ranges::min_element(services_, {}, [](const auto& s) { return s.second->used_at; }));
    const auto entry = services_.try_emplace(host, std::make_shared<service>()).first->second;
    entry->used_at = renewal_clock::now();
    if (!entry->has_valid_ticket() && !entry->failure) {
      entry->due_at = entry->used_at;
      changed_.notify_all();
      changed_.wait_for(lock, kdc_timeout, [&entry] { return entry->has_valid_ticket() || entry->failure; });
    }
    if (entry->has_valid_ticket()) return entry->ticket;
    // Later callers fail at once, until the thread has succeeded.
    if (!entry->failure) {
      entry->failure = fail(errc::unreachable,
                            fmt::format("cannot obtain a Kerberos ticket for {}/{}: the KDC did not respond within {} "
                                        "seconds. Check it, and the realm's kdc entries in krb5.conf",
                                        options_.login.service_name, host, kdc_timeout.count()));
    }
    return *entry->failure;
  }

  // The server may have a new key. The old ticket stays in use until the KDC has issued another one.
  void renew_early(const std::string& host) {
    const std::lock_guard lock(mutex_);
    const auto found = services_.find(host);
    if (found == services_.end()) return;
    found->second->due_at = std::min(found->second->due_at, found->second->requested_at + rejected_ticket_backoff);
    changed_.notify_all();
  }

  void close() {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
    changed_.notify_all();
  }

 private:
  struct service {
    service_ticket ticket;
    std::optional<error> failure;  // of the last request
    renewal_clock::time_point due_at, requested_at, used_at;
    std::chrono::seconds retry_delay = kdc_backoff_min;

    bool has_valid_ticket() const { return std::chrono::system_clock::now() < ticket.expires_at; }
  };

  result<void> start_thread() {
    if (has_thread_) return {};
    static std::once_flag once;
    std::call_once(once, [] {
      // The library's plugins use OpenSSL. Its exit handler is registered first, so that it runs after the wait.
      ::OPENSSL_init_crypto(OPENSSL_INIT_LOAD_CRYPTO_STRINGS, nullptr);
      static_cast<void>(std::atexit(await_ticket_threads));
    });
    ++ticket_threads();
    has_thread_ = true;
    // The library cannot interrupt a request to the KDC, so a shutdown must be able to leave the thread behind.
    detached_jobs threads(nullptr, [this](unique_function<void()>, unique_function<void()>) { has_thread_ = false; });
    threads.run(
        [self = shared_from_this()]() mutable {
          disk::configure_thread("kerberos", 0);
          std::exchange(self, nullptr)->run();
          // Once the count is zero, exit() may finalize OpenSSL before this thread's destructors run.
          ::OPENSSL_thread_stop();
          --ticket_threads();
        },
        nullptr);
    if (has_thread_) return {};
    --ticket_threads();
    return fail(errc::busy, "cannot start a thread for Kerberos: " + std::string(disk::thread_limit_advice));
  }

  void run() {
    std::unique_lock lock(mutex_);
    while (!is_closed_ && !(options_.owner && options_.owner->expired())) {
      const auto now = renewal_clock::now();
      std::erase_if(services_, [now](const auto& s) {
        return !s.second->has_valid_ticket() && now - s.second->used_at > unused_service_timeout;
      });
      const auto next = std::ranges::min_element(services_, {}, [](const auto& s) { return s.second->due_at; });
      const auto due_at = next == services_.end() ? now + std::chrono::hours(1) : next->second->due_at;
      if (now < due_at) {
        changed_.wait_until(lock, due_at);
        continue;
      }
      const auto host = next->first;
      const auto entry = next->second;
      lock.unlock();
      auto ticket = request_service_ticket(options_, host);
      lock.lock();
      record(*entry, std::move(ticket));
      changed_.notify_all();
    }
  }

  void record(service& entry, result<service_ticket> ticket) const {
    entry.requested_at = renewal_clock::now();
    if (ticket) {
      const renewal_clock::duration lifetime = ticket->expires_at - std::chrono::system_clock::now();
      entry.due_at = entry.requested_at + std::max<renewal_clock::duration>(lifetime / 2, kdc_backoff_min);
      entry.retry_delay = kdc_backoff_min;
      entry.ticket = std::move(*ticket);
      entry.failure.reset();
      return;
    }
    // Without a valid ticket, the connection reports the failure.
    if (options_.logs_failures && !is_closed_ && !entry.failure && entry.has_valid_ticket())
      server_log().warn("Kerberos ticket renewal failed; using the current ticket: {}", ticket.error().detail);
    entry.failure = ticket.error();
    entry.due_at = entry.requested_at + entry.retry_delay;
    entry.retry_delay = std::min(entry.retry_delay * 2, kdc_backoff_max);
  }

  const kerberos_client_options options_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, std::shared_ptr<service>> services_;
  bool has_thread_ = false;
  bool is_closed_ = false;
};

class mit_pending_context final : public security::gss_pending_context {
 public:
  mit_pending_context(std::shared_ptr<ticket_store> store, std::string host, service_ticket ticket)
      : store_(std::move(store)), host_(std::move(host)), ticket_(std::move(ticket)) {}
  mit_pending_context(const mit_pending_context&) = delete;
  mit_pending_context& operator=(const mit_pending_context&) = delete;
  ~mit_pending_context() override {
    if (!is_accepted_) store_->renew_early(host_);
  }

  result<std::string> begin() {
    // Near a ticket's expiry, the library would authenticate with the host's default client keytab.
    auto credential = acquire_gss_credential(
        GSS_C_INITIATE, {{"ccache", ticket_.cache_name.c_str()}, {"client_keytab", "MEMORY:no-keys"}});
    if (!credential) return credential.error();
    credential_ = std::move(*credential);
    auto service = import_gss_principal(ticket_.service);
    if (!service) return service.error();
    service_ = std::move(*service);
    return advance({}, GSS_S_CONTINUE_NEEDED);
  }

  result<std::unique_ptr<security::gss_context>> finish(std::string_view response) override {
    if (const auto verified = advance(response, GSS_S_COMPLETE); !verified) return verified.error();
    is_accepted_ = true;
    return established_gss_context(std::move(context_));
  }

 private:
  result<std::string> advance(std::string_view token, OM_uint32 expected_status) {
    OM_uint32 detail = 0;
    auto input = gss_input(token);
    gss_buffer_desc output{};
    gss_ctx_id_t handle = context_.release();
    const auto status = gss().init_sec_context(&detail, credential_.get(), &handle, service_.get(),
                                               gss_kerberos_mechanism(), GSS_C_MUTUAL_FLAG | GSS_C_INTEG_FLAG, 0,
                                               nullptr, &input, nullptr, &output, nullptr, nullptr);
    context_.reset(handle);
    auto next = take_gss_output(output);
    if (status != expected_status) return gss_failure(status, detail);
    return next;
  }

  std::shared_ptr<ticket_store> store_;
  std::string host_;
  service_ticket ticket_;  // outlives the credential, which refers to its cache
  unique_gss_credential credential_;
  unique_gss_name service_;
  unique_gss_context context_;
  bool is_accepted_ = false;
};

class mit_gss_initiator final : public security::gss_initiator {
 public:
  explicit mit_gss_initiator(kerberos_client_options options)
      : store_(std::make_shared<ticket_store>(std::move(options))) {}
  mit_gss_initiator(const mit_gss_initiator&) = delete;
  mit_gss_initiator& operator=(const mit_gss_initiator&) = delete;
  ~mit_gss_initiator() override { store_->close(); }

  result<security::initiated_context> initiate(std::string_view host) override {
    const auto name = to_lower(host);  // as in Java
    auto ticket = store_->get(name);
    if (!ticket) return ticket.error();
    auto pending = std::make_unique<mit_pending_context>(store_, name, *ticket);
    auto token = pending->begin();
    if (!token) {
      return fail(errc::invalid_argument,
                  "cannot use the Kerberos ticket for " + ticket->service + ": " + token.error().detail);
    }
    return security::initiated_context{std::move(*token), std::move(pending)};
  }

 private:
  std::shared_ptr<ticket_store> store_;
};

}  // namespace

std::shared_ptr<security::gss_initiator> make_gss_initiator(kerberos_client_options options) {
  return std::make_shared<mit_gss_initiator>(std::move(options));
}

}  // namespace jackdaw::net
