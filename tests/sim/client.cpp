#include "client.hpp"

#include <cstring>

#include "jackdaw/base/endian.hpp"

namespace jackdaw::sim {

void client::send(broker_id to, correlation_id number, std::vector<std::byte> frame, duration at_most,
                  pending_call call) {
  auto& c = connections_[to];
  if (!c.link) c.link = net_.connect(self_, to.value(), port_, *this);
  c.waiting.emplace(number.value(), std::move(call));
  auto bytes = std::make_shared<buffer>(frame.size() - 4);
  std::memcpy(bytes->data(), frame.data() + 4, bytes->size());
  if (c.link->is_open) net_.send(*c.link, std::move(bytes));
  at_most += net_.conditions.extra_client_timeout;
  time_.after(at_most, [this, alive = std::weak_ptr(alive_), to, link_number = c.link->number, id = number.value()] {
    if (!alive.expired()) give_up(to, link_number, id);
  });
}

void client::give_up(broker_id to, std::uint64_t link_number, std::int32_t call) {
  const auto found = connections_.find(to);
  if (found == connections_.end() || found->second.link->number != link_number) return;
  if (!found->second.waiting.contains(call)) return;
  net_.close(*found->second.link);
  end(to);
}

void client::end(broker_id to) {
  auto ended = connections_.extract(to);
  for (auto& [number, call] : ended.mapped().waiting) call.done({});
}

void client::on_answer(link& l, const frame_ptr& answer) {
  const auto found = connections_.find(broker_id{l.to});
  if (found == connections_.end() || found->second.link.get() != &l || answer->size() < 4) return;
  auto waiting = found->second.waiting.extract(load_be<std::int32_t>(answer->data()));
  if (waiting) waiting.mapped().done(answer->view());
}

void client::on_response_created(link& l, const frame_ptr& response) {
  const auto found = connections_.find(broker_id{l.to});
  if (found == connections_.end() || found->second.link.get() != &l || response->size() < 4) return;
  const auto call = found->second.waiting.find(load_be<std::int32_t>(response->data()));
  if (call != found->second.waiting.end() && call->second.inspect) call->second.inspect(response->view());
}

void client::on_closed(link& l, bool) {
  const auto found = connections_.find(broker_id{l.to});
  if (found != connections_.end() && found->second.link.get() == &l) end(broker_id{l.to});
}

void client::close() {
  for (auto& [to, c] : std::exchange(connections_, {})) net_.close(*c.link);
}

std::uint64_t client::connection_to(broker_id to) const {
  const auto found = connections_.find(to);
  return found == connections_.end() ? 0 : found->second.link->number;
}

}  // namespace jackdaw::sim
