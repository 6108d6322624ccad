// A node's outgoing TCP connection on the simulated network. TLS and SASL appear only as the round trips that they
// take.
#pragma once

#include <array>
#include <cerrno>
#include <memory>
#include <string>
#include <vector>

#include "net/byte_stream.hpp"
#include "sim/network.hpp"

namespace jackdaw::sim {

class transport;
struct surroundings;

class sim_socket final : public net::byte_stream, link_user {
 public:
  // Starts to connect. `host` is the name that resolved to `address`; it is empty for a probe.
  // `cluster` is the cluster that has the address.
  sim_socket(transport& owner, const surroundings& cluster, int address, sim::port port, std::string host);
  ~sim_socket() override;

  int descriptor() const noexcept { return descriptor_; }
  int connect_outcome() const noexcept { return connect_outcome_; }
  void cancel_handshake_with(const std::string& host);

  net::io_result greet() override;
  net::io_result read(mutable_bytes into) override;
  net::io_result write(std::span<const iovec> parts, bool more_follows) override;
  bool sends_files() const noexcept override { return false; }
  net::io_result write_file(int, std::uint64_t, std::size_t) override { return {net::io_result::state::unsupported}; }
  void wait(net::readiness what, net::stream_watcher& watcher) override;

 private:
  void on_answer(link& l, const frame_ptr& response) override;
  void on_closed(link& l, bool was_open) override;

  void send_syn(duration retransmit_after);
  void on_syn_arrived(host_id to);
  void finish_connect(host_id to, int outcome);
  void send_frame(bytes_view frame);
  bool is_ready(net::readiness what) const noexcept;
  void notify_watchers();
  // Kernel work, which continues while the process is paused.
  void after(duration delay, timeline::task task);

  transport& owner_;
  const surroundings& cluster_;
  network& network_;
  host_id self_;
  int descriptor_;
  int address_;
  sim::port port_;
  std::string host_;
  link_ptr link_;
  int connect_outcome_ = EINPROGRESS;
  int round_trips_left_;
  bool awaits_handshake_ = false;
  bool is_greeted_ = false;
  bool is_reset_ = false;
  std::vector<std::byte> received_;
  std::array<net::stream_watcher*, 3> watchers_{};  // by readiness
  std::shared_ptr<char> alive_ = std::make_shared<char>();
};

}  // namespace jackdaw::sim
