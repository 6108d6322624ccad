#include "http_admission.hpp"

#include <fmt/format.h>

#include <utility>

#include "jackdaw/base/shell_words.hpp"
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
  logins_ = std::make_unique<http_logins>(node.info(), all_credentials(node.info()), node.at(shard_id_),
                                          host_.environment_of(shard_id_));
  node_ = &node;
}

http::handler http_admission::for_callers(caller_handler answer) const {
  return [this, answer = std::move(answer)](http::request asked, http::responder respond) {
    if (node_.load() == nullptr) return respond(not_serving());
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
  return for_callers([this, what, answer = std::move(answer)](const broker::outside_caller& requester,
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
  });
}

}  // namespace jackdaw::app
