// jackdaw link create|alter
#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>

#include "kit/client_properties.hpp"
#include "link.hpp"
#include "link_options.hpp"

namespace jackdaw::cli {
namespace {

bool is_loopback_endpoint(const net::endpoint& at) {
  in_addr address{};
  if (inet_pton(AF_INET, at.host.c_str(), &address) == 1) return ntohl(address.s_addr) >> 24 == 127;
  return at.host == "localhost" || at.host == "::1";
}

// The request may go to a bootstrap server or to any advertised address.
void warn_of_plaintext_credentials(net::client& client, const link_changes& changes) {
  const bool has_credentials = changes.has(link::key::sasl_password) || changes.has(link::key::keystore) ||
                               changes.has(link::key::registry_user_info);
  if (!has_credentials || client.options().security.tls) return;
  need(client.refresh_metadata(std::vector<std::string>{}));
  auto endpoints = client.options().bootstrap;
  for (const auto& broker : client.metadata().brokers()) endpoints.push_back(broker.at);
  const auto remote = std::ranges::find_if_not(endpoints, is_loopback_endpoint);
  if (remote == endpoints.end()) return;
  print_link_warnings({"The source's credentials are sent without TLS to the destination cluster (" +
                       to_string(*remote) + "). To encrypt them, connect to a TLS listener with --command-config."});
}

client_settings read_source_config(const link_options& o) {
  if (!o.source_config.is_given) return {};
  if (o.source_config.value.empty()) throw usage("--source-config is empty: expected a client properties file");
  return read_client_properties(o.source_config.value);
}

void print_matching_topics(context& ctx, const link_result& result) {
  table rows({{"topic"}, {"partitions"}, {"action"}});
  for (const auto& t : result.topics)
    rows.add({t.topic, std::int64_t{t.partitions}, t.outcome == link::topic_outcome::rejected ? "skip" : "mirror"});
  if (!rows.empty()) ctx.print(rows);
  print_topic_messages(result);
}

void apply_link_settings(context& ctx, const link_options& o, link::action action, const link_changes& changes) {
  const bool is_new = action == link::action::create;
  print_link_warnings(changes.warnings);
  warn_of_plaintext_credentials(ctx.client(), changes);
  const link_request request{
      .name = o.name, .action = action, .validate_only = o.dry_run, .settings = changes.settings};
  const auto result = send_link_request(ctx, request);
  if (ctx.is_json()) return print_link_json(request, is_new ? "create" : "alter", result);
  print_matching_topics(ctx, result);
  auto summary = o.dry_run ? fmt::format("The settings of link {} are valid", o.name)
                           : fmt::format("{} link {}", is_new ? "Created" : "Altered", o.name);
  if (is_new || !result.topics.empty()) {
    const auto skipped = result.count(link::topic_outcome::rejected);
    summary += fmt::format(": {} to mirror from cluster {}, {} skipped", count_topics(result.topics.size() - skipped),
                           result.source_cluster_id, skipped);
  }
  context::print(summary + ".\n");
  if (o.dry_run || result.report.known_omissions() != 0) print_report(result.report);
  print_link_warnings(result.warnings);
  if (o.dry_run) return ctx.note("Nothing was changed (--dry-run).");
  if (is_new) ctx.note("To see its progress: jackdaw link describe " + o.name);
}

void run_link_create(context& ctx, const link_options& o) {
  need(link::check_link_name(o.name));
  apply_link_settings(ctx, o, link::action::create, settings_to_create(o, read_source_config(o)));
}

void run_link_alter(context& ctx, const link_options& o) {
  const auto properties = read_source_config(o);
  link_description current;
  // Other changes do not depend on the current settings, so they need no DESCRIBE permission.
  if (o.from.is_given || o.source_config.is_given || o.schema_registry.is_given ||
      std::ranges::count(o.reset, "source-config") != 0) {
    ctx.use = "describe cluster kafka-cluster";
    current = describe_links(ctx.client(), o.name, link::detail_level::metadata).links.front();
  }
  apply_link_settings(ctx, o, link::action::alter, settings_to_alter(o, properties, current));
}

void add_link_options(command verb, link_options& o) {
  const auto add = [&verb](std::string_view flag, text_option& text, std::string_view help) {
    verb.add_option(flag, text.value, help).notes_given(text.is_given);
  };
  add_link_name(verb, o.name);
  add("--from", o.from, "Bootstrap servers of the source cluster: host:port,...");
  add("--source-config", o.source_config, "Kafka client properties file with the TLS and SASL settings for the source");
  add("--topics", o.topics, "Topics to mirror: a regular expression that matches whole names (default: all)");
  add("--exclude-topics", o.excluded_topics, "Topics not to mirror, even if --topics matches: a regular expression");
  add("--groups", o.groups, "Groups whose offsets are copied: a regular expression, or '' for none (default: all)");
  verb.add_flag("--acls", o.acls, "Copy ACLs");
  verb.add_flag("--quotas", o.quotas, "Copy client quotas");
  add("--schema-registry", o.schema_registry, "URL of the source's schema registry; schemas keep their IDs");
  add("--bandwidth", o.bandwidth, "Bytes per second that each broker may fetch: 50M (default: unlimited)");
  add("--memory", o.memory, "Memory for fetched records on each broker (default: 64M)");
  verb.add_option("--replicas", o.replicas,
                  "Replication factor of new mirror topics (default: the source's, or this cluster's if higher)")
      .within(1, INT16_MAX);
  add("--sync-interval", o.sync_interval, "How often topics, configs and group offsets are copied (default: 5s)");
  verb.add_flag("--dry-run", o.dry_run, "Check the settings and list what would not be copied, but change nothing");
}

}  // namespace

void add_link_create(command noun, context& ctx) {
  add_verb<link_options>(
      noun, ctx, "create", "Create a link that mirrors topics from a Kafka or Jackdaw cluster",
      [](command verb, link_options& o) {
        add_link_options(verb, o);
        verb.footer(
            "Example: jackdaw link create old --from kafka1:9093 --source-config client.properties --topics "
            "'orders.*'\n"
            "The cluster stores the credentials and the content of the key stores; the brokers do not need the files.");
      },
      run_link_create);
  add_verb<link_options>(
      noun, ctx, "alter", "Change the settings or credentials of a link",
      [](command verb, link_options& o) {
        add_link_options(verb, o);
        verb.add_option("--reset", o.reset, "Options to turn off or return to their defaults")
            .delimiter(',')
            .repeatable()
            .one_of({"topics", "exclude-topics", "groups", "acls", "quotas", "schema-registry", "bandwidth", "memory",
                     "replicas", "sync-interval", "source-config"});
        verb.footer(
            "Options that are not given keep their values. --source-config replaces all TLS and SASL settings.\n"
            "Stored credentials are never sent to a new address: repeat --source-config with --from or "
            "--schema-registry.");
      },
      run_link_alter);
}

}  // namespace jackdaw::cli
