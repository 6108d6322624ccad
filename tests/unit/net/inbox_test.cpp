#include "inbox.hpp"

#include <gtest/gtest.h>

#include <semaphore>
#include <thread>
#include <vector>

namespace jackdaw::net {
namespace {

template <class Message>
bool send_bundle(inbox<Message>& to, const std::vector<Message>& messages) {
  typename inbox<Message>::outbox out;
  for (const auto& message : messages) out.push(message);
  return to.send(std::move(out));
}

TEST(inbox, an_outbox_holds_any_number_of_messages_and_is_empty_after_a_send) {
  inbox<std::unique_ptr<int>> box;
  std::vector<inbox<std::unique_ptr<int>>::outbox> outboxes(1);
  for (int n = 0; n < 200; ++n) {
    outboxes[0].push(std::make_unique<int>(n));
    if (n % 100 != 99) continue;
    EXPECT_FALSE(box.send(std::move(outboxes[0])));
    EXPECT_TRUE(outboxes[0].empty());
  }
  int next = 0;
  EXPECT_EQ(box.receive([&](const auto& n) { EXPECT_EQ(*n, next++); }), 200U);
}

TEST(inbox, messages_arrive_in_the_order_sent) {
  inbox<int> box;
  EXPECT_FALSE(send_bundle(box, {1, 2}));
  EXPECT_FALSE(send_bundle(box, {3}));
  EXPECT_FALSE(send_bundle(box, {}));
  std::vector<int> got;
  EXPECT_EQ(box.receive([&](int n) { got.push_back(n); }), 3u);
  EXPECT_EQ(got, (std::vector{1, 2, 3}));
  EXPECT_EQ(box.receive([&](int) { FAIL(); }), 0u);
}

TEST(inbox, only_the_first_sender_after_falling_asleep_wakes) {
  inbox<int> box;
  EXPECT_TRUE(box.fall_asleep());
  EXPECT_TRUE(send_bundle(box, {1}));
  EXPECT_FALSE(send_bundle(box, {2}));
  box.wake_up();
  EXPECT_FALSE(box.fall_asleep()) << "messages are there";
  EXPECT_FALSE(send_bundle(box, {3})) << "awake";
  EXPECT_EQ(box.receive([](int) {}), 3u);
  EXPECT_TRUE(box.fall_asleep());
}

TEST(inbox, messages_nobody_took_go_with_it) {
  auto counted = std::make_shared<int>();
  {
    inbox<std::shared_ptr<int>> box;
    EXPECT_FALSE(send_bundle(box, {counted, counted}));
    EXPECT_EQ(counted.use_count(), 3);
  }
  EXPECT_EQ(counted.use_count(), 1);
}

// Each sender's messages in order, none lost, none twice, and no wake-up missed: a missed one hangs the receiver.
TEST(inbox, many_senders_and_a_receiver_that_sleeps) {
  constexpr int senders = 4;
  constexpr int messages = 20000;
  inbox<std::pair<int, int>> box;
  std::counting_semaphore<> bell(0);
  std::vector<std::thread> threads;
  for (int s = 0; s < senders; ++s) {
    threads.emplace_back([&, s] {
      for (int n = 0; n < messages;) {
        std::vector<std::pair<int, int>> bundle;
        for (int i = 0; i <= n % 3 && n < messages; ++i) bundle.emplace_back(s, n++);
        if (send_bundle(box, bundle)) bell.release();
      }
    });
  }
  std::vector<int> next(senders, 0);
  int total = 0;
  while (total < senders * messages) {
    if (box.fall_asleep()) bell.acquire();
    box.wake_up();
    box.receive([&](const std::pair<int, int>& message) {
      EXPECT_EQ(message.second, next[static_cast<std::size_t>(message.first)]++);
      ++total;
    });
  }
  for (auto& t : threads) t.join();
  EXPECT_EQ(total, senders * messages);
}

}  // namespace
}  // namespace jackdaw::net
