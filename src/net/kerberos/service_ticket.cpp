#include "service_ticket.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <map>
#include <mutex>
#include <system_error>
#include <utility>

#include "gss_library.hpp"
#include "jackdaw/base/guarded.hpp"
#include "jackdaw/net/unique_fd.hpp"
#include "keytab.hpp"

namespace jackdaw::net {
namespace {

// A KDC resets its count of failed attempts only after a period without any, which is usually 15 to 30 minutes.
constexpr std::chrono::hours rejected_key_backoff{1};
constexpr std::string_view rejected_key_advice =
    "The KDC rejected the key: replace the keytab. To avoid an account lockout, this process retries the same key "
    "only once an hour";

// Shared by all shards, links and listeners that use the same keys, because the KDC counts failures by account.
struct key_attempts {
  std::mutex mutex;  // held during a request, so that only one can fail
  krb5_error_code rejection = 0;
  std::chrono::steady_clock::time_point retry_at;

  bool is_backing_off() const { return std::chrono::steady_clock::now() < retry_at; }
};

std::shared_ptr<key_attempts> attempts_with(std::size_t keys_hash) {
  // Never destroyed, because a ticket thread can outlive main().
  static auto* const all = new guarded<std::map<std::size_t, std::shared_ptr<key_attempts>>>();
  const auto known = all->lock();
  std::erase_if(*known, [](const auto& entry) {
    if (entry.second.use_count() > 1) return false;
    const std::lock_guard lock(entry.second->mutex);
    return !entry.second->is_backing_off();
  });
  return known->try_emplace(keys_hash, std::make_shared<key_attempts>()).first->second;
}

std::string_view kerberos_advice(krb5_error_code code, bool uses_keytab) {
  switch (code) {
    case KRB5_KDC_UNREACH:
    case KRB5_REALM_CANT_RESOLVE: return "The KDC is unreachable: check it, and the realm's kdc entries in krb5.conf";
    case KRB5_REALM_UNKNOWN:
    case KRB5_CONFIG_NODEFREALM: return "Add the realm and its KDC to krb5.conf";
    case KRB5KRB_AP_ERR_SKEW:
    case KRB5_KDCREP_SKEW:
    case KRB5KRB_AP_ERR_TKT_NYV: return "Synchronize this host's clock with the KDC";
    case KRB5KDC_ERR_S_PRINCIPAL_UNKNOWN:
      return "Check sasl.kerberos.service.name, and connect to the host name that is in the broker's principal";
    case KRB5KDC_ERR_C_PRINCIPAL_UNKNOWN: return "Check the principal in the JAAS entry";
    default: break;
  }
  return uses_keytab ? "Check the keytab and the principal with: kinit -k -t KEYTAB PRINCIPAL"
                     : "Check the ticket cache with klist, and run kinit";
}

// The library's handles for one request. It then lives on as the owner of the ticket's cache.
class ticket_request {
 public:
  ticket_request() = default;
  ticket_request(const ticket_request&) = delete;
  ticket_request& operator=(const ticket_request&) = delete;
  ~ticket_request() {
    if (context_ == nullptr) return;
    if (ticket_ != nullptr) gss().free_creds(context_, ticket_);
    if (ticket_cache_ != nullptr) gss().cc_destroy(context_, ticket_cache_);
    if (client_ != nullptr) gss().free_principal(context_, client_);
    if (server_ != nullptr) gss().free_principal(context_, server_);
    gss().free_context(context_);
  }

  result<service_ticket> run(const kerberos_client_options& options, const std::string& host, bool uses_keytab) {
    const auto& login = options.login;
    auto code = gss().init_context(&context_);
    if (code != 0) return fail(errc::invalid_argument, "invalid Kerberos configuration: run klist to see the cause");
    if (!login.principal.empty()) code = gss().parse_name(context_, login.principal.c_str(), &client_);
    krb5_ccache source = nullptr;
    if (code == 0) code = uses_keytab ? authenticate(options, source) : open_user_cache(login.ticket_cache, source);
    if (code == 0) code = build_server_name(login.service_name, host);
    if (code == 0) code = request_ticket(source);
    if (code == 0) code = store(*ticket_, ticket_cache_);
    auto outcome = code == 0 ? result<service_ticket>(describe()) : result<service_ticket>(explain(code, uses_keytab));
    if (source != nullptr) (uses_keytab ? gss().cc_destroy : gss().cc_close)(context_, source);
    return outcome;
  }

