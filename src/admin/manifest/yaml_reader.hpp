// Strict access to YAML documents, with libyaml. The caller decides each value's type, so `no` and `007` can be text.
// Every error is a failure that starts with "FILE:LINE:".
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

struct yaml_document_s;
struct yaml_node_s;

namespace jackdaw::admin {

struct yaml_member;

// A view, which is valid during the callback of read_yaml.
class yaml_value {
 public:
  yaml_value(const std::string& path, yaml_document_s& document, const yaml_node_s& node) noexcept
      : path_(&path), document_(&document), node_(&node) {}

  std::string location() const;
  [[noreturn]] void reject(std::string_view why) const;

  bool is_null() const noexcept;
  bool is_list() const noexcept;
  std::string text() const;
  // Not empty.
  std::string name() const;
  bool boolean() const;
  std::int32_t positive_integer(std::int32_t max = INT32_MAX) const;
  double positive_number() const;
  // Null is an empty list or mapping.
  std::vector<yaml_value> items() const;
  // Resolves merge keys (<<), and rejects duplicate keys.
  std::vector<yaml_member> members() const;

 private:
  yaml_value child(int id) const;
  std::string_view scalar() const noexcept;
  std::string_view unquoted() const noexcept;
  [[noreturn]] void reject_type(std::string_view expected) const;
  std::vector<yaml_member> own_members() const;

  const std::string* path_;
  yaml_document_s* document_;
  const yaml_node_s* node_;
};

struct yaml_member {
  std::string name;
  yaml_value key;
  yaml_value value;
};

// A mapping with a fixed set of keys.
class yaml_fields {
 public:
  yaml_fields(const yaml_value& mapping, std::initializer_list<std::string_view> allowed);

  std::optional<yaml_value> find(std::string_view key) const;
  yaml_value required(std::string_view key) const;
  bool flag(std::string_view key) const;
  std::vector<yaml_value> items(std::string_view key) const;

 private:
  yaml_value mapping_;
  std::vector<yaml_member> members_;
};

// Calls `on_document` with the root of each document in the UTF-8 `text`.
void read_yaml(const std::string& path, std::string_view text,
               const std::function<void(const yaml_value&)>& on_document);

}  // namespace jackdaw::admin
