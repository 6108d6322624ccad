#include "credential_files.hpp"

#include <fmt/format.h>
#include <map>
#include "jackdaw/disk/whole_file.hpp"

namespace jackdaw::store {
namespace {

// A comment within a line must follow white space, because a secret can contain '#' and ';'.
std::string_view without_comment(std::string_view text) {
  for (const auto* start : {" #", " ;", "\t#", "\t;"}) text = text.substr(0, text.find(start));
  return trim(text);
}

std::string_view profile_value(std::string_view text) {
  text = without_comment(trim(text));
  const bool is_quoted = text.size() > 1 && text.front() == text.back() && (text[0] == '"' || text[0] == '\'');
  return is_quoted ? text.substr(1, text.size() - 2) : text;
}

}  // namespace

result<std::optional<credentials>> parse_profile(std::string_view text, const std::string& profile,
                                                 const std::string& path) {
  std::map<std::string, std::string> values;
  bool is_selected = false;
  for (const auto part : split(text, '\n')) {
    std::string untrimmed(part);
    // Text that is pasted from a web page contains no-break spaces.
    for (auto at = untrimmed.find("\u00a0"); at != std::string::npos; at = untrimmed.find("\u00a0", at))
      untrimmed[at] = untrimmed[at + 1] = ' ';
    const auto line = trim(untrimmed);
    if (line.starts_with('[')) {
      const auto section = trim(line.substr(1, line.find(']') - 1));
      is_selected = section == profile || section == "profile " + profile;
    } else if (const auto equals = line.find_first_of("=:"); is_selected && equals != std::string_view::npos) {
      // The name in a comment line starts with '#' or ';', so it matches nothing.
      values[to_lower(trim(line.substr(0, equals)))] = profile_value(line.substr(equals + 1));
    }
  }
  const auto source = fmt::format("profile {} in {}", profile, path);
  for (const auto* name : {"role_arn", "credential_process", "sso_session", "sso_start_url"}) {
    if (values.contains(name))
      return fail(errc::invalid_argument,
                  fmt::format("Invalid S3 credentials from {}: {} is not supported", source, name));
  }
  if (!values.contains("aws_access_key_id") && !values.contains("aws_secret_access_key"))
    return std::optional<credentials>();
  auto keys =
      validated({values["aws_access_key_id"], values["aws_secret_access_key"], values["aws_session_token"], source});
  if (!keys) return keys.error();
  return std::optional(std::move(*keys));
}

result<std::string> read_token_file(const std::string& path) {
  const auto text = disk::text_file(path);
  if (!text) return fail(errc::invalid_argument, text.error().detail);
  const auto token = trim(*text);
  if (token.empty() || !is_header_value(token))
    return fail(errc::invalid_argument, path + " must contain only the token, as one line of ASCII");
  return std::string(token);
}

}  // namespace jackdaw::store
