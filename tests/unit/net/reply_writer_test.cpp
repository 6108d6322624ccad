#include "reply_writer.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <string>

#include "file_in_memory.hpp"

namespace jackdaw::net {
namespace {

// It has room for so much until it is full, and can't take files, as an encrypted one; or finds that out late.
class memory_stream final : public byte_stream {
 public:
  io_result read(mutable_bytes) override { return {io_result::state::full}; }
  io_result write(std::span<const iovec> parts, bool) override {
    if (room == 0) return {io_result::state::full};
    io_result done;
    for (const iovec& part : parts) {
      const std::size_t n = std::min(part.iov_len, room);
      taken.append(static_cast<const char*>(part.iov_base), n);
      room -= n;
      done.bytes += n;
    }
    return done;
  }
  bool sends_files() const noexcept override { return content_of_file != nullptr; }
  io_result write_file(int, std::uint64_t position, std::size_t bytes) override {
    EXPECT_TRUE(sends_files()) << "it said that it can't";
    if (calls_that_work-- == 0 || !sends_files()) {
      content_of_file = nullptr;
      return {io_result::state::unsupported};
    }
    const std::size_t n = std::min(bytes, room);
    taken += content_of_file->substr(position, n);
    room -= n;
    return {n == 0 ? io_result::state::full : io_result::state::some, 0, n};
  }
  void wait(readiness, stream_watcher&) override { ADD_FAILURE() << "not the writer's business"; }

  std::string taken;
  std::size_t room = 0;
  const std::string* content_of_file = nullptr;
  int calls_that_work = 0;
};

std::string file_content() {
  std::string content(300'000, '\0');
  for (std::size_t i = 0; i < content.size(); ++i) content[i] = static_cast<char>('a' + i % 23);
  return content;
}

// What the peer gets of an answer with a large slice in its middle, by a stream that takes 10,000 bytes at a time.
void send_with_slice(memory_stream& stream, const std::string& content) {
  const auto file = std::make_shared<testing::file_in_memory>(content, 0);
  reply_queue queue;
  auto& slot = queue[queue.reserve()];
  slot.answer.bytes = buffer(8);
  std::memcpy(slot.answer.bytes.data(), "headtail", 8);
  slot.answer.slices.push_back({4, {file, 1000, 200'000}});
  slot.cost = 77;
  slot.is_ready = true;

  reply_writer writer;
  buffer scratch(64 * 1024);
  std::size_t sent = 0;
  std::size_t freed = 0;
  for (int i = 0; i < 100 && !queue.empty(); ++i) {
    stream.room = 10'000;
    const auto outcome = writer.send(stream, queue, scratch.span(), sent, freed);
    EXPECT_NE(outcome, reply_writer::status::closed) << writer.reason();
  }
  EXPECT_TRUE(queue.empty());
  EXPECT_EQ(sent, 200'008u);
  EXPECT_EQ(freed, 77u);
  EXPECT_TRUE(stream.taken == "head" + content.substr(1000, 200'000) + "tail");
}

TEST(reply_writer, large_slices_pass_through_memory_where_the_stream_takes_no_files) {
  memory_stream stream;
  send_with_slice(stream, file_content());
}

TEST(reply_writer, large_slices_pass_through_memory_once_the_stream_finds_that_it_takes_no_files) {
  const std::string content = file_content();
  for (const int calls_that_work : {0, 1, 7}) {
    memory_stream stream;
    stream.content_of_file = &content;
    stream.calls_that_work = calls_that_work;
    send_with_slice(stream, content);
    EXPECT_FALSE(stream.sends_files()) << calls_that_work;
  }
}

}  // namespace
}  // namespace jackdaw::net
