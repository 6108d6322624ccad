#include "vote_file.hpp"

#include <fmt/format.h>

#include <charconv>

namespace jackdaw::broker {
namespace {

constexpr const char* vote_file_name = "/quorum-state";
constexpr const char* partial_marker_name = "/partial-copy";
// Before the term of a partial copy. Release 0.2.0 then rejects the file, instead of rewriting it without the flag.
constexpr std::string_view partial_prefix = "partial:";

// The text behind the last `key` up to the end of its line: an operator may have added it.
std::optional<std::string_view> value_of(std::string_view text, std::string_view key) {
  const auto at = text.rfind(key);
  if (at == std::string_view::npos) return std::nullopt;
  const auto rest = text.substr(at + key.size());
  return rest.substr(0, rest.find('\n'));
}

std::optional<std::int64_t> number_of(std::string_view text, std::string_view key) {
  auto word = value_of(text, key);
  if (!word) return std::nullopt;
  if (word->starts_with(partial_prefix)) word->remove_prefix(partial_prefix.size());
  std::int64_t value = 0;
  const auto [end, problem] = std::from_chars(word->data(), word->data() + word->size(), value);
  return problem == std::errc{} ? std::optional(value) : std::nullopt;
}

}  // namespace

std::string encode_vote(const stored_vote& v) {
  auto text = fmt::format("version=0\nterm={}{}\nvoted.for={}\n", v.state.is_partial ? partial_prefix : "",
                          v.state.term.value(), v.state.voted_for.value());
  if (!v.own_directory.is_zero()) text += fmt::format("directory.id={}\n", to_string(v.own_directory));
  if (!v.state.log.is_zero()) text += fmt::format("log.id={}\n", to_string(v.state.log));
  if (v.state.is_partial) text += "partial=1\n";
  return text;
}

std::optional<stored_vote> decode_vote(std::string_view text) {
  const auto term = number_of(text, "term=");
  const auto voted_for = number_of(text, "voted.for=");
  const auto directory = value_of(text, "directory.id=");
  // A node that never voted has no file until an operator writes this line.
  const bool is_new = directory && !term && !voted_for;
  if (!is_new && (!term || !voted_for)) return std::nullopt;
  stored_vote v{{raft_term{term.value_or(0)}, broker_id{static_cast<std::int32_t>(voted_for.value_or(-1))}}};
  if (const auto log = value_of(text, "log.id=")) v.state.log = parse_uuid(*log).value_or(uuid{});
  v.state.is_partial = value_of(text, "partial=").has_value();
  if (!directory) return v;
  const auto id = parse_uuid(*directory);
  if (!id) return std::nullopt;
  v.own_directory = *id;
  return v;
}

result<void> write_vote(log::disk& d, const std::string& directory, const stored_vote& v) {
  const auto marker = directory + partial_marker_name;
  if (v.state.is_partial && !d.exists(marker)) {
    if (auto written = log::replace_file(d, marker, {}, true); !written) return written;
  }
  if (auto written = log::replace_file(d, directory + vote_file_name, as_bytes(encode_vote(v)), true); !written)
    return written;
  if (v.state.is_partial || !d.exists(marker)) return {};
  if (auto removed = d.remove(marker); !removed) return removed;
  return d.sync_directory(directory);
}

result<stored_vote> read_vote(log::disk& d, const std::string& directory) {
  std::optional<stored_vote> vote = stored_vote{};
  const auto path = directory + vote_file_name;
  if (d.exists(path)) {
    const auto text = log::read_whole(d, path, 4096);
    if (!text) return text.error();
    vote = decode_vote(as_text(*text));
  }
  if (!vote)
    return fail(errc::corrupt,
                path +
                    " is corrupt: replace its directory with an empty one if a majority of the voters is running "
                    "elsewhere, or restore that directory from a copy of the data directory");
  if (d.exists(directory + partial_marker_name)) vote->state.is_partial = true;
  return *vote;
}

result<void> sync_name(log::disk& d, const std::string& directory) {
  auto synced = d.sync_directory(log::parent_directory(directory));
  return !synced && synced.error().code == errc::unsupported ? result<void>{} : synced;
}

}  // namespace jackdaw::broker
