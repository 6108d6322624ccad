// top's view as a screen and as JSON.
#include <algorithm>
#include <cmath>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/usage_advice.hpp"
#include "kit/admin_names.hpp"
#include "kit/client_table.hpp"
#include "kit/listing.hpp"
#include "top_view.hpp"

namespace jackdaw::cli {

namespace {

constexpr std::size_t header_lines = 2;   // the title and an empty line
constexpr std::size_t section_lines = 2;  // a table's head and the empty line behind it
constexpr std::size_t slowest_shown = 10;
constexpr std::size_t clients_shown = 10;
constexpr std::size_t principals_shown = 5;

cell shown(const rate& r, bool with_sign = false) {
  if (!r) return {};
  const double size = std::abs(*r);
  if (size < 0.005) return std::string("0");
  std::string text = *r < 0 ? "-" : with_sign ? "+" : "";
  return text + (size < 10 ? to_text(size) : format_count(size));
}

cell id_of(broker_id id) { return id.value() < 0 ? cell{} : cell{std::int64_t{id.value()}}; }
cell exact(const rate& r) { return r ? cell{*r} : cell{}; }
double us_as_ms(std::int64_t us) { return static_cast<double>(us) / 1000; }

rate rate_in(const cell& c) { return std::holds_alternative<double>(c) ? rate(std::get<double>(c)) : rate(); }
cell as_rate(const cell& c) { return shown(rate_in(c)); }
cell as_trend(const cell& c) { return shown(rate_in(c), true); }
cell as_is(const cell& c) { return c; }
cell as_bytes_text(const cell& c) {
  if (const auto* count = std::get_if<std::int64_t>(&c)) return format_bytes(static_cast<double>(*count));
  return rate_in(c) ? cell{format_bytes(*rate_in(c))} : cell{};
}
cell counter_of(const top_view::broker& b, std::int64_t broker_activity::*count) {
  return b.activity ? cell{(*b.activity).*count} : cell{};
}
bool is_busy(const top_view::topic& t) { return t.busiest_produced.value_or(0) > 0; }

listing<top_view::broker> broker_fields() {
  using row = const top_view::broker&;
  return {{"broker", "id", [](row r) { return id_of(r.id); }},
          {"address", "address", [](row r) { return r.address; }},
          {"role", "", [](row r) { return r.is_controller ? cell{std::string("controller")} : cell{}; }},
          {"", "is_controller", [](row r) { return r.is_controller; }},
          {"leads", "leads", [](row r) { return r.leads; }},
          {"produced/s", "produced_per_s", [](row r) { return exact(r.produced); }, as_rate},
          {"conns", "connections", [](row r) { return counter_of(r, &broker_activity::connections); }, as_is},
          {"", "accepted", [](row r) { return counter_of(r, &broker_activity::accepted); }},
          {"req/s", "requests_per_s", [](row r) { return exact(r.requests); }, as_rate},
          {"", "received_bytes", [](row r) { return counter_of(r, &broker_activity::received_bytes); }},
          {"in/s", "received_bytes_per_s", [](row r) { return exact(r.received_bytes); }, as_bytes_text},
          {"", "sent_bytes", [](row r) { return counter_of(r, &broker_activity::sent_bytes); }},
          {"out/s", "sent_bytes_per_s", [](row r) { return exact(r.sent_bytes); }, as_bytes_text}};
}

listing<top_view::topic> topic_fields() {
  using row = const top_view::topic&;
  return {{"topic", "topic", [](row r) { return r.name; }},
          {"partitions", "partitions", [](row r) { return r.partitions; }},
          {"produced/s", "produced_per_s", [](row r) { return exact(r.produced); }, as_rate},
          {"busiest_partition", "", [](row r) { return is_busy(r) ? cell{std::int64_t{r.busiest.value()}} : cell{}; }},
          {"of_it/s", "", [](row r) { return is_busy(r) ? exact(r.busiest_produced) : cell{}; }, as_rate}};
}

listing<top_view::partition> partition_fields() {
  using row = const top_view::partition&;
  return {{"topic", "topic", [](row r) { return r.topic; }},
          {"partition", "partition", [](row r) { return std::int64_t{r.id.value()}; }},
          {"leader", "leader", [](row r) { return id_of(r.leader); }},
          {"log_end", "log_end", [](row r) { return r.end; }},
          {"produced/s", "produced_per_s", [](row r) { return exact(r.produced); }, as_rate}};
}

listing<top_view::group> group_fields() {
  using row = const top_view::group&;
  return {{"group", "group", [](row r) { return r.name; }},
          {"state", "state", [](row r) { return r.state; }},
          {"lag", "lag", [](row r) { return r.lag; }},
          {"lag_changes/s", "lag_change_per_s", [](row r) { return exact(r.trend); }, as_trend},
          {"committed/s", "committed_per_s", [](row r) { return exact(r.consumed); }, as_rate}};
}

listing<top_view::lag> lag_fields() {
  using row = const top_view::lag&;
  return {{"largest_lags_of", "group", [](row r) { return r.group; }},
          {"topic", "topic", [](row r) { return r.topic; }},
          {"partition", "partition", [](row r) { return std::int64_t{r.partition.value()}; }},
          {"lag", "lag", [](row r) { return r.records; }},
          {"lag_changes/s", "lag_change_per_s", [](row r) { return exact(r.trend); }, as_trend}};
}

listing<top_view::api> api_fields() {
  using row = const top_view::api&;
  return {{"", "broker", [](row r) { return id_of(r.broker); }},
          {"", "api", [](row r) { return r.name; }},
          {"", "answered", [](row r) { return r.answered; }},
          {"", "requests_per_s", [](row r) { return exact(r.requests); }}};
}

listing<top_view::slow_request> slow_fields() {
  using row = const top_view::slow_request&;
  return {{"slowest_requests", "", [](row r) { return format_time(r.request.began_ms).substr(11, 8) + 'Z'; }},
          {"", "began_ms", [](row r) { return r.request.began_ms; }},
          {"broker", "broker", [](row r) { return id_of(r.broker); }},
          {"api", "", [](row r) { return api_name(r.request.api_key) + " v" + std::to_string(r.request.api_version); }},
          {"", "api", [](row r) { return api_name(r.request.api_key); }},
          {"", "version", [](row r) { return std::int64_t{r.request.api_version}; }},
          {"client_id", "", [](row r) { return r.request.client_id.empty() ? cell{} : cell{r.request.client_id}; }},
          {"", "client_id", [](row r) { return r.request.client_id; }},
          {"from", "from", [](row r) { return r.request.peer_address; }},
          {"ms", "ms", [](row r) { return us_as_ms(r.request.took_us); }},
          {"", "request_bytes", [](row r) { return r.request.request_bytes; }},
          {"", "answer_bytes", [](row r) { return r.request.answer_bytes; }}};
}

listing<top_view::budget> memory_fields() {
  using row = const top_view::budget&;
  return {{"memory_of", "", [](row r) { return r.use.kind; }},
          {"broker", "broker", [](row r) { return id_of(r.broker); }},
          {"", "kind", [](row r) { return r.use.kind; }},
          {"used", "used_bytes", [](row r) { return r.use.used_bytes; }, as_bytes_text},
          {"limit", "limit_bytes", [](row r) { return r.use.limit_bytes; }, as_bytes_text},
          {"refused", "refused", [](row r) { return r.use.refused; }}};
}

std::vector<top_view::budget> short_memory(const top_view& v) {
  std::vector<top_view::budget> out;
  std::copy_if(v.memory.begin(), v.memory.end(), std::back_inserter(out), [](const auto& m) { return m.is_short(); });
  return out;
}

std::string headline(const top_view& v, const std::string& title) {
  std::string out = "cluster " + v.cluster_id + "  brokers " + std::to_string(v.brokers.size()) + "  topics " +
                    std::to_string(v.topics.size()) + "  partitions " + std::to_string(v.partition_count);
  if (v.under_replicated != 0) out += "  under-replicated " + std::to_string(v.under_replicated);
  if (v.without_leader != 0) out += "  without leader " + std::to_string(v.without_leader);
  if (v.produced) out += "  produced/s " + to_text(shown(v.produced));
  if (!title.empty()) out += "  " + title;
  return out;
}

// The lines below the clients. The terminal may wrap them, because a truncated command would be wrong.
std::vector<std::string> client_notes(const top_view& v) {
  std::vector<std::string> notes;
  if (v.usage.are_clients_denied) notes.emplace_back("Listing clients requires DESCRIBE on the cluster.");
  for (const auto& omitted : v.usage.omitted)
    notes.push_back("Clients of broker " + std::to_string(omitted.node.value()) + " are missing: " + omitted.reason);
  if (v.usage_warning) notes.push_back(*v.usage_warning);
  const auto& principal = v.distributed_load;
  if (principal) {
    notes.emplace_back("The first principal's load is spread over several client IDs.");
    if (principal->suggested_quota)
      notes.push_back("To throttle the first principal: " + quota_command(*principal->suggested_quota));
  }
  if (v.usage.clients.empty()) return notes;
  const auto& first = v.usage.clients.front();
  // Throttling so small a part of the load would only hurt that client.
  if (!first.suggested_quota || (principal && first.load() < principal->load() / 10)) return notes;
  const std::string target = first.suggested_quota->client_id ? "the first client" : "the first client's principal";
  notes.push_back("To throttle " + target + ": " + quota_command(*first.suggested_quota));
  return notes;
}

// The total of a single principal adds little to the list of its clients.
std::size_t principal_rows(const top_view& v) {
  const auto count = v.usage.principals.size();
  return count > 1 || v.distributed_load || v.usage_warning ? std::min(count, principals_shown) : 0;
}

// How many rows each list gets: as many as it has, the longest cut first.
std::vector<std::size_t> share_rows(std::vector<std::size_t> wanted, std::size_t height) {
  if (height == 0) return wanted;
  const auto lists =
      static_cast<std::size_t>(std::count_if(wanted.begin(), wanted.end(), [](auto n) { return n != 0; }));
  const std::size_t taken = header_lines + lists * section_lines;
  const std::size_t room = height > taken ? height - taken : 0;
  const auto sum = [&] {
    std::size_t all = 0;
    for (const auto n : wanted) all += n;
    return all;
  };
  while (sum() > room) {
    auto longest = std::max_element(wanted.begin(), wanted.end());
    if (*longest == 1) break;
    const std::size_t second = [&] {
      std::size_t next = 0;
      for (auto at = wanted.begin(); at != wanted.end(); ++at) next = at == longest ? next : std::max(next, *at);
      return next;
    }();
    const std::size_t surplus = sum() - room;
    *longest -= std::clamp<std::size_t>(*longest - std::max<std::size_t>(second, 1), 1, surplus);
  }
  return wanted;
}

}  // namespace

std::string to_screen(const top_view& view, const std::string& title, bool with_partitions, std::size_t width,
                      std::size_t height) {
  const auto scarce = short_memory(view);
  std::string notes;
  std::size_t note_lines = 0;
  for (const auto& note : client_notes(view)) {
    notes += note + '\n';
    note_lines += 1 + (width == 0 ? 0 : display_width(note) / width);
  }
  const auto rows =
      share_rows({view.brokers.size(), with_partitions ? view.partitions.size() : view.topics.size(),
                  view.groups.size(), view.lags.size(), std::min(view.slowest.size(), slowest_shown), scarce.size(),
                  principal_rows(view), std::min(view.usage.clients.size(), clients_shown)},
                 height > note_lines ? height - note_lines : height);
  std::string head = headline(view, title);
  if (width != 0 && display_width(head) > width) head.resize(width);
  std::string out = head + '\n';
  const table lists[] = {table_of(broker_fields(), view.brokers, false, rows[0]),
                         with_partitions ? table_of(partition_fields(), view.partitions, false, rows[1])
                                         : table_of(topic_fields(), view.topics, false, rows[1]),
                         table_of(group_fields(), view.groups, false, rows[2]),
                         table_of(lag_fields(), view.lags, false, rows[3]),
                         table_of(slow_fields(), view.slowest, false, rows[4]),
                         table_of(memory_fields(), scarce, false, rows[5]),
                         table_of(principal_usage_fields(), view.usage.principals, false, rows[6]),
                         table_of(client_usage_fields(), view.usage.clients, false, rows[7])};
  std::size_t lines = 1;
  for (const table& list : lists) {
    if (list.empty()) continue;
    out += '\n' + list.text(width);
  }
  out += notes;
  if (height == 0) return out;
  // A terminal that is lower than the heads alone.
  for (std::size_t at = 0; at < out.size(); ++at) {
    if (out[at] == '\n' && lines++ == height) return out.substr(0, at + 1);
  }
  return out;
}

void print(protocol::json_printer& out, const top_view& v) {
  const auto list = [&](std::string_view name, const auto& fields, const auto& rows) {
    out.key(name);
    table_of(fields, rows, true, rows.size()).print(out);
  };
  const auto value = [&](std::string_view name, const cell& c) {
    out.key(name);
    print(out, c);
  };
  out.begin_object();
  value("cluster_id", v.cluster_id);
  value("under_replicated", v.under_replicated);
  value("without_leader", v.without_leader);
  value("produced_per_s", exact(v.produced));
  list("brokers", broker_fields(), v.brokers);
  list("topics", topic_fields(), v.topics);
  list("partitions", partition_fields(), v.partitions);
  list("groups", group_fields(), v.groups);
  list("lags", lag_fields(), v.lags);
  list("apis", api_fields(), v.apis);
  list("slowest_requests", slow_fields(), v.slowest);
  list("memory", memory_fields(), v.memory);
  list("principals", principal_usage_fields(), v.usage.principals);
  list("clients", client_usage_fields(), v.usage.clients);
  value("clients_max_error_per_s", v.usage.max_error_per_second);
  value("clients_are_partial", v.usage.are_clients_denied || !v.usage.omitted.empty() || v.usage_warning.has_value());
  out.end_object();
}

}  // namespace jackdaw::cli
