#include "controller_calls.hpp"

namespace jackdaw::broker {
namespace {

template <class Row>
controller::verdict verdict_in(const Row& row) {
  return {row.error_code, row.error_message ? std::optional<std::string>(*row.error_message) : std::nullopt};
}

}  // namespace

protocol::update_cluster_link_request link_request(const shard_context& shard, const link_identity& of,
                                                   link::action what) {
  protocol::update_cluster_link_request request;
  request.name = of.name;
  request.link_id = of.id;
  request.action = static_cast<std::int8_t>(what);
  request.now_ms = shard.now.wall.value;
  return request;
}

task<link_verdicts> update_link(shard_context& shard, asker sender, protocol::update_cluster_link_request request) {
  const auto response = co_await call(shard, to_this_node(sender), request);
  link_verdicts out;
  out.whole = response ? verdict_in(response->body)
                       : controller::refuse(protocol::error_code::not_controller, "the controller did not respond");
  if (response && response->body.mirrors.size() == request.mirrors.size()) {
    for (const auto& row : response->body.mirrors) {
      out.mirrors.push_back(row.error_code != protocol::error_code::none ? verdict_in(row) : out.whole);
    }
  }
  out.mirrors.resize(request.mirrors.size(), out.whole);
  co_await next_turn(shard);  // a new batch of events first applies the change to this shard's image
  co_return out;
}

std::string describe_verdict(const controller::verdict& v) {
  return v.message && !v.message->empty() ? *v.message : std::string(protocol::name_of(v.code));
}

}  // namespace jackdaw::broker
