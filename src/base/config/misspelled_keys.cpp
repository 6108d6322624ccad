// Keys that are near misses of known ones. Ignoring such a key can disable authorization or delete records, so startup
// fails. A false alarm blocks an upgrade, so these rules are much narrower than the suggestions of nearest_key().
#include <algorithm>
#include <optional>
#include <span>

#include "loader.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

constexpr std::string_view waiver_key = "jackdaw.import.kafka.ignore.settings";

// Insertions, deletions, substitutions and transpositions count as one edit each.
bool is_within_edits(std::string_view a, std::string_view b, std::size_t edits) {
  while (!a.empty() && !b.empty() && a.front() == b.front()) {
    a.remove_prefix(1);
    b.remove_prefix(1);
  }
  if (a.empty() || b.empty()) return a.size() + b.size() <= edits;
  if (edits == 0) return false;
  const bool is_transposed = a.size() > 1 && b.size() > 1 && a[0] == b[1] && a[1] == b[0];
  return is_within_edits(a.substr(1), b, edits - 1) || is_within_edits(a, b.substr(1), edits - 1) ||
         is_within_edits(a.substr(1), b.substr(1), edits - 1) ||
         (is_transposed && is_within_edits(a.substr(2), b.substr(2), edits - 1));
}

// A key without its case, its kind of separators, and the invisible characters of text that was pasted from a web page.
struct key_spelling {
  explicit key_spelling(std::string_view key) {
    for (const char c : to_lower(key)) {
      if (static_cast<unsigned char>(c) >= 0x80) continue;
      if (c == '.' || c == '_' || c == '-') {
        words.emplace_back();
        continue;
      }
      words.back() += c;
      letters += c;
      if (c >= '0' && c <= '9') digits += c;
    }
  }

  std::vector<std::string> words{std::string()};
  std::string letters;  // all words, concatenated
  std::string digits;
};

// An edit turns a short word into another word: broker.ip is not broker.id, and min is not max.
bool is_typo_of_word(std::string_view written, std::string_view known) {
  if (known.size() <= 2) return written == known;
  return is_within_edits(written, known, known.size() <= 5 ? 1 : 2);
}

bool is_time_unit(std::string_view word) {
  constexpr std::string_view units[] = {"ms",     "msec",    "millis", "sec",  "secs",  "second", "seconds", "mins",
                                        "minute", "minutes", "hrs",    "hour", "hours", "day",    "days"};
  return std::ranges::count(units, word) > 0;
}

bool is_near_miss(const key_spelling& written, const key_spelling& known) {
  if (written.letters == known.letters) return true;
  // Numbers and single letters distinguish the nodes in a shared environment file, as in KAFKA_1_NODE_ID.
  const auto is_label = [](const std::string& word) { return word.size() == 1; };
  if (written.digits != known.digits || std::ranges::any_of(written.words, is_label)) return false;
  if (written.words.size() != known.words.size()) return is_within_edits(written.letters, known.letters, 1);
  const bool has_other_unit = is_time_unit(written.words.back()) && is_time_unit(known.words.back()) &&
                              std::equal(written.words.begin(), written.words.end() - 1, known.words.begin());
  return has_other_unit || (is_within_edits(written.letters, known.letters, 2) &&
                            std::ranges::equal(written.words, known.words, is_typo_of_word));
}

// Misspelling a key that has no effect changes nothing.
std::optional<std::string> intended_broker_key(std::string_view key) {
  const key_spelling written(key);
  std::optional<std::string> found;
  for (const config_key* row : keys_of(config_scope::broker)) {
    if (row->effect == config_effect::ignored) continue;
    const key_spelling known(row->name);
    if (!is_near_miss(written, known)) continue;
    // log.retention.hour is also log.retention.ms with another unit.
    if (!found || is_within_edits(written.letters, known.letters, 2)) found.emplace(row->name);
  }
  return found;
}

// Whether `longer` has one more word. Another first word than `kafka` can be a vendor's prefix.
bool has_extra_word(const key_spelling& longer, const key_spelling& shorter, bool allows_any_prefix) {
  if (longer.words.size() != shorter.words.size() + 1) return false;
  const auto [extra, rest] = std::ranges::mismatch(longer.words, shorter.words);
  return std::equal(extra + 1, longer.words.end(), rest) &&
         (extra != longer.words.begin() || allows_any_prefix || *extra == "kafka");
}

// A missing or extra word usually makes another program's key, so this covers only the keys whose default admits
// everyone or deletes records.
std::optional<std::string> intended_protective_key(std::string_view key) {
  const key_spelling written(key);
  for (const char* name : {"authorizer.class.name", "log.retention.ms", "log.retention.hours", "log.cleanup.policy"}) {
    const key_spelling known(name);
    if (has_extra_word(known, written, true) || has_extra_word(written, known, false)) return name;
  }
  return std::nullopt;
}

