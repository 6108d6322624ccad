#include "jackdaw/security/jaas.hpp"

#include <algorithm>
#include <optional>

#include "jackdaw/base/text.hpp"

namespace jackdaw::security {
namespace {

constexpr std::string_view user_prefix = "user_";

bool is_space(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f'; }
bool is_sign(char c) { return c == '=' || c == ';' || c == '{' || c == '}'; }

// What follows a backslash, as Java's StreamTokenizer reads it. Returns how much of `rest` that is.
std::size_t add_escaped(std::string_view rest, std::string& to) {
  constexpr std::string_view letters = "abfnrtv";
  constexpr std::string_view meanings = "\a\b\f\n\r\t\v";
  const auto digits = std::min({rest.find_first_not_of("01234567"), rest.size(), rest[0] <= '3' ? std::size_t{3} : 2});
  if (digits == 0) {
    const auto letter = letters.find(rest[0]);
    to += letter == std::string_view::npos ? rest[0] : meanings[letter];
    return 1;
  }
  unsigned code = 0;
  for (const char digit : rest.substr(0, digits)) code = code * 8 + static_cast<unsigned>(digit - '0');
  if (code >= 0x80) to += static_cast<char>(0xc0U | code >> 6U);  // clients send UTF-8
  to += static_cast<char>(code >= 0x80 ? 0x80U | (code & 0x3fU) : code);
  return digits;
}

struct jaas_token {
  enum class kind { word, text, sign, end };
  kind what = kind::end;
  std::string text;

  bool is(char sign) const { return what == kind::sign && text[0] == sign; }
  bool is_value() const { return what == kind::word || what == kind::text; }
};

// Words, "texts in quotes", and the signs between them; comments as in Java.
class jaas_reader {
 public:
  explicit jaas_reader(std::string_view text) : rest_(text) { advance(); }

  const jaas_token& next() const { return next_; }
  jaas_token take() {
    auto taken = std::move(next_);
    advance();
    return taken;
  }
  bool take(char sign) {
    if (!next_.is(sign)) return false;
    advance();
    return true;
  }
  // Where it is, for people.
  std::size_t line() const { return line_; }

 private:
  void drop(std::size_t n) {
    for (const char c : rest_.substr(0, n)) line_ += c == '\n' ? 1 : 0;
    rest_.remove_prefix(std::min(n, rest_.size()));
  }

  void skip_comments() {
    for (;;) {
      while (!rest_.empty() && is_space(rest_.front())) drop(1);
      if (rest_.starts_with("//")) {
        drop(rest_.find('\n'));
      } else if (rest_.starts_with("/*")) {
        const auto end = rest_.find("*/", 2);
        drop(end == std::string_view::npos ? end : end + 2);
      } else {
        return;
      }
    }
  }

  void advance() {
    skip_comments();
    next_ = {};
    if (rest_.empty()) return;
    const char c = rest_.front();
    if (is_sign(c)) {
      next_ = {jaas_token::kind::sign, std::string(1, c)};
      drop(1);
    } else if (c == '"' || c == '\'') {
      read_quoted(c);
    } else {
      std::size_t size = 0;
      while (size < rest_.size() && !is_space(rest_[size]) && !is_sign(rest_[size])) ++size;
      next_ = {jaas_token::kind::word, std::string(rest_.substr(0, size))};
      drop(size);
    }
  }

  void read_quoted(char quote) {
    std::string text;
    std::size_t i = 1;
    while (i < rest_.size() && rest_[i] != quote) {
      const char c = rest_[i++];
      if (c == '\\' && i < rest_.size()) {
        i += add_escaped(rest_.substr(i), text);
      } else {
        text += c;
      }
    }
    drop(i + 1);
    next_ = {jaas_token::kind::text, std::move(text)};
  }

  std::string_view rest_;
  std::size_t line_ = 1;
  jaas_token next_;
};

// `what` repeats no word of the text: where quotes are missing, any word may be a part of a password.
error bad_jaas(const jaas_reader& in, std::string_view what) {
  return fail(errc::invalid_argument, "invalid JAAS configuration at line " + std::to_string(in.line()) + ": " +
                                          std::string(what) + R"(; expected MODULE required NAME="VALUE" ...;)");
}

bool is_control_flag(jaas_token word) {
  word.text = to_lower(word.text);
  return word.text == "required" || word.text == "requisite" || word.text == "sufficient" || word.text == "optional";
}

// Up to and with its semicolon.
result<jaas_module> read_module(jaas_reader& in) {
  jaas_module out;
  out.name = in.take().text;
  if (!is_control_flag(in.take())) return bad_jaas(in, "the login module has no control flag");
  for (int number = 1; !in.take(';'); ++number) {
    const auto option = "option " + std::to_string(number) + " of the login module";
    if (!in.next().is_value()) return bad_jaas(in, "missing semicolon after the login module");
    auto name = in.take().text;
    if (!in.take('=')) return bad_jaas(in, option + " has no equals sign, or the preceding value is not quoted");
    if (!in.next().is_value()) return bad_jaas(in, option + " has no value");
    out.options.insert_or_assign(std::move(name), in.take().text);
  }
  return out;
}

}  // namespace

result<jaas_modules> parse_jaas_modules(std::string_view text) {
  jaas_reader in(text);
  jaas_modules all;
  while (in.next().what == jaas_token::kind::word) {
    auto module = read_module(in);
    if (!module) return module.error();
    all.push_back(std::move(*module));
  }
  if (in.next().what != jaas_token::kind::end || all.empty()) return bad_jaas(in, "expected a login module name");
  return all;
}

result<jaas_entries> parse_jaas_file(std::string_view text) {
  jaas_reader in(text);
  jaas_entries all;
  while (in.next().is_value()) {
    const auto name = in.take().text;
    if (!in.take('{')) return bad_jaas(in, "expected { after the entry name");
    auto& modules = all[name];
    while (in.next().what == jaas_token::kind::word) {
      auto module = read_module(in);
      if (!module) return module.error();
      modules.push_back(std::move(*module));
    }
    if (!in.take('}') || !in.take(';')) return bad_jaas(in, "expected }; at the end of the entry");
  }
  if (in.next().what != jaas_token::kind::end) return bad_jaas(in, "expected an entry name");
  return all;
}

password_map users_of(const jaas_modules& modules) {
  password_map users;
  for (const auto& module : modules) {
    if (!module.name.ends_with("PlainLoginModule")) continue;
    for (const auto& [name, value] : module.options) {
      if (name.starts_with(user_prefix)) users.insert_or_assign(name.substr(user_prefix.size()), value);
    }
  }
  return users;
}

}  // namespace jackdaw::security
