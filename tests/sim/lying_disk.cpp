#include "lying_disk.hpp"

namespace jackdaw::sim {
namespace {

class unsynced_file final : public log::file {
 public:
  explicit unsynced_file(std::shared_ptr<log::file> honest) : honest_(std::move(honest)) {}

  result<void> sync() override { return {}; }
  result<std::size_t> read_at(mutable_bytes into, std::uint64_t at) override { return honest_->read_at(into, at); }
  std::optional<result<std::size_t>> try_read_at(mutable_bytes into, std::uint64_t at) override {
    return honest_->try_read_at(into, at);
  }
  result<void> write_at(std::span<const bytes_view> parts, std::uint64_t at) override {
    return honest_->write_at(parts, at);
  }
  result<void> truncate(std::uint64_t size) override { return honest_->truncate(size); }
  result<std::uint64_t> size() override { return honest_->size(); }
  bool is_cached(std::uint64_t at, std::uint64_t length) override { return honest_->is_cached(at, length); }
  void prefetch(std::uint64_t at, std::uint64_t length) override { honest_->prefetch(at, length); }
  int native_handle() const noexcept override { return honest_->native_handle(); }

 private:
  std::shared_ptr<log::file> honest_;
};

}  // namespace

result<std::shared_ptr<log::file>> lying_disk::open(const std::string& path, log::open_mode mode) {
  auto opened = honest_.open(path, mode);
  if (!opened || !lies_(path)) return opened;
  return std::shared_ptr<log::file>(std::make_shared<unsynced_file>(std::move(*opened)));
}

}  // namespace jackdaw::sim
