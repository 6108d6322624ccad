#include "import_coordinator.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::migration {
namespace {

// A node that stops reporting may be running Kafka again.
constexpr duration report_lifetime = std::chrono::seconds(5);
constexpr duration build_retry_interval = std::chrono::seconds(30);
constexpr std::size_t reporters_max = 4096;
constexpr std::size_t status_chars_max = 8000;  // a protocol string is limited to 32,767 bytes

}  // namespace

result<broker_id> import_coordinator::accept(const protocol::import_report& report, time_point now) {
  auto member = to_member(report);
  if (!member) return member.error();
  const auto& theirs = member->inventory;
  const auto& own = options_.self.inventory;
  const auto id = theirs.node;
  if (theirs.cluster_id != own.cluster_id)
    return fail(errc::invalid_argument, "It belongs to cluster " + own.cluster_id + ". Check the controller addresses");
  if (theirs == own) return id;  // a bootstrap server can be another name of this node
  const auto known = reporters_.find(id);
  const bool is_live = known != reporters_.end() && now < known->second.heard + report_lifetime;
  if (id == own.node || (is_live && known->second.member.inventory.metadata_directory != theirs.metadata_directory))
    return fail(errc::already_exists, fmt::format("Another node also has node.id {}. Stop one of them", id.value()));
  if (known == reporters_.end() && reporters_.size() >= reporters_max)
    return fail(errc::busy, "Too many nodes have reported. Restart it");
  if (known == reporters_.end() || known->second.member.inventory != theirs) {
    if (known != reporters_.end()) builder_.reset();
    retry_at_ = time_point::min();
  }
  reporters_[id] = {std::move(*member), now, report.coordinator_id, report.is_staged ? report.log_id : uuid{}};
  if (builder_) builder_->receive(id, report);
  return id;
}

std::vector<std::byte> import_coordinator::handle(bytes_view payload, time_point now) {
  protocol::import_directive directive;
  directive.node_id = options_.self.inventory.node;
  const auto respond = [&directive](responder_role role, const import_status& status) {
    directive.role = static_cast<std::int8_t>(role);
    directive.reason = std::string_view(status.reason).substr(0, status_chars_max);
    directive.advice = std::string_view(status.advice).substr(0, status_chars_max);
    return protocol::encode_message(directive, import_message_version);
  };
  const auto report = protocol::decode_message<protocol::import_report>(payload, import_message_version);
  const auto from = report ? accept(*report, now) : result<broker_id>(report.error());
  if (!from) {
    return respond(responder_role::rejecting,
                   {fmt::format("node {} rejected this node", directive.node_id.value()), from.error().detail});
  }
  advance(now);
  for (const auto& at : live_voters_) directive.controllers.push_back({at.host, at.port, {}});
  if (!is_coordinator()) return respond(responder_role::controller, status_);
  if (!builder_ || roster_.obstacle || is_stopped_) return respond(responder_role::coordinator, status_);
  builder_->add_requests(*from, directive);
  const auto* manifest = builder_->manifest();
  if (manifest == nullptr || *from == directive.node_id || (report->is_staged && report->log_id == manifest->log_id))
    return respond(responder_role::coordinator, status_);
  if (report->log_id == manifest->log_id)
    directive.snapshot_position = std::max<std::int64_t>(report->snapshot_position, 0);
  const auto chunk = log_.read_snapshot(snapshot_of(*manifest), static_cast<std::uint64_t>(directive.snapshot_position),
                                        options_.chunk_bytes);
  if (!chunk) {
    abandon(chunk.error(), now);
    return respond(responder_role::coordinator, failure_);
  }
  directive.manifest = builder_->encoded_manifest();
  directive.snapshot_chunk = chunk->content;
  directive.is_last_chunk = chunk->is_last;
  return respond(responder_role::coordinator, status_);
}

void import_coordinator::advance(time_point now) {
  if (is_stopped_) return;
  member_map present{{options_.self.inventory.node, &options_.self}};
  for (const auto& [id, r] : reporters_) {
    if (now < r.heard + report_lifetime) present.emplace(id, &r.member);
  }
  roster_ = make_roster(present, options_);
  if (!roster_.obstacle) roster_.obstacle = find_disagreement();
  live_voters_.clear();
  for (const auto& v : roster_.voters) {
    if (present.contains(v.id)) live_voters_.push_back(v.at);
  }
  may_commit_ = false;
  if (!is_coordinator()) builder_.reset();
  if (roster_.obstacle) {
    status_ = *roster_.obstacle;
  } else if (is_coordinator()) {
    status_ = coordinate(present, now);
  } else {
    status_ = {fmt::format("node {} is coordinating the import", coordinator().value()), {}};
  }
}

// The required voters are a majority, so if they agree, there is no second coordinator.
std::optional<import_status> import_coordinator::find_disagreement() const {
  for (const auto& v : roster_.voters) {
    if (v.id == options_.self.inventory.node || !std::ranges::binary_search(roster_.required, v.id)) continue;
    if (reporters_.at(v.id).coordinator == coordinator()) continue;
    return import_status{fmt::format("nodes {} and {} select different import coordinators",
                                     options_.self.inventory.node.value(), v.id.value()),
                         "Check that all controllers reach each other and have the same controller.quorum.voters and "
                         "jackdaw.import.kafka.skip.nodes"};
  }
  return std::nullopt;
}

bool import_coordinator::is_snapshot_outdated(const member_map& present) const {
  const auto* manifest = builder_ ? builder_->manifest() : nullptr;
  return manifest != nullptr && std::ranges::any_of(present, [manifest](const auto& entry) {
           return !logs_ahead_of(*manifest, entry.second->inventory).empty();
         });
}

import_status import_coordinator::coordinate(const member_map& present, time_point now) {
  if (now < retry_at_) return failure_;
  if (!builder_ || is_snapshot_outdated(present)) builder_.emplace(options_, parts_, log_, random_uuid(random_));
  if (const auto advanced = builder_->advance(roster_, present); !advanced) {
    abandon(advanced.error(), now);
    return failure_;
  }
  const auto* manifest = builder_->manifest();
  if (manifest == nullptr) return {"receiving converted state from " + describe_nodes(builder_->pending_nodes()), {}};
  auto pending = roster_.required;
  std::erase_if(pending, [&](broker_id id) {
    return id == coordinator() || reporters_.at(id).staged_log_id == manifest->log_id;
  });
  if (!pending.empty()) return {"sending the metadata snapshot to " + describe_nodes(pending), {}};
  may_commit_ = true;
  return {fmt::format("node {} is starting with the imported metadata", coordinator().value()), {}};
}

void import_coordinator::abandon(const error& why, time_point now) {
  builder_.reset();
  may_commit_ = false;
  retry_at_ = now + build_retry_interval;
  failure_ = {fmt::format("node {} cannot build the cluster metadata; Kafka's files are unchanged",
                          options_.self.inventory.node.value()),
              why.detail};
}

}  // namespace jackdaw::migration
