// Events for the records that change the image.
#include <fmt/core.h>

#include "derive.hpp"
#include "jackdaw/base/url_secrets.hpp"
#include "jackdaw/controller/configs.hpp"
#include "jackdaw/controller/replication_defaults.hpp"
#include "jackdaw/security/acl_words.hpp"
#include "jackdaw/security/sasl.hpp"
#include "partition_transitions.hpp"
#include "value_lists.hpp"

namespace jackdaw::broker {
namespace {

using events::event_type;
using metadata::config_resource;

config_scope scope_of_resource(config_resource type) {
  switch (type) {
    case config_resource::topic: return config_scope::topic;
    case config_resource::group: return config_scope::group;
    case config_resource::client_metrics: return config_scope::client_metrics;
    default: return config_scope::broker;
  }
}

// An unknown key may hold a secret too.
std::string loggable_value(const metadata::config_changed& r, const std::string* value) {
  if (value == nullptr) return "[default]";
  const auto* key = find_key(scope_of_resource(r.type), controller::key_without_listener(r.key));
  return key == nullptr || key->is_sensitive() ? "[hidden]" : hide_url_secrets_in_setting(r.key, *value);
}

std::string quota_text(const double* value) { return value != nullptr ? fmt::format("{}", *value) : "[none]"; }

template <class Map>
const typename Map::mapped_type* value_in(const Map& map, const std::string& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : &found->second;
}

// Visits the records of one decision.
class cluster_event_builder {
 public:
  cluster_event_builder(const cluster_before& before, record_span records)
      : before_(before), image_(before.image), transitions_(before) {
    for (const auto& r : records) {
      if (const auto* p = std::get_if<metadata::partition_created>(&r)) last_created_[p->topic] = p;
    }
  }

  events::event_list finish() {
    transitions_.append_events(out_);
    return std::move(out_);
  }

  // Other records are not events.
  void operator()(const auto&) {}

  void operator()(const metadata::topic_created& r) {
    created_names_[r.id] = r.name;
    auto& e = add(event_type::topic_created).with("topic", r.name).with("topic_id", to_string(r.id));
    if (const auto* last = last_created_[r.id]) {
      e.with("partition_count", last->partition.value() + 1);
      e.with("replication_factor", std::ssize(last->state.replicas));
    }
  }

  void operator()(const metadata::topic_deleted& r) {
    const auto* topic = image_.find_topic(r.id);
    if (topic == nullptr) return;
    auto& e = add(event_type::topic_deleted).with("topic", topic->name());
    e.with("topic_id", to_string(r.id)).with("partition_count", topic->partition_count());
  }

  void operator()(const metadata::remote_deletion_changed& r) {
    if (r.is_pending) return;
    auto& e = add(event_type::remote_data_deleted).with("topic", r.topic_name);
    e.with("topic_id", to_string(r.topic)).with("generation", r.generation.value());
  }

  void operator()(const metadata::partition_created& r) {
    const auto* topic = last_created_[r.topic] == &r ? image_.find_topic(r.topic) : nullptr;
    if (topic == nullptr) return;
    auto& e = add(event_type::partitions_added).with("topic", topic->name());
    e.with("old_count", topic->partition_count()).with("new_count", r.partition.value() + 1);
  }

  void operator()(const metadata::partition_changed& r) { transitions_.add(r); }

  void operator()(const metadata::config_changed& r) {
    if (is_bootstrap() || r.type == controller::controller_state_resource) return;
    auto& e = add(event_type::config_changed);
    switch (r.type) {
      case config_resource::topic: e.with("topic", r.name); break;
      case config_resource::group: e.with("group", r.name); break;
      case config_resource::client_metrics: e.with("resource", "client-metrics:" + r.name); break;
      default: e.with("resource", r.name.empty() ? "broker-defaults" : "broker:" + r.name);
    }
    e.with("key", r.key).with("old", loggable_value(r, value_in(image_.configs(r.type, r.name), r.key)));
    e.with("new", loggable_value(r, r.value ? &*r.value : nullptr));
  }

  void operator()(const metadata::feature_level_set& r) {
    if (is_bootstrap()) return;
    const auto* old = value_in(image_.features(), r.name);
    auto& e = add(event_type::feature_changed).with("feature", r.name);
    e.with("old_level", old != nullptr ? *old : 0).with("new_level", r.level);
  }

  void operator()(const metadata::client_quota_changed& r) {
    auto& e = add(event_type::quota_changed);
    for (const auto& [type, name] : r.entity.parts)
      e.with(type == "client-id" ? "quota_client_id" : "quota_" + type, name.value_or("[default]"));
    const auto* old = image_.quotas().find(r.entity);
    e.with("key", r.key).with("old", quota_text(old != nullptr ? value_in(**old, r.key) : nullptr));
    e.with("new", quota_text(r.value ? &*r.value : nullptr));
  }

