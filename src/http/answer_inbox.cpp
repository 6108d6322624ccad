#include "answer_inbox.hpp"

#include <boost/asio/post.hpp>
#include <utility>

#include "jackdaw/base/assert.hpp"

namespace jackdaw::http {
namespace {

class owed_answer {
 public:
  owed_answer(std::shared_ptr<answer_inbox> inbox, request_id to) : inbox_(std::move(inbox)), to_(to) {}
  owed_answer(owed_answer&&) noexcept = default;  // leaves a null `inbox_`, which owes nothing
  owed_answer& operator=(owed_answer&&) = delete;
  ~owed_answer() {
    if (inbox_)
      inbox_->put(to_,
                  error_response(500, "Internal server error: the request produced no response. See the server log"));
  }

  void operator()(response answer) {
    JD_ASSERT(inbox_ != nullptr, to_.connection, to_.number);  // a second answer
    std::exchange(inbox_, nullptr)->put(to_, std::move(answer));
  }

 private:
  std::shared_ptr<answer_inbox> inbox_;
  request_id to_;
};

}  // namespace

void answer_inbox::put(request_id to, response answer) {
  const std::lock_guard lock(mutex_);
  if (context_ == nullptr) return;
  boost::asio::post(*context_, [this, to, answer = std::move(answer)]() mutable { take_(to, std::move(answer)); });
}

void answer_inbox::close() {
  const std::lock_guard lock(mutex_);
  context_ = nullptr;
}

responder answer_inbox::responder_to(std::shared_ptr<answer_inbox> inbox, request_id to) {
  return owed_answer(std::move(inbox), to);
}

}  // namespace jackdaw::http
