#include "jackdaw/tier/ownership.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "jackdaw/base/text.hpp"
#include "jackdaw/tier/keys.hpp"
#include "missing_marker.hpp"

namespace jackdaw::tier {
namespace {

constexpr std::uint64_t claim_countdown_start = 9'999'999'999'999'999'999U;

std::string claims_prefix(std::string_view root) { return marker_key(root) + "-owner-"; }

std::string disputes_prefix(std::string_view root) { return marker_key(root) + "-dispute-"; }

bool is_same_claim(const remote_claim& a, const remote_claim& b) {
  return a.sequence == b.sequence && a.token == b.token;
}

std::optional<remote_claim> parse_claim_key(std::string_view root, std::string_view key) {
  auto rest = key.substr(std::min(claims_prefix(root).size(), key.size()));
  const auto take = [&rest](auto& field, int base) {
    std::from_chars(rest.data(), rest.data() + rest.size(), field, base);
    rest.remove_prefix(rest.find('-') + 1);
  };
  remote_claim claim;
  std::uint64_t token = 0;
  std::uint64_t countdown = 0;
  take(countdown, 10);
  take(claim.sequence, 10);
  take(token, 16);
  take(claim.interval_ms, 10);
  claim.token = static_cast<std::int64_t>(token);
  if (rest.find('-') != std::string_view::npos) {
    take(claim.restarted_from, 10);
    take(token, 16);
    claim.restart_token = static_cast<std::int64_t>(token);
  }
  return claim_key(root, claim) == key ? std::optional(claim) : std::nullopt;
}

}  // namespace

std::string claim_key(std::string_view root, const remote_claim& claim) {
  auto key = fmt::format("{}{:019}-{}-{:016x}-{}", claims_prefix(root),
                         claim_countdown_start - static_cast<std::uint64_t>(claim.sequence), claim.sequence,
                         static_cast<std::uint64_t>(claim.token), claim.interval_ms);
  if (claim.restarted_from == 0) return key;
  return fmt::format("{}-{}-{:016x}", key, claim.restarted_from, static_cast<std::uint64_t>(claim.restart_token));
}

std::string dispute_key(std::string_view root, const remote_claim& own, const remote_claim& rival) {
  return fmt::format("{}{:019}-{:016x}-{:016x}", disputes_prefix(root), rival.restarted_from,
                     static_cast<std::uint64_t>(rival.restart_token), static_cast<std::uint64_t>(own.token));
}

// The keys of one root have the same length, so none is a part of another.
bool contains_disputes(std::string_view list, std::string_view keys) {
  return std::ranges::all_of(split(keys, ','),
                             [list](std::string_view key) { return list.find(key) != std::string_view::npos; });
}

result<void> store_claim(object_store& store, const std::string& root, const remote_claim& claim) {
  return put_bytes(store, claim_key(root, claim), as_bytes(root + '\n'));
}

result<std::vector<remote_claim>> list_claims(object_store& store, const std::string& root, std::string* disputes,
                                              timestamp_ms* store_time) {
  const auto marker = marker_key(root);
  auto page = store.list(marker, {});
  if (!page) return page.error();
  if (page->objects.empty() || page->objects.front().key != marker) return missing_marker_error(store, root);
  std::vector<remote_claim> claims;
  timestamp_ms latest{-1};
  while (true) {
    for (const auto& object : page->objects) {
      if (const auto claim = parse_claim_key(root, object.key)) {
        claims.push_back(*claim);
        latest = std::max(latest, object.modified);
      }
      if (disputes != nullptr && object.key.starts_with(disputes_prefix(root)))
        disputes->append(disputes->empty() ? "" : ",").append(object.key);
    }
    if (!page->has_more || (!claims.empty() && claims.back().sequence < claims.front().sequence)) break;
    page = store.list(marker, page->objects.back().key);
    if (!page) return page.error();
  }
  if (store_time != nullptr) *store_time = latest;
  std::ranges::reverse(claims);
  return claims;
}

const remote_claim* find_rival(const remote_claim& own, std::span<const remote_claim> listed) noexcept {
  const auto is_rival = [&own](const remote_claim& c) { return c.sequence >= own.sequence && !is_same_claim(c, own); };
  const auto found = std::find_if(listed.rbegin(), listed.rend(), is_rival);
  return found == listed.rend() ? nullptr : &*found;
}

bool is_listed(const remote_claim& own, std::span<const remote_claim> listed) noexcept {
  return std::ranges::any_of(listed, [&own](const remote_claim& c) { return is_same_claim(c, own); });
}

bool root_view::permits_writes(std::span<const remote_claim> listed) const noexcept {
  if (!is_trusted() || find_rival(claim, listed) != nullptr) return false;
  // The first claim after startup can still tie with another cluster's until it is stored. Later ones cannot.
  return found_sequence == 0 || claim.sequence - 1 > found_sequence || is_listed(claim, listed);
}

remote_claim takeover_by(std::string_view root) noexcept {
  // A root ends with 16 random hex digits.
  const auto digits = root.substr(root.rfind('-') + 1);
  std::uint64_t token = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), token, 16);
  return {.sequence = INT64_MAX, .token = static_cast<std::int64_t>(token)};
}

bool is_takeover(const remote_claim& claim) noexcept { return claim.sequence == INT64_MAX; }

}  // namespace jackdaw::tier