  void operator()(const metadata::acl_changed& r) {
    using security::word_of;
    const auto& acl = r.entry;
    add(r.is_there ? event_type::acl_created : event_type::acl_deleted)
        .with("acl_principal", acl.principal)
        .with("acl_host", acl.host)
        .with("permission", word_of(acl.permission))
        .with("operation", word_of(acl.operation))
        .with("resource_type", word_of(acl.type))
        .with("pattern_type", word_of(acl.pattern))
        .with("resource", acl.name);
  }

  void operator()(const metadata::scram_credential_changed& r) {
    auto& e = add(r.credential ? event_type::credential_set : event_type::credential_deleted);
    e.with("user", r.of.name).with("mechanism", security::name_of(r.of.mechanism));
  }

  void operator()(const metadata::delegation_token_changed& r) {
    const auto* old = image_.tokens().find(r.id);
    if (r.token) {
      auto& e = add(old != nullptr ? event_type::token_renewed : event_type::token_created);
      e.with("token_id", r.id).with("owner", r.token->owner).with("expiry_ms", r.token->expires.value);
    } else if (old != nullptr) {
      add(event_type::token_removed).with("token_id", r.id).with("owner", (*old)->owner);
    }
  }

  void operator()(const metadata::broker_registered& r) {
    const auto* old = image_.find_broker(r.id);
    if (old != nullptr && old->epoch == r.epoch) return add_exclusion(*old, r);
    std::string listeners;
    for (const auto& at : r.endpoints)
      append_to_list(listeners, fmt::format("{}://{}:{}", at.listener, at.host, at.port));
    auto& e = add(event_type::broker_registered).with("broker", r.id.value()).with("broker_epoch", r.epoch.value());
    e.with("listeners", listeners).with_optional("rack", r.rack.value_or(""));
    if (old != nullptr && r.unclean_end) e.with("previous_shutdown", "unclean");
  }

  void operator()(const metadata::broker_changed& r) {
    const auto* old = image_.find_broker(r.id);
    if (old == nullptr) return;
    const bool is_graceful = r.shutting_down && before_.is_stopping(*old);
    const auto report = [&](event_type graceful, event_type failed) {
      add(is_graceful ? graceful : failed).with("broker", r.id.value());
    };
    if (r.fenced) {
      if (!old->fenced) report(event_type::broker_stopped, event_type::broker_fenced);
    } else if (old->fenced) {
      add(event_type::broker_unfenced).with("broker", r.id.value());
    } else if (r.shutting_down) {
      if (!old->shutting_down) report(event_type::broker_shutting_down, event_type::broker_unreachable);
    } else if (old->shutting_down) {
      add(event_type::broker_reachable).with("broker", r.id.value());
    }
  }

  void operator()(const metadata::broker_removed& r) {
    add(event_type::broker_unregistered).with("broker", r.id.value());
  }

  void operator()(const metadata::link_changed& r) { append_link_event(image_, r, out_); }

  void operator()(const metadata::mirror_changed& r) {
    const auto* topic = image_.find_topic(r.topic);
    append_mirror_event(image_, r, topic != nullptr ? std::string_view(topic->name()) : created_names_[r.topic], out_);
  }

 private:
  events::event& add(event_type type) { return out_.emplace_back(type); }
  // For an update of the same process's registration. A fencing ends an exclusion without an event of its own.
  void add_exclusion(const metadata::broker_registered& old, const metadata::broker_registered& r) {
    if (old.is_excluded() == r.is_excluded() || r.fenced) return;
    std::string leaders;
    for (const broker_id id : r.excluded_by) append_to_list(leaders, std::to_string(id.value()));
    add(r.is_excluded() ? event_type::broker_excluded : event_type::broker_readmitted)
        .with("broker", r.id.value())
        .with_optional("reported_by", leaders);
  }
  // The initial feature levels and configs of a new cluster are not changes.
  bool is_bootstrap() const noexcept { return image_.cluster_id().empty(); }

  const cluster_before& before_;
  const metadata::image& image_;
  std::map<uuid, const metadata::partition_created*> last_created_;  // by topic
  std::map<uuid, std::string_view> created_names_;
  partition_transitions transitions_;
  events::event_list out_;
};

}  // namespace

events::event_list derive_cluster_events(const cluster_before& before, record_span records,
                                         const events::origin& from) {
  cluster_event_builder builder(before, records);
  for (const auto& r : records) std::visit(builder, r);
  auto derived = builder.finish();
  for (auto& e : derived) {
    // The controller notices a stopped broker as it notices a crash, and that reason would read like one.
    if (e.type != event_type::broker_stopped) e.with(from);
  }
  return derived;
}

}  // namespace jackdaw::broker
