// Encrypted listeners: who gets in, as whom, and that bytes come through whole whatever the socket takes at a time.
#include "jackdaw/net/tls.hpp"

#include <sys/mman.h>
#include <sys/socket.h>

#include <array>

#include "certificates.hpp"
#include "jackdaw/base/random.hpp"
#include "jackdaw/net/outlets.hpp"
#include "jackdaw/net/unique_fd.hpp"
#include "support.hpp"
#include "tls/tls_session.hpp"

namespace jackdaw::net {
namespace {

using testing::certified;
using testing::certify;
using testing::client;
using testing::fake_handler;
using testing::framed;
using testing::reply_of;
using testing::running_server;
using testing::tcp_ends;

using tls_pointer = std::shared_ptr<const tls_context>;

const certified& authority() {
  static const certified made = certify("Root", nullptr);
  return made;
}

tls_options server_side(client_certificates wanted = client_certificates::none) {
  static const certified own = certify("broker", &authority());
  tls_options o;
  // Not in the order of the chain, which is put right.
  o.keys.bytes = authority().certificate_pem() + own.certificate_pem() + own.key_pem();
  o.trust.bytes = authority().certificate_pem();
  o.from_clients = wanted;
  return o;
}

// Blocking, as the socket below it.
class tls_client {
 public:
  explicit tls_client(std::uint16_t port, const certified* as = nullptr, const std::string& host = "127.0.0.1")
      : socket_(port) {
    tls_options o;
    o.trust.bytes = authority().certificate_pem();
    if (as != nullptr) o.keys.bytes = as->key_pem() + as->certificate_pem();
    auto context = tls_context::for_client(o);
    EXPECT_TRUE(context) << context.error().detail;
    session_ = tls_session::connect(*context, socket_.fd(), host);
    is_greeted_ = session_->greet().what == io_result::state::some;
  }
  bool is_greeted() const { return is_greeted_; }
  const std::string& reason() const { return session_->reason(); }
  bool send(const std::string& bytes) {
    const iovec part{const_cast<char*>(bytes.data()), bytes.size()};
    return session_->write({&part, 1}, false).bytes == bytes.size();
  }
  std::optional<std::string> receive_frame() {
    const auto size = receive(4);
    if (size.size() != 4) return std::nullopt;
    return receive(static_cast<std::size_t>(load_be<std::int32_t>(reinterpret_cast<const std::byte*>(size.data()))));
  }

 private:
  std::string receive(std::size_t size) {
    std::string out(size, '\0');
    out.resize(session_->read({reinterpret_cast<std::byte*>(out.data()), size}).bytes);
    return out;
  }

