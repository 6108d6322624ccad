// kafka-acls
#include <fmt/format.h>
#include <unistd.h>

#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/trim.hpp>
#include <map>
#include <set>

#include "cluster/nodes.hpp"
#include "given_flags.hpp"
#include "group_tools.hpp"
#include "jackdaw/admin/acl_requests.hpp"
#include "jackdaw/security/acl_words.hpp"
#include "jackdaw/security/needed_rights.hpp"

namespace jackdaw::cli::kafka_acls {
namespace {

using metadata::acl;
using metadata::acl_operation;
using metadata::acl_permission;
using metadata::pattern_type;
using metadata::resource_type;
using security::word_of;

struct pattern {
  resource_type type;
  std::string name;
  pattern_type kind;

  auto operator<=>(const pattern&) const = default;
  acl_filter filter() const { return {type, kind, name}; }
  std::string text() const {
    return fmt::format("ResourcePattern(resourceType={}, name={}, patternType={})", word_of(type), name, word_of(kind));
  }
};

using entries_by_pattern = std::map<pattern, std::set<acl>>;

std::string text_of(const acl& e) {
  return fmt::format("(principal={}, host={}, operation={}, permissionType={})", e.principal, e.host,
                     word_of(e.operation), word_of(e.permission));
}

std::string lines_of(const std::set<acl>& entries) {
  std::string text;
  for (const auto& e : entries) text += '\t' + text_of(e) + '\n';
  return text;
}

std::set<std::string> trimmed_values(const given_flags& given, std::string_view name) {
  std::set<std::string> all;
  for (const auto& value : given.values(name)) all.insert(boost::trim_copy(value));
  return all;
}

std::set<std::string> principals_of(const given_flags& given, std::string_view name) {
  auto all = trimmed_values(given, name);
  for (const auto& principal : all) {
    if (principal.find(':') == std::string::npos)
      throw misuse(fmt::format("{} requires a principal type and name, such as User:{}", name, principal));
  }
  return all;
}

pattern_type pattern_type_of(const given_flags& given) {
  const auto word = given.find("--resource-pattern-type").value_or("literal");
  for (const auto kind : {pattern_type::literal, pattern_type::prefixed, pattern_type::any, pattern_type::match}) {
    if (word_of(kind) == boost::to_upper_copy(word)) return kind;
  }
  throw misuse("--resource-pattern-type must be literal, prefixed, any or match, not '" + word + "'");
}

std::set<pattern> patterns_of(const given_flags& given) {
  constexpr std::pair<std::string_view, resource_type> by_flag[] = {
      {"--topic", resource_type::topic},
      {"--group", resource_type::group},
      {"--transactional-id", resource_type::transactional_id},
      {"--delegation-token", resource_type::delegation_token},
      {"--user-principal", resource_type::user}};
  const auto kind = pattern_type_of(given);
  std::set<pattern> all;
  for (const auto& [flag_name, type] : by_flag) {
    for (const auto& name : trimmed_values(given, flag_name)) all.insert({type, name, kind});
  }
  if (!given.has("--cluster") && !given.has("--idempotent")) return all;
  if (given.has("--idempotent")) {
    all.insert({resource_type::cluster, std::string(metadata::cluster_resource), pattern_type::literal});
  } else if (kind == pattern_type::literal || given.has("--list")) {
    all.insert({resource_type::cluster, std::string(metadata::cluster_resource), kind});
  } else {
    std::fputs("skipping the cluster resource: its ACLs require --resource-pattern-type literal\n", stderr);
  }
  return all;
}

void check_roles(const given_flags& given) {
  const bool is_producer = given.has("--producer");
  const bool is_consumer = given.has("--consumer");
  if (given.has("--idempotent") && !is_producer) throw misuse("--idempotent requires --producer");
  if (!is_producer && !is_consumer) return;
  if (given.has("--operation") || given.has("--deny-principal") || given.has("--deny-host"))
    throw misuse("--producer and --consumer cannot be used with --operation, --deny-principal or --deny-host");
  if (!given.has("--topic")) throw misuse("--producer and --consumer require --topic");
  if (is_consumer && !given.has("--group")) throw misuse("--consumer requires --group");
  if (!is_producer && (given.has("--cluster") || given.has("--transactional-id")))
    throw misuse("--consumer without --producer cannot be used with --cluster or --transactional-id");
}

std::set<acl_operation> operations_on(const given_flags& given, resource_type type) {
  std::set<acl_operation> all;
  if (given.has("--producer") || given.has("--consumer")) {
    for (const auto& needed : operations_of_role(given.has("--producer") ? "produce" : ""))
      if (needed.on == type) all.insert(needed.what);
    for (const auto& needed : operations_of_role(given.has("--consumer") ? "consume" : ""))
      if (needed.on == type) all.insert(needed.what);
    if (type == resource_type::cluster && given.has("--idempotent")) all.insert(acl_operation::idempotent_write);
    return all;
  }
  for (const auto& word : trimmed_values(given, "--operation")) {
    const auto what = security::operation_named(word);
    if (!what || !security::is_done_with(*what, type))
      throw misuse(fmt::format("invalid operation '{}' for resource type {}", word, word_of(type)));
    all.insert(*what);
  }
  return all.empty() ? std::set{acl_operation::all} : all;
}

// A pattern has no entries where no principal is given.
entries_by_pattern entries_of(const given_flags& given) {
  check_roles(given);
  entries_by_pattern all;
  for (const auto& on : patterns_of(given)) {
    const auto operations = operations_on(given, on.type);
    if (operations.empty()) continue;
    auto& entries = all[on];
    for (const auto permission : {acl_permission::allow, acl_permission::deny}) {
      const bool allows = permission == acl_permission::allow;
      auto hosts = trimmed_values(given, allows ? "--allow-host" : "--deny-host");
      if (hosts.empty()) hosts.emplace(metadata::any_name);
      for (const auto& principal : principals_of(given, allows ? "--allow-principal" : "--deny-principal")) {
        for (const auto& host : hosts)
          for (const auto what : operations)
            entries.insert({on.type, on.kind, on.name, principal, permission, what, host});
      }
    }
  }
  if (all.empty())
    throw misuse(
        "specify a resource: --topic, --group, --cluster, --transactional-id, --delegation-token or --user-principal");
  return all;
}

bool has_principal(const given_flags& given) { return given.has("--allow-principal") || given.has("--deny-principal"); }

void add(context& ctx, const given_flags& given) {
  if (given.has("--bootstrap-controller")) turn_to_controller(ctx);
  if (const auto kind = pattern_type_of(given); kind == pattern_type::any || kind == pattern_type::match)
    throw misuse("--add requires --resource-pattern-type literal or prefixed");
  auto all = entries_of(given);
  if (!has_principal(given)) throw misuse("--add requires --allow-principal or --deny-principal");
  for (auto& [on, entries] : all) {
    for (const auto& e : fetch_acls(ctx.client(), on.filter())) {
      if (entries.erase(e) != 0)
        context::print(fmt::format("Acl (pattern={}, entry={}) already exists.\n", on.text(), text_of(e)));
    }
    if (entries.empty()) continue;
    context::print(fmt::format("Adding ACLs for resource `{}`: \n {}\n", on.text(), lines_of(entries)));
    create_acls(ctx.client(), {entries.begin(), entries.end()});
  }
}

bool is_confirmed(const std::string& question) {
  context::print(question + " (y/n)\n");
  std::fflush(stdout);
  if (::isatty(STDIN_FILENO) == 0)
    throw usage("cannot prompt for confirmation without a terminal; use --force to remove the ACLs");
  std::string answer;
  for (int c = std::getchar(); c != EOF && c != '\n'; c = std::getchar()) answer += static_cast<char>(c);
  return answer == "y" || answer == "Y";
}

void remove(context& ctx, const given_flags& given) {
  if (given.has("--bootstrap-controller")) turn_to_controller(ctx);
  const auto all = entries_of(given);
  // Kafka's tool passes over these flags then, and removes every ACL of the resource.
  for (const auto name : names_in("--operation --allow-host --deny-host --producer --consumer")) {
    if (given.has(name) && !has_principal(given))
      throw misuse(
          fmt::format("{} requires --allow-principal or --deny-principal; without a principal, all ACLs of the "
                      "resource would be removed",
                      name));
  }
  for (const auto& [on, entries] : all) {
    const auto question =
        entries.empty() ? fmt::format("Are you sure you want to delete all ACLs for resource filter `{}`?", on.text())
                        : fmt::format("Are you sure you want to remove ACLs: \n {} from resource filter `{}`?",
                                      lines_of(entries), on.text());
    if (!given.has("--force") && !is_confirmed(question)) continue;
    std::vector<acl_filter> filters;
    for (const auto& e : entries) filters.push_back(filter_for(e));
    if (entries.empty()) filters.push_back(on.filter());
    delete_acls(ctx.client(), filters);
  }
}

void print_entries(const std::vector<acl>& found, const std::optional<std::string>& principal) {
  entries_by_pattern all;
  for (const auto& e : found) {
    if (!principal || e.principal == *principal) all[{e.type, e.name, e.pattern}].insert(e);
  }
  for (const auto& [on, entries] : all)
    context::print(fmt::format("Current ACLs for resource `{}`:\n{}\n", on.text(), lines_of(entries)));
}

void list(context& ctx, const given_flags& given) {
  const auto patterns = patterns_of(given);
  const auto principals = principals_of(given, "--principal");
  auto found = patterns.empty() ? fetch_acls(ctx.client()) : std::vector<acl>();
  for (const auto& on : patterns) std::ranges::move(fetch_acls(ctx.client(), on.filter()), std::back_inserter(found));
  if (principals.empty()) print_entries(found, std::nullopt);
  for (const auto& principal : principals) {
    context::print(fmt::format("ACLs for principal `{}`\n", principal));
    print_entries(found, principal);
  }
}

int report(const failure& why) {
  context::print(fmt::format("Error while executing ACL command: {}\n", group_tools::sentence_of(why)));
  return 1;
}

std::vector<flag> flags() {
  return {bootstrap_server,
          bootstrap_controller,
          command_config,
          {"--topic", "NAME", "Topic name, or * for all. Resources, principals, hosts and operations are repeatable"},
          {"--group", "NAME", "Group ID, or * for all"},
          {"--cluster", "", "The cluster resource"},
          {"--transactional-id", "ID", "Transactional ID, or * for all"},
          {"--delegation-token", "ID", "Delegation token ID, or * for all"},
          {"--user-principal", "User:NAME", "User resource, for creating or describing that user's tokens"},
          {"--resource-pattern-type", "TYPE",
           "literal (default) or prefixed; --list and --remove also accept any or match"},
          {"--allow-principal", "User:NAME", "Principal to allow, or User:* for all"},
          {"--deny-principal", "User:NAME", "Principal to deny; deny ACLs take precedence"},
          {"--allow-host", "ADDRESS", "Client address for --allow-principal (default: any)"},
          {"--deny-host", "ADDRESS", "Client address for --deny-principal (default: any)"},
          {"--operation", "OPERATION", "Read, Write, Create, Delete, Alter, Describe, ... (default: All)"},
          {"--producer", "", "The operations that a producer needs"},
          {"--consumer", "", "The operations that a consumer needs"},
          {"--idempotent", "", "With --producer: include IdempotentWrite on the cluster"},
          {"--principal", "[User:NAME]", "Filter --list by principal"},
          {"--force", "", "Skip the confirmation prompt"}};
}

}  // namespace

tool declare() {
  constexpr std::string_view servers = "--bootstrap-server|--bootstrap-controller";
  constexpr std::string_view ask_a_broker = "use --bootstrap-server with a broker address";
  return {.summary = "List, add and remove ACLs",
          .flags = flags(),
          .actions = {{"--list", "List ACLs, optionally filtered by resource", "acl list", list, servers,
                       "--producer --consumer --idempotent --allow-principal --deny-principal --allow-host "
                       "--deny-host"},
                      {"--add", "Add ACLs", "acl add", add, servers, "--principal"},
                      {"--remove", "Remove ACLs; without a principal, all ACLs of the resources", "acl remove", remove,
                       servers, "--principal"}},
          .retired = {{"--authorizer", ask_a_broker},
                      {"--authorizer-properties", ask_a_broker},
                      {"--zk-tls-config-file", "use --command-config with a client properties file"}},
          .report = report};
}

}  // namespace jackdaw::cli::kafka_acls
