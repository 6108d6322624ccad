// Binds the network's interface to the broker's shard.
#pragma once

#include <memory>
#include <utility>

#include "jackdaw/broker/known_users.hpp"
#include "jackdaw/broker/node_connections.hpp"
#include "jackdaw/broker/shard.hpp"
#include "jackdaw/net/request_handler.hpp"

namespace jackdaw::app {

class shard_handler final : public net::request_handler {
 public:
  // The shard outlives this handler.
  shard_handler(broker::shard& shard, std::string cluster_id) : shard_(shard), cluster_id_(std::move(cluster_id)) {}

  void open_connection(broker::connection_info info, now_t now) override {
    shard_.open_connection(std::move(info), now);
  }
  void close_connection(broker::connection_id id, now_t now) override { shard_.close_connection(id, now); }
  void login_refused(const broker::refused_login& login, now_t now) override {
    shard_.set_now(now);
    broker::tell_refused_login(shard_, login);
  }
  void handle(broker::connection_id id, std::shared_ptr<buffer> frame, broker::reply_sink sink, now_t now) override {
    shard_.handle(id, std::move(frame), std::move(sink), now);
  }
  bool may_act_as_node(broker::connection_id id) const override { return broker::may_act_as_node(shard_, id); }
  bool has_peers() const override { return broker::has_peers(shard_); }
  void left_late(const broker::late_answer& answer) override { shard_.left_late(answer); }
  void run(unique_function<void(broker::shard&)>& message) override {
    shard_.begin_event();
    message(shard_);
  }
  bool is_stalled(shard_id other) const override { return shard_.is_stalled(other); }
  void set_now(now_t now) override { shard_.set_now(now); }
  void on_wake(now_t now) override { shard_.on_wake(now); }
  void end_of_batch(now_t now) override { shard_.end_of_batch(now); }
  void on_peer_up(broker_id id, now_t now) override { shard_.on_peer_up(id, now); }
  void on_peer_down(broker_id id, now_t now) override { shard_.on_peer_down(id, now); }
  void on_peer_silent(broker_id id, now_t now) override { shard_.on_peer_silent(id, now); }
  void on_peer_frame(const broker::peer_address& link, std::shared_ptr<buffer> frame, now_t now) override {
    shard_.on_peer_frame(link, std::move(frame), now);
  }
  std::string_view cluster_id() const override { return cluster_id_; }

 private:
  broker::shard& shard_;
  std::string cluster_id_;
};

}  // namespace jackdaw::app
