#include "jackdaw/security/gssapi_client.hpp"

#include <utility>

namespace jackdaw::security {
namespace {

// The bit for "no security layer", then a maximum message size of 0. The user comes from the ticket, so no
// authorization ID follows.
constexpr std::string_view gssapi_layer_choice("\x01\0\0\0", 4);

class gssapi_client final : public sasl_client {
 public:
  gssapi_client(std::shared_ptr<gss_initiator> initiator, std::string host)
      : initiator_(std::move(initiator)), host_(std::move(host)) {}

  result<std::string> answer(std::string_view challenge) override {
    const auto current = std::exchange(next_, step::failed);
    if (current == step::send_ticket) return send_ticket();
    if (current == step::verify_server) return verify_server(challenge);
    if (current == step::choose_layer) return choose_layer(challenge);
    if (current != step::await_outcome) return fail(errc::invalid_argument, "unexpected GSSAPI token");
    next_ = step::done;
    return std::string();
  }
  bool is_over() const noexcept override { return next_ == step::done; }

 private:
  enum class step { send_ticket, verify_server, choose_layer, await_outcome, done, failed };

  result<std::string> send_ticket() {
    auto initiated = initiator_->initiate(host_);
    if (!initiated) return initiated.error();
    pending_ = std::move(initiated->pending);
    next_ = step::verify_server;
    return std::move(initiated->token);
  }

  result<std::string> verify_server(std::string_view response) {
    auto context = pending_->finish(response);
    if (!context)
      return fail(errc::invalid_argument,
                  "cannot verify the Kerberos identity of " + host_ + ": " + context.error().detail);
    context_ = std::move(*context);
    next_ = step::choose_layer;
    return std::string();
  }

  result<std::string> choose_layer(std::string_view token) {
    const auto offer = context_->unwrap(token);
    if (!offer)
      return fail(errc::invalid_argument, "cannot unwrap the GSSAPI security layer offer: " + offer.error().detail);
    if (offer->size() != gssapi_layer_choice.size() || (static_cast<unsigned char>(offer->front()) & 1U) == 0)
      return fail(errc::invalid_argument, "the server requires a GSSAPI security layer; use SASL_SSL for encryption");
    auto choice = context_->wrap(gssapi_layer_choice);
    if (choice) next_ = step::await_outcome;
    return choice;
  }

  std::shared_ptr<gss_initiator> initiator_;
  std::string host_;
  std::unique_ptr<gss_pending_context> pending_;
  std::unique_ptr<gss_context> context_;
  step next_ = step::send_ticket;
};

}  // namespace

std::unique_ptr<sasl_client> make_gssapi_client(std::shared_ptr<gss_initiator> initiator, std::string host) {
  return std::make_unique<gssapi_client>(std::move(initiator), std::move(host));
}

}  // namespace jackdaw::security
