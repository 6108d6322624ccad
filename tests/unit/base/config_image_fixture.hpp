// A container with in-memory files and mounts, for tests of configuration loading.
#pragma once

#include <gmock/gmock.h>

#include <map>

#include "config_support.hpp"

namespace jackdaw {

class config_image : public ::testing::Test {
 protected:
  config_image() {
    files.clear();
    in.environment = {{"JACKDAW_CONTAINER", "1"}, {"PWD", "/var/lib/kafka"}};
    in.read_file = [](const std::string& path) -> result<std::string> {
      if (!files.contains(path)) return fail(errc::not_found, path + " isn't there");
      return files.at(path);
    };
    mount("/", "/");
    mount("/var/lib/kafka/data", "/var/lib/docker/volumes/" + std::string(64, 'a') + "/_data");
  }

  void set(const std::vector<std::pair<std::string, std::string>>& variables) {
    for (const auto& variable : variables) {
      std::erase_if(in.environment, [&variable](const auto& other) { return other.first == variable.first; });
      in.environment.push_back(variable);
    }
  }
  static void mount(const std::string& at, const std::string& folder = "/var/lib/docker/volumes/named/_data") {
    files["/proc/self/mountinfo"] += "7 6 8:1 " + folder + ' ' + at + " rw - ext4 /dev/sda1 rw\n";
  }
  std::string setting(const std::string& key) const {
    const auto all = loaded(in).settings;
    return all.contains(key) ? all.at(key) : "not set";
  }
  std::string directory() const { return loaded(in).log_dirs.at(0); }

  static inline std::map<std::string, std::string> files;
  config_input in;
};

}  // namespace jackdaw
