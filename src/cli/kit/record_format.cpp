#include "record_format.hpp"

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/utf8.hpp"
#include "jackdaw/protocol/json_printer.hpp"
#include "kit/admin_names.hpp"

namespace jackdaw::cli {

namespace {

constexpr std::string_view placeholders = "tpokvshTDKS";

void append_or_null(std::string& out, const std::optional<bytes_view>& bytes, const std::string& null_text) {
  if (bytes) {
    out += as_text(*bytes);
  } else {
    out += null_text;
  }
}

// Behind other members of an object.
void append_member(std::string& out, const std::string& name, const std::optional<bytes_view>& bytes,
                   const std::optional<registered_json>& registered) {
  if (registered && !registered->is_string) {
    out += ",\"" + name + "\":" + registered->json;
  } else {
    protocol::json_printer member;
    member.begin_object();
    print_bytes(member, name, registered ? std::optional(as_bytes(registered->json)) : bytes);
    out += ',';
    out += std::string_view(member.text()).substr(1);  // without the bracket
  }
  if (registered && registered->schema_id)
    out += ",\"" + name + "_schema_id\":" + std::to_string(*registered->schema_id);
  else if (registered && !registered->format.empty())
    out += ",\"" + name + "_format\":\"" + std::string(registered->format) + '"';
}

std::string size_of(const std::optional<bytes_view>& bytes) { return bytes ? std::to_string(bytes->size()) : "-1"; }

}  // namespace

void print_bytes(protocol::json_printer& out, const std::string& key, const std::optional<bytes_view>& bytes) {
  if (!bytes) {
    out.key(key);
    out.null();
  } else if (is_utf8(as_text(*bytes))) {
    out.key(key);
    out.value(as_text(*bytes));
  } else {
    out.key(key + "_base64");
    out.value(*bytes);
  }
}

result<record_format> record_format::parse(std::string_view text, std::string null_text) {
  record_format out;
  out.null_text_ = std::move(null_text);
  std::string literal;
  const auto end_literal = [&]() -> result<void> {
    auto plain = unescape(literal);
    if (!plain) return plain.error();
    if (!plain->empty()) out.pieces_.push_back({0, std::move(*plain)});
    literal.clear();
    return {};
  };
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      literal += text[i];
      if (text[i] == '\\' && i + 1 < text.size()) literal += text[++i];
      continue;
    }
    const char what = ++i < text.size() ? text[i] : '\0';
    if (what == '%') {
      literal += '%';
    } else if (what != '\0' && placeholders.find(what) != std::string_view::npos) {
      if (auto done = end_literal(); !done) return done.error();
      out.pieces_.push_back({what, {}});
    } else {
      return fail(errc::invalid_argument,
                  "invalid format specifier: " + (what == '\0' ? "trailing %" : std::string("%") + what) +
                      "; expected one of %t %p %o %k %v %s %h %T %D %K %S %%");
    }
  }
  if (auto done = end_literal(); !done) return done.error();
  return out;
}

void record_format::append(std::string& out, std::string_view topic, partition_id partition,
                           const protocol::record_view& record) const {
  for (const piece& p : pieces_) {
    switch (p.placeholder) {
      case 0: out += p.literal; break;
      case 't': out += topic; break;
      case 'p': out += std::to_string(partition.value()); break;
      case 'o': out += std::to_string(record.offset.value()); break;
      case 'k': append_or_null(out, record.key, null_text_); break;
      case 'v':
      case 's': append_or_null(out, record.value, null_text_); break;
      case 'T': out += std::to_string(record.timestamp.value); break;
      case 'D': out += format_time(record.timestamp.value); break;
      case 'K': out += size_of(record.key); break;
      case 'S': out += size_of(record.value); break;
      case 'h': {
        bool first = true;
        for (const auto& header : record.headers) {
          if (!std::exchange(first, false)) out += ',';
          out += header.key;
          out += '=';
          append_or_null(out, header.value, null_text_);
        }
        break;
      }
      default: break;
    }
  }
}

void append_json(std::string& out, std::string_view topic, partition_id partition, const protocol::record_view& record,
                 const registered_parts& registered) {
  protocol::json_printer place;
  place.begin_object();
  place.key("topic");
  place.value(topic);
  place.key("partition");
  place.value(partition);
  place.key("offset");
  place.value(record.offset);
  place.key("timestamp");
  place.value(record.timestamp.value);
  out += place.text();
  append_member(out, "key", record.key, registered.key);
  append_member(out, "value", record.value, registered.value);
  protocol::json_printer headers;
  headers.begin_array();
  for (const auto& header : record.headers) {
    headers.begin_object();
    headers.key("key");
    headers.value(header.key);
    print_bytes(headers, "value", header.value);
    headers.end_object();
  }
  headers.end_array();
  out += ",\"headers\":" + headers.text() + '}';
}

}  // namespace jackdaw::cli
