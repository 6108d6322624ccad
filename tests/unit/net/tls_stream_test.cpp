// TLS reads on TCP: a drained socket saves system calls, and no wake-up is lost.
#include <poll.h>
#include <sys/eventfd.h>

#include "certificates.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/net/tls.hpp"
#include "loop_support.hpp"
#include "support.hpp"

namespace jackdaw::net::loop_support {
namespace {

// The server's stream has an open wait. The client encrypts into memory, so that a test can split its records.
class tls_reads : public ::testing::Test {
 protected:
  void SetUp() override {
    const auto [accepted, connecting] = testing::tcp_ends();
    fd = accepted;
    peer.reset(connecting);
    const int on = 1;
    ASSERT_EQ(::setsockopt(connecting, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on), 0);
    const auto authority = testing::certify("Root", nullptr);
    const auto own = testing::certify("broker", &authority);
    tls_options options;
    options.keys.bytes = own.certificate_pem() + own.key_pem();
    int error = 0;
    stream = make_tls_stream(sockets, unique_fd(fd), *tls_context::for_server(options), false, error);
    ASSERT_EQ(error, 0);
    SSL_set_bio(ssl.get(), BIO_new_socket(connecting, BIO_NOCLOSE), BIO_new(BIO_s_mem()));
    while (SSL_connect(ssl.get()) != 1) {
      if (const auto flight = take_records(); !flight.empty()) deliver(flight);
      ASSERT_EQ(stream->greet().what, io_result::state::full);
    }
    deliver(take_records() + encrypt("first"));
    ASSERT_EQ(stream->greet().what, io_result::state::some);
    ASSERT_EQ(read(), "first") << "it arrived with the end of the handshake";
    ASSERT_FALSE(wait_completes());
  }

