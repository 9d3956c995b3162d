// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_mailbox.hpp"

#include <gtest/gtest.h>

namespace atomix::actors {
namespace {

TEST(session_mailbox_alone, each_held_call_waits_for_the_session_timeout) {
  session_mailbox mailbox{{}};
  int wakes = 0;
  int refused = 0;
  const auto count = [&](const auto& r) {
    refused += absl::IsUnavailable(r.status()) ? 1 : 0;
  };
  for (const std::uint64_t now : {100U, 200U}) {
    for (int i = 0; i < 2; ++i)
      mailbox.add({false, {}, "", {}, count}, [&] { ++wakes; });
    mailbox.hold_calls(now);
  }
  EXPECT_EQ(wakes, 2) << "one for each pair of calls";
  mailbox.refuse_overdue_calls(5199);
  EXPECT_EQ(refused, 2);
  EXPECT_EQ(mailbox.held_deadline_ms(), 5200U);
  EXPECT_EQ(mailbox.take_calls().size(), 2U);
}

TEST(session_mailbox_alone, a_watcher_gets_the_present_state_and_each_change_until_the_end) {
  using enum session_state;
  session_mailbox mailbox{{}};
  mailbox.set_state(connected, {});
  std::vector<session_state> seen;
  mailbox.watch_state([&](session_state s) { seen.push_back(s); });
  for (const auto next : {connected, suspended, suspended, closed, connected})
    mailbox.set_state(next, {});
  EXPECT_EQ(seen, (std::vector{connected, suspended, closed}));
}

TEST(session_mailbox_alone, forgets_only_the_named_listener_also_twice_and_after_the_end) {
  session_mailbox mailbox{{}};
  std::string heard;
  const auto listen = [&](const char* resource, char name) {
    return mailbox.listen(resource, [&heard, name](index_t, std::string_view) { heard += name; });
  };
  const listener_id first = listen("a", '1');
  const listener_id kept = listen("a", '2');
  const listener_id third = listen("b", '3');
  for (const listener_id each : {first, first, third})
    mailbox.forget(each);
  listen("b", '4');
  for (const char* resource : {"a", "b"})
    mailbox.publish(resource, {}, "");
  mailbox.set_state(session_state::closed, {});
  mailbox.forget(kept);
  EXPECT_EQ(heard, "24");
}

TEST(session_mailbox_alone, calls_that_wait_get_the_places_that_watches_leave) {
  session_options options;
  options.outstanding_max = 8;
  session_mailbox mailbox{options};
  std::string woken;
  for (const char name : {'a', 'b', 'c', 'd', 'e'})
    mailbox.wait_for_room([&woken, name](const absl::Status&) { woken += name; }, [] {});
  mailbox.offer_room(8, 0);
  EXPECT_EQ(woken, "");
  mailbox.offer_room(6, 0);
  EXPECT_EQ(woken, "ab");
  mailbox.offer_room(7, 0);
  EXPECT_EQ(woken, "abc");
  mailbox.offer_room(3, options.outstanding_bytes_max / 2);
  EXPECT_EQ(woken, "abc");
  mailbox.offer_room(3, 0);
  EXPECT_EQ(woken, "abcde");
}

}  // namespace
}  // namespace atomix::actors
