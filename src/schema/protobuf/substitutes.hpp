// Confluent's registry took schemas that protoc's library refuses: fields `foo_bar` beside `fooBar`, enums that share
// the name of a value, proto3 enums without a 0. The library gets substitutes for such names, and a 0 without a name.
// Data has numbers only, and users are shown the written names.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/util/type_resolver.h>

#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace jackdaw::schema::proto {

namespace pb = google::protobuf;

// Kept for all files of a pool, since a field's default may name a value of an imported enum.
struct value_substitutes {
  // By the last part of the enum's name, then by the value's written name.
  std::map<std::string, std::map<std::string, std::string>, std::less<>> by_enum;
  std::size_t count = 0;
};

// `pool` has the references of `file`, whose names in the same package count, too.
void add_substitutes(const pb::DescriptorPool& pool, pb::FileDescriptorProto& file, value_substitutes& values);

// Of a field or an enum's value; empty for a 0 that was added.
std::string_view written_name(std::string_view name) noexcept;

void restore_written_names(pb::FileDescriptorProto& file);
// The types of `resolver` with their written names, for JSON.
std::unique_ptr<pb::util::TypeResolver> with_written_names(std::unique_ptr<pb::util::TypeResolver> resolver);

}  // namespace jackdaw::schema::proto
