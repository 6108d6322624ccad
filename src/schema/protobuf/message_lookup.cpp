#include "protobuf/message_lookup.hpp"

#include <fmt/format.h>

#include "json_text.hpp"

namespace jackdaw::schema::proto {
namespace {

using index_path = std::vector<std::size_t>;

template <class Visit>
void visit_messages(const std::vector<indexed_message>& messages, index_path& path, const Visit& visit) {
  for (std::size_t at = 0; at < messages.size(); ++at) {
    path.push_back(at);
    visit(*messages[at].type);
    visit_messages(messages[at].nested, path, visit);
    path.pop_back();
  }
}

// The inverse of read_indexes.
std::vector<std::byte> encode_indexes(const index_path& path) {
  if (path == index_path{0}) return {std::byte{0}};
  std::vector<std::byte> out;
  const auto append = [&](std::size_t number) {
    for (number *= 2; number >= 0x80; number >>= 7) out.push_back(static_cast<std::byte>((number & 0x7f) | 0x80));
    out.push_back(static_cast<std::byte>(number));
  };
  append(path.size());
  for (const std::size_t index : path) append(index);
  return out;
}

}  // namespace

std::vector<std::string> list_message_names(const std::vector<indexed_message>& messages) {
  std::vector<std::string> names;
  index_path path;
  visit_messages(messages, path, [&](const pb::Descriptor& type) { names.push_back(type.full_name()); });
  return names;
}

result<named_message> find_message(const std::vector<indexed_message>& messages, std::string_view name) {
  constexpr std::size_t listed_bytes_max = 400;
  if (messages.empty())
    return fail(errc::unsupported, "The Protobuf schema defines no message type to convert the JSON to.");
  if (name.empty()) return named_message{messages.front().type, encode_indexes({0})};
  const std::string suffix = fmt::format(".{}", name);
  const std::string_view full_name = name.starts_with('.') ? name.substr(1) : name;
  named_message exact, partial;
  std::size_t partial_count = 0;
  std::string all, similar;
  const auto list = [](std::string& names, const pb::Descriptor& type) {
    if (names.size() <= listed_bytes_max) names.append(names.empty() ? "" : ", ").append(type.full_name());
  };
  index_path path;
  visit_messages(messages, path, [&](const pb::Descriptor& type) {
    list(all, type);
    if (type.full_name() == full_name) exact = {&type, encode_indexes(path)};
    if (!type.full_name().ends_with(suffix)) return;
    list(similar, type);
    if (++partial_count == 1) partial = {&type, encode_indexes(path)};
  });
  if (exact.type != nullptr) return exact;
  if (partial_count == 1) return partial;
  return fail(errc::invalid_argument,
              fmt::format("{} Protobuf message \"{}\": specify one of {}", partial_count == 0 ? "Unknown" : "Ambiguous",
                          shortened(std::string(name), listed_bytes_max),
                          shortened(partial_count == 0 ? all : similar, listed_bytes_max)));
}

}  // namespace jackdaw::schema::proto
