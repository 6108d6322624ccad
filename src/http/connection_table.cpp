#include "connection_table.hpp"

#include <utility>
#include <vector>

#include "jackdaw/net/log.hpp"

namespace jackdaw::http {

connection_table::connection_table(asio_context& context, const connection_limits& limits)
    : limits_(limits), inbox_(std::make_shared<answer_inbox>(context, [this](request_id what, response answer) {
        const auto found = connections_.find(what.connection);
        if (found != connections_.end()) std::shared_ptr(found->second)->take_answer(what.number, std::move(answer));
      })) {}

connection_table::~connection_table() { inbox_->close(); }

void connection_table::adopt(asio_socket socket, const listener_rules& rules) {
  if (is_stopping_ || (connections_.size() >= limits_.connections_max && !make_room())) return;
  auto stream = make_transport(std::move(socket), rules.tls.get(), rules.truststores);
  if (!stream) return;
  const auto made = std::make_shared<connection>(*this, ++last_id_, std::move(stream), rules);
  connections_.emplace(made->id(), made);
  wait_for_client(*made);
  made->start();
}

bool connection_table::make_room() {
  if (auto* const oldest = wait_for_clients_.oldest()) {
    static_cast<connection*>(oldest)->close();
    return true;
  }
  if (refusal_.is_worth_a_line())
    net::log_of(net::log_component::http)
        .warn(
            "HTTP connection limit reached: rejecting new connections because all open ones are waiting for responses "
            "(connections={})",
            connections_.size());
  return false;
}

void connection_table::wait_for_client(connection& one) {
  wait_for_clients_.touch(one, time_point(std::chrono::steady_clock::now().time_since_epoch()));
}

void connection_table::remove(connection& one) {
  wait_for_clients_.remove(one);
  connections_.erase(one.id());
  if (connections_.empty() && stopped_) std::exchange(stopped_, nullptr)();
}

// The action may remove what it is given, and only that.
template <class Action>
void connection_table::for_all(Action action) {
  std::vector<std::shared_ptr<connection>> all;
  for (const auto& [id, one] : connections_) all.push_back(one);
  for (const auto& one : all) action(*one);
}

bool connection_table::count_body(const connection& sender, std::size_t bytes, std::size_t before) {
  body_bytes_ += bytes - before;
  const auto fits = [this] { return body_bytes_ <= limits_.bodies_bytes_max; };
  if (fits()) return true;
  const auto cutoff = std::chrono::steady_clock::now() - limits_.body_time_when_short;
  for_all([&](connection& one) {
    if (!fits() && &one != &sender && one.is_uploading_since(cutoff)) one.close();
  });
  return fits();
}

bool connection_table::count_answer(std::size_t bytes) {
  const auto fits = [&] { return answer_bytes_ == 0 || answer_bytes_ + bytes <= limits_.answers_bytes_max; };
  if (!fits()) {
    const auto before = std::chrono::steady_clock::now() - limits_.send_time_when_short;
    for_all([&](connection& one) {
      if (!fits() && one.holds_answer_since(before)) one.close();
    });
  }
  if (!fits()) return false;
  answer_bytes_ += bytes;
  return true;
}

void connection_table::stop(unique_function<void()> stopped) {
  is_stopping_ = true;
  stopped_ = std::move(stopped);
  for_all([](connection& one) { one.part(); });
  if (stopped_ && connections_.empty()) std::exchange(stopped_, nullptr)();
}

void connection_table::close_all() {
  for_all([](connection& one) { one.close(); });
}

}  // namespace jackdaw::http
