// A command line, read by the table of a tool. Pure.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tool.hpp"

namespace jackdaw::cli {

// Flags are asked for by their first name. All members throw `misuse`.
class given_flags {
 public:
  struct entry {
    std::string_view name;
    flag_role role = flag_role::own;
    std::optional<std::string> value = {};
  };

  // `table` outlives the object.
  given_flags(const tool& table, const std::vector<std::string>& words);

  // The action that is named, once its needs are met.
  const action& chosen() const;
  // The action whose word was given; null: none.
  const action* worded() const noexcept { return worded_; }
  // In the order of the command line.
  const std::vector<entry>& entries() const noexcept { return entries_; }

  bool has(std::string_view name) const noexcept;
  // Of a flag that may be given again.
  std::vector<std::string> values(std::string_view name) const;
  std::optional<std::string> find(std::string_view name) const;
  // Of a flag that must be given.
  std::string value(std::string_view name) const;
  std::optional<std::int64_t> number(std::string_view name,
                                     std::int64_t least = std::numeric_limits<std::int64_t>::min(),
                                     std::int64_t most = std::numeric_limits<std::int64_t>::max()) const;

 private:
  std::optional<flag> flag_named(std::string_view typed) const;
  void add_word(const std::string& word);
  void check_needs(const action& a) const;

  const tool& table_;
  const action* worded_ = nullptr;
  std::vector<entry> entries_;
};

// The parts of a text of the table that has spaces, or `between`, between them.
std::vector<std::string_view> names_in(std::string_view list, char between = ' ');
// The tool's own flags, those that name actions, --help, and those of `worded` unless it is null.
std::vector<flag> flags_of(const tool& table, const action* worded);

}  // namespace jackdaw::cli
