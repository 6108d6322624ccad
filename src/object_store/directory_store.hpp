// The object store in a directory, which several brokers can share. Each object is a file at the path of its key.
#pragma once

#include <atomic>
#include <ctime>
#include <set>
#include "directory.hpp"
#include "jackdaw/base/guarded.hpp"
#include "jackdaw/tier/object_store.hpp"

namespace jackdaw::store {

// It has no deadlines and cannot be interrupted: deadline_store adds both.
class directory_store final : public tier::object_store {
 public:
  // `path` is absolute and has no trailing '/'. The first put() creates it.
  explicit directory_store(std::string path) : path_(std::move(path)) {}

  result<void> put(const std::string& key, std::uint64_t size_bytes, const tier::object_source& source) override;
  result<void> get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                   const tier::object_sink& sink) override;
  result<tier::object_page> list(const std::string& prefix, const std::string& after) override;
  result<void> remove(std::span<const std::string> keys) override;
  void shut_down() override {}
  std::string url() const override { return "file://" + path_; }

 private:
  result<directory> open_root(const std::string& key, bool can_create);
  bool remember_landmark(const directory& root, const std::string& key);
  void remove_abandoned_uploads(const directory& root);

  const std::string path_;
  // The top-level directories that have been used. If all are gone, the path leads elsewhere, such as to the directory
  // under a mount point. Device and inode numbers would not show that reliably, because a remount can change them.
  guarded<std::set<std::string>> landmarks_;
  std::atomic<std::time_t> cleaned_in_minute_ = 0;
};

}  // namespace jackdaw::store
