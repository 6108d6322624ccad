#include "sim_node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "entry/shard_state.hpp"
#include "files_of_logs.hpp"
#include "jackdaw/base/assert.hpp"
#include "net/peer_ping.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"

namespace jackdaw::sim {

namespace {

// What goes over the wire, but for the size.
frame_ptr bytes_of(const broker::reply& r) {
  buffer whole(r.size_bytes());
  std::size_t from = 0;
  std::size_t at = 0;
  const auto copy_until = [&](std::size_t end) {
    std::copy_n(r.bytes.data() + from, end - from, whole.data() + at);
    at += end - from;
    from = end;
  };
  for (const auto& s : r.slices) {
    copy_until(s.at);
    const auto read = s.slice.file->read_at(whole.span().subspan(at, s.slice.size), s.slice.position);
    if (!read || *read != s.slice.size) return nullptr;
    at += s.slice.size;
  }
  copy_until(r.bytes.size());
  auto out = std::make_shared<buffer>(whole.size() - 4);
  std::memcpy(out->data(), whole.data() + 4, out->size());
  return out;
}

}  // namespace

sim_node::sim_node(surroundings& world, broker_id id, std::uint64_t seed)
    : world_(world),
      id_(id),
      roles_(world.layout.first_roles(id)),
      random_(seed),
      disk_(seed + 1),
      disks_(disk_, world.scenario.directories, world.scenario.has_metadata_disk),
      clock_(std::chrono::seconds(1 + id.value()), 0, 0) {
  disk_.set_rename_watch([this](const std::string& from, const std::string& to) { on_renamed(from, to); });
  if (world_.planted != nullptr) seen_disk_ = world_.planted->wrap(disk_);
  world_.network.add_server(id.value(), *this);
  if (!world.layout.has_static_voters && roles_.is_controller) format();
}

void sim_node::set_roles(node_roles roles) {
  JD_ASSERT(!is_up(), id_.value());
  say("gets process.roles=" + to_string(roles));
  roles_ = roles;
}

// ---- its logs

const broker::partition* sim_node::find_log(const uuid& topic, partition_id partition) {
  const auto owner = state(0).owner_of(topic, partition);
  return state(owner.value()).partitions.find_open({topic, partition});
}

std::string sim_node::path_of(const std::string& topic, std::int32_t partition) {
  for (const auto& directory : disks_.log_directories()) {
    const auto path = directory + '/' + topic + '-' + std::to_string(partition);
    if (disk_.exists(path)) return path;
  }
  return {};
}

// A log that has moved to another directory is removed where it was.
void sim_node::on_renamed(const std::string& from, const std::string& to) {
  if (!to.empty() && !to.ends_with("-delete")) return;
  const auto log = log_at(disk_, from);
  if (!log) return;
  const auto& all = disks_.log_directories();
  const auto places = std::count_if(all.begin(), all.end(), [&](const auto& directory) {
    return disk_.exists(directory + '/' + log::directory_name(log->name));
  });
  if (places == 1) world_.log_removed(id_, log->topic_id, log->name.partition);
}

// ---- one life

void sim_node::start() {
  if (is_up() || is_kept_down_) return;
  ++life_;
  peer_options_ = make_peer_options();
  is_ready_ = is_leaving_ = is_stopping_ = is_silent_ = has_failed_ = false;
  say("starts, its life " + std::to_string(life_));
  if (world_.planted != nullptr) world_.planted->before_start(disk_);
  auto made = options();
  if (!made) return world_.violated("configuration", to_string(made.error()));
  for (std::uint32_t i = 0; i < made->shard_count; ++i)
    environments_.push_back(std::make_unique<sim_environment>(*this, shard_id{i}));
  writeback_ = std::make_unique<sim_writeback>(*this, seen_disk_ ? *seen_disk_ : disk_, made->random_seed);
  auto opened = broker::node::open(std::move(*made), writeback_->paced(), *this);
  if (!opened) {
    fail("cannot open: " + to_string(opened.error()));
    environments_.clear();
    return;
  }
  node_ = std::move(*opened);
  node_->start([this](const result<void>& outcome) {
    if (!outcome) return fail("cannot start: " + to_string(outcome.error()));
    is_ready_ = true;
    ready_since_ = world_.time.now();
    say("is ready");
  });
  world_.network.server_changed(id_.value());
}

void sim_node::forget(bool is_told) {
  is_ready_ = is_leaving_ = is_stopping_ = has_failed_ = false;
  paused_until_ = {};
  for (auto& e : environments_) e->leave(is_told);
  node_.reset();
  connections_.clear();
  environments_.clear();
}

void sim_node::crash(testing::crash_kind kind, bool is_silent) {
  if (!is_up()) return;
  say(std::string("crashes") + (is_silent ? ", silently" : ""));
  disk_.crash(kind);
  is_silent_ = is_silent;
  forget(!is_silent);
  world_.network.server_changed(id_.value());
}

// Others take over first, while it serves on.
void sim_node::stop(unique_function<void()> done) {
  if (!is_serving() || std::exchange(is_leaving_, true)) return;
  say("is to stop");
  node_->hand_over([this, life = life_, done = std::move(done)]() mutable {
    world_.time.after({}, [this, life, done = std::move(done)]() mutable {
      if (life == life_ && is_up() && !has_failed_) handed_over(std::move(done));
    });
  });
}

void sim_node::handed_over(unique_function<void()> done) {
  say("stops");
  is_stopping_ = true;
  node_->stop([this, life = life_, done = std::move(done)]() mutable {
    world_.time.after({}, [this, life, done = std::move(done)]() mutable {
      if (life == life_ && is_up() && !has_failed_) stopped(std::move(done));
    });
  });
}

void sim_node::stopped(unique_function<void()> done) {
  const auto closed = node_->close();
  say(closed && *closed ? "has stopped" : "has stopped, not cleanly");
  disk_.crash(testing::crash_kind::process);
  forget();
  world_.network.server_changed(id_.value());
  done();
}

void sim_node::pause(duration how_long) {
  if (!is_up()) return;
  say("is paused for " + in_seconds(how_long) + " s");
  paused_until_ = std::max(paused_until_, world_.time.now() + how_long);
}

void sim_node::fail(const std::string& why) {
  if (has_failed_) return;
  has_failed_ = true;
  say("can't go on: " + why);
  if (!may_fail_) world_.violated("no node fails without a fault", host_name() + ": " + why);
  world_.time.after({}, [this, life = life_] {
    if (life == life_ && is_up()) crash(testing::crash_kind::process, false);
  });
}

// ---- its threads

timeline::task sim_node::in_this_life(timeline::task t) {
  return [this, life = life_, t = std::move(t)]() mutable { run_or_hold(life, std::move(t)); };
}

void sim_node::run_or_hold(std::uint64_t life, timeline::task t) {
  if (life != life_ || !is_up()) return;
  if (!is_paused()) return t();
  world_.time.at(paused_until_, [this, life, t = std::move(t)]() mutable { run_or_hold(life, std::move(t)); });
}

void sim_node::after_on_cpu(timeline::task t) {
  const auto us = random_.one_in(50) ? 500 + random_.below(2'000) : 1 + random_.below(30);
  world_.time.after(std::chrono::microseconds(us), in_this_life(std::move(t)));
}

void sim_node::after_on_disk(broker::work_class what, timeline::task t) {
  if (what == broker::work_class::quorum && disks_.is_metadata_hung()) {
    return at_time(world_.time.now() + std::chrono::milliseconds(100),
                   [this, what, t = std::move(t)]() mutable { after_on_disk(what, std::move(t)); });
  }
  const bool is_sync = what == broker::work_class::quorum || what == broker::work_class::sync;
  auto us = is_sync ? 100 + random_.below(600) : 20 + random_.below(300);
  if (random_.one_in(100)) us += random_.below(10'000);
  const duration delay = std::chrono::microseconds(us * slowness_);
  world_.time.after(std::min(delay, disk_delay_max_), in_this_life(std::move(t)));
}

void sim_node::at_time(duration when, timeline::task t) { world_.time.at(when, in_this_life(std::move(t))); }

void sim_node::run_at(shard_id i, unique_function<void()> task) {
  environments_.at(i.value())->put([task = std::move(task)](broker::shard&) mutable { task(); });
}

// ---- its connections

bool sim_node::listens(port p) const {
  const bool has_role = p == port::quorum ? roles_.is_controller : roles_.is_broker;
  return has_role && (p == port::clients ? is_serving() : is_up() && !has_failed_ && !is_stopping_);
}

void sim_node::send_on_connection(broker::connection_id id, frame_ptr frame) {
  const auto found = connections_.find(id);
  if (found != connections_.end() && !has_failed_) world_.network.answer(*found->second, std::move(frame));
}

void sim_node::accept(link& l) {
  l.life = life_;
  l.shard = static_cast<std::uint32_t>(l.number % shard_count());
  l.connection = broker::connection_id{++last_connection_ * 64 + l.shard};
  const char* listener = l.port == port::quorum ? "CONTROLLER" : "PLAINTEXT";
  const auto address = l.from < first_client ? world_.network.names.address_of(l.from) : l.from;
  broker::connection_info info{l.connection, listener, "10.0.0." + std::to_string(address) + ":1"};
  environment_at(shard_id{l.shard}).put([this, info = std::move(info)](broker::shard& s) mutable {
    s.open_connection(std::move(info), now());
  });
}

void sim_node::take(const link_ptr& l, frame_ptr frame) {
  if (l->life != life_ || !is_up()) return;
  connections_.try_emplace(l->connection, l);
  if (net::is_ping(frame->view())) {
    return environment_at(shard_id{l->shard}).put([this, l](broker::shard&) {
      if (l->is_open && !has_failed_) world_.network.answer(*l, unsized_copy(net::make_pong().view()));
    });
  }
  if (world_.planted != nullptr) frame = world_.planted->request(*this, l, std::move(frame));
  if (!frame) return;
  environment_at(shard_id{l->shard}).put([this, l, frame = std::move(frame)](broker::shard& s) mutable {
    if (!l->is_open && !l->is_closing) return;  // a reset discards unread data, but a FIN does not
    const auto turn = l->take_turn();
    const auto request = world_.planted != nullptr || world_.link_responses ? frame : nullptr;
    s.handle(
        l->connection, std::move(frame),
        [this, l, turn, request, has_passed = false](broker::reply r) mutable {
          if (r.what == broker::reply::action::release) return;
          if (r.what != broker::reply::action::let_pass) return answered(l, turn, request, std::move(r), has_passed);
          has_passed = true;
          answered(l, turn, request, broker::reply::nothing(), false);
        },
        now());
  });
}

void sim_node::answered(const link_ptr& l, std::uint64_t turn, const frame_ptr& request, broker::reply r,
                        bool has_passed) {
  if (!l->is_open || has_failed_) return;
  if (r.what == broker::reply::action::close) {
    say("closes a connection: " + r.reason);
    return world_.network.break_link(*l);
  }
  frame_ptr bytes = r.what == broker::reply::action::send ? bytes_of(r) : nullptr;
  if (!bytes && r.what == broker::reply::action::send) return world_.network.break_link(*l);
  if (bytes && request && world_.planted != nullptr) bytes = world_.planted->answered(*this, request, std::move(bytes));
  if (bytes && request && world_.link_responses && l->from > remote_hosts)
    bytes = world_.link_responses(id(), request, std::move(bytes));
  if (bytes && l->user != nullptr) l->user->on_response_created(*l, bytes);
  const auto tell = [&](frame_ptr frame) {
    world_.told.mix(frame->view());
    world_.network.answer(*l, std::move(frame));
  };
  if (has_passed) {
    if (bytes) tell(std::move(bytes));
    return;
  }
  for (auto& frame : l->finish_turn(turn, std::move(bytes))) tell(std::move(frame));
}

void sim_node::hang_up(link& l) {
  if (l.life != life_ || !is_up()) return;
  connections_.erase(l.connection);
  environment_at(shard_id{l.shard}).put([this, id = l.connection](broker::shard& s) { s.close_connection(id, now()); });
}

void sim_node::check_address(const broker::peer_address& to, broker::peer_lane lane) {
  // A node that looks for the quorum knows addresses, and no ids.
  const auto& layout = world_.layout;
  const int host = layout.node_named(to.host).value_or(0);
  const bool is_known = host != 0 && (to.id == broker_id{} || to.id.value() == host);
  const bool is_ever_controller = host > layout.brokers || layout.shape != cluster_shape::apart;
  if (is_known && to.port == client_port && host <= layout.brokers) return;
  if (is_known && to.port == quorum_port && is_ever_controller && !broker::is_for_brokers(lane)) return;
  world_.violated("addresses of nodes", fmt::format("{} sends to {} at {}:{}, lane {}", host_name(),
                                                    layout.host_name(to.id), to.host, to.port, static_cast<int>(lane)));
}

}  // namespace jackdaw::sim
