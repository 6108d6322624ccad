// Files of declarations become types: each is built once what it imports is there.
#pragma once

#include <google/protobuf/descriptor.h>

#include <memory>
#include <string>

#include "protobuf/source.hpp"

namespace jackdaw::schema::proto {

// Schemas may import the known files without a reference: google/protobuf/*.proto and the embedded files. A reference
// of such a name replaces the known file, unless that file is fixed: the library's own, and Confluent's options and
// decimal, for which stored schemas count on the known file.
bool is_fixed_file(std::string_view name) noexcept;

bool has_missing_import(const pb::DescriptorPool& pool, const pb::FileDescriptorProto& file);

// A pool for the files of one schema. All pools share the known files: confluent/meta.proto takes more memory than most
// schemas that import it.
std::unique_ptr<pb::DescriptorPool> make_type_pool();

// Builds `read` as the file `name`. An import that is missing is no mistake unless a type of it is needed, for
// Confluent's registry stores such schemas. `shown_name` begins errors. Options of `read` that don't change how data is
// read are gone afterwards.
result<const pb::FileDescriptor*> build_file(pb::DescriptorPool& pool, source& read, const std::string& name,
                                             std::string_view shown_name);

}  // namespace jackdaw::schema::proto
