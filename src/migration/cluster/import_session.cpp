#include "jackdaw/migration/import_session.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "import_coordinator.hpp"

namespace jackdaw::migration {
namespace {

// The addresses in Kafka's log can be outdated, so the configured ones get the first chance.
constexpr duration logged_voters_delay = std::chrono::seconds(5);
constexpr std::size_t polled_controllers_max = 32;

constexpr const char* foreign_import_reason =
    "it has no quorum, and runs on an earlier import that did not include this node's current logs. If this node was "
    "skipped, start the other voters. If that controller missed an export, or Kafka has run since its cutover, stop "
    "it, move its data directories aside and skip it";

bool has_started(responder_role role) { return role == responder_role::started || role == responder_role::leaderless; }

}  // namespace

struct import_session::state {
  struct polled_controller {
    std::optional<responder_role> role;  // empty unless the last request succeeded
    import_status status;
    std::vector<std::pair<std::int32_t, std::size_t>> requested;  // part index and position
  };

  struct snapshot_download {
    uuid log_id;
    std::int64_t position = 0;
    bool is_staged = false;
  };

  state(import_session_options given, part_assembler& assembler, staged_log& staged, time_point now)
      : options(std::move(given)), parts(assembler), log(staged), started(now) {}

  void add_controller(const endpoint_config& at);
  result<void> receive_snapshot(const protocol::import_directive& directive, const protocol::import_manifest& manifest);
  result<void> adopt(bytes_view encoded, const protocol::import_manifest& manifest);

