#include "state_file.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <random>
#include <thread>

#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "kit/text_input.hpp"

namespace jackdaw::cli {
namespace {

failure staging_failure(const std::string& path) {
  const std::string cause = std::strerror(errno);
  return {exit_status::failed, "cannot write " + path + ": " + cause};
}

// False if nothing is at the path. A rename would replace a device or a symbolic link instead of writing to it.
bool is_replaceable_file(const std::string& path) {
  std::error_code problem;
  const auto type = std::filesystem::symlink_status(path, problem).type();
  if (type == std::filesystem::file_type::not_found) return false;
  if (type == std::filesystem::file_type::regular) return true;
  throw usage("cannot write " + path + ": " + (problem ? problem.message() : "not a regular file"));
}

void sleep_unless_interrupted(std::chrono::milliseconds time) {
  const auto until = std::chrono::steady_clock::now() + time;
  while (!interrupted() && std::chrono::steady_clock::now() < until)
    std::this_thread::sleep_until(std::min(until, std::chrono::steady_clock::now() + retry_pause));
}

// A step can be repeated without duplicates, so a leader change does not stop the run.
write_step_outcome retry_write_step(context& ctx, const std::function<write_step_outcome()>& step) {
  std::optional<std::chrono::steady_clock::time_point> deadline;
  while (true) {
    const auto done = attempt(step);
    if (done) return *done;
    const auto now = std::chrono::steady_clock::now();
    if (!deadline) deadline = now + ctx.client().options().request_timeout;
    if (done.error().status != exit_status::unreachable || now >= *deadline || interrupted())
      throw failure(done.error());
    sleep_unless_interrupted(5 * retry_pause);
  }
}

void advance_to_completion(context& ctx, state_file& state, bool may_duplicate, write_checkpoint& checkpoint,
                           const checkpoint_step& step) {
  progress line;
  bool accepts_duplicates = false;
  state.save(checkpoint);
  while (!checkpoint.is_complete) {
    if (interrupted()) throw failure(exit_status::failed, "cancelled");
    const auto done = retry_write_step(ctx, [&] { return step(checkpoint, accepts_duplicates); });
    accepts_duplicates = done.uncertain.has_value();
    if (done.uncertain && !std::exchange(may_duplicate, false)) {
      throw failure(exit_status::failed, "continuing could write duplicates: " + *done.uncertain,
                    "check the destination, then add --accept-duplicates");
    }
    state.save(checkpoint);
    if (line.is_due()) line.show(counted(static_cast<std::uint64_t>(checkpoint.written), "record") + " written");
    if (!checkpoint.is_complete) sleep_unless_interrupted(std::chrono::milliseconds(done.wait_ms));
  }
}

}  // namespace

staged_file::staged_file(const std::string& path)
    : temporary_(path + ".tmp-" + std::to_string(std::random_device()())) {
  is_replaceable_file(path);
  fd_.reset(::open(temporary_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (!fd_) throw staging_failure(path);
}

staged_file::~staged_file() {
  if (!temporary_.empty()) ::unlink(temporary_.c_str());
}

void staged_file::append(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(fd_.get(), text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) throw staging_failure(temporary_);
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

void staged_file::commit(const std::string& path) {
  if (::fsync(fd_.get()) != 0 || ::rename(temporary_.c_str(), path.c_str()) != 0) throw staging_failure(path);
  temporary_.clear();
  const auto parent = std::filesystem::path(path).parent_path();
  const net::unique_fd directory(::open(parent.empty() ? "." : parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!directory || (::fsync(directory.get()) != 0 && errno != EINVAL)) throw staging_failure(path);
}

void declare_resume(command verb, resume_options& o) {
  verb.add_option("--state", o.state, "File that saves the progress; repeat the command to resume without duplicates");
  verb.add_flag("--accept-duplicates", o.accepts_duplicates, "Continue once although records could be written twice");
}

state_file::state_file(std::string path, std::string identity)
    : path_(std::move(path)), identity_(std::move(identity)) {
  if (path_.empty()) return;
  is_replaceable_file(path_);
  lock_.reset(::open((path_ + ".lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666));
  if (!lock_) throw staging_failure(path_ + ".lock");
  if (::flock(lock_.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) throw staging_failure(path_ + ".lock");
    throw failure(exit_status::failed, "state file " + path_ + " is in use by another process");
  }
  const auto text = is_replaceable_file(path_) ? read_bytes(path_) : std::string();
  if (text.empty()) return;
  std::string saved_identity;
  try {
    const auto json = boost::json::parse(text);
    saved_identity = std::string(json.at("identity").as_string());
    saved_ = write_checkpoint{std::string(json.at("token").as_string()),
                              json.at("position").as_int64(),
                              json.at("written").as_int64(),
                              json.at("rejected").as_int64(),
                              json.at("skipped").as_int64(),
                              json.at("complete").as_bool()};
  } catch (const std::exception&) {
    throw usage("invalid state file " + path_ + ": it is corrupt or was not written by this command");
  }
  if (saved_identity != identity_)
    throw usage("state file " + path_ + " belongs to other arguments or input; repeat those, or use a new state file");
}

void state_file::save(const write_checkpoint& checkpoint) {
  if (path_.empty()) return;
  const boost::json::object json{{"identity", identity_},
                                 {"token", checkpoint.token},
                                 {"position", checkpoint.position},
                                 {"written", checkpoint.written},
                                 {"rejected", checkpoint.rejected},
                                 {"skipped", checkpoint.skipped},
                                 {"complete", checkpoint.is_complete}};
  staged_file file(path_);
  file.append(boost::json::serialize(json) + '\n');
  file.commit(path_);
}

void run_write_steps(context& ctx, state_file& state, const resume_options& o, write_checkpoint checkpoint,
                     const checkpoint_step& step) {
  if (state.saved())
    ctx.note(checkpoint.is_complete ? "already complete according to " + o.state : "resuming from " + o.state);
  catch_interrupts();
  const auto done = attempt([&] { advance_to_completion(ctx, state, o.accepts_duplicates, checkpoint, step); });
  const auto count = [](std::int64_t n, std::string_view noun) { return counted(static_cast<std::uint64_t>(n), noun); };
  ctx.note(count(checkpoint.written, "record") + " written");
  if (ctx.is_json()) {
    const boost::json::object totals{{"written", checkpoint.written},
                                     {"rejected", checkpoint.rejected},
                                     {"skipped", checkpoint.skipped},
                                     {"complete", checkpoint.is_complete}};
    context::print(boost::json::serialize(totals) + '\n');
  }
  if (!done) {
    auto why = done.error();
    why.text += state.is_persistent() ? "; repeat the command to resume"
                                      : "; without --state, repeating the command can write duplicates";
    throw failure(why);
  }
  if (checkpoint.rejected == 0 && checkpoint.skipped == 0) return;
  throw failure(exit_status::failed, "not all records were written: " + count(checkpoint.rejected, "record") +
                                         " rejected, " + count(checkpoint.skipped, "offset") + " skipped");
}

}  // namespace jackdaw::cli
