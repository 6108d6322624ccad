// About the bytes that a record takes in a payload.
#include "jackdaw/metadata/group_changes.hpp"
#include "jackdaw/metadata/link_records.hpp"
#include "jackdaw/metadata/records.hpp"
#include "jackdaw/metadata/registry_changes.hpp"

namespace jackdaw::metadata {
namespace {

std::size_t text_bytes(const schema_metadata& m) noexcept {
  std::size_t bytes = 0;
  for (const auto& [path, tags] : m.tags) {
    bytes += path.size();
    for (const auto& tag : tags) bytes += tag.size();
  }
  for (const auto& [name, value] : m.properties) bytes += name.size() + value.size();
  return bytes;
}

std::size_t text_bytes(const schema_rule_set& s) noexcept {
  std::size_t bytes = 0;
  for (const auto* rules : {&s.migration_rules, &s.domain_rules, &s.encoding_rules}) {
    for (const auto& r : *rules) {
      bytes += r.name.size() + r.doc.size() + r.expr.size();
      for (const auto& [name, value] : r.params) bytes += name.size() + value.size();
    }
  }
  return bytes;
}

template <class Part>
std::size_t text_bytes(const std::optional<Part>& part) noexcept {
  return part ? text_bytes(*part) : 0;
}

std::size_t text_bytes(const registry_change& change) noexcept {
  if (const auto* v = std::get_if<subject_version_stored>(&change.what); v != nullptr && v->schema) {
    return v->subject.size() + v->schema->text.size() + text_bytes(v->schema->metadata) +
           text_bytes(v->schema->rule_set);
  }
  if (const auto* s = std::get_if<registry_settings_stored>(&change.what); s != nullptr && s->settings) {
    return s->scope.size() + text_bytes(s->settings->default_metadata) + text_bytes(s->settings->override_metadata) +
           text_bytes(s->settings->default_rule_set) + text_bytes(s->settings->override_rule_set);
  }
  return 0;
}

std::size_t link_bytes(const cluster_link& link) noexcept {
  constexpr std::size_t entry_bytes = 128;
  std::size_t bytes = entry_bytes * (link.mirrored_acls.size() + link.mirrored_quotas.size());
  for (const auto& [key, value] : link.settings) bytes += key.size() + value.size();
  for (const auto& name : link.deleted_topics) bytes += name.size();
  return bytes;
}

}  // namespace

std::size_t roughly_bytes(const record& r) noexcept {
  constexpr std::size_t small = 64;
  std::size_t bytes = small;
  if (const auto* g = std::get_if<group_stored>(&r)) {
    for (const auto& m : g->members) bytes += small + m.subscription.size() + m.assignment.size();
  }
  if (const auto* c = std::get_if<offsets_committed>(&r)) {
    for (const auto& o : c->offsets) bytes += small + o.topic.size() + o.metadata.size();
  }
  if (const auto* c = std::get_if<offsets_pending>(&r)) {
    for (const auto& o : c->offsets) bytes += small + o.topic.size() + o.metadata.size();
  }
  if (const auto* t = std::get_if<transaction_stored>(&r)) {
    for (const auto& p : t->partitions) bytes += sizeof(std::int32_t) + p.topic.size();
    for (const auto& g : t->groups) bytes += g.size();
  }
  if (const auto* stored = std::get_if<partitions_stored>(&r)) {
    bytes += small * stored->states.size();
    for (const auto& t : stored->topics) bytes += sizeof(uuid) + 2 * t.slots.size();
  }
  if (const auto* c = std::get_if<remote_log_changed>(&r)) bytes += small * c->ranges.size();
  if (const auto* c = std::get_if<link_changed>(&r); c != nullptr && c->link) bytes += link_bytes(*c->link);
  if (const auto* c = std::get_if<mirror_changed>(&r)) {
    bytes += small + sizeof(fork_point) * (c->mirror->forks.size() + c->mirror->kept_forks.size()) +
             sizeof(mirror_checkpoint) * c->mirror->checkpoints.size() +
             sizeof(mirror_skips) * c->mirror->skips.size() + sizeof(mirror_divergence) * c->mirror->divergences.size();
  }
  if (const auto* s = std::get_if<sessions_revoked>(&r))
    bytes += s->principal.size() + (s->revoked ? small * s->revoked->sessions.size() : 0);
  if (const auto* c = std::get_if<group_changed>(&r)) bytes += roughly_bytes(*c->change);
  if (const auto* c = std::get_if<registry_changed>(&r)) bytes += text_bytes(*c->change);
  return bytes;
}

}  // namespace jackdaw::metadata