  std::string take_records() {
    std::string records(BIO_ctrl_pending(SSL_get_wbio(ssl.get())), '\0');
    BIO_read(SSL_get_wbio(ssl.get()), records.data(), static_cast<int>(records.size()));
    return records;
  }
  std::string encrypt(std::string_view text) {
    EXPECT_EQ(SSL_write(ssl.get(), text.data(), static_cast<int>(text.size())), std::ssize(text));
    return take_records();
  }
  void send(std::string_view bytes) const {
    ASSERT_EQ(::send(peer.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL), std::ssize(bytes));
  }
  // Waits until the kernel has the event, and then lets Asio report it.
  void receive(short event) {
    pollfd check{fd, event, 0};
    ASSERT_EQ(::poll(&check, 1, 20'000), 1);
    look_once(sockets);
  }
  void deliver(std::string_view bytes) {
    send(bytes);
    receive(POLLIN);
  }
  std::string read(std::size_t limit = 100) {
    std::string text(limit, '\0');
    last = stream->read({reinterpret_cast<std::byte*>(text.data()), limit});
    text.resize(last.bytes);
    return text;
  }
  bool wait_completes() {
    watcher.heard.clear();
    stream->wait(readiness::readable, watcher);
    look_once(sockets);
    return watcher.heard == "r";
  }

  polled_sockets sockets;
  recording_watcher watcher;
  std::unique_ptr<SSL_CTX, free_by<SSL_CTX_free>> client_context{SSL_CTX_new(TLS_client_method())};
  owned_ssl ssl{SSL_new(client_context.get())};
  unique_fd peer;
  std::unique_ptr<byte_stream> stream;
  int fd = -1;
  io_result last;
};

TEST_F(tls_reads, a_small_request_takes_one_receive_call) {
  // A second call would block.
  const timeval timeout{20, 0};
  ASSERT_EQ(::setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout), 0);
  ASSERT_EQ(::fcntl(fd, F_SETFL, 0), 0);
  deliver(encrypt("request"));
  const time_point start = loop_clock();
  EXPECT_EQ(read(), "request");
  EXPECT_LT(loop_clock() - start, std::chrono::seconds(timeout.tv_sec - 1));
}

TEST_F(tls_reads, a_wait_after_a_short_read_does_not_poll) {
  deliver(encrypt("request"));
  EXPECT_EQ(read(), "request");
  // poll() would find this file readable. The epoll registration stays with the socket.
  const unique_fd socket(::dup(fd));
  const unique_fd readable(::eventfd(1, EFD_CLOEXEC));
  ASSERT_EQ(::dup2(readable.get(), fd), fd);
  EXPECT_FALSE(wait_completes());
  ASSERT_EQ(::dup2(socket.get(), fd), fd);
  deliver(encrypt("next"));
  EXPECT_EQ(watcher.heard, "r");
  EXPECT_EQ(read(), "next");
}

TEST_F(tls_reads, each_byte_of_a_partial_record_completes_a_wait) {
  const auto record = encrypt("request");
  for (const char byte : record) {
    deliver({&byte, 1});
    ASSERT_EQ(watcher.heard, "r");
    if (!read().empty()) break;
    ASSERT_EQ(last.what, io_result::state::full);
    ASSERT_FALSE(wait_completes());
  }
  EXPECT_EQ(last.bytes, 7U);
}

TEST_F(tls_reads, a_record_between_the_read_and_the_wait_completes_it) {
  deliver(encrypt("one"));
  EXPECT_EQ(read(), "one");
  deliver(encrypt("two"));
  EXPECT_TRUE(wait_completes());
  EXPECT_EQ(read(), "two");
}

// A connection that paused with buffered records has no open wait, and may have missed the event for later ones.
TEST_F(tls_reads, a_later_read_returns_both_buffered_and_new_records) {
  const auto first = encrypt("one,");
  deliver(first + encrypt("two,"));
  EXPECT_EQ(read(2), "on");
  deliver(encrypt("three"));
  EXPECT_EQ(read(), "e,two,three");
  look_once(sockets);
  if (wait_completes()) {  // the event of the last record may complete one wait
    EXPECT_EQ(read(), "");
    EXPECT_FALSE(wait_completes());
  }
}

TEST_F(tls_reads, a_key_update_hides_no_record) {
  ASSERT_EQ(SSL_key_update(ssl.get(), SSL_KEY_UPDATE_NOT_REQUESTED), 1);
  ASSERT_EQ(SSL_do_handshake(ssl.get()), 1);
  deliver(take_records());
  EXPECT_EQ(read(), "");
  EXPECT_FALSE(wait_completes());
  ASSERT_EQ(SSL_key_update(ssl.get(), SSL_KEY_UPDATE_NOT_REQUESTED), 1);
  deliver(encrypt("request"));
  EXPECT_EQ(watcher.heard, "r");
  EXPECT_EQ(read(), "request");
}

TEST_F(tls_reads, a_close_notify_after_the_last_record_completes_the_next_wait) {
  const auto record = encrypt("last");
  ASSERT_EQ(SSL_shutdown(ssl.get()), 0);
  deliver(record + take_records());
  EXPECT_EQ(read(), "last");
  EXPECT_TRUE(wait_completes());
  read();
  EXPECT_EQ(last.what, io_result::state::end);
}

TEST_F(tls_reads, a_fin_after_the_last_record_completes_the_next_wait) {
  send(encrypt("last"));
  ::shutdown(peer.get(), SHUT_WR);
  receive(POLLRDHUP);
  EXPECT_EQ(read(), "last");
  EXPECT_TRUE(wait_completes());
  read();
  EXPECT_EQ(last.what, io_result::state::end);
}

TEST_F(tls_reads, a_reset_after_the_last_record_completes_the_next_wait) {
  send(encrypt("last"));
  const linger reset{1, 0};
  ASSERT_EQ(::setsockopt(peer.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset), 0);
  peer.reset();
  receive(POLLHUP);
  EXPECT_EQ(read(), "last");
  EXPECT_TRUE(wait_completes());
  EXPECT_EQ(read(), "");
  EXPECT_NE(last.what, io_result::state::full);
}

// Reads as a connection does: only after a completed wait or a read that filled its buffer.
TEST_F(tls_reads, no_wake_up_is_lost_when_records_and_reads_are_split_at_random) {
  random_source random(7);
  std::string sent;
  std::string records;
  while (sent.size() < 1'000'000) {
    const std::string text(1 + random.below(random.below(2) == 0 ? 50 : 20'000), static_cast<char>(random.below(256)));
    sent += text;
    records += encrypt(text);
  }
  std::string received;
  std::string_view unsent = records;
  const time_point deadline = loop_clock() + std::chrono::seconds(20);
  while (received.size() < sent.size() && loop_clock() < deadline) {
    const auto n = ::send(peer.get(), unsent.data(), std::min<std::size_t>(unsent.size(), random.below(9000)), 0);
    unsent.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
    if (random.below(2) == 0) look_once(sockets);
    if (watcher.heard.empty()) continue;
    const std::size_t limit = 1 + random.below(20'000);
    received += read(limit);
    if (last.bytes == limit) continue;
    watcher.heard.clear();
    stream->wait(readiness::readable, watcher);
  }
  EXPECT_TRUE(received == sent) << received.size();
}

}  // namespace
}  // namespace jackdaw::net::loop_support
