#include "given_flags.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace jackdaw::cli {
namespace {

constexpr retired_flag retired_everywhere[] = {
    {"--zookeeper", "use --bootstrap-server with a broker address such as localhost:9092; ZooKeeper is not used"},
    {"--broker-list", "use --bootstrap-server with the same addresses"}};

// A negative number is a value.
bool looks_like_flag(std::string_view word) {
  return word.size() > 1 && word[0] == '-' && (word[1] < '0' || word[1] > '9');
}

std::string_view without_dashes(std::string_view name) {
  return name.substr(std::min(name.find_first_not_of('-'), name.size()));
}

bool is_word(const action& a) { return !a.name.empty() && a.name[0] != '-'; }

misuse unknown_flag(const tool& table, std::string_view typed) {
  auto retired = table.retired;
  retired.insert(retired.end(), std::begin(retired_everywhere), std::end(retired_everywhere));
  for (const auto& r : retired) {
    if (without_dashes(r.name) == without_dashes(typed))
      return misuse(fmt::format("{} is no longer supported: {}", r.name, r.advice));
  }
  return misuse(fmt::format("unknown option {}", typed));
}

std::string names_of_actions(const tool& table) {
  std::vector<std::string_view> names;
  for (const auto& a : table.actions) {
    if (!a.name.empty()) names.push_back(a.name);
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

std::vector<std::string_view> names_in(std::string_view list, char between) {
  std::vector<std::string_view> names;
  while (!list.empty()) {
    names.push_back(list.substr(0, list.find(between)));
    list.remove_prefix(std::min(names.back().size() + 1, list.size()));
  }
  return names;
}

std::vector<flag> flags_of(const tool& table, const action* worded) {
  auto all = worded != nullptr ? worded->flags : std::vector<flag>();
  all.insert(all.end(), table.flags.begin(), table.flags.end());
  for (const auto& a : table.actions) {
    // An action whose flag takes a value has a row among the flags, too.
    const bool has_row = std::ranges::any_of(all, [&a](const flag& f) { return names_in(f.names).front() == a.name; });
    if (a.name.starts_with('-') && !has_row) all.push_back({a.name, "", a.help});
  }
  const bool has_options = table.syntax == flag_syntax::options;
  all.push_back({has_options ? "--help" : "--help -h", "", "Print this help"});
  if (has_options) all.push_back({"--version", "", "Print the Kafka version that this tool is compatible with"});
  return all;
}

given_flags::given_flags(const tool& table, const std::vector<std::string>& words) : table_(table) {
  for (auto at = words.begin(); at != words.end(); ++at) {
    if (*at == "--") break;
    if (!looks_like_flag(*at)) {
      add_word(*at);
      continue;
    }
    const auto equals = at->find('=');
    const auto typed = at->substr(0, equals);
    const auto found = flag_named(typed);
    if (!found) throw unknown_flag(table, typed);
    entry given{names_in(found->names).front(), found->role};
    const bool has_next = at + 1 != words.end();
    if (equals != std::string::npos) {
      // "--dry-run=false" or "--execute=no" would do the opposite of what they say.
      if (found->value.empty()) throw misuse(typed + " takes no value");
      given.value = at->substr(equals + 1);
    } else if (found->value.starts_with('[')) {
      if (has_next && !looks_like_flag(at[1])) given.value = *++at;
    } else if (!found->value.empty()) {
      if (!has_next) throw misuse(fmt::format("{} requires a value: {}", typed, found->value));
      given.value = *++at;
    }
    entries_.push_back(given);
    while (found->value.ends_with(" ...") && at + 1 != words.end() && !looks_like_flag(at[1]))
      entries_.push_back({given.name, given.role, *++at});
  }
}

std::optional<flag> given_flags::flag_named(std::string_view typed) const {
  const bool has_options = table_.syntax == flag_syntax::options;
  std::vector<flag> longer;
  for (const auto& f : flags_of(table_, worded_)) {
    const auto names = names_in(f.names);
    const auto is_same = [&](auto name) {
      return has_options ? without_dashes(name) == without_dashes(typed) : name == typed;
    };
    if (std::ranges::any_of(names, is_same)) return f;
    if (!has_options && std::ranges::any_of(names, [&](auto name) { return name.starts_with(typed); }))
      longer.push_back(f);
  }
  return longer.size() == 1 ? std::optional(longer.front()) : std::nullopt;
}

void given_flags::add_word(const std::string& word) {
  if (table_.syntax == flag_syntax::options) return;
  const auto named =
      std::ranges::find_if(table_.actions, [&](const action& a) { return is_word(a) && a.name == word; });
  if (worded_ != nullptr || std::ranges::none_of(table_.actions, is_word))
    throw misuse("'" + word + "' is an unexpected argument");
  if (named == table_.actions.end()) throw misuse("'" + word + "' is not one of " + names_of_actions(table_));
  worded_ = &*named;
}

const action& given_flags::chosen() const {
  std::vector<const action*> named;
  for (const auto& a : table_.actions) {
    if (&a == worded_ || (a.name.starts_with('-') && has(a.name))) named.push_back(&a);
  }
  const auto unnamed = std::ranges::find(table_.actions, "", &action::name);
  if (named.empty() && unnamed != table_.actions.end()) named.push_back(&*unnamed);
  if (named.size() != 1) throw misuse("specify exactly one of " + names_of_actions(table_));
  check_needs(*named.front());
  return *named.front();
}

void given_flags::check_needs(const action& a) const {
  for (const auto needed : names_in(a.needs)) {
    const auto choices = names_in(needed, '|');
    if (std::ranges::count_if(choices, [this](auto name) { return has(name); }) == 1) continue;
    throw misuse(choices.size() == 1 ? fmt::format("{} is required", needed)
                                     : fmt::format("specify exactly one of {}", fmt::join(choices, ", ")));
  }
  for (const auto name : names_in(a.refuses)) {
    if (has(name))
      throw misuse(fmt::format("{} cannot be used with {}", name, a.name.empty() ? "the other options" : a.name));
  }
}

bool given_flags::has(std::string_view name) const noexcept {
  return std::ranges::count(entries_, name, &entry::name) != 0;
}

std::vector<std::string> given_flags::values(std::string_view name) const {
  std::vector<std::string> all;
  for (const auto& e : entries_) {
    if (e.name == name && e.value) all.push_back(*e.value);
  }
  return all;
}

std::optional<std::string> given_flags::find(std::string_view name) const {
  const auto all = values(name);
  if (all.size() > 1 && table_.syntax == flag_syntax::options)
    throw misuse(fmt::format("{} can be specified only once", name));
  return all.empty() ? std::nullopt : std::optional(all.back());
}

std::string given_flags::value(std::string_view name) const {
  auto found = find(name);
  if (!found) throw misuse(fmt::format("{} is required", name));
  return std::move(*found);
}

std::optional<std::int64_t> given_flags::number(std::string_view name, std::int64_t least, std::int64_t most) const {
  const auto text = find(name);
  if (!text) return std::nullopt;
  std::int64_t parsed = 0;
  const char* const end = text->data() + text->size();
  const auto [stop, problem] = std::from_chars(text->data() + (text->starts_with('+') ? 1 : 0), end, parsed);
  if (problem != std::errc() || stop != end) throw misuse(fmt::format("{} must be an integer, not '{}'", name, *text));
  if (parsed < least) throw misuse(fmt::format("{} must be at least {}, not {}", name, least, parsed));
  if (parsed > most) throw misuse(fmt::format("{} must be at most {}, not {}", name, most, parsed));
  return parsed;
}

}  // namespace jackdaw::cli
