// SCRAM (RFC 5802) as a server speaks it, without channel binding.
#include <algorithm>

#include "digests.hpp"
#include "jackdaw/security/sasl.hpp"
#include "jackdaw/security/scram.hpp"
#include "scram_text.hpp"

namespace jackdaw::security {

using metadata::scram_credential;
using metadata::scram_mechanism;

std::optional<scram_mechanism> scram_mechanism_named(std::string_view name) noexcept {
  if (name == scram_256_mechanism) return scram_mechanism::sha_256;
  if (name == scram_512_mechanism) return scram_mechanism::sha_512;
  return std::nullopt;
}

std::string_view name_of(scram_mechanism mechanism) noexcept {
  return mechanism == scram_mechanism::sha_256 ? scram_256_mechanism : scram_512_mechanism;
}

namespace {

class scram_exchange final : public sasl_exchange {
 public:
  scram_exchange(scram_mechanism mechanism, find_credential find, std::string nonce, std::string_view secret,
                 find_credential find_token)
      : mechanism_(mechanism),
        find_(std::move(find)),
        find_token_(std::move(find_token)),
        nonce_(std::move(nonce)),
        secret_(secret) {}

  std::optional<sasl_question> question_in(std::string_view token) const override {
    const auto parts = scram_parts(token);
    if (next_ != message::first || parts.size() < 4 || !names_token(parts)) return std::nullopt;
    const auto id = name_from(scram_attribute(parts[2], 'n').value_or(""));
    return id ? std::optional(sasl_question{*id, {}}) : std::nullopt;
  }

  sasl_outcome step(std::string_view token) override {
    switch (next_) {
      case message::first: return begin(token);
      case message::proof: return prove(token);
      case message::none: break;
    }
    return refuse("the SCRAM exchange is already complete");
  }

 private:
  enum class message { first, proof, none };

  static bool names_token(const std::vector<std::string_view>& first_message) {
    return std::find(first_message.begin() + 4, first_message.end(), "tokenauth=true") != first_message.end();
  }

  sasl_outcome refuse(std::string reason) {
    next_ = message::none;
    sasl_outcome out;
    out.user = user_;
    out.has_token = has_token_;
    out.reason = std::move(reason);
    return out;
  }

  // n,,n=alice,r=NONCE
  sasl_outcome begin(std::string_view token) {
    const auto parts = scram_parts(token);
    if (parts.size() < 4) return refuse("the SCRAM client-first message is incomplete");
    if (parts[0] != "n" && parts[0] != "y") return refuse("channel binding is not supported");
    const auto name = scram_attribute(parts[2], 'n');
    const auto nonce = scram_attribute(parts[3], 'r');
    if (!name || !nonce || nonce->empty())
      return refuse("the SCRAM client-first message is missing the user name or nonce");
    const auto user = name_from(*name);
    if (!user || user->empty()) return refuse("invalid user name encoding (RFC 5802)");
    const auto acts_as = parts[1].empty() ? std::optional<std::string_view>(*name) : scram_attribute(parts[1], 'a');
    user_ = *user;
    if (acts_as != name) return refuse("the authorization ID differs from the user name");
    has_token_ = names_token(parts);
    const std::size_t header_size = parts[0].size() + parts[1].size() + 2;
    header_ = std::string(token.substr(0, header_size));
    client_first_ = std::string(token.substr(header_size));
    nonce_ = std::string(*nonce) + nonce_;
    find_credential_of_user();
    server_first_ =
        "r=" + nonce_ + ",s=" + to_base64(credential_.salt) + ",i=" + std::to_string(credential_.iterations);
    next_ = message::proof;
    sasl_outcome out;
    out.what = sasl_outcome::state::more;
    out.answer = server_first_;
    return out;
  }