 private:
  krb5_error_code open_user_cache(const std::string& name, krb5_ccache& cache) {
    const auto code =
        name.empty() ? gss().cc_default(context_, &cache) : gss().cc_resolve(context_, name.c_str(), &cache);
    return code != 0 || client_ != nullptr ? code : gss().cc_get_principal(context_, cache, &client_);
  }

  // Puts a new ticket-granting ticket in a new memory cache.
  krb5_error_code authenticate(const kerberos_client_options& options, krb5_ccache& cache) {
    if (client_ == nullptr) return KRB5_PARSE_MALFORMED;
    auto path = options.login.keytab;
    // The library parses keytabs only from files. This file is in memory and has no name in any directory.
    const unique_fd file(options.keytab_content ? ::memfd_create("keytab", MFD_CLOEXEC) : -1);
    if (const auto& content = options.keytab_content) {
      if (!file) return errno;
      if (::write(file.get(), content->data(), content->size()) != static_cast<ssize_t>(content->size())) return EIO;
      path = "/proc/self/fd/" + std::to_string(file.get());
    }
    krb5_keytab keytab = nullptr;
    auto code = open_keytab(context_, path, keytab);
    if (code != 0) return code;
    krb5_creds granting{};
    code = request_unless_rejected(keytab, granting);
    gss().kt_close(context_, keytab);
    if (code != 0) return code;
    code = store(granting, cache);
    gss().free_cred_contents(context_, &granting);
    return code;
  }

  // Repeats the last rejection without contacting the KDC, until the keys change or the backoff has passed.
  krb5_error_code request_unless_rejected(krb5_keytab keytab, krb5_creds& granting) {
    std::string keys(client_->realm.data, client_->realm.length);
    for (int i = 0; i < client_->length; ++i) keys.append("/").append(client_->data[i].data, client_->data[i].length);
    const auto code = for_each_key(context_, keytab, client_, [&keys](const krb5_keytab_entry& entry) {
      const std::string_view key(reinterpret_cast<const char*>(entry.key.contents), entry.key.length);
      keys += fmt::format(" {}:{}", entry.vno, std::hash<std::string_view>()(key));
      return 0;
    });
    if (code != 0) return code;
    const auto attempts = attempts_with(std::hash<std::string>()(keys));
    const std::lock_guard lock(attempts->mutex);
    if (!attempts->is_backing_off()) {
      const auto outcome = request_granting_ticket(keytab, granting);
      if (outcome != KRB5KDC_ERR_PREAUTH_FAILED && outcome != KRB5KRB_AP_ERR_BAD_INTEGRITY) return outcome;
      attempts->rejection = outcome;
      attempts->retry_at = std::chrono::steady_clock::now() + rejected_key_backoff;
    }
    is_key_rejected_ = true;
    return attempts->rejection;
  }

  // The library prefers the certificates in krb5.conf's pkinit_identities to the keytab, so a link with invalid keys
  // could authenticate as the broker's host. An explicit identity replaces that list, and this one is empty.
  krb5_error_code request_granting_ticket(krb5_keytab keytab, krb5_creds& granting) {
    krb5_get_init_creds_opt* options = nullptr;
    auto code = gss().get_init_creds_opt_alloc(context_, &options);
    if (code != 0) return code;
    code = gss().get_init_creds_opt_set_pa(context_, options, "X509_user_identity", "FILE:/dev/null");
    if (code == 0) code = gss().get_init_creds_keytab(context_, &granting, client_, keytab, 0, nullptr, options);
    gss().get_init_creds_opt_free(context_, options);
    return code;
  }

