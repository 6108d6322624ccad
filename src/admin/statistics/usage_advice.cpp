#include "jackdaw/admin/usage_advice.hpp"

#include <fmt/format.h>
#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/name_checks.hpp"
#include "jackdaw/base/shell_words.hpp"

namespace jackdaw::admin {
namespace {

constexpr std::int64_t suggested_request_percentage = 5;
constexpr double load_to_throttle_min = 16 * 1024;  // above that of `top` itself

// A command line cannot show control characters.
bool is_typable_name(std::string_view name) {
  return !name.empty() && std::ranges::none_of(name, [](unsigned char c) { return c < 0x20 || c == 0x7f; });
}

std::string user_name_of(const client_usage& total) { return total.principal.substr(total.principal.find(':') + 1); }

bool can_have_own_quota(const client_usage& total) {
  const auto user = user_name_of(total);
  // Without authentication, a quota for the user alone would throttle every client.
  const bool is_specific = total.is_principal_total ? user != "ANONYMOUS" : is_typable_name(total.client_id);
  return is_specific && !total.is_truncated && is_typable_name(user) &&
         attempt([&] { check_quota_names(user, total.client_id); }).has_value();
}

quota_suggestion quota_for_total(const client_usage& total) {
  quota_suggestion out;
  out.user = user_name_of(total);
  if (!total.is_principal_total) out.client_id = total.client_id;
  if (total.other_load_per_second > total.load() / 2) {
    out.quota = "request_percentage";
    out.value = suggested_request_percentage;
    return out;
  }
  const double produced = total.peak_record_bytes_in_per_second;
  const double fetched = total.peak_record_bytes_out_per_second;
  out.quota = produced >= fetched ? "producer_byte_rate" : "consumer_byte_rate";
  out.value = std::max<std::int64_t>(static_cast<std::int64_t>(std::max(produced, fetched) / 2 / 1024), 1) * 1024;
  return out;
}

double summed_load(const std::vector<client_usage>& entries) {
  double sum = 0;
  for (const auto& entry : entries) sum += entry.load();
  return sum;
}

}  // namespace

void suggest_quotas(cluster_usage& usage) {
  // The quota would also apply on a broker that did not report, where the client's rate can be far higher.
  if (!usage.omitted.empty()) return;
  const double load_min = std::max(load_to_throttle_min, usage.max_error_per_second);
  std::map<std::string_view, std::optional<quota_suggestion>> by_principal;
  for (auto& total : usage.principals) {
    if (total.load() >= load_min && can_have_own_quota(total)) total.suggested_quota = quota_for_total(total);
    by_principal[total.principal] = total.suggested_quota;
  }
  std::map<std::pair<std::string_view, std::string_view>, std::optional<quota_suggestion>> by_client;
  for (auto& total : usage.clients) {
    if (total.load() < load_min) continue;
    total.suggested_quota = can_have_own_quota(total) ? quota_for_total(total) : by_principal[total.principal];
    by_client[{total.principal, total.client_id}] = total.suggested_quota;
  }
  for (auto& entry : usage.by_topic) entry.suggested_quota = by_client[{entry.principal, entry.client_id}];
}

std::string quota_command(const quota_suggestion& suggestion) {
  // With '=', a name that starts with '-' is not taken for an option.
  std::string command = "jackdaw quota set --user=" + word_for_shell(suggestion.user);
  if (suggestion.client_id) command += " --client-id=" + word_for_shell(*suggestion.client_id);
  const bool is_bytes = suggestion.quota.ends_with("byte_rate");
  return command + ' ' + suggestion.quota + '=' +
         (is_bytes ? std::to_string(suggestion.value / 1024) + 'K' : std::to_string(suggestion.value));
}

const client_usage* find_distributed_load(const cluster_usage& usage) {
  if (usage.principals.empty() || usage.clients.empty()) return nullptr;
  const auto& first = usage.principals.front();
  return first.load() >= load_to_throttle_min && first.load() > 2 * usage.clients.front().load() ? &first : nullptr;
}

std::optional<std::string> usage_accuracy_warning(const cluster_usage& usage) {
  const double total = summed_load(usage.principals);
  const double unlisted_percent = total > 0 ? 100 * (1 - summed_load(usage.clients) / total) : 0;
  if (unlisted_percent >= 1) {
    return fmt::format("Too many clients to list: {:.0f}% of the load appears only in the totals by principal.",
                       unlisted_percent);
  }
  if (usage.max_error_per_second <= 0) return std::nullopt;
  return fmt::format("Too many clients to list: light ones are missing, and a rate can be too low by {}/s.",
                     format_bytes(usage.max_error_per_second));
}

}  // namespace jackdaw::admin
