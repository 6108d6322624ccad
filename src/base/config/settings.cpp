// The settings that were read: each key's value and origin, and the problems found on the way.
#include "foreign.hpp"
#include "jackdaw/base/assert.hpp"
#include "jackdaw/base/config_lookup.hpp"
#include "loader.hpp"
#include "removed_keys.hpp"
#include "text.hpp"

namespace jackdaw::config_loader {
namespace {

bool is_number_or_boolean(config_type type) {
  return type == config_type::boolean || type == config_type::int16 || type == config_type::int32 ||
         type == config_type::int64 || type == config_type::float64;
}

// "168 # 7 days": the text before the comment. Java's syntax has no comments behind a value, but users write them, and
// in a number or boolean '#' can't mean anything else.
std::optional<std::string> without_comment(const config_key& key, std::string_view text) {
  if (!is_number_or_boolean(key.type)) return std::nullopt;
  const auto hash = text.find('#');
  if (hash == 0 || hash == std::string_view::npos || !config_text::is_blank(text[hash - 1])) return std::nullopt;
  std::string value(config_text::trim(text.substr(0, hash)));
  if (!parse(key, value)) return std::nullopt;
  return value;
}

// listener.name.LISTENER.KEY or listener.name.LISTENER.MECHANISM.KEY: the row of KEY, if there is one.
const config_key* find_key_of_listener(std::string_view name) {
  constexpr std::string_view prefix = "listener.name.";
  if (!name.starts_with(prefix)) return nullptr;
  name.remove_prefix(prefix.size());
  for (int parts = 0; parts < 2; ++parts) {
    const auto dot = name.find('.');
    if (dot == std::string_view::npos) return nullptr;
    name.remove_prefix(dot + 1);
    if (const auto* key = find_key(config_scope::broker, name)) return key;
  }
  return nullptr;
}

}  // namespace

void settings::add(const config_setting& setting, bool unknown_is_error) {
  const config_key* key = find_key(config_scope::broker, setting.key);
  if (key == nullptr) key = find_key_of_listener(setting.key);
  if (key == nullptr) return add_unknown(setting, unknown_is_error);
  const auto value = without_comment(*key, setting.value);
  if (!value) return add_known(*key, setting);
  warn(setting.origin + ": Trailing comment ignored: " + setting.key + "=" + setting.value + " is read as " + *value +
       ". Kafka would reject it; move the comment to its own line");
  add_known(*key, {setting.key, *value, setting.origin});
}

void settings::add_known(const config_key& key, const config_setting& setting) {
  const std::string shown = key.is_sensitive() ? "[hidden]" : setting.value;
  if (auto value = parse(key, setting.value); !value) {
    std::string text = setting.origin + ": Invalid value \"" + shown + "\" for " + setting.key;
    const std::string allowed = allowed_values(key);
    text += allowed.empty() ? ": " + value.error().detail : ": expected " + allowed;
    problems_.push_back(std::move(text));
    return;
  }
  if (const auto before = values_.find(setting.key); before != values_.end()) {
    const auto file = setting.origin.substr(0, setting.origin.rfind(':'));
    if (before->second.origin.starts_with(file + ':'))
      warn(setting.origin + ": Duplicate key " + setting.key + " overrides the value at " + before->second.origin);
  } else if (key.effect == config_effect::ignored) {
    warn(setting.origin + ": " + setting.key + " has no effect: " + std::string(key.note));
  }
  values_.insert_or_assign(setting.key, origin_value{setting.value, setting.origin});
}

void settings::add_unknown(const config_setting& setting, bool unknown_is_error) {
  if (const auto removed = removed_key_error(setting.key)) return problem(setting.origin + ": " + *removed);
  if (const auto why = config_foreign::reason(setting.key)) {
    warn(setting.origin + ": " + setting.key + " has no effect: " + *why);
    return;
  }
  // The line of a PEM key or of a JAAS text that lacks the backslash before it.
  const bool may_be_secret = setting.key.find('.') == std::string::npos && setting.key.size() > 20 &&
                             !setting.origin.starts_with("environment variable ");
  std::string text = setting.origin + ": unknown key " + (may_be_secret ? "[hidden]" : setting.key);
  if (const auto near = nearest_key(config_scope::broker, setting.key)) {
    text += "; did you mean " + std::string(*near) + "?";
  } else {
    text += "; docs/reference/configuration.md lists all keys";
  }
  (unknown_is_error ? problems_ : unknown_).push_back(std::move(text));
}

void settings::settle_unknown() {
  auto& to = get("jackdaw.config.strict").boolean() ? problems_ : warnings_;
  to.insert(to.end(), unknown_.begin(), unknown_.end());
  unknown_.clear();
}

void settings::fill_in(std::string_view key, std::string value) {
  JD_ASSERT(find_key(config_scope::broker, key) != nullptr, key, value);
  values_.insert_or_assign(std::string(key), origin_value{std::move(value), "default"});
}

config_value settings::get(std::string_view key) const {
  const config_key& row = key_named(config_scope::broker, key);
  const auto at = values_.find(key);
  if (at == values_.end()) return default_value(row);
  auto value = parse(row, at->second.value);
  JD_ASSERT(value.has_value(), key);
  return std::move(*value);
}

std::string settings::text(std::string_view key) const {
  const config_value value = get(key);
  return value.is_null() ? std::string() : value.text();
}

config_list settings::list(std::string_view key) const {
  const config_value value = get(key);
  return value.is_null() ? config_list() : value.list();
}

std::string settings::origin(std::string_view key) const {
  const auto at = values_.find(key);
  return at == values_.end() ? "default" : at->second.origin;
}

void settings::problem(std::string_view key, std::string_view what) {
  const auto at = values_.find(key);
  const config_key* row = find_key(config_scope::broker, key);
  std::string text = origin(key) + ": Invalid configuration ";
  text += key;
  text += '=';
  if (at != values_.end()) {
    text += at->second.value;
  } else if (row != nullptr && row->fallback) {
    text += *row->fallback;
  }
  text += ": ";
  text += what;
  problems_.push_back(std::move(text));
}

config_map settings::plain() const {
  config_map out;
  for (const auto& [key, value] : values_) out.emplace(key, value.value);
  return out;
}

}  // namespace jackdaw::config_loader
