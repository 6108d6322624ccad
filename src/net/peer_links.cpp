#include "peer_links.hpp"

#include <algorithm>
#include <utility>

#include "listening_socket.hpp"
#include "source_link.hpp"

namespace jackdaw::net {

namespace {
constexpr std::size_t peer_scratch_bytes = 64 * 1024;
constexpr std::int32_t unnamed_links_max = 32;
}  // namespace

peer_links::peer_links(const peer_options& options, socket_set& sockets, timer_queue& timers, request_handler& handler,
                       peer_names::run_function run_on_worker)
    : options_(options),
      sockets_(sockets),
      timers_(timers),
      handler_(handler),
      names_(timers, std::move(run_on_worker), resolve, options.addresses),
      source_names_(
          timers, [this](auto work, auto done) { source_setup_->run_lookup(std::move(work), std::move(done)); },
          resolve, options.addresses) {}

peer_links::~peer_links() {
  knocks_.clear();
  for (const auto& [key, link] : links_) link->drop_connection();
  for (const auto& source : std::exchange(sources_, {})) source->detach();
  destroy_ended();
}

// The id of a bootstrap server is unknown. Each such address gets a link of its own, so that
// trying the next one doesn't cancel a handshake in progress. Beyond the limit, the least recently used link is reused.
std::int32_t peer_links::slot_of(const broker::peer_address& to, broker::peer_lane lane) const {
  if (to.id != broker_id{}) return 0;
  std::pair oldest{time_point::max(), 0};
  for (std::int32_t slot = 0; slot < unnamed_links_max; ++slot) {
    const auto found = links_.find({to.id, lane, slot});
    if (found == links_.end()) return slot;
    const auto& link = *found->second;
    if (link.to_.host == to.host && link.to_.port == to.port) return slot;
    oldest = std::min(oldest, {link.used_at_, slot});
  }
  return oldest.second;
}

peer_link& peer_links::link_to(const broker::peer_address& to, broker::peer_lane lane) {
  auto& link = links_[{to.id, lane, slot_of(to, lane)}];
  if (!link) {
    if (scratch_.empty()) scratch_ = buffer(peer_scratch_bytes);
    link = std::make_unique<peer_link>(*this, to, lane);
  }
  return *link;
}

void peer_links::send(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame) {
  if (!is_closed_) link_to(to, lane).send(to, std::move(frame));
}

void peer_links::call(const broker::peer_address& to, broker::peer_lane lane, std::vector<std::byte> frame,
                      answer_function done) {
  if (!is_closed_) link_to(to, lane).call(to, std::move(frame), std::move(done));
}

void peer_links::renew(broker_id peer, broker::peer_lane lane) {
  if (const auto found = links_.find({peer, lane}); found != links_.end()) found->second->renew();
}

void peer_links::expect_shutdown(broker_id peer) {
  const auto found = links_.find({peer, broker::peer_lane::quorum});
  if (found != links_.end()) found->second->status_log_.expect_shutdown();
}

// Where the node was last: the machine that has the names may be gone together with it.
void peer_links::knock(const broker::peer_address& to, duration timeout, peer_knock::done_function done) {
  if (is_closed_) return;
  auto* made = knocks_.emplace_back(std::make_unique<peer_knock>(*this, to.port, timeout, std::move(done))).get();
  const auto link = links_.find({to.id, broker::peer_lane::quorum});
  if (link != links_.end() && link->second->to_.host == to.host && !link->second->addresses_.empty())
    return made->begin(link->second->addresses_);
  names_.find(to.host, now(), [this, made](const auto& found) {
    const auto is_it = [made](const auto& k) { return k.get() == made; };
    if (std::any_of(knocks_.begin(), knocks_.end(), is_it)) made->begin(found);
  });
}

void peer_links::knock_ended(const peer_knock& it, unique_function<void()> then) {
  const auto at = std::find_if(knocks_.begin(), knocks_.end(), [&it](const auto& k) { return k.get() == &it; });
  auto ended = std::move(*at);
  knocks_.erase(at);
  tell_later([ended = std::move(ended), then = std::move(then)]() mutable { then(); });
}

std::shared_ptr<broker::source_connection> peer_links::connect_source(const broker::source_address& to) {
  auto link = std::make_shared<source_link>(to, source_setup_);
  if (!is_closed_) {
    if (scratch_.empty()) scratch_ = buffer(peer_scratch_bytes);
    sources_.push_back(link);
    link->start(*this);
  }
  return std::make_shared<source_handle>(std::move(link));
}

void peer_links::forget_source(const source_link& link) {
  std::erase_if(sources_, [&link](const auto& source) { return source.get() == &link; });
}

void peer_links::flush_later(peer_link& link) {
  if (!std::exchange(link.is_in_flush_list_, true)) flushes_.push_back(&link);
}

void peer_links::take_turn_later(peer_link& link) {
  if (!std::exchange(link.is_in_turn_list_, true)) turns_.push_back(&link);
}

void peer_links::fail_later(answer_function done, error why) {
  tell_later([done = std::move(done), why = std::move(why)]() mutable { done(std::move(why)); });
}

void peer_links::tell_presence_later(broker_id id, presence_function what) {
  tell_later([this, id, what] { (handler_.*what)(id, now_); });
}

// What is left meanwhile is for the next batch.
void peer_links::take_turns() {
  for (peer_link* link : std::exchange(turns_, {})) {
    link->is_in_turn_list_ = false;
    link->take_turn();
  }
  for (auto& what : std::exchange(notifications_, {})) what();
}

void peer_links::flush() {
  for (peer_link* link : flushes_) {
    link->is_in_flush_list_ = false;
    link->flush();
  }
  flushes_.clear();
}

void peer_links::destroy_ended() noexcept { closed_.clear(); }

void peer_links::close() {
  if (std::exchange(is_closed_, true)) return;
  knocks_.clear();
  for (const auto& [key, link] : links_) link->close("this node is shutting down");
  for (const auto& source : std::exchange(sources_, {})) source->detach();
  for (auto& what : std::exchange(notifications_, {})) what();
}

std::size_t peer_links::held_bytes() const noexcept {
  std::size_t all = scratch_.size();
  for (const auto& [key, link] : links_) all += link->held_bytes();
  return all;
}

}  // namespace jackdaw::net
