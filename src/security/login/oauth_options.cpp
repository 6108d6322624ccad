#include "oauth_options.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "claim_filter.hpp"
#include "jackdaw/base/text.hpp"
#include "jackdaw/base/unenforced_settings.hpp"
#include "jackdaw/security/unenforced_restrictions.hpp"

namespace jackdaw::security {
namespace {

// These configure the broker as an OAuth client, tune HTTP requests and metrics, or apply only to introspection or a
// Java authorizer, which are rejected separately. A trailing `*` matches any text.
constexpr std::string_view harmless_oauth_options[] = {"oauth.access.token",
                                                       "oauth.access.token.location",
                                                       "oauth.audience",
                                                       "oauth.client.assertion*",
                                                       "oauth.client.credentials.grant.type",
                                                       "oauth.client.id",
                                                       "oauth.client.secret",
                                                       "oauth.config.id",
                                                       "oauth.connect.timeout.seconds",
                                                       "oauth.crypto.provider.bouncycastle*",
                                                       "oauth.enable.metrics",
                                                       "oauth.fail.fast",
                                                       "oauth.groups.claim",
                                                       "oauth.groups.claim.delimiter",
                                                       "oauth.http.retries",
                                                       "oauth.http.retry.pause.millis",
                                                       "oauth.include.accept.header",
                                                       "oauth.jwks.ignore.key.use",
                                                       "oauth.jwks.refresh.min.pause.seconds",
                                                       "oauth.max.token.expiry.seconds",
                                                       "oauth.password.grant.*",
                                                       "oauth.read.timeout.seconds",
                                                       "oauth.refresh.token*",
                                                       "oauth.sasl.extension.*",
                                                       "oauth.scope",
                                                       "oauth.ssl.secure.random.implementation",
                                                       "oauth.token.endpoint.uri",
                                                       "oauth.userinfo.endpoint.uri",
                                                       "oauth.valid.token.type"};

// Removes each option when it is applied, so that the remaining ones are those without an effect.
class oauth_option_reader {
 public:
  oauth_option_reader(const broker_config& config, const listener_config& l, token_rules& to)
      : config_(config), listener_(l), to_(to) {}

  result<disabled_token_checks> read(const jaas_modules& modules) {
    collect(modules);
    read_keys();
    read_issuer();
    read_audience();
    read_principal();
    read_claim_checks();
    if (to_.keys_url.empty() && !applied_.empty())
      reject(applied_, "unsigned tokens would be accepted: set oauth.jwks.endpoint.uri");
    if (to_.keys_url.empty()) {
      if (const auto claim = take("unsecuredValidatorPrincipalClaimName")) to_.subject_claim = *claim;
    }
    review_remaining();
    if (!problem_.empty()) return fail(errc::invalid_argument, problem_);
    return disabled_;
  }

 private:
  void reject(std::string_view option, const std::string& why) {
    if (problem_.empty())
      problem_ = "JAAS option " + std::string(option) + " for listener " + listener_.name + ": " + why;
  }

  // An entry of a JAAS file also has the modules of other mechanisms.
  void collect(const jaas_modules& modules) {
    for (const auto& m : modules) {
      for (const auto& [name, value] : m.options) {
        if (!m.name.ends_with("OAuthBearerLoginModule") && !name.starts_with("oauth.")) continue;
        if (is_loss_accepted(config_, name)) {
          to_.option_warnings.push_back(name + " is listed in jackdaw.import.kafka.ignore.settings");
        } else if (options_.emplace(name, value).first->second != value) {
          reject(name, "two login modules have different values: remove one");
        }
      }
    }
  }

  std::optional<std::string> take(std::string_view name) {
    const auto found = options_.find(name);
    if (found == options_.end()) return std::nullopt;
    auto value = std::move(found->second);
    options_.erase(found);
    if (value.find("${") != std::string::npos) reject(name, "the value has an unresolved ${...} reference: replace it");
    if (applied_.empty()) applied_ = name;
    return value;
  }

  bool take_flag(std::string_view name, bool fallback) {
    const auto text = take(name);
    if (!text) return fallback;
    const auto value = to_lower(*text);
    if (value == "true" || value == "yes" || value == "y" || value == "1") return true;
    if (value != "false" && value != "no" && value != "n" && value != "0") reject(name, "expected true or false");
    return false;
  }

  void take_seconds(std::string_view name, std::int64_t& to_ms) {
    const auto text = take(name);
    if (!text) return;
    std::int32_t seconds = 0;
    const auto [end, failure] = std::from_chars(text->data(), text->data() + text->size(), seconds);
    if (failure != std::errc{} || end != text->data() + text->size() || seconds < 1)
      reject(name, "expected an integer >= 1");
    to_ms = std::int64_t{seconds} * 1000;
  }

  // Returns whether the option is set.
  bool take_instead_of(std::string_view name, std::string_view kafka_key, std::string& to) {
    const auto value = take(name);
    if (!value) return false;
    if (value->empty()) reject(name, "expected a non-empty value");
    if (!to.empty() && to != *value) reject(name, "it differs from " + std::string(kafka_key) + ": remove one of them");
    to = *value;
    return true;
  }