// For listener.name.LISTENER[.MECHANISM].KEY with a misspelled KEY or a misspelled `listener.name`.
std::optional<std::string> intended_listener_key(std::string_view key) {
  const auto parts = split(key, '.');
  if (parts.size() < 4) return std::nullopt;
  const auto joined = [&parts](std::size_t from, std::size_t to) {
    return config_text::join(std::span(parts).subspan(from, to - from), ".");
  };
  if (!is_near_miss(key_spelling(joined(0, 2)), key_spelling("listener.name"))) return std::nullopt;
  for (std::size_t start = 3; start <= 4 && start < parts.size(); ++start) {
    const auto intended = intended_broker_key(joined(start, parts.size()));
    if (intended) return "listener.name." + joined(2, start) + '.' + *intended;
  }
  return std::nullopt;
}

// For a misspelled LISTENER. Files often have keys for the listeners of other nodes, so this covers only the keys
// without which a listener admits more clients.
std::optional<std::string> intended_certificate_key(std::string_view key, const settings& from,
                                                    const broker_config& config) {
  constexpr std::string_view prefix = "listener.name.";
  const auto end = std::min(key.rfind(".ssl.client.auth"), key.rfind(".ssl.truststore."));
  if (!key.starts_with(prefix) || end == std::string_view::npos || end < prefix.size()) return std::nullopt;
  const auto name = key.substr(prefix.size(), end - prefix.size());
  const std::string protocols = to_lower(from.text("listener.security.protocol.map"));
  const auto is_its_entry = [name](std::string_view entry) { return entry.substr(0, entry.find(':')) == name; };
  if (std::ranges::any_of(config_text::split(protocols, ','), is_its_entry) ||
      listener_names(from, config).contains(name))
    return std::nullopt;
  const key_spelling written(name);
  for (const auto& l : all_listeners(config)) {
    const key_spelling known(l.name);
    const std::size_t edits = known.letters.size() >= 5 && written.digits == known.digits ? 1 : 0;
    if (has_tls(l.security) && is_within_edits(written.letters, known.letters, edits))
      return listener_prefix(l.name) + std::string(key.substr(end + 1));
  }
  return std::nullopt;
}

bool is_variable_origin(std::string_view origin) { return origin.starts_with("environment variable "); }

// Bitnami's image and chart had these spellings.
bool is_former_bitnami_variable(const config_setting& setting) {
  return is_variable_origin(setting.origin) &&
         (setting.key == "logs.dirs" || setting.key == "log.retention.check.intervals.ms");
}

// One variable is often only a part of another, as KAFKA_LISTENER is of KAFKA_LISTENERS.
bool is_superseded(const config_setting& setting, const std::string& intended, const settings& from,
                   const broker_config& config) {
  const auto origin = from.origin(intended);
  if (origin == "default") return false;
  const auto& value = config.settings.at(intended);
  const bool is_number = setting.value.find_first_not_of("-0123456789") == std::string::npos;
  return value == setting.value || (is_variable_origin(origin) && is_variable_origin(setting.origin) && !is_number &&
                                    value.find(setting.value) != std::string::npos);
}

std::optional<std::string> intended_key(const config_setting& setting, const settings& from,
                                        const broker_config& config) {
  if (find_key(config_scope::broker, setting.key) != nullptr) return std::nullopt;
  auto intended = intended_certificate_key(setting.key, from, config);
  if (!intended && !from.has(setting.key)) intended = intended_listener_key(setting.key);
  if (!intended && !from.has(setting.key)) intended = intended_broker_key(setting.key);
  if (!intended && !from.has(setting.key)) intended = intended_protective_key(setting.key);
  if (!intended || *intended == setting.key || is_superseded(setting, *intended, from, config)) return std::nullopt;
  return intended;
}

}  // namespace

void reject_misspelled_keys(settings& from, const std::vector<config_setting>& given, const broker_config& config) {
  for (const config_setting& setting : given) {
    if (setting.value.empty() || is_former_bitnami_variable(setting) ||
        std::ranges::count(config.import_kafka_ignore_settings, setting.key) > 0)
      continue;
    const auto intended = intended_key(setting, from, config);
    if (!intended) continue;
    const std::string start = setting.origin + ": unknown key " + setting.key + ';';
    // --override and jackdaw.config.strict reject every unknown key.
    if (std::ranges::any_of(from.problems(), [&start](const std::string& p) { return p.starts_with(start); })) continue;
    from.problem(start + " did you mean " + *intended + "? Correct or remove it. If another program reads it, add " +
                 setting.key + " to " + std::string(waiver_key));
  }
}

}  // namespace jackdaw::config_loader
