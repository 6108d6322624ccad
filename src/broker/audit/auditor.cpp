#include "auditor.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "audit_rules.hpp"
#include "entry/admission.hpp"
#include "entry/own_requests.hpp"
#include "entry/request.hpp"
#include "entry/shard_state.hpp"
#include "jackdaw/broker/http_audit.hpp"
#include "jackdaw/protocol/software_name.hpp"
#include "jackdaw/security/acl_words.hpp"

namespace jackdaw::broker {
namespace {

constexpr std::size_t http_callers_max = 10'000;

// The marker for unknown membership is not a group.
std::span<const std::string> audited_groups(std::span<const std::string> groups) noexcept {
  return !groups.empty() && groups.front() == security::unknown_groups ? groups.subspan(1) : groups;
}

// The password check is shared by the HTTP listeners, and reports the listener "HTTP".
audit::access_path path_of_failed_login(const refused_login& login) noexcept {
  if (login.mechanism == "OIDC") return audit::access_path::console;
  return login.mechanism == "Basic" || login.mechanism == "Bearer" ? audit::access_path::http
                                                                   : audit::access_path::kafka;
}

}  // namespace

auditor::auditor(shard_state& shard, audit::sink& out)
    : shard_(shard), out_(out), counts_(out), flush_timer_(shard.timers, shard.tasks) {}

auditor::~auditor() = default;

audit::access auditor::access_of(const caller& from, const connection* client) noexcept {
  return {.principal = from.name,
          .groups = audited_groups(from.groups),
          .token_id = from.token_id,
          .host = from.host,
          .listener = client != nullptr ? std::string_view(client->info.listener) : std::string_view(),
          .mechanism = audit_mechanism_of(from.proof)};
}

void auditor::authenticated(const connection& c, std::string_view mechanism) {
  auto key = access_of(*c.from, &c);
  key.operation = "Authenticate";
  key.mechanism = mechanism;
  auto entry = audit::record_of(key, shard_.now.wall);
  entry.kind = audit::record_kind::authentication;
  out_.submit(std::move(entry));
}

void auditor::authentication_failed(const refused_login& login) {
  const audit::access key{.principal = login.whom,
                          .host = host_of(login.peer),
                          .listener = login.listener,
                          .mechanism = login.mechanism,
                          .path = path_of_failed_login(login),
                          .operation = "Authenticate",
                          .result = audit::outcome::denied,
                          .error = login.reason};
  auto entry = audit::record_of(key, shard_.now.wall);
  entry.kind = audit::record_kind::authentication;
  out_.submit(std::move(entry));
}

void auditor::rejected(const connection& c, std::string_view operation, std::string_view reason) {
  auto key = access_of(*c.from, &c);
  key.operation = operation;
  key.result = audit::outcome::denied;
  key.error = "CONNECTION_CLOSED";
  key.detail = reason;
  count(key);
}

void auditor::acts_as_node(connection& c) {
  if (std::exchange(c.is_audited_as_node, true)) return;
  auto key = access_of(*c.from, &c);
  key.operation = "InterNodeConnection";
  count(key);
}

void auditor::http_authenticated(const audit::actor& who) {
  if (who.mechanism.empty()) return;
  if (http_callers_.size() >= http_callers_max) http_callers_.clear();
  auto key = who.principal;
  const auto& person = who.identity;
  for (const auto* part : {&who.token_id, &who.host, &who.listener, &who.mechanism, &person.full_name, &person.email,
                           &person.user_name, &person.directory_id})
    key.append(1, '\0').append(*part);
  if (!http_callers_.insert(std::move(key)).second) return;
  out_.submit(
      {.kind = audit::record_kind::authentication, .time = shard_.now.wall, .who = who, .operation = "Authenticate"});
  schedule_flush();
}

void auditor::http_request(audit::record entry) {
  const auto& who = entry.who;
  http_authenticated(who);
  if (entry.kind != audit::record_kind::data_access && !who.principal.empty()) return out_.submit(std::move(entry));
  audit::access key{.principal = who.principal,
                    .groups = audited_groups(who.groups),
                    .token_id = who.token_id,
                    .host = who.host,
                    .listener = who.listener,
                    .mechanism = who.mechanism,
                    .path = who.path,
                    .operation = entry.operation,
                    .action = entry.action,
                    .result = entry.result,
                    .error = entry.error};
  if (entry.resources.empty()) count(key);
  for (const auto& resource : entry.resources) {
    key.resource_type = resource.type;
    key.resource_name = resource.name;
    count(key);
  }
}

void auditor::count(const audit::access& key, std::span<const audit::offset_range> ranges) {
  counts_.add(key, shard_.now.wall, ranges);
  is_stopped_ ? flush() : schedule_flush();
}

void auditor::schedule_flush() {
  if (is_stopped_ || flush_timer_.is_set()) return;
  flush_timer_.set(shard_.now.steady + out_.aggregation_interval(), [this] {
    flush();
    if (!counts_.empty()) schedule_flush();
  });
}

void auditor::flush() {
  counts_.flush();
  http_callers_.clear();
}

void auditor::stop() {
  is_stopped_ = true;
  flush_timer_.cancel();
  flush();
}

// ---- Turns the notes of a request into audit records.

namespace {

constexpr std::size_t spare_notes_bytes_max = 4 << 20;

using note_span = std::span<const audit_notes::entry>;

// These requests are rare, and their denials are recorded together with their other resources.
bool defers_denials(const audit_notes& notes) noexcept { return notes.about.is_change || !notes.route.empty(); }

bool is_same_noted_resource(const audit_notes& notes, const audit_notes::entry& a, const audit_notes::entry& b) {
  return a.type == b.type && notes.name_of(a) == notes.name_of(b);
}

// Orders by resource and error, and keeps a resource's authorization only if the response has no result for it.
void normalize_notes(audit_notes& notes) {
  auto& all = notes.entries;
  const auto key_of = [&notes](const audit_notes::entry& e) {
    return std::tuple(e.type, notes.name_of(e), !e.is_result, e.error);
  };
  std::sort(all.begin(), all.end(), [&key_of](const auto& a, const auto& b) { return key_of(a) < key_of(b); });
  const auto is_redundant = [&notes](const audit_notes::entry& kept, const audit_notes::entry& next) {
    return !next.is_result && is_same_noted_resource(notes, kept, next);
  };
  std::size_t size = 0;
  for (const auto& e : all) {
    if (size == 0 || !is_redundant(all[size - 1], e)) all[size++] = e;
  }
  all.resize(size);
}

// Removes and returns the first entries of `rest` that have the same resource and error.
note_span take_equal_notes(const audit_notes& notes, note_span& rest) {
  std::size_t size = 1;
  while (size < rest.size() && rest[size].error == rest[0].error && is_same_noted_resource(notes, rest[0], rest[size]))
    ++size;
  const auto equal = rest.first(size);
  rest = rest.subspan(size);
  return equal;
}

audit::access access_to_note(audit::access whole, const audit_notes& notes, const audit_notes::entry& e) {
  whole.resource_type = e.type;
  whole.resource_name = notes.name_of(e);
  if (e.error == protocol::error_code::none) return whole;
  whole.result = audit_outcome_of(e.error);
  whole.error = protocol::name_of(e.error);
  return whole;
}

}  // namespace

std::unique_ptr<audit_notes> auditor::begin(const request& r) {
  if (r.shared_from() == asker::this_broker()) return nullptr;
  if (spare_notes_.empty()) {
    spare_notes_.push_back(std::make_unique<audit_notes>());
    spare_bytes_ += spare_notes_.back()->capacity_bytes();
  }
  auto notes = std::move(spare_notes_.back());
  spare_notes_.pop_back();
  spare_bytes_ -= notes->capacity_bytes();
  notes->about.is_change = audit_class_of(r.api().key).is_change;
  return notes;
}

void auditor::allowed(const request& r, metadata::resource_type on, std::string_view name) {
  auto& notes = *r.notes();
  if (notes.about.is_follower) return;
  const auto type = audit_type_of(on);
  // Fetch is authorized for each partition.
  if (!notes.entries.empty() && notes.entries.back().type == type && notes.name_of(notes.entries.back()) == name)
    return;
  notes.add(type, name, protocol::error_code::none, false);
}

void auditor::denied(const request& r, metadata::acl_operation what, metadata::resource_type on, std::string_view name,
                     protocol::error_code error) {
  auto& notes = *r.notes();
  const auto type = audit_type_of(on);
  const auto* last = notes.entries.empty() ? nullptr : &notes.entries.back();
  if (last != nullptr && last->error == error && last->type == type && notes.name_of(*last) == name) return;
  notes.about.has_denial = true;
  const auto& added = notes.add(type, name, error, true);
  if (defers_denials(notes)) return;
  // Recorded now, because a request that waits is dropped if its client disconnects.
  auto key = access_to_note(access_of(r, notes, audit_class_of(r.api().key).action), notes, added);
  detail_.append(detail_.empty() ? "needs " : "; needs ").append(security::word_of(what));
  key.detail = detail_;
  count(key);
}

void auditor::finish(const request& r, std::unique_ptr<audit_notes> notes) {
  if (!notes->about.is_recorded_elsewhere) record_request(r, *notes);
  notes->clear();
  if (spare_bytes_ + notes->capacity_bytes() > spare_notes_bytes_max) return;
  spare_bytes_ += notes->capacity_bytes();
  spare_notes_.push_back(std::move(notes));
}

// The views are valid until the next call.
audit::access auditor::access_of(const request& r, const audit_notes& notes, audit::activity action) {
  const auto* client = r.client();
  auto key = access_of(r.from(), r.came_directly() ? client : nullptr);
  // Otherwise unauthenticated clients could cause any number of different records.
  if (client == nullptr || !client->login || client->login->is_in()) key.client_id = cut_client_id(r.client_id());
  key.operation = r.api().name;
  key.action = action;
  if (!notes.route.empty()) {
    key.operation = notes.route;
    key.action = audit_activity_of(key.operation.substr(0, key.operation.find(' ')), notes.about.is_change);
    key.path = audit::access_path::registry;
  }
  if (r.is_delegated()) key.path = audit::access_path::console;
  detail_.clear();
  const auto append = [this](std::string_view text) -> std::string& {
    return detail_.append(detail_.empty() ? "" : "; ").append(text);
  };
  if (!notes.forwarder.empty()) append("forwarded by ").append(notes.forwarder);
  if (notes.about.is_validation) append("validate only");
  if (r.is_refused() && notes.about.is_change) append("no response from a controller, which may have applied it");
  key.detail = detail_;
  return key;
}

bool auditor::is_from_node(const request& r, const audit_notes& notes, const api_entry& entry) const {
  if (notes.about.is_follower || r.from().identity.type == node_principal_type) return true;
  const auto* c = r.came_directly() ? r.client() : nullptr;
  if (c == nullptr || !c->is_for_nodes) return false;
  const bool claims_node =
      protocol::is_node_software(c->software_name, c->software_version) || entry.callers == audience::nodes;
  return claims_node && why_no_node(shard_, *c, shard_.now.steady).empty();
}

void auditor::record_request(const request& r, audit_notes& notes) {
  const auto api = r.api().key;
  const auto& about = notes.about;
  // The exchange as a whole has an authentication record.
  if (api == protocol::api_key::sasl_authenticate && about.error != protocol::error_code::illegal_sasl_state) return;
  const auto& api_row = *shard_.find_api(static_cast<std::int16_t>(api));
  const auto rules = audit_class_of(api);
  const bool is_node = is_from_node(r, notes, api_row);
  if (is_node && (about.is_follower || rules.is_routine)) {
    if (auto* c = shard_.find_connection(r.connection())) acts_as_node(*c);
    if (!about.is_follower || notes.entries.empty()) return;
  }
  auto whole = access_of(r, notes, rules.action);
  if (about.error != protocol::error_code::none) {
    whole.result = audit_outcome_of(about.error);
    whole.error = protocol::name_of(about.error);
  } else if (audit_outcome_of_status(about.http_status) != audit::outcome::success) {
    whole.result = audit_outcome_of_status(about.http_status);
    whole.error = error_.assign("HTTP ").append(std::to_string(about.http_status));
  } else if (about.is_closed && std::ranges::none_of(notes.entries, &audit_notes::entry::is_result)) {
    whole.result = audit::outcome::failed;
    whole.error = "CONNECTION_CLOSED";
  }
  normalize_notes(notes);
  // An admin request with an empty list needs no permission and changes nothing.
  const bool is_empty = notes.entries.empty() && !api_row.needs.empty() && whole.result == audit::outcome::success;
  // Nodes write transaction markers and update links continuously.
  if (about.is_change && !is_node && !is_empty) return submit_change(notes, whole);
  count_request(notes, whole, about.has_denial && !defers_denials(notes));
}

void auditor::count_request(const audit_notes& notes, const audit::access& whole, bool skips_denials) {
  if (notes.entries.empty()) return count(whole);
  for (note_span rest = notes.entries; !rest.empty();) {
    const auto equal = take_equal_notes(notes, rest);
    const auto key = access_to_note(whole, notes, equal.front());
    if (skips_denials && key.result == audit::outcome::denied) continue;
    ranges_.clear();
    for (const auto& e : equal)
      if (e.range.first.value() >= 0) ranges_.push_back(e.range);
    count(key, ranges_);
  }
}

// Each outcome has its own record, so that the rate limit for denials and failures cannot hide an applied change.
void auditor::submit_change(const audit_notes& notes, const audit::access& whole) {
  auto context = audit::record_of(whole, shard_.now.wall);
  context.is_validation = notes.about.is_validation;
  std::vector<audit::record> records;
  for (note_span rest = notes.entries; !rest.empty();) {
    const auto& e = take_equal_notes(notes, rest).front();
    const auto key = access_to_note(whole, notes, e);
    audit::resource resource{std::string(key.resource_type), std::string(key.resource_name)};
    if (!e.is_result) {
      context.resources.push_back(std::move(resource));
      continue;
    }
    resource.error = key.error;
    auto open = std::ranges::find(records, key.result, &audit::record::result);
    if (open == records.end()) open = records.insert(open, audit::record_of(key, shard_.now.wall));
    open->resources.push_back(std::move(resource));
  }
  if (records.empty()) return out_.submit(std::move(context));
  for (auto& entry : records) {
    entry.is_validation = context.is_validation;
    // The sink treats a resource without an error as a success.
    for (const auto& shared : context.resources) entry.resources.push_back({shared.type, shared.name, entry.error});
    out_.submit(std::move(entry));
  }
}

}  // namespace jackdaw::broker
