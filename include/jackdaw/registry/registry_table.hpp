// What is replicated of the schema registry: subjects with their versions, the schemas of each context, and what was
// configured. Replaying changes is the only thing that changes it, so equal logs give equal tables. A copy shares what
// doesn't change afterwards, and another thread may read it. Parsed schemas aren't here: texts say all there is.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/base/time.hpp"
#include "jackdaw/metadata/persistent_map.hpp"
#include "jackdaw/metadata/registry_changes.hpp"

namespace jackdaw::registry {

struct subject_version {
  std::string subject;
  std::int32_t version = 0;
  auto operator<=>(const subject_version&) const = default;
};

// A version that refers to another one.
struct reference_edge {
  subject_version target;
  subject_version referrer;
  auto operator<=>(const reference_edge&) const = default;
};

// The value of a map that is only a set.
struct is_member {
  bool operator==(const is_member&) const = default;
};

struct stored_version {
  std::int32_t schema_id = 0;
  timestamp_ms registered_at;
  bool is_deleted = false;  // softly
  bool operator==(const stored_version&) const = default;
};

struct subject_entry {
  metadata::persistent_map<std::int32_t, stored_version> versions;
  std::int32_t latest = 0;    // of those that aren't deleted; 0 if there is none
  std::int32_t highest = 0;   // of all
  std::string why_set_aside;  // empty unless a change of this subject didn't fit
};

struct schema_entry {
  std::shared_ptr<const metadata::registered_schema> schema;
  metadata::persistent_map<subject_version, is_member> versions;  // that have this schema; never empty
};

// Where imports gave one schema several ids, the lowest is found first.
struct guid_and_id {
  uuid guid;
  std::int32_t id = 0;
  auto operator<=>(const guid_and_id&) const = default;
};

struct context_entry {
  std::int32_t last_schema_id = 0;  // ever given
  bool is_removed = false;
  metadata::persistent_map<std::int32_t, schema_entry> schemas;
  metadata::persistent_map<guid_and_id, is_member> guids;

  // The id of the schema that has this guid.
  std::optional<std::int32_t> id_of(const uuid& guid) const noexcept {
    const auto at = guids.lower_bound(guid_and_id{guid, 0});
    return at != guids.end() && at.key().guid == guid ? std::optional(at.key().id) : std::nullopt;
  }
};

// A change that made no sense, and why: a broken invariant of whoever decided it.
struct invalid_record {
  std::string name;  // the subject, context or scope that it speaks of
  std::string why;
};

class registry_table {
 public:
  using subject_map = metadata::persistent_map<std::string, subject_entry>;
  using context_map = metadata::persistent_map<std::string, context_entry>;
  using settings_map = metadata::persistent_map<std::string, std::shared_ptr<const metadata::registry_settings>>;
  using mode_map = metadata::persistent_map<std::string, std::string>;

  // A change that doesn't fit sets its subject aside; all others stay as they are.
  void replay(const metadata::registry_change& change);
  // The changes that didn't fit since the last call.
  std::vector<invalid_record> take_invalid_records() { return std::exchange(invalid_records_, {}); }

  // Pointers that these return live until the next replay.
  const subject_entry* find_subject(std::string_view subject) const noexcept { return subjects_.find(subject); }
  const context_entry* find_context(std::string_view context) const noexcept { return contexts_.find(context); }
  const schema_entry* find_schema(std::string_view context, std::int32_t id) const noexcept;
  // What was configured for exactly this scope: a subject, a context (":.sales:"), or empty for everybody.
  const metadata::registry_settings* find_settings(std::string_view scope) const noexcept;
  const std::string* find_mode(std::string_view scope) const noexcept { return modes_.find(scope); }
  // The versions that refer to this one, except deleted ones.
  std::vector<subject_version> referrers_of(const subject_version& target) const;

  // In the order of names.
  const subject_map& subjects() const noexcept { return subjects_; }
  const context_map& contexts() const noexcept { return contexts_; }
  const settings_map& settings() const noexcept { return settings_; }  // by scope

  // About what all of it takes of memory.
  std::size_t bytes() const noexcept { return bytes_; }

  // A copy that stays as it is, and may itself be replayed on.
  registry_table share();
  // The changes that make this table from the empty one: its part of a snapshot.
  void for_each_record(const std::function<void(metadata::registry_change)>& yield) const;
  // Misfits don't count: they are news, not state.
  bool operator==(const registry_table& other) const;
  // That all parts agree with each other; O(n), for tests.
  void check() const;

 private:
  void on(const metadata::subject_version_stored& change);
  void on(const metadata::subject_versions_deleted& change);
  void on(const metadata::registry_settings_stored& change);
  void on(const metadata::registry_mode_stored& change);
  void on(const metadata::registry_context_stored& change);
  void on(const metadata::subject_set_aside& change);

  std::string why_unfit(const metadata::subject_version_stored& change) const;
  subject_entry& subject(const std::string& name);
  context_entry& context(const std::string& name);
  void set_aside(const std::string& name, std::string why);
  void add_schema_use(const metadata::subject_version_stored& change);
  void drop_schema_use(const subject_version& at, std::int32_t schema_id);
  void set_references(const subject_version& from, std::int32_t schema_id, bool are_there);
  void forget_version(subject_entry& entry, const subject_version& at);
  void delete_softly(subject_entry& entry, const subject_version& at);

  subject_map subjects_;
  context_map contexts_;
  metadata::persistent_map<reference_edge, is_member> references_;
  settings_map settings_;
  mode_map modes_;
  std::size_t bytes_ = 0;
  std::vector<invalid_record> invalid_records_;
  metadata::edit_id edit_ = metadata::edit_id::fresh();
};

}  // namespace jackdaw::registry