  // The name is not of the host-based type, which the library would canonicalize through DNS.
  krb5_error_code build_server_name(const std::string& service, const std::string& host) {
    std::string realm(client_->realm.data, client_->realm.length);
    if (char** mapped = nullptr; gss().get_host_realm(context_, host.c_str(), &mapped) == 0) {
      if (mapped[0] != nullptr && mapped[0][0] != '\0') realm = mapped[0];
      gss().free_host_realm(context_, mapped);
    }
    return gss().build_principal(context_, &server_, static_cast<unsigned>(realm.size()), realm.c_str(),
                                 service.c_str(), host.c_str(), static_cast<const char*>(nullptr));
  }

  krb5_error_code request_ticket(krb5_ccache source) {
    krb5_creds wanted{};
    wanted.client = client_;
    wanted.server = server_;
    return gss().get_credentials(context_, 0, source, &wanted, &ticket_);
  }

  krb5_error_code store(krb5_creds& credentials, krb5_ccache& cache) {
    auto code = gss().cc_new_unique(context_, "MEMORY", nullptr, &cache);
    if (code == 0) code = gss().cc_initialize(context_, cache, credentials.client);
    return code != 0 ? code : gss().cc_store_cred(context_, cache, &credentials);
  }

  service_ticket describe() const {
    service_ticket ticket;
    if (char* name = nullptr; gss().unparse_name(context_, ticket_->server, &name) == 0) {
      ticket.service = name;
      gss().free_unparsed_name(context_, name);
    }
    ticket.cache_name = std::string("MEMORY:") + gss().cc_get_name(context_, ticket_cache_);
    // The library's time includes the offset to the KDC's clock. Its timestamps are unsigned from 2038 on.
    krb5_timestamp now = 0;
    gss().timeofday(context_, &now);
    const auto left = static_cast<std::uint32_t>(ticket_->times.endtime) - static_cast<std::uint32_t>(now);
    ticket.expires_at = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()) +
                        std::chrono::seconds(static_cast<std::int32_t>(left));
    return ticket;
  }

  error explain(krb5_error_code code, bool uses_keytab) const {
    const char* const message = gss().get_error_message(context_, code);
    auto text =
        fmt::format("{}. {}", message, is_key_rejected_ ? rejected_key_advice : kerberos_advice(code, uses_keytab));
    gss().free_error_message(context_, message);
    return fail(code == KRB5_KDC_UNREACH ? errc::unreachable : errc::invalid_argument, std::move(text));
  }

  krb5_context context_ = nullptr;
  krb5_principal client_ = nullptr;
  krb5_principal server_ = nullptr;
  krb5_creds* ticket_ = nullptr;
  krb5_ccache ticket_cache_ = nullptr;
  bool is_key_rejected_ = false;
};

result<service_ticket> request_ticket_with(const kerberos_client_options& options, const std::string& host,
                                           bool uses_keytab) {
  const auto request = std::make_shared<ticket_request>();
  auto ticket = request->run(options, host, uses_keytab);
  if (ticket) ticket->cache = request;
  return ticket;
}

// As in Java, the ticket cache takes precedence over the keytab.
result<service_ticket> request_ticket_of_login(const kerberos_client_options& options, const std::string& host) {
  if (auto loaded = load_gss_library(); !loaded) return loaded.error();
  if (options.keytab_content) return request_ticket_with(options, host, true);
  const auto& login = options.login;
  if (login.uses_ticket_cache) {
    auto ticket = request_ticket_with(options, host, false);
    if (ticket || !login.uses_keytab) return ticket;
  }
  if (!login.keytab.empty() && ::access(login.keytab.c_str(), R_OK) != 0) {
    const auto reason = std::generic_category().message(errno);
    return fail(errc::invalid_argument, "cannot read the keytab " + login.keytab + ": " + reason);
  }
  return request_ticket_with(options, host, true);
}

}  // namespace

result<service_ticket> request_service_ticket(const kerberos_client_options& options, const std::string& host) {
  auto ticket = request_ticket_of_login(options, host);
  if (ticket) return ticket;
  return fail(ticket.error().code, fmt::format("cannot obtain a Kerberos ticket for {}/{}: {}",
                                               options.login.service_name, host, ticket.error().detail));
}

}  // namespace jackdaw::net
