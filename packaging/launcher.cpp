// The tarball's bin/jackdawd and bin/jackdaw: becomes the program of its own name in ../lib, run by the loader and the
// libraries there, so that the system's glibc doesn't matter. Process id, signals and argv[0] stay.
//
// A shell script wouldn't do: dash drops variables with a hyphen, such as KAFKA_..._SCRAM-SHA-256_SASL_JAAS_CONFIG.
#include <fcntl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

namespace {

constexpr int cannot_run = 127;  // as a shell says it

// Saves the user's value, or an empty one for none: `jackdaw dev` restores it for the programs that it runs.
void override_variable(const std::string& name, const char* value) {
  const char* const original = std::getenv(name.c_str());
  ::setenv(("JACKDAW_SAVED_" + name).c_str(), original == nullptr ? "" : original, 1);
  ::setenv(name.c_str(), value, 1);
}

// The OpenSSL in lib is Debian's, and looks for the system's authorities only in Debian's place.
void name_system_authorities() {
  if (std::getenv("SSL_CERT_FILE") != nullptr) return;
  for (const char* bundle : {"/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Arch, Alpine
                             "/etc/pki/tls/certs/ca-bundle.crt",                   // Red Hat, Amazon
                             "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
                             "/etc/ssl/ca-bundle.pem",                             // SUSE
                             "/etc/ssl/cert.pem"}) {
    if (::access(bundle, R_OK) != 0) continue;
    override_variable("SSL_CERT_FILE", bundle);
    return;
  }
}

// The system's modules, if it has any, are made for another glibc.
void use_iconv_modules(std::string directory) {
  // A colon would divide the path, so the program then inherits the open directory.
  if (directory.contains(':')) directory = "/proc/self/fd/" + std::to_string(::open(directory.c_str(), O_PATH));
  override_variable("GCONV_PATH", directory.c_str());
}

// Node.js cannot replace its process, so the npm command stays as the parent. The program must not outlive it.
void exit_with_wrapper() {
  const char* const wrapper = std::getenv("JACKDAW_WRAPPER_PID");
  if (wrapper == nullptr) return;
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  if (std::to_string(::getppid()) != wrapper) std::raise(SIGTERM);
  ::unsetenv("JACKDAW_WRAPPER_PID");
}

}  // namespace

int main(int argc, char** argv) {
  std::array<char, PATH_MAX> own_path{};
  if (argc < 1 || ::readlink("/proc/self/exe", own_path.data(), own_path.size() - 1) < 0) {
    std::fprintf(stderr, "jackdaw: /proc/self/exe can't be read (%s): mount /proc\n", std::strerror(errno));
    return cannot_run;
  }
  const std::string self = own_path.data();
  const std::string name = self.substr(self.rfind('/') + 1);
  const std::string lib = self.substr(0, self.rfind('/')) + "/../lib";
  const std::string program = lib + "/" + name;
  // A link to the loader that has the program's name, which `ps` and `pgrep` then show.
  const std::string loader = lib + "/loader/" + name;

  exit_with_wrapper();
  name_system_authorities();
  // Old PKCS #12 files need the provider "legacy", and the system's is made for another OpenSSL.
  override_variable("OPENSSL_MODULES", lib.c_str());
  use_iconv_modules(lib + "/gconv");
  // `jackdaw dev` looks for jackdawd in this directory. Its own /proc/self/exe is the loader.
  ::setenv("JACKDAW_LAUNCHER", self.c_str(), 1);

  // $ORIGIN is the program's folder. Written out, a colon in that folder's path would divide it.
  std::vector<const char*> arguments{argv[0], "--library-path", "$ORIGIN", "--argv0", argv[0], program.c_str()};
  arguments.insert(arguments.end(), argv + 1, argv + argc + 1);
  ::execv(loader.c_str(), const_cast<char* const*>(arguments.data()));
  std::fprintf(stderr,
               "%s: %s can't be run (%s): keep the tarball's bin beside its lib, and link to the programs in bin\n",
               name.c_str(), loader.c_str(), std::strerror(errno));
  return cannot_run;
}
