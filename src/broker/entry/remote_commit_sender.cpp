#include "remote_commit_sender.hpp"

#include "jackdaw/protocol/messages/alter_remote_logs.hpp"
#include "own_epoch.hpp"
#include "own_requests.hpp"

namespace jackdaw::broker {
namespace {

task<> send_remote_commits(shard_state& shard, protocol::alter_remote_logs_request* message) {
  message->broker_id = shard.node_id();
  message->broker_epoch = epoch_of_this_process(shard);
  if (message->broker_epoch == broker_epoch{}) co_return;
  const asker self;
  co_await wait_for(
      [&](resumer<> done) { ask_here(shard, self, 0, protocol::message_ref::of(*message), std::move(done)); });
}

}  // namespace

remote_commits::sender remote_commit_sender(shard_state& shard) {
  return [&shard](protocol::alter_remote_logs_request* message) { return send_remote_commits(shard, message); };
}

}  // namespace jackdaw::broker
