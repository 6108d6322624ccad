#include "avro/reasons.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace jackdaw::schema::avro {

difference type_mismatch(const std::string& path, const type& reader, const type& writer) {
  return {
      "TYPE_MISMATCH", path,
      fmt::format("The type (path '{}') of a field in the {{reader}} schema does not match with the {{writer}} schema",
                  path),
      fmt::format("reader type: {} not compatible with writer type: {}", upper_name_of(reader.kind),
                  upper_name_of(writer.kind))};
}

difference name_mismatch(const std::string& path, const type& writer) {
  return {"NAME_MISMATCH", path, fmt::format("The name of the schema has changed (path '{}')", path),
          "expected: " + writer.name.full()};
}

difference size_mismatch(const std::string& path, const type& reader, const type& writer) {
  return {"FIXED_SIZE_MISMATCH", path,
          fmt::format(
              "The size of FIXED type field at path '{}' in the {{reader}} schema does not match with the {{writer}} "
              "schema",
              path),
          fmt::format("expected: {}, found: {}", writer.size, reader.size)};
}

difference missing_symbols(const std::string& path, std::vector<std::string_view> symbols) {
  std::sort(symbols.begin(), symbols.end());
  const std::string list = fmt::format("[{}]", fmt::join(symbols, ", "));
  return {"MISSING_ENUM_SYMBOLS", path,
          fmt::format("The {{reader}} schema is missing enum symbols '{}' at path '{}' in the {{writer}} schema", list,
                      path),
          list};
}

difference missing_branch(const std::string& path, const type& writer) {
  return {
      "MISSING_UNION_BRANCH", path,
      fmt::format("The {{reader}} schema is missing a type inside a union field at path '{}' in the {{writer}} schema",
                  path),
      "reader union lacking writer type: " + upper_name_of(writer.kind)};
}

difference missing_default(const std::string& path, const field& reader) {
  return {"READER_FIELD_MISSING_DEFAULT_VALUE", path,
          fmt::format("The field '{}' at path '{}' in the {{reader}} schema has no default value and is missing in the "
                      "{{writer}} schema",
                      reader.name, path),
          reader.name};
}

difference ambiguous_field(const std::string& path, const field& reader) {
  return {"NAME_MISMATCH", path,
          fmt::format("The field '{}' at path '{}' in the {{reader}} schema matches several fields in the {{writer}} "
                      "schema by name or alias",
                      reader.name, path),
          reader.name};
}

difference too_complex(const std::string& path) {
  return {"TYPE_MISMATCH", path, "The {reader} and the {writer} schema are too complex to be compared",
          "too many mutually recursive types"};
}

}  // namespace jackdaw::schema::avro
