#include "jackdaw/pacing/paced_disk.hpp"

#include "paced_device.hpp"

namespace jackdaw::pacing {
namespace {

class paced_file final : public log::file {
 public:
  paced_file(std::shared_ptr<paced_device> device, std::shared_ptr<log::file> inner, const std::string& path,
             log::open_mode mode)
      : device_(std::move(device)), inner_(std::move(inner)), file_(device_->opened(path, mode, inner_)) {}
  ~paced_file() override { device_->closed(*file_); }
  paced_file(const paced_file&) = delete;
  paced_file& operator=(const paced_file&) = delete;

  result<void> write_at(std::span<const bytes_view> parts, std::uint64_t position) override {
    auto written = inner_->write_at(parts, position);
    auto end = position;
    for (const auto part : parts) end += part.size();
    if (written) device_->written(*file_, position, end);
    return written;
  }
  result<void> truncate(std::uint64_t size) override {
    device_->truncated(*file_, size);
    return inner_->truncate(size);
  }
  result<void> sync() override { return device_->sync(*file_); }

  result<std::size_t> read_at(mutable_bytes into, std::uint64_t position) override {
    return inner_->read_at(into, position);
  }
  std::optional<result<std::size_t>> try_read_at(mutable_bytes into, std::uint64_t position) override {
    return inner_->try_read_at(into, position);
  }
  result<void> allocate(std::uint64_t size) override { return inner_->allocate(size); }
  result<std::uint64_t> size() override { return inner_->size(); }
  bool is_cached(std::uint64_t position, std::uint64_t length) override { return inner_->is_cached(position, length); }
  void prefetch(std::uint64_t position, std::uint64_t length) override { inner_->prefetch(position, length); }
  int native_handle() const noexcept override { return inner_->native_handle(); }

 private:
  const std::shared_ptr<paced_device> device_;
  const std::shared_ptr<log::file> inner_;
  const std::shared_ptr<tracked_file> file_;
};

bool is_within(const std::string& path, const std::string& directory) {
  return path.starts_with(directory) &&
         (path.size() == directory.size() || path[directory.size()] == '/' || directory.ends_with('/'));
}

}  // namespace

paced_disk::paced_disk(log::disk& inner, pacing::host& host, bool is_enabled)
    : inner_(inner), host_(host), is_enabled_(is_enabled), totals_(std::make_shared<node_totals>()) {}

paced_disk::~paced_disk() { stop(); }

void paced_disk::stop() {
  for (const auto& [id, device] : devices_) device->stop();
}

std::shared_ptr<writeback::device> paced_disk::pace(const std::string& directory,
                                                    const std::function<void()>& on_error) {
  const auto identity = inner_.identify(directory);
  if (!identity) return nullptr;
  auto& device = devices_[identity->device];
  if (!device) device = std::make_shared<paced_device>(inner_, host_, totals_, is_enabled_);
  device->add_error_handler(on_error);
  directories_.push_back({directory, device});
  return device;
}

// The innermost, because one disk can be mounted within another's directory.
const paced_disk::paced_directory* paced_disk::directory_of(const std::string& path) const {
  const paced_directory* found = nullptr;
  for (const auto& directory : directories_) {
    if (is_within(path, directory.path) && (found == nullptr || directory.path.size() > found->path.size()))
      found = &directory;
  }
  return found;
}

result<std::shared_ptr<log::file>> paced_disk::open(const std::string& path, log::open_mode mode) {
  auto opened = inner_.open(path, mode);
  const auto* directory = opened && mode != log::open_mode::read_existing ? directory_of(path) : nullptr;
  if (directory == nullptr) return opened;
  return std::shared_ptr<log::file>(std::make_shared<paced_file>(directory->device, std::move(*opened), path, mode));
}

result<void> paced_disk::sync_directory(const std::string& path) {
  const auto* directory = directory_of(path);
  return directory != nullptr ? directory->device->sync_directory(path) : inner_.sync_directory(path);
}

}  // namespace jackdaw::pacing
