#include "storage_check.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "remote_options.hpp"

namespace jackdaw::cli {
namespace {

// Each kind of request that a broker sends, on scratch objects outside every cluster's root.
class remote_probe {
 public:
  remote_probe(tier::object_store& store, random_source random)
      : store_(store), prefix_(fmt::format("jackdaw-check-{:016x}-", random.next())) {
    std::ranges::generate(content_, [&] { return static_cast<std::byte>(random.next()); });
  }

  bool has_objects() const noexcept { return !keys_.empty(); }
  std::string pattern() const { return store_.url() + '/' + prefix_ + '*'; }

  result<void> put() {
    for (const char suffix : {'1', '2'}) {
      if (auto done = tier::put_bytes(store_, prefix_ + suffix, content_); !done) return done;
      keys_.push_back(prefix_ + suffix);
    }
    return {};
  }

  result<void> get(std::size_t skipped_at_each_end) {
    const auto expected = bytes_view(content_).subspan(skipped_at_each_end, content_.size() - 2 * skipped_at_each_end);
    const auto read = tier::get_bytes(store_, keys_.front(), skipped_at_each_end, expected.size());
    if (!read) return read.error();
    if (same_bytes(*read, expected)) return {};
    return fail(errc::corrupt, "The store returned different bytes. Check for a proxy that modifies responses");
  }

  result<void> list() {
    std::vector<std::string> listed;
    const auto add = [&](const tier::object_info& object) {
      if (object.size_bytes == content_.size()) listed.push_back(object.key);
      return true;
    };
    if (auto done = tier::for_each_object(store_, prefix_, add, prefix_ + '0'); !done) return done;
    if (listed == keys_) return {};
    return fail(errc::io, "The listing does not match the new objects. Use a store with strongly consistent listings");
  }

  result<void> remove() {
    if (auto done = store_.remove(keys_); !done) return done;
    const auto read = tier::get_bytes(store_, keys_.front(), 0, 1);
    if (read) return fail(errc::io, "A deleted object is still readable. Check for a cache in front of the store");
    keys_.clear();
    return read.error().code == errc::not_found ? result<void>() : read.error();
  }

 private:
  tier::object_store& store_;
  std::string prefix_;
  std::vector<std::string> keys_;
  // Above the 1 MiB at which reverse proxies commonly reject a request.
  std::vector<std::byte> content_ = std::vector<std::byte>(2 * 1024 * 1024);
};

void check_remote(context& ctx, const remote_options& options) {
  const auto store = open_remote_store(remote_settings(options));
  constexpr std::string_view file_scheme = "file://";
  // Creating it would hide a missing mount, and give it to the wrong user.
  if (const auto url = store->url();
      url.starts_with(file_scheme) && !disk::is_directory(url.substr(file_scheme.size())))
    throw failure{exit_status::failed, url + " is not a directory; mount it, or create it for the broker's user"};
  remote_probe probe(*store, seeded_random());
  table rows({{"check"}, {"result"}, {"time_ms"}});
  std::string problems;
  const auto check = [&](const std::string& name, const std::function<result<void>()>& step) {
    if (!rows.empty() && !probe.has_objects()) return rows.add({name, std::string("skipped"), cell()});
    const auto start = std::chrono::steady_clock::now();
    const auto done = step();
    const std::int64_t ms = (std::chrono::steady_clock::now() - start) / std::chrono::milliseconds(1);
    rows.add({name, std::string(done ? "ok" : "failed"), ms});
    if (!done && problems.find(done.error().detail) == std::string::npos) problems += "\n  " + done.error().detail;
  };
  check("put", [&] { return probe.put(); });
  check("get", [&] { return probe.get(0); });
  check("range", [&] { return probe.get(1'000'000); });
  check("list", [&] { return probe.list(); });
  check("delete", [&] { return probe.remove(); });
  ctx.print(rows);
  if (probe.has_objects()) problems += "\n  Delete the scratch objects: " + probe.pattern();
  if (!problems.empty()) throw failure{exit_status::failed, "the remote store is not usable:" + problems};
}

}  // namespace

void add_storage_check_remote(command noun, context& ctx) {
  add_verb<remote_options>(
      noun, ctx, "check-remote", "Test access to the tiered storage bucket",
      [](command verb, remote_options& options) {
        add_remote_options(verb, options, "url");
        verb.footer(
            "Writes, reads, lists and deletes two scratch objects. Run it as the broker's user and with the broker's\n"
            "environment, so that it uses the same credentials. The broker can be running.");
      },
      check_remote);
}

}  // namespace jackdaw::cli
