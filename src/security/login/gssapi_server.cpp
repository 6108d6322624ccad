#include "jackdaw/security/gssapi_server.hpp"

#include <optional>
#include <utility>

#include "jackdaw/security/login_policy.hpp"

namespace jackdaw::security {
namespace {

// Active Directory issues tickets of up to 64 KiB. sasl.server.max.receive.size does not limit re-authentication.
constexpr std::size_t gssapi_token_bytes_max = 128 * 1024;
// The library's messages quote names from the token.
constexpr std::size_t gssapi_reason_bytes_max = 500;
// A bit mask of security layers, then the maximum size of a protected message. Only "no security layer" is offered.
constexpr std::string_view gssapi_layer_offer("\x01\0\0\0", 4);

// RFC 2743, 3.1: the tag 0x60, a DER length and the mechanism's OID. This keeps SPNEGO and every other parser of the
// library away from unauthenticated input.
bool is_initial_kerberos_token(std::string_view token) {
  if (token.size() < 2 || token[0] != '\x60') return false;
  const std::size_t length = static_cast<unsigned char>(token[1]);
  const std::size_t oid_at = 2 + (length < 0x80 ? 0 : length - 0x80);
  return oid_at < token.size() && token.substr(oid_at).starts_with("\x06\x09" + std::string(kerberos_oid));
}

// One authentication. The exchange shares it with a worker, because the connection can close during a step.
class gssapi_negotiation {
 public:
  explicit gssapi_negotiation(gssapi_policy policy) : policy_(std::move(policy)) {}

  void prepare(std::string_view token) { prepared_ = advance(token); }
  sasl_outcome step(std::string_view token) {
    auto prepared = std::exchange(prepared_, std::nullopt);
    return prepared ? std::move(*prepared) : advance(token);
  }

 private:
  enum class expected { ticket, empty_token, layer_choice, nothing };

  sasl_outcome advance(std::string_view token) {
    const auto stage = std::exchange(next_, expected::nothing);
    if (token.size() > gssapi_token_bytes_max) return failure("the GSSAPI token is larger than 128 KiB");
    if (stage == expected::ticket) return accept_ticket(token);
    if (stage == expected::empty_token && token.empty()) return offer_layers();
    if (stage == expected::layer_choice) return finish(token);
    return failure("unexpected GSSAPI token");
  }

  sasl_outcome accept_ticket(std::string_view token) {
    if (!policy_.acceptor) return failure("the keytab is not open");
    if (!is_initial_kerberos_token(token)) return failure("the GSSAPI token is not a Kerberos V5 token");
    auto ticket = policy_.acceptor->accept(token);
    if (!ticket) {
      auto outcome = failure("Kerberos ticket rejected: " + ticket.error().detail);
      outcome.is_retriable = ticket.error().code == errc::busy;
      return outcome;
    }
    client_ = std::move(ticket->client);
    context_ = std::move(ticket->context);
    if (client_.starts_with("WELLKNOWN/ANONYMOUS@")) return failure("the Kerberos ticket is anonymous");
    const auto service = ticket->service.substr(0, ticket->service.find_first_of("/@"));
    if (policy_.login.principal == "*" && !policy_.service_name.empty() && service != policy_.service_name)
      return failure("the Kerberos ticket is for " + ticket->service + ", not for the service " + policy_.service_name);
    if (ticket->response.empty()) return offer_layers();
    return challenge(std::move(ticket->response), expected::empty_token);
  }

  sasl_outcome offer_layers() {
    auto offer = context_->wrap(gssapi_layer_offer);
    if (!offer) return failure("cannot wrap the GSSAPI security layer offer: " + offer.error().detail);
    return challenge(std::move(*offer), expected::layer_choice);
  }

  // An authorization ID may follow the choice. Kafka ignores it: the user comes from the ticket.
  sasl_outcome finish(std::string_view token) {
    const auto choice = context_->unwrap(token);
    if (!choice) return failure("cannot unwrap the GSSAPI security layer choice: " + choice.error().detail);
    if (choice->size() < gssapi_layer_offer.size() || choice->front() != gssapi_layer_offer.front())
      return failure("the client selected a GSSAPI security layer; use SASL_SSL for encryption");
    auto user = policy_.names.user_of(client_, policy_.acceptor->default_realm());
    if (!user) return failure(user.error().detail);
    sasl_outcome outcome;
    outcome.what = sasl_outcome::state::done;
    outcome.user = std::move(*user);
    return outcome;
  }

