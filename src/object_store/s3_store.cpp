#include "s3_store.hpp"

#include <algorithm>
#include "pacing.hpp"
#include "s3_download.hpp"
#include "s3_xml.hpp"

namespace jackdaw::store {

result<void> s3_store::put_paced(const std::string& key, std::uint64_t size_bytes, const tier::object_source& source,
                                 const tier::upload_pacer& pace) {
  if (auto valid = check_key(key); !valid) return valid;
  s3_call call{"PutObject", "s3:PutObject", key};
  call.request.method = "PUT";
  call.request.source_bytes = size_bytes;
  const auto throttled = paced(source, pace, client_.cancellation());
  call.request.source = [&](mutable_bytes into, std::uint64_t position) {
    return call.abort_on_error(throttled(into, position));
  };
  const auto md5 = content_md5(size_bytes, paced(source, {}, client_.cancellation()));
  if (!md5) return md5.error();
  call.request.headers = {{"content-md5", *md5}, {"content-type", "application/octet-stream"}};
  // Any web server can return 200, and the broker deletes its local copy after a success.
  call.verify = [](const net::http_answer& response) -> std::optional<s3_error> {
    if (!response.header("etag").empty() && trim(response.body).empty()) return std::nullopt;
    return s3_error{.status = response.status, .message = "the response does not confirm the upload"};
  };
  return client_.execute(call);
}

result<void> s3_store::get(const std::string& key, std::uint64_t position, std::uint64_t size_bytes,
                           const tier::object_sink& sink) {
  if (auto valid = check_key(key); !valid) return valid;
  if (size_bytes != 0) return download(client_, key, position, size_bytes, sink);
  // HTTP has no empty range, and the response to HEAD does not distinguish a missing key from a missing bucket.
  auto probed = download(client_, key, position == 0 ? 0 : position - 1, 1, [](bytes_view) { return result<void>(); });
  return !probed && probed.error().code == errc::corrupt && position == 0 ? result<void>() : probed;
}

result<tier::object_page> s3_store::list(const std::string& prefix, const std::string& after) {
  const auto& base = client_.settings().prefix;
  const auto full_prefix = base + prefix;
  const auto full_after = base + after;
  s3_call call{"ListObjectsV2", "s3:ListBucket"};
  call.query = {{"list-type", "2"}, {"prefix", full_prefix}};
  // Some servers reject a start that is outside the prefix.
  if (after > prefix && !after.starts_with(prefix)) return tier::object_page();
  if (after > prefix) call.query["start-after"] = full_after;
  std::optional<s3_listing> listing;
  call.verify = [&](const net::http_answer& response) -> std::optional<s3_error> {
    listing = parse_listing(response.body);
    if (listing) return std::nullopt;
    return s3_error{.status = response.status, .message = "the response is not a valid listing"};
  };
  for (;;) {
    if (auto done = client_.execute(call); !done) return done.error();
    auto& objects = listing->page.objects;
    // Callers delete what is listed, so nothing outside the request may pass. Consoles create keys for folders.
    std::erase_if(objects, [&](const auto& o) {
      return !o.key.starts_with(full_prefix) || o.key <= full_after || o.key.ends_with('/');
    });
    for (auto& object : objects) object.key.erase(0, base.size());
    std::ranges::sort(objects, {}, &tier::object_info::key);
    if (!objects.empty() || !listing->page.has_more) return std::move(listing->page);
    // A versioned bucket returns empty pages while it skips delete markers.
    const auto& token = listing->continuation_token;
    if (token.empty() || std::exchange(call.query["continuation-token"], token) == token)
      return fail(errc::io, "S3 ListObjectsV2 failed for " + url() + ": the listing does not advance");
  }
}

result<void> s3_store::remove(std::span<const std::string> keys) {
  constexpr std::size_t batch_max = 1000;
  for (const auto& key : keys) {
    if (auto valid = check_key(key); !valid) return valid;
  }
  for (std::size_t first = 0; first < keys.size(); first += batch_max) {
    const auto batch = keys.subspan(first, std::min(batch_max, keys.size() - first));
    if (auto done = batch.size() > 1 && has_delete_objects_ ? remove_batch(batch) : remove_each(batch); !done)
      return done;
  }
  return {};
}

result<void> s3_store::remove_batch(std::span<const std::string> keys) {
  s3_call call{"DeleteObjects", "s3:DeleteObject"};
  call.query = {{"delete", ""}};
  call.request.method = "POST";
  call.request.body = delete_objects_body(client_.settings().prefix, keys);
  const auto md5 = content_md5(call.request.body);
  if (!md5) return md5.error();
  call.request.headers = {{"content-md5", *md5}, {"content-type", "application/xml"}};
  call.verify = [](const net::http_answer& response) { return parse_delete_result(response.body); };
  auto done = client_.execute(call);
  if (done || is_transient(done.error().code) || call.status == 200 || call.status == 403) return done;
  // Servers without DeleteObjects, such as some versions of Google Cloud Storage, reject it in different ways.
  done = remove_each(keys);
  if (done) has_delete_objects_ = false;
  return done;
}

result<void> s3_store::remove_each(std::span<const std::string> keys) {
  for (const auto& key : keys) {
    s3_call call{"DeleteObject", "s3:DeleteObject", key};
    call.request.method = "DELETE";
    if (auto done = client_.execute(call); !done && done.error().code != errc::not_found) return done;
  }
  return {};
}

}  // namespace jackdaw::store
