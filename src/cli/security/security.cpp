// jackdaw security init|certificate: keys and settings of a cluster that nobody gets into without a login.
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "authority.hpp"
#include "client_snippets.hpp"
#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/base/base64.hpp"
#include "jackdaw/base/counted.hpp"
#include "jackdaw/disk/whole_file.hpp"
#include "jackdaw/security/scram.hpp"
#include "kit/client_properties.hpp"
#include "kit/verbs.hpp"
#include "secured_settings.hpp"

namespace jackdaw::cli {
namespace {

namespace fs = std::filesystem;

// Others on this machine needn't read keys and passwords.
constexpr int owner_only = 0600;
constexpr int everybody_reads = 0644;

// Never in the place of a file that is there.
void write_new(const fs::path& path, const std::string& text, int mode) {
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  if (fd < 0 && errno == EEXIST)
    throw failure{exit_status::already_exists, path.string() + " already exists and was not overwritten"};
  const bool is_written = fd >= 0 && ::write(fd, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  const bool is_closed = fd >= 0 && ::close(fd) == 0;
  if (!is_written || !is_closed) throw failure{exit_status::failed, path.string() + " could not be written"};
}

void make_directory(const fs::path& directory) {
  std::error_code problem;
  fs::create_directories(directory, problem);
  if (problem) throw failure{exit_status::failed, directory.string() + ": " + problem.message()};
}

// ---- init

struct init_options {
  std::string directory = "security";
  std::vector<std::string> hosts;
  std::int32_t nodes = 1;
  std::int32_t port = 9092;
  std::string admin = "admin";
  std::string name;  // of the cluster, for --config
};

void write_node(const secured_cluster& cluster, const authority& by, std::size_t index) {
  const fs::path directory(cluster.directory);
  const auto name = name_of_node(index);
  std::vector<std::string> hosts{cluster.hosts[index]};
  if (hosts.front() != "localhost") hosts.emplace_back("localhost");
  const auto issued = need(by.issue(name, hosts));
  write_new(directory / (name + ".pem"), issued.key + issued.certificates, owner_only);
  return write_new(directory / (name + ".properties"), settings_of_node(cluster, index), owner_only);
}

void tell_what_next(const context& ctx, const secured_cluster& cluster, const std::string& config) {
  const auto& at = cluster.directory;
  const std::string tool = "jackdaw --config " + config + ' ';
  std::string text = "Start " + std::string(cluster.hosts.size() == 1 ? "the node" : "the nodes") + ":\n";
  for (std::size_t i = 0; i < cluster.hosts.size(); ++i) {
    text += "  jackdawd " + at + '/' + name_of_node(i) + ".properties";
    text += cluster.hosts[i] == "localhost" ? "\n" : "    # on " + cluster.hosts[i] + "\n";
  }
  text += "Then, as " + cluster.admin + ":\n  " + tool + "cluster describe\n  " + tool +
          "user add alice --print-client java --ca " + at + "/ca.pem\n  " + tool +
          "acl add alice produce --topic orders\n";
  const bool is_spread = std::any_of(cluster.hosts.begin(), cluster.hosts.end(),
                                     [&cluster](const auto& host) { return host != cluster.hosts.front(); });
  if (is_spread)
    text += "Copy ca.pem and each node's .pem and .properties files to the same directory on its host: " + at + '\n';
  text += "Keep " + at + "/ca.key off the servers: anyone with this key can issue certificates for the cluster\n";
  ctx.note(text.substr(0, text.size() - 1));
}

// Salted, so that the nodes' files do not contain the password itself.
std::string initial_credential(const std::string& user, const std::string& password) {
  const auto salt = new_password();
  const auto salted =
      security::salted_password_of(metadata::scram_mechanism::sha_512, password, salt, metadata::scram_iterations_min);
  return fmt::format("SCRAM-SHA-512=[name={},salt={},saltedpassword={}]", user, to_base64(salt), to_base64(salted));
}

void init(context& ctx, const init_options& o) {
  secured_cluster cluster;
  auto random = seeded_random();
  cluster.id = to_string(random_uuid(random));
  cluster.hosts = o.hosts;
  if (cluster.hosts.empty()) cluster.hosts.assign(static_cast<std::size_t>(o.nodes), "localhost");
  if (cluster.hosts.size() != 1 && cluster.hosts.size() != 3)
    throw usage("a new cluster requires one or three nodes, not " + counted(cluster.hosts.size(), "host"));
  if (o.admin.find_first_of("\"\\=; ,") != std::string::npos)
    throw usage("'" + o.admin + "' is not a valid administrator name");
  cluster.first_port = static_cast<std::uint16_t>(o.port);
  cluster.directory = fs::absolute(o.directory).lexically_normal().string();
  while (cluster.directory.size() > 1 && cluster.directory.ends_with('/')) cluster.directory.pop_back();
  cluster.admin = o.admin;
  const auto password = new_password();
  cluster.admin_credential = initial_credential(o.admin, password);
  const auto made = need(authority::make("Jackdaw cluster"));
  const auto keys = need(made.keys());
  const fs::path directory(cluster.directory);
  make_directory(directory);
  write_new(directory / "ca.key", keys.key, owner_only);
  write_new(directory / "ca.pem", keys.certificates, everybody_reads);
  for (std::size_t i = 0; i < cluster.hosts.size(); ++i) write_node(cluster, made, i);
  const client_login login{bootstrap_of(cluster), true,          cluster.directory + "/ca.pem",
                           "SCRAM-SHA-512",       cluster.admin, password};
  const auto properties = *snippet_for("java", login);
  write_new(directory / "admin.properties", properties, owner_only);
  if (!o.name.empty()) {
    const fs::path remembered(file_of_cluster(o.name));
    make_directory(remembered.parent_path());
    write_new(remembered, properties, owner_only);
  }
  tell_what_next(ctx, cluster, o.name.empty() ? cluster.directory + "/admin.properties" : o.name);
}

// ---- certificate

struct certificate_options {
  std::string name;
  std::string directory = "security";
  std::vector<std::string> hosts;
};

// Readers of the old file never see half of the new one.
void put_in_place(const fs::path& path, const std::string& text) {
  const fs::path beside = path.string() + ".new";
  std::error_code problem;
  fs::remove(beside, problem);
  write_new(beside, text, owner_only);
  fs::rename(beside, path, problem);
  if (problem) throw failure{exit_status::failed, path.string() + ": " + problem.message()};
}

void certificate(context& ctx, const certificate_options& o) {
  if (o.name.empty() || o.name.find('/') != std::string::npos || o.name == "ca")
    throw usage("'" + o.name + "' is not a valid certificate name");
  const fs::path directory(o.directory);
  auto key = disk::whole_file(directory / "ca.key");
  auto own = disk::whole_file(directory / "ca.pem");
  if (!key || !own) {
    throw failure{exit_status::not_found,
                  (key ? own.error() : key.error()).detail +
                      ": create a CA with `jackdaw security init`, or specify its location with --directory"};
  }
  const auto by = need(authority::read({std::move(*key), std::move(*own)}));
  const auto path = directory / (o.name + ".pem");
  // A node that loses a name by which others reach it would lock them out.
  auto hosts = o.hosts;
  if (const auto old = disk::whole_file(path)) {
    for (auto& host : hosts_of(*old)) {
      if (std::find(hosts.begin(), hosts.end(), host) == hosts.end()) hosts.push_back(std::move(host));
    }
  }
  const auto issued = need(by.issue(o.name, hosts));
  put_in_place(path, issued.key + issued.certificates);
  ctx.note(path.string() + " issued to CN=" + o.name + ", for " +
           (hosts.empty() ? "a client"
                          : fmt::format("a server at {}; a node that uses this file reloads it automatically",
                                        fmt::join(hosts, ", "))));
}

}  // namespace

void add_security(command app, context& ctx) {
  const command noun = add_noun(app, "security", "Generate TLS certificates and configuration for a secure cluster");
  add_verb<init_options>(
      noun, ctx, "init", "Generate a CA, certificates, an administrator and configuration for one or three nodes",
      [](command verb, init_options& o) {
        verb.add_option("-d,--directory", o.directory, "Output directory").show_default();
        verb.add_option("-n,--nodes", o.nodes, "Number of nodes on this machine: 1 or 3").show_default();
        verb.add_option("--host", o.hosts, "Host name or IP address of a node; repeat for each node").repeatable();
        verb.add_option("-p,--port", o.port, "Client port; internal listeners use higher ports")
            .within(1, 65000)
            .show_default();
        verb.add_option("--admin", o.admin, "Administrator's user name").show_default();
        verb.add_option("--name", o.name, "Save the administrator's client properties for use as --config NAME");
      },
      init);
  add_verb<certificate_options>(
      noun, ctx, "certificate", "Issue or renew a node or client certificate",
      [](command verb, certificate_options& o) {
        verb.add_option("name", o.name, "Common name (CN): node-1, alice").required();
        verb.add_option("-d,--directory", o.directory, "Directory that contains the CA").show_default();
        verb.add_option("--host", o.hosts, "Host name or IP address for a server certificate (repeatable)")
            .repeatable();
      },
      certificate);
}

}  // namespace jackdaw::cli
