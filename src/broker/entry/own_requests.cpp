#include "own_requests.hpp"

#include <cstring>

#include "dispatch.hpp"
#include "jackdaw/base/assert.hpp"

namespace jackdaw::broker {

const caller_ptr& asker::this_broker() {
  static const caller_ptr self = [] {
    caller made{{std::string(node_principal_type), "self"}};
    made.may_do_everything = true;
    return std::make_shared<const caller>(std::move(made));
  }();
  return self;
}

asker asker_of(const request& r) {
  const auto* c = r.client();
  return {r.shared_from(), std::string(r.client_id()), c != nullptr ? c->info.peer_address : std::string()};
}

void ask_here(shard_state& shard, const asker& in_name_of, std::int16_t version, const protocol::message_ref& message,
              unique_function<void(bytes_view frame)> done) {
  ask_for_all(shard, in_name_of, version, message, [done = std::move(done)](const reply& answer) mutable {
    done(answer.what == reply::action::send ? answer.bytes.view().subspan(sizeof(std::int32_t)) : bytes_view{});
  });
}

void ask_for_all(shard_state& shard, const asker& in_name_of, std::int16_t version,
                 const protocol::message_ref& message, reply_sink done) {
  protocol::request_header header;
  header.api_version = version;
  header.client_id = in_name_of.client_id;
  const auto encoded = protocol::encode_request_frame(std::move(header), message);
  JD_ASSERT(encoded, message.name, version);
  execute_request(shard, in_name_of, bytes_view(*encoded).subspan(sizeof(std::int32_t)), std::move(done));
}

request_ptr make_request(shard_state& shard, const asker& in_name_of, bytes_view encoded, reply_sink done) {
  auto frame = std::make_shared<buffer>(encoded.size());
  std::memcpy(frame->data(), encoded.data(), frame->size());
  protocol::reader in(frame->view());
  auto decoded = protocol::decode_request_header(in);
  JD_ASSERT(decoded, encoded.size());
  const auto key = decoded->api_key;
  JD_ASSERT(shard.find_api(key) != nullptr, key);
  const auto body_at = in.position();
  auto client = std::make_unique<connection>();
  client->info.peer_address = in_name_of.address;
  client->from = in_name_of.from;
  auto r = std::make_unique<request>(shard, connection_id{}, in_name_of.from, *protocol::find_api(key),
                                     std::move(*decoded), std::move(frame), body_at, std::move(done));
  r->on_behalf_of(std::move(client));
  r->skip_activity();
  return r;
}

void execute_request(shard_state& shard, const asker& in_name_of, bytes_view encoded, reply_sink done) {
  auto r = make_request(shard, in_name_of, encoded, std::move(done));
  r->skip_quotas();
  const auto* entry = shard.find_api(static_cast<std::int16_t>(r->api().key));
  dispatch(std::move(r), *entry);
}

}  // namespace jackdaw::broker
