// jackdaw schema list|get|delete, and where the other verbs of `schema` come in.
#include "schema.hpp"

#include <boost/json/serialize.hpp>

#include "jackdaw/admin/registry_listing.hpp"
#include "jackdaw/admin/schema_text.hpp"
#include "kit/terminal.hpp"
#include "registry_client.hpp"
#include "schema_files.hpp"

namespace jackdaw::cli {

namespace {

namespace json = boost::json;

struct list_schemas_options {
  std::string subject;
  bool deleted = false;
};

void list_schemas(context& ctx, const list_schemas_options& o) {
  auto registry = connect_registry(ctx);
  auto versions = list_versions(
      registry, {.subject = o.subject, .is_last_only = o.subject.empty() && !o.deleted, .with_deleted = o.deleted});
  std::vector<column> columns{{"subject"}, {"version"}, {"id"}, {"type"}};
  if (o.deleted) columns.push_back({"deleted"});
  table rows(std::move(columns));
  for (const auto& v : versions) {
    const auto type = text_at(v.body, "schemaType");
    std::vector<cell> row{v.subject, std::int64_t{v.version}, std::int64_t{v.id}, type.empty() ? "AVRO" : type};
    if (o.deleted) row.emplace_back(v.is_deleted);
    rows.add(std::move(row));
  }
  if (rows.empty())
    ctx.note("the registry at " + registry.url() +
             " has no schemas that you are authorized to see; add one with: jackdaw schema register");
  if (!rows.empty() || ctx.is_json()) ctx.print(rows);
}

struct get_schema_options {
  std::string subject;
  std::string version = "latest";
  std::string id;
};

void get_schema(context& ctx, const get_schema_options& o) {
  if (o.subject.empty() == o.id.empty()) throw usage("specify either a subject or --id");
  registry_question question{.path = {"subjects", o.subject, "versions", o.version}, .query = {{"deleted", "true"}}};
  if (!o.id.empty()) {
    parse_schema_id(o.id);  // refuses what is no id
    question = {.path = {"schemas", "ids", o.id}};
  }
  if (o.version == "latest") question.query.clear();
  auto registry = connect_registry(ctx);
  const auto found = registry.get(question);
  if (ctx.is_json()) {
    context::print(json::serialize(found) + '\n');
    return;
  }
  std::string text = laid_out(text_at(found, "schema"));
  if (!text.ends_with('\n')) text += '\n';
  context::print(text);
}

struct delete_schema_options {
  std::string subject;
  std::string version;
  bool permanent = false;
  bool yes = false;
};

void may_forget(const delete_schema_options& o) {
  if (!o.permanent || o.yes) return;
  const auto answer =
      confirm("Records that use its schemas will become unreadable. Delete " + o.subject + " permanently?");
  if (!answer) throw usage("--permanent makes records unreadable; add --yes to confirm");
  if (!*answer) throw failure{exit_status::failed, "cancelled; nothing was deleted"};
}

void delete_schema(context& ctx, const delete_schema_options& o) {
  may_forget(o);
  auto registry = connect_registry(ctx);
  const auto version = delete_versions(registry, o.subject, o.version, o.permanent);
  const std::string what = o.version.empty() ? o.subject : "version " + version + " of " + o.subject;
  ctx.note(what + (o.permanent ? " permanently deleted" : " soft-deleted; its schemas remain readable by ID"));
}

struct register_schema_options {
  std::string subject;
  schema_file file;
};

void register_new(context& ctx, const register_schema_options& o) {
  auto registry = connect_registry(ctx);
  const auto version = register_schema(registry, o.subject, read_schema(o.file));
  table rows({{"subject"}, {"version"}, {"id"}});
  rows.add({version.subject, std::int64_t{version.version}, std::int64_t{version.id}});
  ctx.print(rows);
}

void add_reading_verbs(const command& noun, context& ctx) {
  add_verb<list_schemas_options>(
      noun, ctx, "list", "List subjects, or the versions of one subject",
      [](command verb, list_schemas_options& o) {
        verb.add_option("subject", o.subject, "List all versions of this subject");
        verb.add_flag("--deleted", o.deleted, "List all versions, including soft-deleted ones");
      },
      list_schemas);
  add_verb<get_schema_options>(
      noun, ctx, "get", "Print a schema",
      [](command verb, get_schema_options& o) {
        verb.add_option("subject", o.subject, "Subject, such as orders-value for the values of topic orders");
        verb.add_option("version", o.version, "Version number or latest").show_default();
        verb.add_option("--id", o.id, "Look up the schema by ID instead");
      },
      get_schema);
}

void add_writing_verbs(const command& noun, context& ctx) {
  add_verb<register_schema_options>(
      noun, ctx, "register", "Register a schema as the next version of a subject",
      [](command verb, register_schema_options& o) {
        verb.add_option("subject", o.subject, "Subject, such as orders-value for the values of topic orders")
            .required();
        declare_schema_file(verb, o.file);
      },
      register_new);
  add_schema_check(noun, ctx);
  add_schema_diff(noun, ctx);
  add_verb<delete_schema_options>(
      noun, ctx, "delete", "Delete a subject or one of its versions",
      [](command verb, delete_schema_options& o) {
        verb.add_option("subject", o.subject, "Subject name").required();
        verb.add_option("version", o.version, "Version to delete (default: all)");
        verb.add_flag("--permanent", o.permanent, "Hard delete: records that use the schema become unreadable");
        verb.add_flag("--yes", o.yes, "Skip the confirmation prompt");
      },
      delete_schema);
}

}  // namespace

void add_schema(command app, context& ctx) {
  const command noun = add_noun(app, "schema", "Manage schemas in a schema registry");
  add_reading_verbs(noun, ctx);
  add_writing_verbs(noun, ctx);
  add_schema_settings(noun, ctx);
  add_schema_import(noun, ctx);
}

}  // namespace jackdaw::cli
