// A scratch directory, and a loopback HTTP server that stands in for S3 and the credential providers.
#pragma once

#include <arpa/inet.h>
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <thread>

#include "jackdaw/base/guarded.hpp"
#include "jackdaw/net/unique_fd.hpp"
#include "text.hpp"

namespace jackdaw::store {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using strings = std::vector<std::string>;

inline void ignore_notice(notice_level, const std::string&) {}

template <class T>
error error_of(const result<T>& outcome) {
  return outcome ? fail(errc::already_exists, "no error") : outcome.error();
}

struct scratch_directory {
  scratch_directory() { EXPECT_NE(::mkdtemp(path.data()), nullptr); }
  ~scratch_directory() { std::filesystem::remove_all(path); }

  std::string write(const std::string& name, const std::string& content) const {
    const std::filesystem::path file = path + '/' + name;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << content;
    return file;
  }

  std::string path = std::filesystem::temp_directory_path() / "jackdaw-store-XXXXXX";
};

inline std::string http_response(int status, const std::string& body, const std::string& headers = {}) {
  return fmt::format("HTTP/1.1 {} X\r\nConnection: close\r\nContent-Length: {}\r\n{}\r\n{}", status, body.size(),
                     headers, body);
}

// Sends the responses in order, one per connection, and repeats the last one.
class scripted_server {
 public:
  explicit scripted_server(strings responses) : responses_(std::move(responses)) {
    sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
    socklen_t size = sizeof address;
    EXPECT_EQ(::bind(listener_.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
    ::listen(listener_.get(), 64);
    ::getsockname(listener_.get(), reinterpret_cast<sockaddr*>(&address), &size);
    url_ = fmt::format("http://127.0.0.1:{}", ntohs(address.sin_port));
    if (!responses_.empty()) thread_ = std::jthread([this] { serve(); });
  }
  ~scripted_server() { ::shutdown(listener_.get(), SHUT_RDWR); }

  const std::string& url() const { return url_; }
  strings requests() const { return *requests_.lock(); }

  // Reads the next request. A test calls it on a server without responses.
  net::unique_fd receive() {
    net::unique_fd peer(::accept(listener_.get(), nullptr, nullptr));
    std::string request;
    std::array<char, 4096> block{};
    while (peer && !is_complete(request)) {
      const auto count = ::recv(peer.get(), block.data(), block.size(), 0);
      if (count <= 0) break;
      request.append(block.data(), static_cast<std::size_t>(count));
    }
    requests_.lock()->push_back(request);
    return peer;
  }

 private:
  static bool is_complete(const std::string& request) {
    const auto end = request.find("\r\n\r\n");
    const auto length = request.find("Content-Length: ");
    return end != std::string::npos &&
           (length > end || request.size() - end - 4 >= std::stoul(request.substr(length + 16)));
  }

  void serve() {
    for (std::size_t i = 0; const auto peer = receive(); ++i) {
      const auto& response = responses_[std::min(i, responses_.size() - 1)];
      ::send(peer.get(), response.data(), response.size(), MSG_NOSIGNAL);
    }
  }

  strings responses_;
  net::unique_fd listener_{::socket(AF_INET, SOCK_STREAM, 0)};
  std::string url_;
  guarded<strings> requests_;
  std::jthread thread_;
};

// Adds what keeps every provider on the mock. The first value of a name applies.
inline variables on_mock(const scripted_server& mock, const scratch_directory& home, variables environment = {}) {
  for (const auto* name : {"AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_STS", "AWS_EC2_METADATA_SERVICE_ENDPOINT"})
    environment.emplace_back(name, mock.url());
  environment.emplace_back("AWS_EC2_METADATA_DISABLED", "true");
  environment.emplace_back("HOME", home.path);
  return environment;
}

inline remote_storage_config config_with_url(const std::string& url) {
  remote_storage_config config;
  config.url = url;
  return config;
}

}  // namespace jackdaw::store
