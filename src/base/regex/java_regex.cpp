// The structure of a pattern: groups, flags, anchors and quantifiers.
#include "jackdaw/base/java_regex.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <vector>

#include "pattern_reader.hpp"

namespace jackdaw::java_regex {
namespace {

class translator {
 public:
  translator(std::string_view pattern, regex_engine engine) : in_(pattern, engine), engine_(engine) {}

  std::string translate() {
    std::string out;
    while (!in_.at_end()) {
      if (in_.accept("|")) {
        out += '|';
      } else if (in_.accept("(")) {
        out += open_group();
      } else {
        out += in_.accept(")") ? close_group() : atom();
        out += quantifier();
      }
    }
    if (!outer_flags_.empty()) in_.reject("missing )");
    return out;
  }

 private:
  void require_backtracking(std::string_view construct) const {
    if (engine_ != regex_engine::backtracking) in_.reject(fmt::format("unsupported {}", construct));
  }

  std::string_view group_name() {
    const auto name = in_.read_until('>');
    if (name.empty() || name[0] <= '9' ||
        !std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) != 0; }))
      in_.reject("invalid group name");
    return name;
  }

  bool& next_flag() {
    if (in_.accept("i")) return flags_.ignore_case;
    if (in_.accept("u")) return flags_.unicode_case;
    if (in_.accept("s")) return flags_.dot_all;
    if (in_.accept("m")) return flags_.multiline;
    if (in_.accept("d")) return flags_.unix_lines;
    in_.reject("unsupported flag or group type");
  }

  std::string open_group() {
    outer_flags_.push_back(flags_);
    if (!in_.accept("?")) return "(";
    for (const std::string_view type : {"=", "!", "<=", "<!", ">"}) {
      if (!in_.accept(type)) continue;
      require_backtracking(type == ">" ? "atomic group" : "lookaround");
      return fmt::format("(?{}", type);
    }
    if (in_.accept("<")) return fmt::format("(?{}<{}>", engine_ == regex_engine::re2 ? "P" : "", group_name());
    for (bool is_enabled = true; !in_.accept(")");) {
      if (in_.accept(":")) return "(?:";
      if (is_enabled && in_.accept("-")) {
        is_enabled = false;
      } else {
        next_flag() = is_enabled;
      }
    }
    outer_flags_.pop_back();  // (?i) applies until the end of the enclosing group
    return "";
  }

  std::string close_group() {
    if (outer_flags_.empty()) in_.reject("unmatched )");
    flags_ = outer_flags_.back();
    outer_flags_.pop_back();
    return ")";
  }

  std::string count() { return std::to_string(std::uint32_t{in_.read_number(10, 1, 9)}); }

  std::string backreference() {
    require_backtracking("backreference");
    in_.accept("\\");
    const auto group = in_.accept("k<") ? std::string(group_name()) : count();
    return fmt::format("(?{}:\\g{{{}}})", flags_.ignore_case ? "i" : "", group);
  }

  std::string dot() const {
    if (flags_.dot_all) return "(?s:.)";
    return character_set(flags_.unix_lines ? U"\n\n" : U"\n\n\r\r\x85\x85\x2028\x2029").to_pattern(true);
  }

  std::string atom() {
    for (const std::string_view symbol : {"*", "+", "?", "{"})
      if (in_.is_at(symbol)) in_.reject(fmt::format("nothing to repeat before {}", symbol));
    if (in_.accept(".")) return dot();
    if (in_.accept("^")) return flags_.multiline ? "(?m:^)" : "\\A";
    if (in_.accept("$")) return flags_.multiline ? "(?m:$)" : "\\z";
    if (in_.accept("\\Z")) return "\\z";
    if (in_.accept("\\R")) return R"((?:\r\n|[\n-\r\x{85}\x{2028}\x{2029}]))";
    for (const char* anchor : {"\\A", "\\z", "\\b", "\\B"})
      if (in_.accept(anchor)) return anchor;
    const auto escape = in_.is_at("\\") ? in_.rest().substr(1, 1) : "";
    if (escape.find_first_of("k123456789") == 0) return backreference();
    return in_.read_character(flags_);
  }

  std::string repetition() {
    for (const char* symbol : {"*", "+", "?"})
      if (in_.accept(symbol)) return symbol;
    if (!in_.accept("{")) return "";
    auto text = '{' + count();
    if (in_.accept(",")) text += in_.is_at("}") ? "," : ',' + count();
    if (!in_.accept("}")) in_.reject("missing }");
    return text + '}';
  }

  std::string quantifier() {
    auto text = repetition();
    if (in_.accept("?")) return text + '?';
    if (!in_.accept("+")) return text;
    require_backtracking("possessive quantifier");
    return text + '+';
  }

  pattern_reader in_;
  regex_engine engine_;
  pattern_flags flags_;
  std::vector<pattern_flags> outer_flags_;  // one for each open group
};

}  // namespace
}  // namespace jackdaw::java_regex

namespace jackdaw {

result<std::string> translate_java_regex(std::string_view pattern, regex_engine engine) {
  try {
    return java_regex::translator(pattern, engine).translate();
  } catch (const java_regex::pattern_error& invalid) {
    return fail(errc::invalid_argument, invalid.what());
  }
}

}  // namespace jackdaw
