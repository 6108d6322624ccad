#include "support.hpp"

namespace jackdaw::store {
namespace {

// tests/system/tiering/check_remote_test.py covers signatures, network faults and TLS.
struct store_on_mock {
  explicit store_on_mock(strings responses) : mock(std::move(responses)) {
    set_key_id("key-1");
    auto config = config_with_url("s3://b/p");
    config.request_timeout_ms = INT32_MAX;
    store = open_store(config, on_mock(mock, home), [this](notice_level, const std::string& text) {
              notices.push_back(text);
            }).value();
  }
  void set_key_id(const std::string& id) const {
    home.write(".aws/credentials", "[default]\naws_secret_access_key=made-up\naws_access_key_id=" + id);
  }

  scratch_directory home;
  scripted_server mock;
  mutable strings notices;
  std::shared_ptr<tier::object_store> store;
};

std::string s3_failure(int status, const std::string& code) {
  return http_response(status, "<Error><Code>" + code + "</Code></Error>");
}

const auto put_success = http_response(200, "", "ETag: \"1\"\r\n");

TEST(s3_store, blames_the_object_only_with_evidence) {
  const std::vector<std::pair<std::string, errc>> cases{
      {s3_failure(404, "NoSuchKey"), errc::not_found},
      {s3_failure(404, "NoSuchBucket"), errc::invalid_argument},
      {http_response(404, "default backend"), errc::invalid_argument},
      {s3_failure(416, "InvalidRange"), errc::corrupt},
      {http_response(206, "c", "Content-Range: bytes 2-2/3\r\n"), errc::corrupt},
      {http_response(206, "ab", "Content-Range: bytes 0-1/9\r\n"), errc::io},
      {http_response(200, "ok", "ETag: \"1\"\r\n"), errc::io},
      {"not HTTP\r\n\r\n", errc::unreachable}};
  for (const auto& [response, code] : cases)
    EXPECT_EQ(error_of(tier::get_bytes(*store_on_mock({response}).store, "k", 2, 2)).code, code) << response;
  EXPECT_TRUE(tier::get_bytes(*store_on_mock({s3_failure(416, "InvalidRange")}).store, "k", 0, 0));
}

TEST(s3_store, reports_disagreeing_clocks_once) {
  const auto skewed = [](const std::string& day) {
    return http_response(403, "<Error><Code>RequestTimeTooSkewed</Code></Error>",
                         "Date: " + day + " Jan 2001 00:00:00 GMT\r\n");
  };
  const store_on_mock t({skewed("Mon, 01"), skewed("Tue, 02"), put_success});
  EXPECT_TRUE(tier::put_bytes(*t.store, "k", as_bytes("v")));
  EXPECT_EQ(std::ranges::count_if(t.notices, [](const auto& text) { return text.starts_with("Clock differs"); }), 1);
}

TEST(s3_store, returns_callback_errors_unchanged) {
  const store_on_mock t({http_response(206, "ab", "Content-Range: bytes 0-1/2\r\n")});
  EXPECT_EQ(error_of(t.store->get("k", 0, 2, [](bytes_view) { return fail(errc::io, "sink"); })).detail, "sink");
  int passes = 0;
  const auto source = [&](mutable_bytes into, std::uint64_t) {
    into[0] = {};
    return ++passes == 1 ? result<void>() : fail(errc::io, "source");
  };
  EXPECT_EQ(error_of(t.store->put("k", 1, source)).detail, "source");
  EXPECT_EQ(passes, 2);
}

TEST(s3_store, paces_only_sent_bytes) {
  std::size_t paced_bytes = 0;
  const auto zeros = [](mutable_bytes into, std::uint64_t) {
    std::ranges::fill(into, std::byte());
    return result<void>();
  };
  const auto pace = [&](std::size_t bytes, time_point) {
    paced_bytes += bytes;
    return duration();
  };
  EXPECT_TRUE(store_on_mock({put_success}).store->put_paced("k", 300'000, zeros, pace));
  EXPECT_EQ(paced_bytes, 300'000u);
}

TEST(s3_store, reloads_rejected_credentials) {
  const store_on_mock t({put_success, s3_failure(400, "ExpiredToken"), put_success});
  EXPECT_TRUE(tier::put_bytes(*t.store, "k", {}));
  t.set_key_id("key-2");
  EXPECT_TRUE(tier::put_bytes(*t.store, "k", {}));
  EXPECT_THAT(t.mock.requests().at(2), HasSubstr("Credential=key-2/"));
}

TEST(s3_store, deletes_in_batches_and_only_valid_keys) {
  const store_on_mock t({http_response(200, "<DeleteResult><Error><Code>NoSuchKey</Code></Error></DeleteResult>")});
  EXPECT_FALSE(t.store->remove(strings{""}));
  EXPECT_TRUE(t.store->remove(strings(1002, "a&b")));
  ASSERT_EQ(t.mock.requests().size(), 2u);
  EXPECT_THAT(t.mock.requests().at(1),
              HasSubstr("\"><Object><Key>p/a&amp;b</Key></Object><Object><Key>p/a&amp;b</Key></Object><Quiet>"));
}

TEST(s3_store, lists_only_what_was_requested) {
  std::string listing = "<ListBucketResult>";
  for (const auto* key : {"o", "p/a/1", "p/a/2", "p/a/3/", "p/b"})
    listing += fmt::format(
        "<Contents><Key>{}</Key><Size>7</Size><LastModified>2030-01-01T00:00:00.000Z</LastModified>"
        "</Contents>",
        key);
  const auto page = store_on_mock({http_response(200, listing + "</ListBucketResult>")}).store->list("a/", "a/1");
  EXPECT_EQ(page.value().objects, (std::vector<tier::object_info>{{"a/2", 7}}));
  EXPECT_EQ(page.value().objects.at(0).modified, timestamp_ms{1'893'456'000'000});
}

TEST(s3_store, shut_down_interrupts_a_request) {
  store_on_mock t(strings{});
  std::thread caller([&] { EXPECT_EQ(error_of(t.store->list("", "")).code, errc::closed); });
  const auto connection = t.mock.receive();
  t.store->shut_down();
  caller.join();
  EXPECT_EQ(error_of(tier::put_bytes(*t.store, "k", as_bytes("x"))).code, errc::closed);
}

}  // namespace
}  // namespace jackdaw::store
