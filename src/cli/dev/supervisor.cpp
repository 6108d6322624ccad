#include "supervisor.hpp"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include "control.hpp"
#include "directory.hpp"
#include "jackdaw/admin/seeded_random.hpp"
#include "ports.hpp"
#include "process.hpp"
#include "readiness.hpp"

namespace jackdaw::cli::dev {
namespace {

constexpr std::chrono::seconds command_grace_period{5};
constexpr std::chrono::seconds node_grace_period{30};
constexpr std::chrono::milliseconds until_next_event{-1};

// The statuses of a node that was asked to exit and did not crash. After a second signal, jackdawd exits with 130.
bool is_requested_exit(int status) {
  return status == 0 || status == status_of_signal(SIGINT) || status == status_of_signal(SIGTERM) ||
         status == status_of_signal(SIGKILL);
}

class supervisor {
 public:
  explicit supervisor(const cluster_options& options);

  // Returns when it is time to stop.
  void run(const std::vector<topic_spec>& topics, std::chrono::milliseconds timeout, const ready_callback& on_ready);
  // Waits for all children, and returns the exit status.
  int stop();

 private:
  using clock = std::chrono::steady_clock;

  bool wait_until_ready(const std::vector<topic_spec>& topics, clock::time_point deadline);
  void wait_for_exit(const std::function<bool()>& has_exited, std::chrono::seconds grace_period);
  void handle_events(std::chrono::milliseconds timeout);
  void handle_signal(signal_queue::entry received);
  void handle_child(const child_event& event);
  void handle_request(const std::string& request);
  void start_node(node& n);
  void stop_node(const node& n, int signal_number);
  failure node_failure(const node& n, const std::string& what) const;

