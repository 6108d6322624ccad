// DescribeUserScramCredentials and AlterUserScramCredentials (KIP-554).
#include <map>
#include <string>

#include "handlers/decisions.hpp"
#include "jackdaw/controller/credentials.hpp"
#include "jackdaw/protocol/messages/describe_user_scram_credentials.hpp"
#include "jackdaw/security/scram.hpp"

namespace jackdaw::broker {
namespace {

using protocol::error_code;
using credential_change = change<protocol::alter_user_scram_credentials_request, std::vector<controller::altered_user>>;
using described_user = protocol::describe_user_scram_credentials_response::describe_user_scram_credentials_result;

metadata::scram_credential credential_from(
    metadata::scram_mechanism mechanism,
    const protocol::alter_user_scram_credentials_request::scram_credential_upsertion& given) {
  return security::credential_of(mechanism, as_text(given.salted_password), std::string(as_text(given.salt)),
                                 given.iterations);
}

void answer_credentials(credential_change& c) {
  protocol::alter_user_scram_credentials_response message;
  for (const auto& altered : c.reply) {
    auto& row = message.results.emplace_back();
    row.user = altered.user;
    row.error_code = altered.outcome.code;
    row.error_message = sentence_of(*c.r, altered.outcome);
  }
  c.r->respond(message);
}

void add_credential(described_user& row, const metadata::scram_user& of, const metadata::scram_credential& c) {
  auto& info = row.credential_infos.emplace_back();
  info.mechanism = static_cast<std::int8_t>(of.mechanism);
  info.iterations = c.iterations;
}

// Describes the credentials of all users, or of one: the map is sorted by user.
template <class Message>
void describe_from(const metadata::image& image, std::string_view user, bool only_this, Message& message) {
  const auto& all = image.credentials();
  described_user* row = nullptr;
  for (auto it = all.lower_bound(metadata::scram_user{std::string(user), {}}); it != all.end(); ++it) {
    if (only_this && it.key().name != user) return;
    if (row == nullptr || row->user != it.key().name) {
      row = &message.results.emplace_back();
      row->user = it.key().name;
      row->error_message.reset();
    }
    add_credential(*row, it.key(), *it.value());
  }
}

}  // namespace

void handle_describe_user_scram_credentials(request_ptr r) {
  protocol::describe_user_scram_credentials_request asked;
  if (!r->decode(asked)) return;
  protocol::describe_user_scram_credentials_response message;
  message.error_message.reset();
  const auto image = r->home().image;
  if (!asked.users || asked.users->empty()) {
    describe_from(*image, {}, false, message);
    return r->respond(message);
  }
  std::map<std::string_view, std::size_t> named;  // how often
  for (const auto& user : *asked.users) ++named[user.name];
  for (const auto& [name, times] : named) {
    const std::size_t before = message.results.size();
    if (times == 1) describe_from(*image, name, true, message);
    if (message.results.size() != before) continue;
    auto& row = message.results.emplace_back();
    row.user = name;
    row.error_code = times > 1 ? error_code::duplicate_resource : error_code::resource_not_found;
    row.error_message = r->keep(times > 1 ? "user '" + std::string(name) + "' appears more than once in the request"
                                          : "user '" + std::string(name) + "' has no SCRAM credentials");
  }
  r->respond(message);
}

void handle_alter_user_scram_credentials(request_ptr r) {
  auto c = decode_change<credential_change>(std::move(r));
  if (!c) return;
  run_change(
      std::move(c),
      [](credential_change& it, const metadata::image& image, random_source&) {
        return controller::alter_scram_credentials(image, it.config().settings, it.asked, credential_from);
      },
      answer_credentials);
}

}  // namespace jackdaw::broker
