#include "jackdaw/security/replication_rate.hpp"

#include <algorithm>
#include <charconv>

namespace jackdaw::security {
namespace {

// The number that `text` begins with is taken off it, with a `separator` behind; -1 if there is none.
std::int32_t take_number(std::string_view& text, char separator) {
  std::int32_t number = -1;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
  if (read.ec != std::errc() || (!text.empty() && text.front() != separator)) return -1;
  text.remove_prefix(std::min<std::size_t>(text.size(), 1));
  return number;
}

}  // namespace

throttled_partitions::throttled_partitions(std::string_view setting, broker_id broker) : all_(setting == "*") {
  while (!all_ && !setting.empty()) {
    const auto next = setting.find(',');
    auto pair = setting.substr(0, next);
    setting.remove_prefix(next == std::string_view::npos ? setting.size() : next + 1);
    pair.remove_prefix(std::min(pair.find_first_not_of(' '), pair.size()));
    const auto partition = take_number(pair, ':');
    if (partition >= 0 && take_number(pair, ' ') == broker.value()) some_.insert(partition_id{partition});
  }
}

}  // namespace jackdaw::security
