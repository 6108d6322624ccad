// Brokers and controllers as their own processes would run them, connected by real sockets.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <spdlog/spdlog.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include <filesystem>
#include <future>
#include <string>
#include <vector>

#include "broker_process.hpp"
#include "jackdaw/net/client.hpp"
#include "jackdaw/net/http_client.hpp"
#include "jackdaw/net/outlets.hpp"
#include "jackdaw/net/unique_fd.hpp"
#include "jackdaw/protocol/messages/api_versions.hpp"
#include "jackdaw/protocol/messages/create_topics.hpp"
#include "jackdaw/protocol/messages/describe_quorum.hpp"
#include "jackdaw/protocol/messages/metadata.hpp"

namespace jackdaw::app {
namespace {

// Voters are known by their ports before they run. Below what the system gives out by itself. A socket that doesn't
// listen holds each until the process ends, so that no other test gets it; servers may listen there all the same.
std::uint16_t free_port() {
  static std::vector<net::unique_fd> held;
  static std::uint16_t next = static_cast<std::uint16_t>(20'000 + ::getpid() % 10'000);
  for (;;) {
    net::unique_fd fd(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    at.sin_port = htons(++next);
    if (::bind(fd.get(), reinterpret_cast<const sockaddr*>(&at), sizeof at) != 0) continue;
    const int yes = 1;  // only now: two that have it before may share a port
    ::setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    held.push_back(std::move(fd));
    return next;
  }
}

class several_processes : public ::testing::Test {
 protected:
  void SetUp() override {
    spdlog::set_default_logger(std::make_shared<spdlog::logger>("nobody reads it"));
    std::string pattern = (std::filesystem::temp_directory_path() / "jackdaw-several-XXXXXX").string();
    ASSERT_NE(::mkdtemp(pattern.data()), nullptr);
    directory_ = pattern;
  }
  void TearDown() override {
    for (auto& p : processes_) {
      if (p) p->stop();
    }
    processes_.clear();
    std::filesystem::remove_all(directory_);
  }

  // Where nodes 1, 2, ... with these roles will be.
  void choose_ports(const std::vector<std::string>& roles) {
    for (std::size_t i = 0; i < roles.size(); ++i) {
      client_ports_.push_back(free_port());
      controller_ports_.push_back(free_port());
      if (!roles[i].ends_with("controller")) continue;
      voters_ +=
          (voters_.empty() ? "" : ",") + std::to_string(i + 1) + "@127.0.0.1:" + std::to_string(controller_ports_[i]);
    }
  }
  // Returns when all are ready.
  void start(const std::vector<std::string>& roles, const std::vector<std::string>& settings_of_first = {}) {
    if (client_ports_.empty()) choose_ports(roles);
    std::vector<std::future<result<std::unique_ptr<broker_process>>>> starting;
    for (std::size_t i = 0; i < roles.size(); ++i) {
      const auto more = i == 0 ? settings_of_first : std::vector<std::string>();
      starting.push_back(std::async(std::launch::async, [c = config(i, roles[i], more)] {
        return broker_process::start(c, {}, nullptr, net::system_now().steady);
      }));
    }
    for (auto& s : starting) {
      auto started = s.get();
      ASSERT_TRUE(started) << started.error().detail;
      processes_.push_back(std::move(*started));
    }
  }

  broker_config config(std::size_t i, const std::string& roles, const std::vector<std::string>& more = {}) const {
    const auto at = [](const char* name, std::uint16_t port) {
      return std::string(name) + "://127.0.0.1:" + std::to_string(port);
    };
    std::string listeners = roles.starts_with("broker") ? at("PLAINTEXT", client_ports_[i]) : "";
    if (roles.ends_with("controller"))
      listeners += (listeners.empty() ? "" : ",") + at("CONTROLLER", controller_ports_[i]);
    std::vector<std::string> settings{"node.id=" + std::to_string(i + 1),
                                      "process.roles=" + roles,
                                      "listeners=" + listeners,
                                      "controller.listener.names=CONTROLLER",
                                      "controller.quorum.voters=" + voters_,
                                      "jackdaw.shards=2",
                                      "jackdaw.cluster.id=4L6g3nShT-eMCtK--X86sw",
                                      "log.dirs=" + directory_ + "/" + std::to_string(i + 1)};
    settings.insert(settings.end(), more.begin(), more.end());
    auto loaded = load_broker_config({"", "", {}, std::move(settings)});
    EXPECT_TRUE(loaded) << loaded.error().detail;
    EXPECT_TRUE(check_supported(loaded->config));
    return loaded->config;
  }
  net::client client_of(std::size_t node) const {
    net::client_options options;
    options.bootstrap = {{"127.0.0.1", client_ports_.at(node - 1)}};
    options.software_version = "1";
    return net::client(options);
  }
  template <class Condition>
  static bool eventually(Condition&& holds) {
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (!holds()) {
      if (std::chrono::steady_clock::now() > until) return false;
    }
    return true;
  }
  // Of a topic, as that node knows it.
  std::size_t partitions(std::size_t node, std::string_view topic) const {
    auto client = client_of(node);
    protocol::metadata_request asked;
    asked.topics.emplace().emplace_back().name = topic;
    asked.allow_auto_topic_creation = false;
    const auto answer = client.call<protocol::metadata_response>(asked);
    EXPECT_TRUE(answer) << answer.error().detail;
    return answer && !answer->body.topics.empty() ? answer->body.topics.front().partitions.size() : 0;
  }
  // As that node knows them.
  std::size_t brokers(std::size_t node) const {
    auto client = client_of(node);
    const auto answer = client.call<protocol::metadata_response>(protocol::metadata_request{});
    EXPECT_TRUE(answer) << answer.error().detail;
    return answer ? answer->body.brokers.size() : 0;
  }

  std::string directory_;
  std::string voters_;
  std::vector<std::uint16_t> client_ports_;
  std::vector<std::uint16_t> controller_ports_;
  std::vector<std::unique_ptr<broker_process>> processes_;
};

TEST_F(several_processes, three_nodes_elect_and_know_each_other) {
  start({"broker,controller", "broker,controller", "broker,controller"});
  // Each was ready itself; of the others it hears soon.
  for (std::size_t node = 1; node <= 3; ++node) EXPECT_TRUE(eventually([&] { return brokers(node) == 3; })) << node;
}

TEST_F(several_processes, a_topic_is_known_to_all_of_them) {
  start({"broker,controller", "broker,controller", "broker,controller"});
  protocol::create_topics_request wanted;
  auto& topic = wanted.topics.emplace_back();
  topic.name = "greetings";
  topic.num_partitions = 6;
  topic.replication_factor = 1;
  wanted.timeout_ms = 10'000;
  // Whoever decides takes it; the others say that they don't, or pass it on.
  std::size_t asked = 0;
  EXPECT_TRUE(eventually([&] {
    const auto answer = client_of(asked++ % 3 + 1).call<protocol::create_topics_response>(wanted);
    if (!answer) return false;
    const auto code = answer->body.topics.at(0).error_code;
    return code == protocol::error_code::none ||
           code == protocol::error_code::topic_already_exists;  // by an earlier try
  }));
  for (std::size_t node = 1; node <= 3; ++node)
    EXPECT_TRUE(eventually([&] { return partitions(node, "greetings") == 6; })) << node;
}

// A client may connect before the nodes have met: its first request waits for that.
TEST_F(several_processes, the_schema_registry_serves_as_soon_as_clients_are_answered) {
  const std::vector<std::string> roles{"broker,controller", "broker,controller"};
  choose_ports(roles);
  const std::string port = std::to_string(free_port());
  auto status = std::async(std::launch::async, [this, &port] {
    auto client = client_of(1);
    const bool is_answered =
        eventually([&] { return client.call<protocol::metadata_response>(protocol::metadata_request{}).has_value(); });
    const auto subjects = net::http_client({.host = "127.0.0.1", .port = port}, {}).ask({.target = "/subjects"});
    return is_answered && subjects ? subjects->status : 0;
  });
  start(roles, {"jackdaw.schema.registry.listeners=http://127.0.0.1:" + port});
  EXPECT_EQ(status.get(), 200);
}

TEST_F(several_processes, a_single_node_answers_on_its_controllers_listener) {
  start({"broker,controller"});
  client_ports_[0] = controller_ports_[0];
  protocol::api_versions_request asked;
  asked.client_software_name = "test";
  asked.client_software_version = "1";
  const auto answer = client_of(1).call<protocol::api_versions_response>(asked);
  ASSERT_TRUE(answer) << answer.error().detail;
  EXPECT_EQ(answer->body.error_code, protocol::error_code::none);
}

TEST_F(several_processes, a_node_that_stops_is_let_in_again) {
  start({"broker,controller", "broker,controller", "broker,controller"});
  processes_[0]->stop();
  processes_[0].reset();
  auto again = broker_process::start(config(0, "broker,controller"), {}, nullptr, net::system_now().steady);
  ASSERT_TRUE(again) << again.error().detail;
  processes_[0] = std::move(*again);
  EXPECT_GE(brokers(1), 1u);
}

TEST_F(several_processes, a_node_that_waits_for_others_can_be_told_to_stop) {
  client_ports_ = {free_port()};
  controller_ports_ = {free_port()};
  voters_ = "1@127.0.0.1:" + std::to_string(controller_ports_[0]) + ",2@127.0.0.1:" + std::to_string(free_port());
  const auto alone =
      broker_process::start(config(0, "broker,controller"), {}, nullptr, net::system_now().steady, [] { return true; });
  ASSERT_FALSE(alone);
  EXPECT_EQ(alone.error().code, errc::closed) << alone.error().detail;
}

TEST_F(several_processes, controllers_and_brokers_may_be_apart) {
  start({"controller", "broker", "broker"});
  for (std::size_t node = 2; node <= 3; ++node) EXPECT_TRUE(eventually([&] { return brokers(node) == 2; })) << node;
}

// The first one's settings name nobody, the others' only where it listens.
TEST_F(several_processes, one_that_ran_alone_is_joined_by_others_and_goes_on_without_them) {
  for (std::size_t i = 0; i < 3; ++i) {
    client_ports_.push_back(free_port());
    controller_ports_.push_back(free_port());
  }
  const auto run = [this](std::size_t i, const std::string& roles) {
    std::vector<std::string> joins;
    if (i > 0) {
      joins = {"controller.quorum.auto.join.enable=true",
               "controller.quorum.bootstrap.servers=127.0.0.1:" + std::to_string(controller_ports_[0])};
    }
    auto started = broker_process::start(config(i, roles, joins), {}, nullptr, net::system_now().steady);
    EXPECT_TRUE(started) << started.error().detail;
    return started ? std::move(*started) : nullptr;
  };
  const auto voters = [this] {
    auto client = client_of(1);
    protocol::describe_quorum_request asked;
    auto& topic = asked.topics.emplace_back();
    topic.topic_name = "__cluster_metadata";
    topic.partitions.emplace_back();
    const auto answer = client.call<protocol::describe_quorum_response>(asked);
    return answer && answer->body.error_code == protocol::error_code::none
               ? answer->body.topics.at(0).partitions.at(0).current_voters.size()
               : 0;
  };
  processes_.push_back(run(0, "broker,controller"));
  processes_.push_back(run(1, "broker,controller"));
  processes_.push_back(run(2, "broker"));
  EXPECT_TRUE(eventually([&] { return brokers(1) == 3 && voters() == 2; }));
  // Restarted, it needs another one, which nothing but its log says.
  processes_[0]->stop();
  processes_[0].reset();
  processes_[0] = run(0, "broker,controller");
  EXPECT_TRUE(eventually([&] { return brokers(1) == 3 && voters() == 2; }));
}

TEST_F(several_processes, nodes_without_a_common_cluster_id_are_refused) {
  client_ports_ = {free_port()};
  controller_ports_ = {free_port()};
  voters_ = "1@127.0.0.1:" + std::to_string(controller_ports_[0]) + ",2@127.0.0.1:" + std::to_string(free_port());
  auto c = config(0, "broker,controller");
  c.cluster_id.clear();
  const auto refused = broker_process::start(c, {}, nullptr, net::system_now().steady);
  ASSERT_FALSE(refused);
  EXPECT_NE(refused.error().detail.find("CLUSTER_ID"), std::string::npos) << refused.error().detail;
}

}  // namespace
}  // namespace jackdaw::app
