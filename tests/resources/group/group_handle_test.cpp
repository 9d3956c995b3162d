// SPDX-License-Identifier: Apache-2.0
// Groups as users have them, over a replica in this process.
#include "resources/group/group.hpp"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/resources/handle_fixture.hpp"

namespace atomix {
namespace {

struct group_handle : handle_fixture {
  group here{mine, "g"};
  group there{yours, "g"};

  static group_membership as(const std::string& id, const std::string& data = "") {
    group_membership m;
    m.id = id;
    m.data = data;
    return m;
  }
  std::string members() {
    std::string text;
    for (const group_member& m : ok(here.members()))
      text += m.id + "=" + m.data + (m.is_away ? " away " : " ");
    return text;
  }
};

TEST_F(group_handle, joins_and_leaves) {
  EXPECT_EQ(ok(here.join(as("ada", "host-1"))).id, "ada");
  ok(there.join(as("bob", "host-2")));
  EXPECT_EQ(members(), "ada=host-1 bob=host-2 ");
  EXPECT_EQ(ok(there.leader()).leader, "ada");
  EXPECT_TRUE(ok(here.resign()));
  EXPECT_EQ(ok(there.leader()).leader, "bob");
  EXPECT_TRUE(ok(here.update("host-3")));
  EXPECT_EQ(ok(there.member("ada"))->data, "host-3");
  EXPECT_TRUE(ok(here.leave()));
  EXPECT_FALSE(ok(here.leave()));
  EXPECT_EQ(members(), "bob=host-2 ");
}

TEST_F(group_handle, gives_an_id_to_members_without_one) {
  EXPECT_FALSE(ok(here.join()).id.empty());
  EXPECT_EQ(here.join().get().status().code(), absl::StatusCode::kFailedPrecondition);
  const group another{mine, "g"};
  EXPECT_NE(ok(another.join()).id, ok(here.members()).front().id);
}

TEST_F(group_handle, joins_again_after_an_outage) {
  ok(here.join(as("ada", "host-1")));
  replica.expire(mine);
  EXPECT_TRUE(ok(there.members()).empty());
  replica.reopen(mine);
  EXPECT_EQ(members(), "ada=host-1 ");
}

TEST_F(group_handle, is_told_if_another_member_took_its_id_meanwhile) {
  ok(here.join(as("ada")));
  std::vector<std::string> removed;
  const listening ears = here.on_removed([&](const std::string& id) { removed.push_back(id); });
  replica.expire(mine);
  ok(there.join(as("ada")));
  EXPECT_TRUE(removed.empty());
  replica.reopen(mine);
  EXPECT_EQ(removed, std::vector<std::string>{"ada"});
  EXPECT_TRUE(ok(there.remove_member("ada")));
  EXPECT_FALSE(ok(here.remove_member("ada")));
}

TEST_F(group_handle, tells_changes_in_order) {
  std::string heard;
  const subscription ears = there.on_change([&heard](const group_change& c) {
    const char* const kinds[] = {"joined ", "left ", "updated ", "leader "};
    heard += kinds[static_cast<int>(c.kind)];
    heard += c.member ? c.member->id : c.term->leader.value_or("nobody");
    heard += "; ";
  });
  ok(here.join(as("ada")));
  ok(here.update("x"));
  ok(here.leave());
  EXPECT_EQ(heard, "joined ada; leader ada; updated ada; left ada; leader nobody; ");
}

TEST_F(group_handle, tells_that_members_crashed_and_came_back) {
  std::string heard;
  const subscription ears = there.on_change([&heard](const group_change& c) {
    if (c.term) return;
    const bool left = c.kind == group_change_kind::left;
    heard += c.member->id + (left ? " left; " : c.member->is_away ? " is away; " : " is there; ");
  });
  group_membership stays = as("bob");
  stays.stays = group_membership::always;
  const group again{mine, "g"};
  ok(here.join(as("ada")));
  ok(again.join(stays));
  replica.expire(mine);
  replica.reopen(mine);
  EXPECT_EQ(
      heard, "ada is there; bob is there; ada left; bob is away; ada is there; bob is there; ");
}

TEST_F(group_handle, sends_messages_and_waits_for_the_answers) {
  const auto member = [](const std::string& id) {
    group_membership m = as(id);
    m.on_message = [id](const group_message& got) -> absl::StatusOr<std::string> {
      if (got.content == "break") return absl::InternalError(id + " is broken");
      return id + " got " + got.content;
    };
    return m;
  };
  EXPECT_TRUE(ok(here.send("news", "hello")).empty()) << "nobody is there";
  ok(here.join(member("ada")));
  ok(there.join(member("bob")));
  const std::vector<group_reply> all = ok(here.send("news", "hello"));
  ASSERT_EQ(all.size(), 2U);
  EXPECT_EQ(*all[0].content, "ada got hello");
  EXPECT_EQ(*all[1].content, "bob got hello");
  EXPECT_EQ(*ok(here.send_to("bob", "news", "you")).content, "bob got you");
  EXPECT_EQ(here.send_to("eve", "news", "you").get().status().code(), absl::StatusCode::kNotFound);
  EXPECT_EQ(ok(here.send_to("ada", "news", "break")).content.status().message(), "ada is broken");
  const std::string one = ok(here.send_to_next("work", "1")).member;
  EXPECT_NE(ok(here.send_to_next("work", "2")).member, one);
  EXPECT_EQ(ok(here.post("news", "later")), 2U);
}

TEST_F(group_handle, keeps_messages_for_members_that_come_back) {
  group_membership m = as("ada");
  std::string got;
  m.stays = group_membership::always;
  m.on_message = [&got](const group_message& message) -> absl::StatusOr<std::string> {
    got += message.content;
    return "";
  };
  ok(here.join(m));
  replica.expire(mine);
  const future<group_reply> answer = there.send_to("ada", "news", "hello");
  EXPECT_FALSE(answer.is_ready());
  replica.reopen(mine);
  EXPECT_TRUE(answer.is_ready());
  EXPECT_EQ(got, "hello");
}

TEST_F(group_handle, keeps_the_data_of_a_member_that_stays) {
  group_membership m = as("ada", "host-1");
  m.stays = group_membership::always;
  ok(there.join(m));
  replica.close(yours);
  EXPECT_EQ(ok(here.join(as("ada"))).data, "host-1");
  replica.expire(mine);
  replica.reopen(mine);
  EXPECT_EQ(members(), "ada=host-1 ") << "it has not stayed this time, and brings the data again";
}

TEST_F(group_handle, tells_its_leader_when_the_term_is_lost) {
  std::vector<index_t> lost;
  const listening ears = here.on_lost([&lost](index_t term) { lost.push_back(term); });
  ok(here.join(as("ada")));
  const index_t first = ok(here.leader()).term;
  ok(there.join(as("bob")));
  replica.expire(mine);
  EXPECT_EQ(lost, std::vector{first});
  replica.reopen(mine);
  EXPECT_TRUE(ok(there.resign()));
  const index_t second = ok(here.leader()).term;
  EXPECT_TRUE(ok(there.remove_member("ada")));
  EXPECT_EQ(lost, (std::vector{first, second}));
}

TEST_F(group_handle, reports_no_loss_after_a_resignation) {
  const listening ears = here.on_lost([](index_t term) { ADD_FAILURE() << term.value(); });
  ok(here.join(as("ada")));
  ok(there.join(as("bob")));
  EXPECT_TRUE(ok(here.resign()));
  replica.expire(mine);
}

TEST(group_partitions, move_only_where_members_come_and_go) {
  group_partitions spread{64, 2};
  EXPECT_EQ(spread.assign({"a", "b", "c"}).size(), 64U);
  EXPECT_TRUE(spread.assign({"c", "a", "b"}).empty());
  for (const partition_move& move : spread.assign({"a", "b", "c", "d"}))
    EXPECT_EQ(move.to, std::vector<std::string>{"d"});
  for (const partition_move& move : spread.assign({"a", "b", "c"}))
    EXPECT_EQ(move.from, std::vector<std::string>{"d"});
  std::size_t first = 0;
  for (std::size_t p = 0; p < spread.size(); ++p) {
    EXPECT_EQ(spread.owners(p).size(), 2U);
    if (spread.owners(p).front() == "a") ++first;
  }
  EXPECT_GT(first, 10U);
  EXPECT_LT(first, 34U);
  EXPECT_EQ(spread.owners_of("key"), spread.owners(spread.partition_of("key")));
}

/// A session whose events come late, after answers to later calls.
class late_events final : public invoker {
 public:
  explicit late_events(std::shared_ptr<invoker> by) : by_(std::move(by)) {}

