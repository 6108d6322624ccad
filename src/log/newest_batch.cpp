#include "newest_batch.hpp"

#include <algorithm>
#include <atomic>
#include <utility>
#include <vector>

#include "read_only_file.hpp"

namespace jackdaw::log {
namespace {

// At most 4 MiB per process.
constexpr std::size_t batch_copy_bytes_max = 4096;
constexpr std::size_t batch_copies_max = 1024;
std::atomic<std::size_t> batch_copies = 0;

// A read-only range of a segment file.
class batch_copy final : public read_only_file {
 public:
  batch_copy(bytes_view batch, std::uint64_t position) : bytes_(batch.begin(), batch.end()), start_(position) {
    ++batch_copies;
  }
  batch_copy(const batch_copy&) = delete;
  batch_copy& operator=(const batch_copy&) = delete;
  ~batch_copy() override { --batch_copies; }

  result<std::size_t> read_at(mutable_bytes into, std::uint64_t position) override {
    if (position < start_ || position > start_ + bytes_.size()) return unsupported();
    const auto rest = bytes_view(bytes_).subspan(position - start_);
    const auto count = std::min(rest.size(), into.size());
    std::copy_n(rest.begin(), count, into.begin());
    return count;
  }
  result<std::uint64_t> size() override { return start_ + bytes_.size(); }

 private:
  std::vector<std::byte> bytes_;
  std::uint64_t start_;
};

}  // namespace

std::shared_ptr<file> copy_to_memory(bytes_view batch, std::uint64_t position) {
  return std::make_shared<batch_copy>(batch, position);
}

void newest_batch::appended(bytes_view batch, std::uint64_t position) {
  copy_.reset();
  is_unreplicated_ = true;
  if (std::exchange(was_fetched_, false) && batch.size() <= batch_copy_bytes_max && batch_copies < batch_copies_max)
    copy_ = copy_to_memory(batch, position);
}

std::shared_ptr<file> newest_batch::source(std::shared_ptr<file> segment) noexcept {
  was_fetched_ = was_fetched_ || is_unreplicated_;
  if (copy_) return copy_;
  return segment;
}

}  // namespace jackdaw::log