  const cluster_options& options_;
  const std::string jackdawd_ = find_jackdawd();
  signal_queue signals_;  // before the directory, so that a signal cannot leave that behind
  cluster_directory directory_;
  control_server control_;
  cluster cluster_;
  port_reservation ports_;
  std::set<int> stopping_pids_;
  int command_pid_ = 0;
  int exit_status_ = 0;
  int stop_signals_ = 0;
  clock::time_point last_keyboard_signal_;
  bool watches_stdin_;
  bool is_ready_ = false;
  bool should_stop_ = false;
  std::optional<failure> crash_;  // of the first node that exited unexpectedly
};

supervisor::supervisor(const cluster_options& options)
    : options_(options), directory_(options.dir), control_(directory_.path()), watches_stdin_(options.control_stdin) {
  const auto saved = directory_.load();
  auto random = seeded_random();
  cluster_ = plan_cluster(options, saved, to_string(random_uuid(random)));
  if (!saved) directory_.check_unused(cluster_);
  const bool keeps_saved = saved && prefers_saved_ports(options, cluster_, *saved);
  // The preferred ports are saved, so that a conflict in one run does not move a port for good.
  cluster preferred{.id = cluster_.id, .nodes = keeps_saved ? saved->nodes : cluster_.nodes};
  ports_ = reserve_ports(cluster_, preferred.nodes);
  if (!keeps_saved) directory_.save(preferred);
  cluster_.supervisor_pid = ::getpid();
  // A command that never gets to run must not appear to have succeeded.
  if (!options.command.empty()) exit_status_ = static_cast<int>(exit_status::failed);
}

void supervisor::run(const std::vector<topic_spec>& topics, std::chrono::milliseconds timeout,
                     const ready_callback& on_ready) {
  const auto deadline = clock::now() + timeout;
  // Node 1 calls the first election. It goes last, so that it is likely to reach the others at its first attempt.
  for (auto n = cluster_.nodes.rbegin(); n != cluster_.nodes.rend(); ++n) start_node(*n);
  if (!wait_until_ready({}, deadline)) return;
  for (const auto& topic : topics) create_topic(cluster_, topic, timeout);
  if (!topics.empty() && !wait_until_ready(topics, deadline)) return;
  is_ready_ = true;
  on_ready(cluster_, directory_.path(), ports_.notices);
  if (!options_.command.empty()) {
    command_pid_ = spawn({.arguments = options_.command,
                          .variables = command_environment(user_environment(), cluster_, directory_.path()),
                          .orphan_signal = SIGTERM,
                          .has_stdin = !options_.control_stdin});
  }
  while (!should_stop_) handle_events(until_next_event);
}

int supervisor::stop() {
  should_stop_ = true;
  if (command_pid_ != 0) ::kill(command_pid_, SIGTERM);
  wait_for_exit([this] { return command_pid_ == 0; }, command_grace_period);
  if (command_pid_ != 0) ::kill(command_pid_, SIGKILL);

  const auto have_nodes_exited = [this] {
    return std::ranges::all_of(cluster_.nodes, [](const node& n) { return n.pid == 0; });
  };
  // Data that is about to be deleted needs no graceful shutdown.
  if (!directory_.is_temporary()) {
    for (const node& n : cluster_.nodes) stop_node(n, SIGTERM);
    wait_for_exit(have_nodes_exited, node_grace_period);
  }
  for (const node& n : cluster_.nodes) stop_node(n, SIGKILL);
  while (command_pid_ != 0 || !have_nodes_exited()) handle_events(until_next_event);
  if (crash_) throw failure(*crash_);
  return exit_status_;
}

// False if it is time to stop instead.
bool supervisor::wait_until_ready(const std::vector<topic_spec>& topics, clock::time_point deadline) {
  while (!should_stop_) {
    const auto unready = find_unready_node(cluster_, topics);
    handle_events(unready ? poll_interval : std::chrono::milliseconds(0));
    if (!unready || should_stop_) break;
    if (clock::now() > deadline)
      throw node_failure(cluster_.nodes[unready->id - 1], "was not ready within --timeout: " + unready->reason);
  }
  return !should_stop_;
}

// A second signal ends the grace period.
void supervisor::wait_for_exit(const std::function<bool()>& has_exited, std::chrono::seconds grace_period) {
  const auto deadline = clock::now() + grace_period;
  while (!has_exited() && stop_signals_ < 2 && clock::now() < deadline) handle_events(poll_interval);
}

void supervisor::handle_events(std::chrono::milliseconds timeout) {
  pollfd sources[] = {{signals_.fd(), POLLIN, 0},
                      {watches_stdin_ ? STDIN_FILENO : -1, POLLIN, 0},
                      {is_ready_ && !should_stop_ ? control_.fd() : -1, POLLIN, 0}};
  const pollfd& input = sources[1];
  const pollfd& control = sources[2];
  ::poll(sources, std::size(sources), static_cast<int>(timeout.count()));
  while (const auto received = signals_.next()) handle_signal(*received);
  while (const auto event = next_child_event()) handle_child(*event);
  if (char ignored[4096]; input.revents != 0 && ::read(STDIN_FILENO, ignored, sizeof ignored) <= 0) {
    watches_stdin_ = false;
    should_stop_ = true;
  }
  if (control.revents == 0 || should_stop_) return;
  control_.serve_one([this](const std::string& request) {
    handle_request(request);
    return cluster_;
  });
}

void supervisor::handle_signal(signal_queue::entry received) {
  if (received.number == SIGCHLD) return;
  // Wrappers such as npm forward Ctrl-C, although the terminal has already sent it to this process.
  if (received.is_from_keyboard) {
    last_keyboard_signal_ = clock::now();
  } else if (received.number == SIGINT && clock::now() < last_keyboard_signal_ + std::chrono::seconds(1)) {
    return;
  }
  // The command decides when to exit, and may need the cluster until then.
  if (command_pid_ != 0) {
    if (!received.is_from_keyboard) ::kill(command_pid_, received.number);
    return;
  }
  if (!options_.command.empty() && !is_ready_) exit_status_ = status_of_signal(received.number);
  ++stop_signals_;
  should_stop_ = true;
}

void supervisor::handle_child(const child_event& event) {
  const bool has_exited = event.state == node_state::stopped;
  if (event.pid == command_pid_ && has_exited) {
    command_pid_ = 0;
    exit_status_ = event.status;
    should_stop_ = true;
  }
  const auto n = std::ranges::find(cluster_.nodes, event.pid, &node::pid);
  if (n == cluster_.nodes.end()) return;
  n->state = event.state;
  if (!has_exited) return;
  n->pid = 0;
  if (stopping_pids_.erase(event.pid) != 0 && is_requested_exit(event.status)) return;
  if (!crash_) crash_ = node_failure(*n, "exited unexpectedly with status " + std::to_string(event.status));
  should_stop_ = true;
}

void supervisor::handle_request(const std::string& request) {
  const bool has_owner = options_.control_stdin || !options_.command.empty();
  if (request == stop_cluster_request || (request == stop_unowned_request && !has_owner))
    should_stop_ = cluster_.is_stopping = true;
  for (node& n : cluster_.nodes) {
    const auto is = [&](const std::string& action) { return request == action + ' ' + std::to_string(n.id); };
    if (n.pid == 0) {
      if (is("start")) start_node(n);
    } else if (is("stop") || is("kill")) {
      stop_node(n, is("stop") ? SIGTERM : SIGKILL);
    } else if (is("pause") || is("resume") || is("start")) {
      ::kill(n.pid, is("pause") ? SIGSTOP : SIGCONT);
    }
  }
}

void supervisor::start_node(node& n) {
  auto arguments = node_arguments(cluster_, n, directory_.data_of(n), options_);
  arguments.insert(arguments.begin(), jackdawd_);
  n.pid = spawn({.arguments = std::move(arguments),
                 .variables = node_environment(user_environment()),
                 .log_file = directory_.log_of(n),
                 .inherited_fd = directory_.lock_fd()});
  n.state = node_state::running;
}

void supervisor::stop_node(const node& n, int signal_number) {
  if (n.pid == 0) return;
  // A second SIGTERM would abort the graceful shutdown.
  if (stopping_pids_.insert(n.pid).second || signal_number == SIGKILL) ::kill(n.pid, signal_number);
  ::kill(n.pid, SIGCONT);
}

failure supervisor::node_failure(const node& n, const std::string& what) const {
  return {exit_status::failed, "node " + std::to_string(n.id) + ' ' + what + ". The end of " + directory_.log_of(n) +
                                   ":\n" + directory_.log_tail(n)};
}

}  // namespace

int supervise(const cluster_options& options, std::chrono::milliseconds timeout, const ready_callback& on_ready) {
  std::vector<topic_spec> topics;
  for (const auto& text : options.topics) topics.push_back(parse_topic(text));
  for (const auto& setting : options.overrides) check_override(setting);
  if (options.control_stdin && ::fcntl(STDIN_FILENO, F_GETFD) < 0)
    throw usage("--control-stdin requires standard input, which is closed");
  supervisor children(options);
  const auto ran = attempt([&] { children.run(topics, timeout, on_ready); });
  const int status = children.stop();
  if (!ran) throw failure(ran.error());
  return status;
}

}  // namespace jackdaw::cli::dev
