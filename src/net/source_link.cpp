#include "source_link.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "jackdaw/security/aws_signature.hpp"
#include "peer_links.hpp"
#include "source_errors.hpp"

namespace jackdaw::net {
namespace {

constexpr duration source_step_timeout = std::chrono::seconds(10);
// While the host has more addresses: one that drops packets should not use up the caller's request timeout.
constexpr duration source_fallback_timeout = std::chrono::seconds(3);
constexpr std::size_t sasl_response_bytes_max = 64 * 1024;
constexpr std::uint64_t sasl_responses_max = 8;  // SCRAM needs 3

// The members are destroyed in reverse order, so the budget outlives the lease.
struct leased_response {
  std::shared_ptr<shared_budget> budget;
  budget_lease lease;
  buffer bytes;
};

}  // namespace

// ---- connecting

void source_link::start(peer_links& table) {
  table_ = &table;
  const bool needs_ticket = to_.security->mechanism == "GSSAPI";
  if (!to_.security->uses_tls && !uses_token_endpoint(*to_.security) && !needs_ticket) return resolve_host({});
  if (setup_ == nullptr) return close(fail(errc::unsupported, "TLS, OAuth and Kerberos are not available"));
  arm_timeout(source_step_timeout);
  setup_->prepare(to_.security, [self = shared_from_this()](const result<prepared_security>& prepared) {
    if (self->stage_ != stage::preparing) return;
    prepared ? self->resolve_host(*prepared) : self->close(prepared.error());
  });
}

void source_link::resolve_host(const prepared_security& prepared) {
  prepared_ = prepared;
  stage_ = stage::resolving;
  arm_timeout(source_step_timeout);
  table_->source_names().find(to_.at.host, table_->now(), [self = shared_from_this()](const peer_names::found& found) {
    if (self->stage_ != stage::resolving) return;
    if (found) self->untried_.assign(found->begin(), found->end());
    self->connect_to_next(found ? "cannot resolve the host name" : found.error().detail);
  });
}

void source_link::connect_to_next(std::string last_failure) {
  stage_ = stage::connecting;
  // admit_response() checks each size before the buffer is allocated, so a response is received in place.
  const outbound_options how{.scratch = table_->scratch(), .client_id = "jackdaw-link"};
  while (!untried_.empty()) {
    disconnect();
    address_ = untried_.front();
    const peer_place place{address_, to_.at.port, &to_.at.host, prepared_.tls};
    untried_.pop_front();
    int code = 0;
    connection_ = outbound_connection::open(table_->sockets(), place, how, *this, requests_, code);
    if (connection_) return arm_timeout(untried_.empty() ? source_step_timeout : source_fallback_timeout);
    last_failure = std::strerror(code);
  }
  close(fail(errc::unreachable, std::move(last_failure)));
}

void source_link::arm_timeout(duration timeout) {
  table_->timers().cancel(timer_);
  timer_ = table_->timers().schedule(table_->now() + timeout, [this] { on_timeout(); });
}

void source_link::on_timeout() {
  if (stage_ == stage::connecting) return connect_to_next("connection timed out");
  const char* step = "during SASL authentication";
  if (stage_ == stage::preparing) step = "loading the TLS stores or requesting an OAuth token";
  if (stage_ == stage::resolving) step = "resolving the host name";
  if (stage_ == stage::tls_handshake)
    step = "during the TLS handshake; check security.protocol in the link's source configuration";
  close(fail(errc::timed_out, fmt::format("timed out {}", step)));
}

void source_link::on_progress() {
  if (stage_ == stage::connecting) stage_ = stage::tls_handshake;
  arm_timeout(source_step_timeout);
}

std::shared_ptr<sasl_login> source_link::make_login() {
  const auto& security = *to_.security;
  if (security.mechanism.empty()) return nullptr;
  stage_ = stage::authenticating;
  arm_timeout(source_step_timeout);
  // A signature expires, so each connection gets a new one.
  const security::msk_identity aws{security.user, security.password, security.aws_session_token, security.aws_region};
  std::shared_ptr<sasl_login> login;
  if (prepared_.kerberos) {
    login =
        std::make_shared<sasl_login>(security.mechanism, security::make_gssapi_client(prepared_.kerberos, to_.at.host));
  } else if (security.mechanism == "AWS_MSK_IAM") {
    sent_secret_ = security::msk_iam_payload(aws, to_.at.host, table_->wall_clock());
    login = std::make_shared<sasl_login>(security.mechanism, security::make_msk_iam_client(sent_secret_));
  } else {
    sent_secret_ = prepared_.token.empty() ? security.password : prepared_.token;
    if (!aws.region.empty()) sent_secret_ = security::msk_iam_token(aws, table_->wall_clock());
    login = std::make_shared<sasl_login>(
        security.mechanism, security.mechanism,
        security::sasl_identity{security.user, sent_secret_, security.is_delegation_token, security.oauth_extensions});
  }
  if (uses_sasl_authenticate_v0_) login->use_sasl_authenticate_v0();
  return login;
}

bool source_link::defer_sasl_step(const std::shared_ptr<sasl_login>& login, const std::shared_ptr<buffer>& response) {
  if (setup_ == nullptr) return false;
  auto refusal = std::make_shared<std::optional<login_refusal>>();
  auto work = [login, response, refusal] { *refusal = login->on_response(response->view()); };
  // After a shutdown, another thread can destroy this callback, so it does not own the link.
  auto done = [weak = weak_from_this(), login, refusal] {
    const auto self = weak.lock();
    if (!self || !self->connection_ || !self->connection_->is_authenticating_with(*login)) return;
    *refusal ? self->on_sasl_failure(**refusal) : self->connection_->continue_sasl();
  };
  if (login->can_block()) {
    setup_->run_lookup(std::move(work), std::move(done));
  } else {
    setup_->run_sasl_step(std::move(work), std::move(done));
  }
  return true;
}

void source_link::on_sasl_failure(const login_refusal& refusal) {
  if (refusal.what == login_refusal::cause::credentials && !prepared_.token.empty() && table_ != nullptr)
    setup_->reject_token(to_.security);
  close(source_sasl_error(*to_.security, sent_secret_, refusal));
}

void source_link::on_connected() {
  // The source closes the connection at the first request after the session has expired (KIP-368).
  const duration lifetime = std::min<duration>(connection_->session_lifetime(), std::chrono::hours(24 * 365));
  if (lifetime > duration::zero()) usable_until_ = table_->now() + lifetime / 100 * 85;
  table_->timers().cancel(timer_);
  stage_ = stage::up;
  write();
}

// ---- requests

bool source_link::is_usable() const {
  return table_ != nullptr && stage_ != stage::closed && table_->now() < usable_until_;
}

void source_link::call(std::vector<std::byte> frame, answer_function done) {
  if (table_ == nullptr) return;
  requests_.call(std::move(frame), std::move(done));
  if (stage_ == stage::closed) fail_calls_later();
  if (stage_ == stage::up) write();
}

void source_link::write() {
  if (const auto failure = connection_->flush()) on_failure(*failure);
}

// ---- responses

// Closes the connection unless the response is expected and fits in the budget.
bool source_link::admit_response(std::size_t size) {
  if (lease_) return true;
  const bool is_sasl = stage_ == stage::authenticating;
  const auto limit = is_sasl ? sasl_response_bytes_max : to_.memory->limit();
  const auto other_protocol = responses_ == 0 ? source_protocol_error(static_cast<std::int32_t>(size)) : std::nullopt;
  if (other_protocol) {
    close(*other_protocol);
  } else if (!connection_->expects_response()) {
    close(fail(errc::corrupt, "received a response without a request"));
  } else if (is_sasl && responses_ >= sasl_responses_max) {
    close(fail(errc::corrupt, "the SASL exchange has too many steps"));
  } else if (size < sizeof(std::int32_t) || (is_sasl && size > limit)) {
    close(fail(errc::corrupt, fmt::format("invalid response size of {} bytes", size)));
  } else if (size > limit) {
    close(fail(errc::too_large, fmt::format("a response of {} bytes exceeds the link's memory limit of {} bytes; "
                                            "increase {} (--memory)",
                                            size, limit, link::key::memory)));
  } else if (!is_sasl && !(lease_ = to_.memory->try_lease(size))) {
    close(fail(errc::busy, fmt::format("not enough free link memory for a response of {} bytes", size)));
  }
  return stage_ != stage::closed;
}

bool source_link::admit(std::shared_ptr<buffer>& frame) {
  if (!admit_response(frame->size())) return false;
  ++responses_;
  if (stage_ == stage::authenticating) return true;
  const auto response =
      std::make_shared<leased_response>(leased_response{to_.memory, std::move(lease_), std::move(*frame)});
  frame = std::shared_ptr<buffer>(response, &response->bytes);
  return true;
}

void source_link::on_more_to_read() {
  table_->tell_later([self = shared_from_this()] {
    if (self->connection_) self->connection_->read();
  });
}

// ---- closing

void source_link::on_failure(const connection_failure& failure) {
  if (stage_ == stage::connecting) return connect_to_next(failure.why);
  if (failure.what == connection_failure::cause::unexpected_id)
    return close(fail(errc::corrupt, fmt::format("unexpected correlation ID {}; expected {}", failure.value,
                                                 stage_ == stage::up ? requests_.oldest_call_id() : 0)));
  // A broker closes the connection at a version that it lacks. Trying again spares all others an ApiVersions request.
  if (stage_ == stage::authenticating && responses_ == 1 && !std::exchange(uses_sasl_authenticate_v0_, true)) {
    responses_ = 0;
    untried_.assign(1, address_);
    return connect_to_next(failure.why);
  }
  // With TLS 1.3, the client learns only after its handshake that its certificate was rejected.
  const auto& stream = connection_->stream();
  const bool is_tls = stage_ == stage::tls_handshake || stream.is_own_certificate_rejected();
  close(is_tls ? source_tls_error(stream) : source_closed_error(*to_.security, responses_, failure.why));
}

void source_link::disconnect() {
  table_->timers().cancel(timer_);
  lease_.reset();
  if (!connection_) return;
  received_at_close_ = connection_->received_bytes();
  connection_->close();
  table_->bury_later(std::move(connection_));
}

void source_link::close(const error& why) {
  if (std::exchange(stage_, stage::closed) == stage::closed) return;
  failure_ = fail(why.code, fmt::format("Connection to source broker {} failed: {}", to_string(to_.at), why.detail));
  disconnect();
  fail_calls_later();
}

void source_link::fail_calls_later() {
  requests_.drop_frames();
  if (requests_.call_count() == 0) return;
  table_->tell_later([self = shared_from_this()] {
    // A callback may abandon the link, which drops the other calls. Calls that it adds wait for the next batch.
    auto& requests = self->requests_;
    for (auto left = requests.call_count(); left != 0 && requests.call_count() != 0; --left)
      requests.take_oldest_call()(self->failure_);
  });
}

void source_link::detach() {
  if (table_ == nullptr) return;
  close(fail(errc::closed, "this broker is shutting down"));
  table_ = nullptr;
}

void source_link::abandon() {
  const auto dropped = std::exchange(requests_, {});
  stage_ = stage::closed;
  if (table_ == nullptr) return;
  disconnect();
  std::exchange(table_, nullptr)->forget_source(*this);
}

}  // namespace jackdaw::net