  void read_keys() {
    if (options_.contains("oauth.introspection.endpoint.uri"))
      reject("oauth.introspection.endpoint.uri",
             "token introspection is not supported, so revoked tokens would be accepted until they expire: replace it "
             "with oauth.jwks.endpoint.uri, and use short-lived JWTs");
    if (!take_flag("oauth.access.token.is.jwt", true))
      reject("oauth.access.token.is.jwt", "opaque tokens are not supported: configure the provider to issue JWTs");
    has_strimzi_keys_ = take_instead_of("oauth.jwks.endpoint.uri", "sasl.oauthbearer.jwks.endpoint.url", to_.keys_url);
    if (has_strimzi_keys_) {  // Strimzi's defaults
      to_.refresh_ms = std::min<std::int64_t>(to_.refresh_ms, 300'000);
      to_.keys_expiry_ms = 360'000;
    }
    take_seconds("oauth.jwks.refresh.seconds", to_.refresh_ms);
    take_seconds("oauth.jwks.expiry.seconds", to_.keys_expiry_ms);
    if (to_.keys_url.empty()) return;
    for (const std::string key : {"ssl.truststore.location", "ssl.truststore.certificates", "ssl.truststore.password",
                                  "ssl.truststore.type", "ssl.endpoint.identification.algorithm"}) {
      if (const auto value = take("oauth." + key)) to_.keys_options.insert_or_assign(key, *value);
    }
  }

  // As in Strimzi, oauth.check.issuer=false only makes the issuer optional.
  void read_issuer() {
    disabled_.issuer = !take_flag("oauth.check.issuer", true);
    take_instead_of("oauth.valid.issuer.uri", "sasl.oauthbearer.expected.issuer", to_.issuer);
  }

  void read_audience() {
    disabled_.audience = has_strimzi_keys_;
    if (!take_flag("oauth.check.audience", false)) {
      if (has_strimzi_keys_ && to_.audiences.empty())
        to_.option_warnings.emplace_back("oauth.check.audience is not true, so tokens for any audience are accepted");
      return;
    }
    const auto client = take("oauth.client.id").value_or("");
    if (client.empty()) reject("oauth.check.audience", "set oauth.client.id to the expected audience");
    if (!to_.audiences.empty() && std::ranges::count(to_.audiences, client) == 0)
      reject("oauth.check.audience", "sasl.oauthbearer.expected.audience lacks oauth.client.id: remove one of them");
    to_.splits_audience = to_.audiences.empty();
    to_.audiences = {client};
  }

  void read_principal() {
    for (const std::string name : {"oauth.username", "oauth.fallback.username"}) {
      const auto claim = take(name + ".claim");
      const auto prefix = take(name + ".prefix");
      if (!claim && prefix) reject(name + ".prefix", "it requires " + name + ".claim");
      if (!claim) continue;
      if (name != "oauth.username" && to_.principal_claims.empty())
        reject(name + ".claim", "it requires oauth.username.claim");
      // For Strimzi, only a value in brackets is a path.
      claim_path path{*claim, {*claim}};
      if (claim->starts_with('[')) {
        auto parsed = claim_path::parse(*claim);
        if (!parsed) return reject(name + ".claim", "expected a claim name or a path such as ['user'].['id']");
        path = std::move(*parsed);
      }
      to_.principal_claims.push_back({std::move(path), prefix.value_or("")});
    }
  }

  void read_claim_checks() {
    const bool is_strimzi = has_strimzi_keys_ || selects_strimzi_validator(config_, listener_);
    to_.requires_bearer_type = take_flag("oauth.check.access.token.type", is_strimzi);
    const auto text = take("oauth.custom.claim.check");
    if (!text) return;
    auto filter = claim_filter::parse(*text);
    if (!filter) return reject("oauth.custom.claim.check", filter.error().detail);
    if (!filter->warning().empty())
      to_.option_warnings.push_back("oauth.custom.claim.check=\"" + filter->text() + "\": " + filter->warning());
    to_.claim_check = std::make_shared<const claim_filter>(std::move(*filter));
  }

  void review_remaining() {
    for (const auto& option : options_) {
      const std::string& name = option.first;
      if (name.starts_with("ssl.")) {  // Kafka's options for the JWKS URL
        to_.keys_options.insert(option);
      } else if (to_.keys_url.empty() && name.starts_with("unsecuredLogin")) {
        continue;  // it selects unsigned tokens
      } else if (name == "oauth.groups.claim") {
        if (!to_.groups_claim.is_set())
          to_.option_warnings.push_back(name + " has no effect: to enable Group: ACLs, set jackdaw.oauth.groups.claim");
      } else if (is_harmless_oauth_option(name) || (to_.keys_url.empty() && name.starts_with("oauth.ssl."))) {
        to_.option_warnings.push_back(name + " has no effect");
      } else {
        reject(name,
               "the option is not supported and may restrict access: remove it, or add it to "
               "jackdaw.import.kafka.ignore.settings");
      }
    }
  }

  const broker_config& config_;
  const listener_config& listener_;
  token_rules& to_;
  std::map<std::string, std::string, std::less<>> options_;
  disabled_token_checks disabled_;
  bool has_strimzi_keys_ = false;
  std::string applied_;  // the first option that was applied
  std::string problem_;  // the first error
};

}  // namespace

result<disabled_token_checks> apply_oauth_options(const broker_config& config, const listener_config& l,
                                                  const jaas_modules& modules, token_rules& rules) {
  return oauth_option_reader(config, l, rules).read(modules);
}

bool selects_strimzi_validator(const broker_config& config, const listener_config& l) {
  const auto handler = value_of_listener(config, l.name, "sasl.server.callback.handler.class", oauth_mechanism);
  return !handler.is_null() && trim(handler.text()) == strimzi_validator_class;
}

bool is_harmless_oauth_option(std::string_view name) {
  // Kafka's own handlers read no other option that restricts signed tokens, and custom handlers are rejected
  // separately.
  if (!name.starts_with("oauth.")) return true;
  return std::ranges::any_of(harmless_oauth_options, [name](std::string_view known) {
    return known.ends_with('*') ? name.starts_with(known.substr(0, known.size() - 1)) : name == known;
  });
}

}  // namespace jackdaw::security
