// Confluent's registry finds a type in a schema's references whatever they are called; the library only in imports.
#pragma once

#include <google/protobuf/descriptor.h>

namespace jackdaw::schema::proto {

namespace pb = google::protobuf;

// Makes `file` import each reference in `pool` that has a type which `file` names.
void import_used_references(const pb::DescriptorPool& pool, pb::FileDescriptorProto& file);

}  // namespace jackdaw::schema::proto
