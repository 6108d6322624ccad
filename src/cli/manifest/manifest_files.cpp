#include "manifest_files.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "jackdaw/base/text.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli {
namespace {

// A directory that cannot be read is a failure: --prune would delete what it declares.
std::set<std::string> manifest_paths_in(const std::string& path) {
  std::error_code error;
  if (path == "-" || !std::filesystem::is_directory(path, error)) return {path};
  std::set<std::string> files;
  constexpr auto follow = std::filesystem::directory_options::follow_directory_symlink;
  for (std::filesystem::recursive_directory_iterator entry(path, follow, error), end; !error && entry != end;
       entry.increment(error)) {
    const auto extension = to_lower(entry->path().extension().string());
    // Skips .git, and the second copy in a mounted ConfigMap.
    if (entry->path().filename().string().starts_with('.')) {
      entry.disable_recursion_pending();
    } else if (extension == ".yaml" || extension == ".yml") {
      files.insert(entry->path().string());
    }
  }
  if (error) throw usage("cannot read the directory " + path + ": " + error.message());
  if (files.empty()) throw usage("the directory " + path + " has no .yaml or .yml files");
  return files;
}

}  // namespace

manifest load_manifest(const std::vector<std::string>& paths) {
  manifest desired;
  const auto read = [](const std::string& file) { return read_text(file); };
  for (const auto& path : paths) {
    for (const auto& file : manifest_paths_in(path)) parse_manifest(file, read(file), read, desired);
  }
  if (desired.sections.empty())
    throw usage("the manifest is empty; expected cluster, topics, users, acls, quotas or schemas");
  return desired;
}

std::string load_manifest_password(const manifest& desired, const std::string& user) {
  const auto& source = desired.passwords.at(user);
  const auto invalid = [&](const std::string& why) { return usage(desired.error_at("user " + user, why)); };
  if (source.from == password_source::kind::environment) {
    const char* value = std::getenv(source.name.c_str());
    // The name is not printed, because it may be the password itself, entered by mistake.
    if (value == nullptr || *value == '\0') throw invalid("the environment variable in passwordEnv is not set");
    return value;
  }
  auto password = attempt([&] { return read_text(source.name); });
  if (!password) throw invalid(password.error().text);
  password->erase(password->find_last_not_of('\n') + 1);
  if (password->empty() || password->find('\n') != std::string::npos)
    throw invalid("invalid password file " + source.name + ": expected the password on a single line");
  return std::move(*password);
}

void save_manifest(const std::string& directory, const printed_manifest& printed) {
  const std::filesystem::path root(directory);
  auto files = printed.schema_files;
  files["cluster.yaml"] = printed.yaml;
  std::error_code error;
  for (const auto& [name, text] : files) {
    if (std::filesystem::exists(root / name, error))
      throw failure(exit_status::already_exists, (root / name).string() + " already exists; export to a new directory");
  }
  for (const auto& [name, text] : files) {
    const auto path = root / name;
    std::filesystem::create_directories(path.parent_path(), error);
    std::ofstream file(path, std::ios::binary);
    file << text;
    file.close();
    if (!file)
      throw failure(exit_status::failed, "cannot write " + path.string() + (error ? ": " + error.message() : ""));
  }
}

}  // namespace jackdaw::cli
