#include "help.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "given_flags.hpp"

namespace jackdaw::cli {
namespace {

std::string with_value(std::string_view names, const flag& f) {
  return f.value.empty() ? std::string(names) : fmt::format("{} {}", names, f.value);
}

std::string with_verb(std::string_view help, std::string_view verb) {
  return verb.empty() ? std::string(help) : fmt::format("{} (jackdaw {})", help, verb);
}

std::string help_row(std::string_view left, std::string_view right) { return fmt::format("{:<40} {}\n", left, right); }

// The long names behind a flag's first and its short one.
std::vector<std::string_view> older_names(const flag& f) {
  auto names = names_in(f.names);
  if (!names.front().starts_with("--")) return {};  // "-v --version": the long name is today's
  names.erase(names.begin());
  std::erase_if(names, [](auto name) { return !name.starts_with("--"); });
  return names;
}

std::string rows_of_flags(const tool& table, std::vector<flag> flags) {
  std::ranges::sort(flags, {}, &flag::names);
  std::string text;
  for (const auto& f : flags) {
    const auto names = names_in(f.names);
    const auto named = std::ranges::find(table.actions, names.front(), &action::name);
    const auto older = older_names(f);
    const auto present = std::span(names).first(names.size() - older.size());
    text += help_row(with_value(fmt::format("{}", fmt::join(present, ", ")), f),
                     with_verb(f.help, named == table.actions.end() ? "" : named->verb));
    for (const auto name : older)
      text += help_row(with_value(name, f), fmt::format("Deprecated alias of {}", names[0]));
  }
  return text;
}

std::string help_of_words(const tool& table, std::string_view name, const action* worded) {
  const auto flags = worded != nullptr ? flags_of({.syntax = flag_syntax::words}, worded) : flags_of(table, nullptr);
  std::string text =
      fmt::format("usage: {}{}{}", name, worded != nullptr ? " " : "", worded != nullptr ? worded->name : "");
  for (const auto& f : flags) {
    const auto first = names_in(f.names).front();
    text += " [" + with_value(first == "--help" ? "-h" : first, f) + ']';
    for (const auto older : older_names(f)) text += " [" + with_value(older, f) + ']';
  }
  std::vector<std::string_view> words;
  std::string rows;
  for (const auto& a : table.actions) {
    if (worded != nullptr || a.name.empty() || a.name.starts_with('-')) continue;
    words.push_back(a.name);
    rows += help_row(a.name, with_verb(a.help, a.verb));
  }
  const auto choice =
      table.actions_word.empty() ? fmt::format("{{{}}}", fmt::join(words, ",")) : std::string(table.actions_word);
  if (!words.empty()) text += " " + choice + " ...";
  const auto summary = worded != nullptr ? with_verb(worded->help, worded->verb) : std::string(table.summary);
  return text + "\n\n" + summary + "\n\n" + (rows.empty() ? "" : rows + '\n') + rows_of_flags(table, flags);
}

}  // namespace

std::string help_of(const tool& table, std::string_view name, const action* worded) {
  if (table.syntax == flag_syntax::words) return help_of_words(table, name, worded);
  const auto unnamed = std::ranges::find(table.actions, "", &action::name);
  return with_verb(table.summary, unnamed == table.actions.end() ? "" : unnamed->verb) + '\n' +
         help_row("Option", "Description") + help_row("------", "-----------") +
         rows_of_flags(table, flags_of(table, nullptr));
}

}  // namespace jackdaw::cli
