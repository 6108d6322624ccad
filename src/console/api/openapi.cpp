#include "openapi.hpp"

#include <fmt/format.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <map>

#include "jackdaw/base/text.hpp"

namespace jackdaw::console {
namespace {

class openapi_builder {
 public:
  using object = boost::json::object;
  using array = boost::json::array;

  object operation(const route& entry) {
    object out{{"operationId", entry.doc.id}, {"summary", entry.doc.summary}};
    if (!entry.doc.description.empty()) out["description"] = entry.doc.description;
    out["tags"].emplace_array().emplace_back(entry.path.substr(1, entry.path.find_first_of("/.", 1) - 1));
    out["x-jackdaw-effect"] = entry.effect == route_effect::read ? "read" : "change";
    if (entry.is_public) out["security"].emplace_array();
    out["parameters"] = parameters(entry);
    if (entry.body != nullptr)
      out["requestBody"] = {{"required", true}, {"content", content(schema(*entry.body, use::request))}};
    auto& responses = out["responses"].emplace_object();
    responses[std::to_string(entry.status)] = {{"description", "Success"}, {"content", response_content(entry)}};
    responses["default"] = {{"description", "Error"},
                            {"content", content(schema(type_of<api_error>(), use::response))}};
    return out;
  }

  const object& components() const noexcept { return components_; }

 private:
  // Requests have optional fields and limits. Responses have all fields, and later releases can add more.
  enum class use { request, response };

  static object content(object of) { return {{"application/json", object{{"schema", std::move(of)}}}}; }

  object response_content(const route& entry) {
    if (entry.response == nullptr) return {{"application/octet-stream", object()}};
    auto own = schema(*entry.response, use::response);
    if (entry.is_public || entry.path == openapi_path) return content(std::move(own));
    return content({{"allOf", array{std::move(own), schema(type_of<api_call>(), use::response)}}});
  }

  array parameters(const route& entry) {
    array out;
    const auto* paging = entry.row == nullptr ? nullptr : &type_of<list_query>();
    for (const auto* type : {entry.parameters, paging}) {
      if (type == nullptr) continue;
      for (const auto& member : type->fields) {
        const bool is_in_path = entry.path.find(fmt::format("{{{}}}", member.name)) != std::string_view::npos;
        auto of = field_schema(member, member.type->non_null(), use::request);
        if (type == paging && member.name == "sort") {
          const auto names = sortable_fields(*entry.row);
          of["enum"] = array(names.begin(), names.end());
        }
        out.push_back({{"name", member.name},
                       {"in", is_in_path ? "path" : "query"},
                       {"required", is_in_path || member.is_required},
                       {"schema", std::move(of)}});
      }
    }
    return out;
  }

  object field_schema(const json_field& member, const json_type& type, use in) {
    auto out = schema(type, in, in == use::request ? member.bounds : std::nullopt);
    if (!member.description.empty()) out["description"] = member.description;
    if (member.example_text.empty()) return out;
    const auto kind = type.non_null().kind;
    auto& examples = out["examples"].emplace_array();
    if (kind == json_kind::string || kind == json_kind::enumeration) {
      examples.emplace_back(member.example_text);
    } else {
      examples.push_back(boost::json::parse(member.example_text));
    }
    return out;
  }

  object object_schema(const json_type& type, use in) {
    object properties;
    array required;
    for (const auto& member : type.fields) {
      properties[member.name] = field_schema(member, *member.type, in);
      if (member.is_required || in == use::response) required.emplace_back(member.name);
    }
    if (&type == &type_of<api_error>()) {
      for (const auto& member : type_of<error_field>().fields)
        properties[member.name] = field_schema(member, *member.type, in);
    }
    object out{{"type", "object"}, {"properties", std::move(properties)}, {"required", std::move(required)}};
    if (in == use::request) out["additionalProperties"] = false;
    return out;
  }

  object reference(const json_type& type) {
    const auto [known, is_new] = named_.emplace(type.name, &type);
    if (known->second != &type) throw std::logic_error(fmt::format("two types have the name {}", type.name));
    if (is_new) components_.emplace(type.name, object_schema(type, use::response));
    return {{"$ref", fmt::format("#/components/schemas/{}", type.name)}};
  }

  object schema(const json_type& type, use in, std::optional<integer_range> bounds = {}) {
    const auto bounded = [&bounds](object out, std::string_view min, std::string_view max) {
      if (bounds) out.insert({{min, bounds->min}, {max, bounds->max}});
      return out;
    };
    switch (type.kind) {
      case json_kind::boolean: return {{"type", "boolean"}};
      case json_kind::number: return {{"type", "number"}};
      case json_kind::integer:
        if (!bounds && in == use::request) bounds = type.bounds;
        return bounded({{"type", "integer"}, {"format", type.bounds.max > INT32_MAX ? "int64" : "int32"}}, "minimum",
                       "maximum");
      case json_kind::string: return bounded({{"type", "string"}}, "minLength", "maxLength");
      case json_kind::enumeration: {
        array names;
        for (const auto& choice : type.choices) names.emplace_back(choice.first);
        return {{"type", "string"}, {"enum", std::move(names)}};
      }
      case json_kind::nullable: return {{"anyOf", array{schema(*type.element, in, bounds), object{{"type", "null"}}}}};
      case json_kind::array:
        return bounded({{"type", "array"}, {"items", schema(*type.element, in)}}, "minItems", "maxItems");
      case json_kind::map:
        return bounded({{"type", "object"}, {"additionalProperties", schema(*type.element, in)}}, "minProperties",
                       "maxProperties");
      case json_kind::object: break;
    }
    return in == use::request || type.name.empty() ? object_schema(type, in) : reference(type);
  }

  object components_;
  std::map<std::string_view, const json_type*> named_;
};

// The server URL is relative to the document, so that it is correct under a path prefix.
constexpr std::string_view openapi_preamble = R"({
  "openapi": "3.1.0",
  "info": {"title": "Jackdaw admin API", "version": "1"},
  "servers": [{"url": "."}],
  "security": [{"basic": []}, {"bearer": []}, {}],
  "paths": {},
  "components": {
    "securitySchemes": {"basic": {"type": "http", "scheme": "basic"}, "bearer": {"type": "http", "scheme": "bearer"}}
  }
})";

}  // namespace

std::string openapi_document(const route_table& routes) {
  auto document = boost::json::parse(openapi_preamble);
  auto& paths = document.at("paths").as_object();
  openapi_builder builder;
  for (const auto& entry : routes.all()) {
    auto& methods = paths.emplace(entry.path, boost::json::object()).first->value().as_object();
    methods[to_lower(entry.method)] = builder.operation(entry);
  }
  document.at("components").as_object()["schemas"] = builder.components();
  return serialize(document);
}

}  // namespace jackdaw::console
