#include "jackdaw/events/event.hpp"

#include <algorithm>

#include "jackdaw/base/utf8.hpp"
#include "jackdaw/events/named_event.hpp"

namespace jackdaw::events {
namespace {

template <class T>
const T* find_value(const std::vector<field>& fields, std::string_view key) noexcept {
  for (const auto& f : fields) {
    if (f.key == key) return std::get_if<T>(&f.value);
  }
  return nullptr;
}

bool is_special(char c) noexcept {
  return c <= ' ' || c > '~' || std::string_view("\"\\=()").find(c) != std::string_view::npos;
}

void append_value(std::string& out, std::string_view value) {
  if (!needs_quotes(value)) {
    out += value;
    return;
  }
  out += '"';
  // Escapes count against the limit. Otherwise one value could push the principal past the end of a log line.
  if (append_escaped(out, value, quote_escaping::on, value_bytes_max) < value.size()) out += "...";
  out += '"';
}

}  // namespace

bool needs_quotes(std::string_view value) noexcept {
  return value.empty() || std::any_of(value.begin(), value.end(), is_special);
}

std::string truncated(std::string_view value) {
  std::string kept(utf8_prefix(value, value_bytes_max));
  if (kept.size() < value.size()) kept += "...";
  return kept;
}

event& event::with(std::string_view key, std::string_view value) {
  fields.push_back({std::string(key), truncated(value)});
  return *this;
}

event& event::with(std::string_view key, std::int64_t value) {
  fields.push_back({std::string(key), value});
  return *this;
}

event& event::with_optional(std::string_view key, std::string_view value) {
  return value.empty() ? *this : with(key, value);
}

event& event::with(const origin& from) {
  if (text("reason") == nullptr) with_optional("reason", from.reason);
  with_optional("principal", from.principal);
  return with_optional("client", from.host).with_optional("client_id", from.client_id);
}

const std::string* event::text(std::string_view key) const noexcept { return find_value<std::string>(fields, key); }

const std::int64_t* event::number(std::string_view key) const noexcept { return find_value<std::int64_t>(fields, key); }

std::size_t event::bytes() const noexcept {
  std::size_t sum = sizeof(event) + fields.capacity() * sizeof(field);
  for (const auto& f : fields) {
    if (const auto* value = std::get_if<std::string>(&f.value)) sum += value->size();
  }
  return sum;
}

const type_info* find_type(std::string_view name) noexcept {
  const auto types = all_types();
  const auto found = std::ranges::find(types, name, &type_info::name);
  return found == types.end() ? nullptr : &*found;
}

bool is_warning(const named_event& e) noexcept {
  const auto* known = find_type(e.type);
  return known != nullptr && known->is_warning;
}

std::string phrase_of(const named_event& e) {
  if (const auto* known = find_type(e.type)) return std::string(known->phrase);
  std::string out;
  append_value(out, e.type);
  std::ranges::replace(out, '_', ' ');
  if (out.front() >= 'a' && out.front() <= 'z') out.front() = static_cast<char>(out.front() - 'a' + 'A');
  return out;
}

std::string format_value(const field& f) {
  const auto* text = std::get_if<std::string>(&f.value);
  if (text == nullptr) return std::to_string(std::get<std::int64_t>(f.value));
  std::string out;
  append_value(out, *text);
  return out;
}

std::string format_fields(const std::vector<field>& fields) {
  std::string out;
  for (const auto& f : fields) {
    out += out.empty() ? " (" : " ";
    append_value(out, f.key);
    out += '=' + format_value(f);
  }
  return out.empty() ? out : out + ')';
}

std::string to_string(const event& e) { return std::string(info_of(e.type).phrase) + format_fields(e.fields); }

std::string to_string(const named_event& e) { return phrase_of(e) + format_fields(e.fields); }

}  // namespace jackdaw::events