  const import_session_options options;
  part_assembler& parts;
  staged_log& log;
  const time_point started;
  const node_inventory& own = options.self.inventory;
  const std::vector<std::byte> encoded_inventory = encode_inventory(own);
  import_coordinator controller{options, parts, log};
  std::vector<endpoint_config> addresses;
  std::vector<polled_controller> polled;                   // in the same order
  std::map<std::int32_t, std::vector<std::byte>> uploads;  // the parts in the latest request that had any
  snapshot_download download;
  bool is_final = false;
};

void import_session::state::add_controller(const endpoint_config& at) {
  const auto is_same = [&at](const endpoint_config& other) { return other.host == at.host && other.port == at.port; };
  if (at.host.empty() || is_same(options.self.controller_address) || std::ranges::any_of(addresses, is_same) ||
      addresses.size() >= polled_controllers_max)
    return;
  addresses.push_back(at);
  polled.emplace_back();
}

result<void> import_session::state::receive_snapshot(const protocol::import_directive& directive,
                                                     const protocol::import_manifest& manifest) {
  if (manifest.log_id != download.log_id) {
    if (directive.snapshot_position != 0) return {};
    uploads.clear();
    download = {manifest.log_id};
    if (auto cleared = log.clear(); !cleared) return cleared;
  }
  // A coordinator that is polled at two addresses sends each chunk twice.
  if (download.is_staged || directive.snapshot_position != download.position) return {};
  auto appended = log.append_snapshot(snapshot_of(manifest), static_cast<std::uint64_t>(download.position),
                                      directive.snapshot_chunk, directive.is_last_chunk);
  download.position += std::ssize(directive.snapshot_chunk);
  if (!appended || !directive.is_last_chunk) return appended;
  auto written = log.write_manifest(directive.manifest);
  download.is_staged = written.has_value();
  return written;
}

result<void> import_session::state::adopt(bytes_view encoded, const protocol::import_manifest& manifest) {
  if (const auto ahead = logs_ahead_of(manifest, own); !ahead.empty()) {
    const auto what = fmt::format("This node has records in {} that the cluster did not import", describe_logs(ahead));
    if (std::ranges::find(options.skipped, own.node) == options.skipped.end()) {
      return fail(errc::invalid_argument,
                  fmt::format("{}: it was skipped, or Kafka ran on it after the import. Kafka's files are unchanged. "
                              "Joining discards these metadata changes, offset commits or transactions, orphans topics "
                              "that the cluster lacks, and truncates records that the partition leaders lack. To "
                              "accept that, set jackdaw.import.kafka.skip.nodes={} on this node",
                              what, own.node.value()));
    }
    options.warn(what + ". Ignoring them, because jackdaw.import.kafka.skip.nodes lists this node");
  }
  controller.stop();
  const auto staged = log.read_manifest();
  if (!staged) return staged.error();
  if (!std::ranges::equal(*staged, encoded)) {
    // Without the committed snapshot, the node replicates it from the quorum after its cutover.
    if (auto cleared = log.clear(); !cleared) return cleared;
    if (auto written = log.write_manifest(encoded); !written) return written;
  }
  is_final = true;
  return {};
}

import_session::import_session(import_session_options options, part_assembler& parts, staged_log& log, time_point now)
    : state_(std::make_unique<state>(std::move(options), parts, log, now)) {
  for (const auto& v : state_->options.static_voters) state_->add_controller(v.at);
  for (const auto& at : state_->options.bootstrap_servers) state_->add_controller(at);
}

import_session::~import_session() = default;

const std::vector<endpoint_config>& import_session::controllers() const noexcept { return state_->addresses; }

result<std::vector<std::byte>> import_session::make_request(std::size_t controller) {
  auto& s = *state_;
  auto report = to_report(s.options.self, s.encoded_inventory);
  report.coordinator_id = s.controller.coordinator();
  report.log_id = s.download.log_id;
  report.snapshot_position = s.download.position;
  report.is_staged = s.download.is_staged;
  decltype(s.uploads) sending;
  std::size_t budget = s.options.chunk_bytes;
  for (const auto& [index, position] : s.polled[controller].requested) {
    const auto* part = part_at(s.own, index);
    if (budget == 0 || part == nullptr || position >= part->size_bytes) continue;
    sending.insert(s.uploads.extract(index));
    if (!sending.contains(index)) {
      auto content = s.parts.read_local(*part);
      if (!content) return content.error();
      sending.emplace(index, std::move(*content));
    }
    const auto rest = bytes_view(sending.at(index)).subspan(position);
    const auto chunk = rest.first(std::min(rest.size(), budget));
    budget -= chunk.size();
    report.chunks.push_back({index, static_cast<std::int64_t>(position), chunk, {}});
  }
  auto payload = protocol::encode_message(report, import_message_version);
  if (!sending.empty()) s.uploads = std::move(sending);
  return payload;
}

result<bool> import_session::on_response(std::size_t controller, bytes_view payload) {
  auto& s = *state_;
  const auto reject = [&](const std::string& why) {
    on_request_failed(controller, why);
    return false;
  };
  const auto directive = protocol::decode_message<protocol::import_directive>(payload, import_message_version);
  if (!directive) return reject(directive.error().detail);
  if (s.is_final) return false;
  for (const auto& at : directive->controllers) s.add_controller({std::string(at.host), at.port});
  const auto role = static_cast<responder_role>(directive->role);
  auto& from = s.polled[controller];
  from = {role, {std::string(directive->reason), std::string(directive->advice)}, {}};
  for (const auto& r : directive->requested)
    from.requested.emplace_back(r.part_index, static_cast<std::size_t>(r.position));
  if (has_started(role))
    from.status.reason = "it has started without Kafka's metadata; check its log.dirs and metadata.log.dir";
  if (directive->manifest.empty()) return !from.requested.empty();

  const auto manifest =
      protocol::decode_message<protocol::import_manifest>(directive->manifest, import_message_version);
  if (!manifest || manifest->snapshot_index < 1 || manifest->snapshot_term < 1)
    return reject("its import manifest is corrupt");
  if (manifest->cluster_id != s.own.cluster_id) return reject("it belongs to another cluster");
  // Kafka can have run since a minority cut over. Only a leader shows that a majority is on this import.
  if (role == responder_role::leaderless && !is_participant(*manifest, s.own)) return reject(foreign_import_reason);
  // A coordinator needs its staged log for its own snapshot.
  const bool is_offer = role == responder_role::coordinator && !s.controller.is_coordinator();
  if (!is_offer && !has_started(role)) return false;
  const auto done = is_offer ? s.receive_snapshot(*directive, *manifest) : s.adopt(directive->manifest, *manifest);
  return done ? result<bool>(true) : result<bool>(done.error());
}

void import_session::on_request_failed(std::size_t controller, const std::string& why) {
  state_->polled[controller] = {std::nullopt, {why, {}}, {}};
}

std::vector<std::byte> import_session::handle_request(bytes_view payload, time_point now) {
  auto response = state_->controller.handle(payload, now);
  if (state_->controller.is_coordinator()) state_->download = {};
  return response;
}

bool import_session::advance(time_point now) {
  auto& s = *state_;
  const bool has_response = std::ranges::any_of(s.polled, [](const auto& p) { return p.role.has_value(); });
  if (!has_response && now >= s.started + logged_voters_delay) {
    for (const auto& v : s.options.self.voters) {
      if (v.id != s.own.node) s.add_controller(v.at);
    }
  }
  if (s.is_final || !s.own.is_controller) return s.is_final;
  s.controller.advance(now);
  for (const auto& at : s.controller.live_voters()) s.add_controller(at);
  if (s.controller.is_coordinator()) s.download = {};  // its own snapshot replaces a downloaded one
  s.is_final = s.controller.may_commit();
  if (s.is_final) s.controller.stop();
  return s.is_final;
}

import_status import_session::status() const {
  const auto& s = *state_;
  const auto first_with = [&s](responder_role role) -> const import_status* {
    const auto found = std::ranges::find(s.polled, std::optional(role), &state::polled_controller::role);
    return found == s.polled.end() ? nullptr : &found->status;
  };
  if (const auto* rejection = first_with(responder_role::rejecting)) return *rejection;
  const auto* known = s.controller.is_coordinator() ? nullptr : first_with(responder_role::coordinator);
  if (known == nullptr) known = s.own.is_controller ? &s.controller.status() : first_with(responder_role::controller);
  import_status status{"no controller is importing",
                       "On each controller, stop Kafka, run `jackdaw storage import-kafka --config FILE --execute` and "
                       "start jackdawd"};
  if (known != nullptr) status = *known;
  for (std::size_t i = 0; i < s.polled.size() && !status.advice.empty(); ++i) {
    const auto& p = s.polled[i];
    if ((p.role && !has_started(*p.role)) || p.status.reason.empty()) continue;
    status.advice += fmt::format(". Controller {}:{}: {}", s.addresses[i].host, s.addresses[i].port, p.status.reason);
  }
  return status;
}

}  // namespace jackdaw::migration
