#include "task.hpp"

namespace jackdaw::broker {

void fiber::resume(std::coroutine_handle<> frame) {
  on_cancel_ = nullptr;
  next_ = frame;
  is_abandoned_ = !frame;
  if (!is_running_) run();
}

void fiber::run() {
  is_running_ = true;
  try {
    while (next_ && !is_cancelled_) std::exchange(next_, nullptr).resume();
  } catch (...) {
    is_abandoned_ = true;
    end();
    throw;
  }
  if (next_ || is_abandoned_ || outermost_.done()) return end();
  is_running_ = false;
}

// The frames go first: the code that waits for this end may own what they point to.
void fiber::end() {
  const bool has_finished = !is_abandoned_ && outermost_.done();
  outermost_.destroy();
  auto ended = std::move(ended_);
  const bool calls_back = ended && !is_cancelled_;
  std::vector<resumer<>> waiting;
  if (scope_ != nullptr) scope_->remove(*this);
  if (scope_ != nullptr && scope_->is_idle()) waiting.swap(scope_->waiting_for_idle_);
  delete this;
  if (calls_back) ended(has_finished);
  for (auto& go_on : waiting) go_on();
}

task_scope::task_scope(task_scope& parent) : parent_(&parent) { parent.children_.push_back(this); }

task_scope::~task_scope() {
  JD_ASSERT(children_.empty(), children_.size());
  if (parent_ != nullptr) std::erase(parent_->children_, this);
  std::vector<unique_function<void()>> wait_ends;
  mark_cancelled(wait_ends);
  for (auto* f = first_; f != nullptr; f = f->later_) f->scope_ = nullptr;
  for (auto& end_wait : wait_ends) end_wait();
}

void task_scope::spawn(task<> work, unique_function<void(bool)> ended) {
  if (is_closed()) return;
  auto* f = new fiber;
  f->scope_ = this;
  f->earlier_ = std::exchange(last_, f);
  (f->earlier_ != nullptr ? f->earlier_->later_ : first_) = f;
  work.frame_.promise().runs_in = f;
  f->next_ = f->outermost_ = std::exchange(work.frame_, nullptr);
  f->ended_ = std::move(ended);
  f->run();
}

void task_scope::remove(fiber& ended) noexcept {
  (ended.earlier_ != nullptr ? ended.earlier_->later_ : first_) = ended.later_;
  (ended.later_ != nullptr ? ended.later_->earlier_ : last_) = ended.earlier_;
}

void task_scope::mark_cancelled(std::vector<unique_function<void()>>& wait_ends) {
  for (auto* f = first_; f != nullptr; f = f->later_) {
    f->is_cancelled_ = true;
    if (f->on_cancel_) wait_ends.push_back(std::move(f->on_cancel_));
  }
  for (auto* child : children_) child->mark_cancelled(wait_ends);
}

// All tasks are marked before the first is destroyed: a destructor may end the wait of another one, or this scope.
void task_scope::cancel() {
  std::vector<unique_function<void()>> wait_ends;
  mark_cancelled(wait_ends);
  for (auto& end_wait : wait_ends) end_wait();
}

void task_scope::close() {
  is_closed_ = true;
  cancel();
}

task<> task_scope::idle() {
  while (!is_idle()) co_await wait_for([&](resumer<> done) { waiting_for_idle_.push_back(std::move(done)); });
}

namespace {

// Shared by the parts of when_all(): if one never finishes, the caller is destroyed after the last of them.
struct joined_parts {
  joined_parts(resumer<> caller, std::size_t count) : done(std::move(caller)), left(count) {}
  resumer<> done;
  std::size_t left;
  task_scope scope;
};

}  // namespace

task<> when_all(std::vector<task<>> parts) {
  if (parts.size() == 1) co_await parts.front();
  if (parts.size() <= 1) co_return;
  co_await wait_for([&](resumer<> done) {
    auto& caller = done.waiting();
    const auto all = std::make_shared<joined_parts>(std::move(done), parts.size());
    caller.on_cancel([weak = std::weak_ptr(all)] {
      if (const auto running = weak.lock()) running->scope.cancel();
    });
    for (auto& part : parts) {
      if (caller.is_cancelled()) return;
      all->scope.spawn(std::move(part), [all](bool has_finished) {
        if (has_finished && --all->left == 0) all->done();
      });
    }
  });
}

}  // namespace jackdaw::broker