  void find_credential_of_user() {
    const auto& find = has_token_ ? find_token_ : find_;
    if (auto known = find ? find(user_) : std::nullopt) {
      is_known_ = true;
      credential_ = std::move(*known);
      return;
    }
    // The same salt at each try, as a real one.
    constexpr std::size_t salt_bytes = 26;
    // The prefix keeps a chosen name from revealing other values that are derived from the same secret.
    credential_.salt = hmac_of(mechanism_, secret_, "salt:" + user_).substr(0, salt_bytes);
    credential_.iterations = metadata::scram_iterations_min;
    credential_.stored_key = hash_of(mechanism_, credential_.salt);
  }

  // c=biws,r=NONCE,p=PROOF
  sasl_outcome prove(std::string_view token) {
    const auto proof_at = token.rfind(",p=");
    if (proof_at == std::string_view::npos) return refuse("the SCRAM client-final message has no proof");
    const auto without_proof = token.substr(0, proof_at);
    const auto parts = scram_parts(without_proof);
    const auto binding = scram_attribute(parts[0], 'c');
    const auto nonce = parts.size() < 2 ? std::nullopt : scram_attribute(parts[1], 'r');
    if (!binding || from_base64(*binding) != header_)
      return refuse("the SCRAM client-final message does not match the client-first message");
    if (nonce != nonce_)
      return refuse(
          "nonce mismatch in the SCRAM client-final message, typical of librdkafka before 2.6.1: upgrade the client, "
          "or use PLAIN on a TLS listener that enables both mechanisms");
    const auto proof = from_base64(token.substr(proof_at + 3));
    const std::string said = client_first_ + ',' + server_first_ + ',' + std::string(without_proof);
    if (!proof || !is_proved(*proof, said))
      return refuse(has_token_ ? "unknown delegation token or wrong HMAC" : "unknown user or wrong password");
    next_ = message::none;
    sasl_outcome out;
    out.what = sasl_outcome::state::done;
    out.answer = "v=" + to_base64(hmac_of(mechanism_, credential_.server_key, said));
    out.user = user_;
    out.has_token = has_token_;
    return out;
  }

  bool is_proved(const std::string& proof, const std::string& said) const {
    auto key = hmac_of(mechanism_, credential_.stored_key, said);
    if (proof.size() != key.size()) return false;
    std::transform(key.begin(), key.end(), proof.begin(), key.begin(),
                   [](char a, char b) { return static_cast<char>(a ^ b); });
    return are_same_secrets(hash_of(mechanism_, key), credential_.stored_key) && is_known_;
  }

  scram_mechanism mechanism_;
  find_credential find_;
  find_credential find_token_;
  std::string nonce_;  // the server's, behind the client's once that has come
  std::string secret_;
  message next_ = message::first;
  bool is_known_ = false;
  bool has_token_ = false;
  std::string user_;
  scram_credential credential_;
  std::string header_;  // of GS2 (RFC 5801)
  std::string client_first_;
  std::string server_first_;
};

}  // namespace

bool is_password_of_one(const stored_passwords& stored, std::string_view password) {
  static const stored_passwords of_nobody{
      {scram_mechanism::sha_512, {"nobody", "", "", metadata::scram_iterations_min}}};
  const auto& all = stored.empty() ? of_nobody : stored;
  return std::any_of(all.begin(), all.end(),
                     [password](const auto& one) { return is_password_of(one.first, one.second, password); });
}

std::string digest_of_stored(const stored_passwords& stored) {
  std::string all;
  for (const auto& [mechanism, credential] : stored) all += credential.stored_key;
  return all;
}

std::string nonce_of(std::string_view secret, std::string_view unique) {
  return to_base64(hmac_of(scram_mechanism::sha_256, secret, unique));
}

std::unique_ptr<sasl_exchange> make_scram_exchange(scram_mechanism mechanism, find_credential find, std::string nonce,
                                                   std::string_view secret, find_credential find_token) {
  return std::make_unique<scram_exchange>(mechanism, std::move(find), std::move(nonce), secret, std::move(find_token));
}

}  // namespace jackdaw::security
