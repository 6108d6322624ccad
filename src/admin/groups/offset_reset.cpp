#include "jackdaw/admin/offset_reset.hpp"

#include <algorithm>
#include <limits>

namespace jackdaw::admin {

namespace {

offset shifted(offset from, std::int64_t by) {
  constexpr std::int64_t most = std::numeric_limits<std::int64_t>::max();
  if (by > 0 && from.value() > most - by) return offset{most};
  return from + by;
}

std::optional<offset> target_of(const reset_target& target, const reset_input& in) {
  using kind = reset_target::kind;
  switch (target.to) {
    case kind::offset: return offset{target.value};
    case kind::earliest: return in.log_start;
    case kind::latest: return in.log_end;
    case kind::time: return in.at_time.value_or(in.log_end);
    case kind::current: return in.current.value_or(in.log_end);
    case kind::file:
    case kind::checkpoint: return in.in_file;
    case kind::shift: break;
  }
  return in.current ? std::optional(shifted(*in.current, target.value)) : std::nullopt;
}

}  // namespace

std::optional<reset_plan> plan_reset(const reset_target& target, const reset_input& in) {
  const auto wanted = target_of(target, in);
  if (!wanted) return std::nullopt;
  const offset to = std::clamp(*wanted, in.log_start, std::max(in.log_start, in.log_end));
  return reset_plan{to, to != *wanted};
}

}  // namespace jackdaw::admin
