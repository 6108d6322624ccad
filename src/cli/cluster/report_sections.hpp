// Collects the files of a bug report. Text from the cluster passes through report_filter.hpp.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <span>
#include <string>

#include "jackdaw/net/http_client.hpp"
#include "kit/context.hpp"

namespace jackdaw::cli {

// Shared by the threads that collect the sections.
class report_files {
 public:
  struct contents {
    std::map<std::string, std::string> files;
    std::map<std::string, failure> missing;  // by the name of a file or section
  };

  // Adds the file that `read` returns, or records its failure. Until then, the file is missing because of a timeout.
  void collect(const std::string& name, const std::function<std::string()>& read);
  void omit(const std::string& name, failure why);
  contents snapshot() const;

 private:
  mutable std::mutex mutex_;
  contents contents_;
};

struct metrics_access {
  std::vector<net::web_address> additional{};
  net::http_client_options options{};
  std::string broker_login{};  // sent only over HTTPS
};

struct report_source {
  net::client& client;
  const metrics_access& metrics;
  report_files& out;
};

// Sections are independent, so each can run on its own thread with its own client. They record their failures.
using report_section = void (*)(const report_source&);
std::span<const report_section> report_sections();

}  // namespace jackdaw::cli