  sasl_outcome challenge(std::string token, expected next) {
    next_ = next;
    sasl_outcome outcome;
    outcome.what = sasl_outcome::state::more;
    outcome.answer = std::move(token);
    return outcome;
  }

  sasl_outcome failure(const std::string& reason) const {
    sasl_outcome outcome;
    outcome.user = client_;
    outcome.reason = reason.substr(0, gssapi_reason_bytes_max);
    return outcome;
  }

  gssapi_policy policy_;
  expected next_ = expected::ticket;
  std::unique_ptr<gss_context> context_;
  std::string client_;
  std::optional<sasl_outcome> prepared_;
};

class gssapi_server_exchange final : public sasl_exchange {
 public:
  explicit gssapi_server_exchange(gssapi_policy policy)
      : negotiation_(std::make_shared<gssapi_negotiation>(std::move(policy))) {}

  std::function<void()> blocking_work(std::string_view token) override {
    // One byte more than the limit is enough to reject the token.
    return [negotiation = negotiation_, copy = std::string(token.substr(0, gssapi_token_bytes_max + 1))] {
      negotiation->prepare(copy);
    };
  }
  sasl_outcome step(std::string_view token) override { return negotiation_->step(token); }

 private:
  std::shared_ptr<gssapi_negotiation> negotiation_;
};

result<std::string> service_name_of_listener(const broker_config& config, const listener_config& l,
                                             const kerberos_login& login) {
  const auto configured = value_of_listener(config, l.name, "sasl.kerberos.service.name");
  return kerberos_service_name(login, configured.is_null() ? std::string() : configured.text());
}

}  // namespace

result<gssapi_policy> gssapi_policy_of(const broker_config& config, const listener_config& l,
                                       const jaas_modules& modules) {
  auto login = kerberos_login_of(modules);
  if (!login || !login->uses_keytab || login->principal.empty()) {
    return fail(errc::invalid_argument, "no Kerberos keytab and principal are configured: set " +
                                            key_of_modules(l, gssapi_mechanism) +
                                            "=com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true "
                                            R"(storeKey=true keyTab="PATH" principal="kafka/HOST@REALM";)");
  }
  auto service = service_name_of_listener(config, l, *login);
  if (!service) return service.error();
  const auto rules = value_of_listener(config, l.name, "sasl.kerberos.principal.to.local.rules");
  auto names = kerberos_name_rules::parse(rules.list());
  if (!names) return fail(errc::invalid_argument, "sasl.kerberos.principal.to.local.rules: " + names.error().detail);
  return gssapi_policy{std::move(*login), std::move(*service), std::move(*names), nullptr};
}

result<kerberos_login> node_kerberos_login(const broker_config& config, const listener_config& l,
                                           std::string_view mechanism_key, const jaas_modules& modules) {
  auto login = kerberos_login_of(modules);
  if (!login || !login->uses_keytab || login->principal.empty() || login->principal == "*") {
    return fail(errc::invalid_argument, "Missing inter-node credentials: listener " + l.name +
                                            " authenticates nodes with GSSAPI (" + std::string(mechanism_key) +
                                            "). Choose another mechanism, or add Krb5LoginModule with useKeyTab=true " +
                                            R"(keyTab="PATH" principal="kafka/HOST@REALM" to )" +
                                            key_of_modules(l, gssapi_mechanism));
  }
  const auto service = service_name_of_listener(config, l, *login);
  if (!service) return service.error();
  login->service_name = service->empty() ? login->principal.substr(0, login->principal.find_first_of("/@")) : *service;
  login->uses_ticket_cache = false;
  return std::move(*login);
}

std::unique_ptr<sasl_exchange> make_gssapi_exchange(gssapi_policy policy) {
  return std::make_unique<gssapi_server_exchange>(std::move(policy));
}

}  // namespace jackdaw::security