  void command(const resource_name& resource, std::string operation, completion done) override {
    by_->command(resource, std::move(operation), std::move(done));
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    by_->query(resource, std::move(operation), level, std::move(done));
  }
  listener_id listen(const std::string& resource, event_listener listener) override {
    return by_->listen(resource, [this, listener](index_t at, std::string_view event) {
      late_.emplace_back([listener, at, text = std::string(event)] { listener(at, text); });
    });
  }
  listener_id watch_state(state_listener listener) override {
    return by_->watch_state(std::move(listener));
  }
  void forget(listener_id listener) override { by_->forget(listener); }

  void deliver() {
    for (const auto& event : std::exchange(late_, {}))
      event();
  }

 private:
  std::shared_ptr<invoker> by_;
  std::vector<std::function<void()>> late_;
};

TEST_F(group_handle, is_a_member_although_it_hears_late_of_an_earlier_removal) {
  const auto late = std::make_shared<late_events>(mine);
  const group again{late, "g"};
  group_membership ada = as("ada");
  ada.on_message = [](const group_message& m) -> absl::StatusOr<std::string> {
    return "seen " + m.content;
  };
  ok(again.join(ada));
  EXPECT_TRUE(ok(there.remove_member("ada")));
  ok(again.join(ada));
  late->deliver();
  const future<group_reply> answer = there.send_to("ada", "news", "x");
  late->deliver();
  EXPECT_EQ(ok(answer).content.value_or("none"), "seen x");
}

}  // namespace
}  // namespace atomix
