#include "remote_commit_sender.hpp"

#include "broker_calls.hpp"
#include "jackdaw/protocol/messages/alter_remote_logs.hpp"
#include "own_epoch.hpp"

namespace jackdaw::broker {
namespace {

task<> send_remote_commits(shard_state& shard, protocol::alter_remote_logs_request* message) {
  message->broker_id = shard.node_id();
  message->broker_epoch = epoch_of_this_process(shard);
  if (message->broker_epoch == broker_epoch{}) co_return;
  co_await call(shard, to_this_node(), *message);
}

}  // namespace

remote_commits::sender remote_commit_sender(shard_state& shard) {
  return [&shard](protocol::alter_remote_logs_request* message) { return send_remote_commits(shard, message); };
}

}  // namespace jackdaw::broker
