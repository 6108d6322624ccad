#include "http_admission.hpp"

#include <fmt/format.h>

#include <utility>

#include "jackdaw/base/shell_words.hpp"
#include "jackdaw/broker/http_audit.hpp"
#include "jackdaw/broker/known_users.hpp"
#include "jackdaw/security/acl_words.hpp"

namespace jackdaw::app {
namespace {

http::response not_serving() {
  return http::error_response(503, "This node is not serving clients; see /readyz for the reason");
}

http::response not_allowed(const broker::outside_caller& requester, metadata::acl_operation what) {
  if (requester.proof.empty()) return login_refusal("Authentication required");
  return http::error_response(
      403, fmt::format("Authorization failed for {0}:{1}. To grant access, run `jackdaw acl add {3} {2} --cluster`",
                       requester.type, requester.name, security::word_of(what), word_for_shell(requester.name)));
}

}  // namespace

void http_admission::serves(broker::node& node) {
  logins_ = std::make_unique<http_logins>(node.info(), credentials_of(node.info(), rules_.access), node.at(shard_id_),
                                          host_.environment_of(shard_id_));
  node_ = &node;
}

http_admission::caller_handler http_admission::with_audit(audit::access_path path, const http::request& asked,
                                                          http::responder& respond, caller_handler answer) const {
  const bool is_registry = path == audit::access_path::registry;
  const auto entry = std::make_shared<audit::record>();
  entry->kind = audit::record_kind::data_access;
  entry->who = broker::audit_actor_of(asked.peer_address, path, asked.listener);
  entry->operation = asked.method + ' ' + (is_registry ? std::string("/*") : asked.path);
  respond = [this, entry, is_registry, send = std::move(respond)](http::response response) mutable {
    broker::set_audit_status(*entry, response.status);
    if (auto* node = node_.load()) {
      host_.run_at(shard_id_, [&shard = node->at(shard_id_), entry, is_registry] {
        // The broker records the registry calls that it executes.
        if (is_registry && !entry->who.principal.empty()) return broker::audit_http_authentication(shard, entry->who);
        broker::audit_http_request(shard, std::move(*entry));
      });
    }
    send(std::move(response));
  };
  return [entry, path, answer = std::move(answer)](const broker::outside_caller& requester, http::request admitted,
                                                   http::responder send) {
    entry->who = broker::audit_actor_of(requester, path, admitted.listener);
    answer(requester, std::move(admitted), std::move(send));
  };
}

http_admission::caller_handler http_admission::unless_brokers_authenticate(caller_handler answer) const {
  return [this, answer = std::move(answer)](const broker::outside_caller& requester, http::request asked,
                                            http::responder respond) {
    if (!requester.proof.empty()) return answer(requester, std::move(asked), std::move(respond));
    host_.run_at(shard_id_, [this, answer, requester, asked = std::move(asked),
                             respond = std::move(respond)]() mutable {
      if (logins_->may_brokers_authenticate_clients())
        return respond(login_refusal("Authentication required: use the schema registry of a broker, not a controller"));
      answer(requester, std::move(asked), std::move(respond));
    });
  };
}

// The broker would reject the request too, but with an error that clients retry.
http_admission::caller_handler http_admission::unless_rejected(caller_handler answer) const {
  return [this, answer = std::move(answer)](const broker::outside_caller& requester, http::request asked,
                                            http::responder respond) {
    if (requester.legacy_name.empty()) return answer(requester, std::move(asked), std::move(respond));
    host_.run_at(shard_id_,
                 [this, answer, requester, asked = std::move(asked), respond = std::move(respond)]() mutable {
                   const auto why = broker::rejection_of(logins_->shard(), requester);
                   if (!why.empty()) return respond(login_refusal(why));
                   answer(requester, std::move(asked), std::move(respond));
                 });
  };
}

http::handler http_admission::for_callers(caller_handler handler, audit::access_path path) const {
  return [this, path, handler = unless_rejected(std::move(handler))](http::request asked, http::responder respond) {
    const auto* node = node_.load();
    if (node == nullptr) return respond(not_serving());
    if (are_truststores_stale_ && !asked.certificate_subject.empty()) {
      return respond(http::error_response(
          503,
          "Cannot verify the client certificate: this node has not caught up with the metadata quorum, so its "
          "dynamic TLS configs may be stale"));
    }
    auto answer = handler;
    if (path == audit::access_path::registry && !node->info().config.is_broker && !rules_.has_logins &&
        !rules_.allows_anonymous)
      answer = unless_brokers_authenticate(std::move(answer));
    if (node->info().audit) answer = with_audit(path, asked, respond, std::move(answer));
    auto greeting = greet(rules_, asked);
    if (auto* refusal = std::get_if<http::response>(&greeting)) return respond(std::move(*refusal));
    if (const auto* requester = std::get_if<broker::outside_caller>(&greeting))
      return answer(*requester, std::move(asked), std::move(respond));
    auto& given = std::get<security::http_credentials>(greeting);
    host_.run_at(shard_id_, [this, answer, given = std::move(given), asked = std::move(asked),
                             respond = std::move(respond)]() mutable {
      auto address = asked.peer_address;
      logins_->check(std::move(given), std::move(address),
                     [answer = std::move(answer), asked = std::move(asked),
                      respond = std::move(respond)](http_logins::outcome outcome) mutable {
                       if (auto* refusal = std::get_if<http::response>(&outcome)) return respond(std::move(*refusal));
                       answer(std::get<http_logins::login>(outcome).caller, std::move(asked), std::move(respond));
                     });
    });
  };
}

http::handler http_admission::for_callers_who_may(metadata::acl_operation what, caller_handler answer) const {
  auto check_permission = [this, what, answer = std::move(answer)](const broker::outside_caller& requester,
                                                                   http::request asked, http::responder respond) {
    auto* node = node_.load();
    if (node == nullptr) return respond(not_serving());
    host_.run_at(shard_id_, [this, node, what, answer, requester, asked = std::move(asked),
                             respond = std::move(respond)]() mutable {
      if (!broker::may(node->at(shard_id_), requester, what, metadata::resource_type::cluster,
                       metadata::cluster_resource))
        return respond(not_allowed(requester, what));
      answer(requester, std::move(asked), std::move(respond));
    });
  };
  return for_callers(std::move(check_permission), audit::access_path::metrics);
}

}  // namespace jackdaw::app