  client socket_;
  std::unique_ptr<tls_session> session_;
  bool is_greeted_ = false;
};

server_options options_with(const tls_options& tls) {
  server_options o;
  auto context = tls_context::for_server(tls);
  EXPECT_TRUE(context) << context.error().detail;
  o.listeners = {{"SSL", "127.0.0.1", 0, listener_use::clients, context ? *context : nullptr}};
  return o;
}

TEST(tls, requests_and_answers_of_any_size_come_through_whole) {
  fake_handler handler;
  running_server server({&handler}, options_with(server_side()));
  tls_client c(server.port());
  ASSERT_TRUE(c.is_greeted()) << c.reason();
  std::string all;
  for (const std::size_t size : {1UL, 100UL, 16'384UL, 16'385UL, 3'000'000UL}) {
    std::string body(size, ' ');
    for (std::size_t i = 0; i < size; ++i) body[i] = static_cast<char>('a' + i * 7 % 26);
    ASSERT_TRUE(c.send(framed(body)));
    EXPECT_TRUE(c.receive_frame() == body) << size;
    if (size < 20'000) all += framed(body);
  }
  // Pipelined: several in one record, and records that end within a frame.
  ASSERT_TRUE(c.send(all + all));
  for (int i = 0; i < 8; ++i) EXPECT_TRUE(c.receive_frame());
  EXPECT_EQ(handler.saw.get().infos.at(0).certificate_subject, "");
}

std::array<int, 2> local_ends(int type) {
  std::array<int, 2> ends{};
  EXPECT_EQ(::socketpair(AF_UNIX, type | SOCK_NONBLOCK, 0, ends.data()), 0);
  return ends;
}

// Two sessions that talk through one pair of sockets, neither of which waits.
struct tls_pair {
  explicit tls_pair(std::array<int, 2> ends, int room = 200'000) : writing_end(ends[0]), reading_end(ends[1]) {
    EXPECT_EQ(::setsockopt(ends[0], SOL_SOCKET, SO_SNDBUF, &room, sizeof room), 0);
    tls_options o;
    o.trust.bytes = authority().certificate_pem();
    writer = tls_session::accept(*tls_context::for_server(server_side()), ends[0]);
    reader = tls_session::connect(*tls_context::for_client(o), ends[1], "127.0.0.1");
    while (reader->greet().what == io_result::state::full) writer->greet();
    EXPECT_EQ(writer->greet().what, io_result::state::some);
  }

  unique_fd writing_end;
  unique_fd reading_end;
  std::unique_ptr<tls_session> writer;
  std::unique_ptr<tls_session> reader;
};

TEST(tls, what_a_full_socket_leaves_behind_goes_before_all_others) {
  tls_pair ends(local_ends(SOCK_STREAM), 20'000);
  random_source random(23);
  std::string sent(3'000'000, ' ');
  for (auto& c : sent) c = static_cast<char>(random.below(256));
  std::string read;
  std::string room(50'000, ' ');
  std::size_t held_at_most = 0;
  for (std::size_t written = 0; read.size() < sent.size();) {
    const std::size_t size = std::min<std::size_t>(random.below(200'000), sent.size() - written);
    const std::size_t cut = size / 3;
    const std::array<iovec, 2> parts{iovec{sent.data() + written, cut}, iovec{sent.data() + written + cut, size - cut}};
    const auto taken = ends.writer->write(parts, false);
    ASSERT_NE(taken.what, io_result::state::failed);
    ASSERT_LE(taken.bytes, size);
    written += taken.bytes;
    held_at_most = std::max(held_at_most, ends.writer->held_bytes());
    const auto got = ends.reader->read({reinterpret_cast<std::byte*>(room.data()), 1 + random.below(room.size())});
    ASSERT_NE(got.what, io_result::state::failed);
    read.append(room, 0, got.bytes);
    ASSERT_LE(read.size(), written + 1) << "of what was encrypted, at most one byte isn't told";
  }
  EXPECT_TRUE(read == sent);
  EXPECT_GT(held_at_most, 0U);
  EXPECT_EQ(ends.writer->held_bytes(), 0U);
}

TEST(tls, several_records_leave_by_one_call) {
  tls_pair ends(local_ends(SOCK_SEQPACKET));  // keeps calls apart
  std::string body(64 * 1024, 'x');
  std::string call(2 * body.size(), ' ');
  const auto next_call = [&] { return ::recv(ends.reading_end.get(), call.data(), call.size(), 0); };
  while (next_call() > 0) continue;  // the handshake's last words
  const iovec part{body.data(), body.size()};
  ASSERT_EQ(ends.writer->write({&part, 1}, false).bytes, body.size());
  EXPECT_GT(next_call(), static_cast<ssize_t>(body.size()));
  EXPECT_EQ(next_call(), -1);
}

TEST(tls, where_the_kernel_encrypts_files_dont_pass_through_memory) {
  tls_pair ends(tcp_ends());
  if (!ends.writer->sends_files()) GTEST_SKIP() << "this kernel has no TLS, or its module isn't loaded";
  random_source random(5);
  std::string content(3'000'000, ' ');
  for (auto& c : content) c = static_cast<char>(random.below(256));
  const unique_fd file(::memfd_create("content", MFD_CLOEXEC));
  ASSERT_EQ(::write(file.get(), content.data(), content.size()), static_cast<ssize_t>(content.size()));
  const std::string head = "head";
  const iovec part{const_cast<char*>(head.data()), head.size()};
  ASSERT_EQ(ends.writer->write({&part, 1}, true).bytes, head.size());
  std::string read;
  std::string room(50'000, ' ');
  for (std::size_t written = 0; read.size() < head.size() + content.size();) {
    if (written < content.size()) {
      const auto sent = ends.writer->write_file(file.get(), written, content.size() - written);
      ASSERT_TRUE(sent.what == io_result::state::some || sent.what == io_result::state::full);
      written += sent.bytes;
    }
    const auto got = ends.reader->read({reinterpret_cast<std::byte*>(room.data()), room.size()});
    ASSERT_NE(got.what, io_result::state::failed) << ends.reader->reason();
    read.append(room, 0, got.bytes);
  }
  EXPECT_TRUE(read == head + content);
}

TEST(tls, a_certificate_says_who_the_client_is) {
  fake_handler handler;
  running_server server({&handler}, options_with(server_side(client_certificates::required)));
  const auto alice = certify("alice", &authority());
  tls_client c(server.port(), &alice);
  ASSERT_TRUE(c.send(framed("x")));
  EXPECT_EQ(c.receive_frame(), "x");
  EXPECT_EQ(handler.saw.get().infos.at(0).certificate_subject, "CN=alice,O=Test\\, Inc");
}

TEST(tls, who_shows_none_or_a_strangers_hears_why_and_the_handler_nothing_of_him) {
  fake_handler handler;
  running_server server({&handler}, options_with(server_side(client_certificates::required)));
  const auto other = certify("Other", nullptr);
  const auto stranger = certify("alice", &other);
  for (const certified* as : {static_cast<const certified*>(nullptr), &stranger}) {
    tls_client c(server.port(), as);
    c.send(framed("x"));
    EXPECT_EQ(c.receive_frame(), std::nullopt);
    EXPECT_NE(c.reason().find("alert"), std::string::npos) << c.reason();
  }
  EXPECT_EQ(handler.saw.get().opened, 0);
}

TEST(tls, newer_keys_are_shown_to_who_comes_from_then_on) {
  fake_handler handler;
  auto options = options_with(server_side());
  const auto context = *tls_context::for_server(server_side());
  options.listeners.front().tls = context;
  running_server server({&handler}, options);
  tls_client before(server.port());
  ASSERT_TRUE(before.is_greeted()) << before.reason();

  const auto newer = certify("broker", &authority(), "DNS:kafka.example");
  auto changed = server_side();
  changed.keys.bytes = newer.key_pem() + newer.certificate_pem();
  context->take_up(**tls_context::for_server(changed));
  const tls_client at_old_name(server.port());
  EXPECT_FALSE(at_old_name.is_greeted());
  tls_client after(server.port(), nullptr, "kafka.example");
  ASSERT_TRUE(after.is_greeted()) << after.reason();
  for (auto* c : {&before, &after}) {
    ASSERT_TRUE(c->send(framed("x")));
    EXPECT_EQ(c->receive_frame(), "x");
  }
  ASSERT_TRUE(context->shown_until());
  EXPECT_NEAR(static_cast<double>(context->shown_until()->value - system_now().wall.value), 3'600'000, 60'000);
}

TEST(tls, beside_it_plain_text_is_taken_where_a_cluster_is_on_its_way_to_tls) {
  fake_handler handler;
  auto options = options_with(server_side(client_certificates::required));
  options.listeners.front().takes_plain_text = true;
  running_server server({&handler}, options);
  client plain(server.port());
  ASSERT_TRUE(plain.send(framed("plain")));
  EXPECT_EQ(plain.receive_frame(), "plain");
  const auto node = certify("node", &authority());
  tls_client secure(server.port(), &node);
  ASSERT_TRUE(secure.send(framed("secure")));
  EXPECT_EQ(secure.receive_frame(), "secure");
  const tls_client stranger(server.port());
  EXPECT_EQ(handler.saw.get().opened, 2) << "who speaks TLS still has to show a certificate";
}

TEST(tls, a_client_believes_only_the_host_that_it_wanted) {
  fake_handler handler;
  running_server server({&handler}, options_with(server_side()));
  const tls_client c(server.port(), nullptr, "kafka.example");
  EXPECT_FALSE(c.is_greeted());
  EXPECT_NE(c.reason().find("mismatch"), std::string::npos) << c.reason();
}

TEST(tls, who_speaks_no_tls_is_cut_off) {
  fake_handler handler;
  running_server server({&handler}, options_with(server_side()));
  client plain(server.port());
  ASSERT_TRUE(plain.send(framed("hello")));
  plain.half_close();
  const auto answer = plain.receive(100);
  EXPECT_TRUE(answer.empty() || answer[0] == 0x15) << "at most an alert";
  EXPECT_EQ(handler.saw.get().opened, 0);
}

TEST(tls, who_says_nothing_holds_his_place_for_a_while_only) {
  fake_handler handler;
  auto options = options_with(server_side());
  options.connections.stranger_patience = std::chrono::milliseconds(50);
  running_server server({&handler}, options);
  client silent(server.port());
  EXPECT_TRUE(silent.at_end());
}

// One that logs in is a stranger until the handler says otherwise.
TEST(login, strangers_send_one_small_request_at_a_time) {
  fake_handler handler([](const std::string& body) {
    auto r = reply_of(body);
    r.admits = body == "let me in";
    return body == "slow" ? std::nullopt : std::optional(std::move(r));
  });
  server_options options;
  options.listeners = {{"SASL", "127.0.0.1", 0, listener_use::clients, nullptr, true}};
  options.connections.stranger_frame_bytes = 100;
  running_server server({&handler}, options);
  client large(server.port());
  ASSERT_TRUE(large.send(framed(std::string(101, 'x'))));
  EXPECT_TRUE(large.at_end());
  client c(server.port());
  ASSERT_TRUE(c.send(framed("slow") + framed("let me in")));
  ASSERT_TRUE(handler.saw.wait([](const auto& s) { return s.requests == 1; }));
  server.run(0, [&] { handler.release("slow", reply_of("done")); });
  EXPECT_EQ(c.receive_frame(), "done");
  EXPECT_EQ(c.receive_frame(), "let me in");
  ASSERT_TRUE(c.send(framed(std::string(1000, 'y'))));
  EXPECT_EQ(c.receive_frame()->size(), 1000U);
}

TEST(key_stores, keys_are_opened_with_their_password_or_told_why_not) {
  auto o = server_side();
  const certified own = certify("broker", &authority());
  o.keys.bytes = own.key_pem("secret") + own.certificate_pem();
  o.keys.key_password = "secret";
  EXPECT_TRUE(tls_context::for_server(o));
  o.keys.key_password = "wrong";
  const auto locked = tls_context::for_server(o);
  ASSERT_FALSE(locked);
  EXPECT_NE(locked.error().detail.find("ssl.key.password"), std::string::npos) << locked.error().detail;
  EXPECT_EQ(locked.error().detail.find("wrong"), std::string::npos);
  const certified other = certify("other", &authority());
  for (const std::string& bytes :
       {std::string(), std::string("nothing"), own.certificate_pem(), own.key_pem() + other.certificate_pem(),
        std::string("0nonsense"), std::string("\xfe\xed\xfe\xed\0\0\0\2\0\0\0\5", 12)}) {
    o.keys = {bytes, "", ""};
    const auto refused = tls_context::for_server(o);
    EXPECT_FALSE(refused);
    EXPECT_FALSE(refused.error().detail.empty());
  }
}

TEST(key_stores, settings_that_no_connection_could_use_are_refused) {
  auto o = server_side();
  o.protocols = {"TLSv1.1"};
  EXPECT_FALSE(tls_context::for_server(o));
  o = server_side();
  o.cipher_suites = {"TLS_AES_256_GCM_SHA384", "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"};
  EXPECT_TRUE(tls_context::for_server(o)) << tls_context::for_server(o).error().detail;
  o.cipher_suites = {"ROT13"};
  EXPECT_FALSE(tls_context::for_server(o));
}

}  // namespace
}  // namespace jackdaw::net
