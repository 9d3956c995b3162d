// SPDX-License-Identifier: Apache-2.0
// The generic handle, and the listeners that a machine's host keeps for it.
#include "resources/handle/of.hpp"

#include "resources/host/machine_registry.hpp"
#include "resources/local/local_invoker.hpp"
#include "resources/machine/state_hash.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <vector>

#include "tests/resources/tally_versions.hpp"
#include <google/protobuf/wrappers.pb.h>

namespace atomix::tally::of_test {
namespace {

using messages::Changed;
using messages::Moved;
using numbers = std::vector<std::int64_t>;

template <class M>
subscription collect(const of<M>& from, numbers& sums) {
  return from.template on<Changed>([&sums](const Changed& e) { sums.push_back(e.new_value()); });
}

TEST(of, returns_what_the_machine_returns) {
  local_replica replica{machine_registry{}.add<announcing>()};
  const of<announcing> t{replica.connect(), "t"};
  const future<messages::Current> added = t.call(adding(5));
  EXPECT_EQ(added.get().value().value(), 5);
  EXPECT_TRUE(absl::IsOutOfRange(t.call(adding(-1)).get().status()));
  EXPECT_EQ(t.with(consistency::sequential).call(messages::Get{}).get().value().value(), 5);
}

TEST(of, decodes_the_named_reply_of_a_machine_that_answers_through_its_context) {
  local_replica replica{machine_registry{}.add<release_0>()};
  const of<release_0> t{replica.connect(), "t"};
  const future<void> added = t.call(adding(5));
  EXPECT_TRUE(added.get().ok());
  EXPECT_EQ(t.call<messages::Current>(messages::Get{}).get().value().value(), 5);
}

struct notebook {
  static constexpr std::string_view type_name = "notebook";
  using commands = op_list<google::protobuf::StringValue>;
  void apply(commit_context&, const google::protobuf::StringValue& op) { note = op; }
  auto state() { return std::tie(note); }
  google::protobuf::StringValue note;
};

TEST(of, names_text_that_is_not_utf8) {
  local_replica replica{machine_registry{}.add<notebook>()};
  google::protobuf::StringValue note;
  note.set_value("a\xff");
  const absl::Status refused = of<notebook>{replica.connect(), "n"}.call(note).get();
  EXPECT_TRUE(refused.ToString().contains("not UTF-8")) << refused;
}

// Cuts a note after its first byte, which may be a part of a character.
struct abbreviator {
  using text = google::protobuf::StringValue;
  static constexpr std::string_view type_name = "abbreviator";
  using commands = op_list<text>;
  using events = op_list<text>;
  text apply(commit_context& c, const text& op) {
    last.set_value(op.value().substr(0, 1));
    c.publish(last);
    return last;
  }
  auto state() { return std::tie(last); }
  text last;
};

TEST(of, delivers_replies_and_events_whose_text_is_not_utf8) {
  local_replica replica{machine_registry{}.add<abbreviator>()};
  const of<abbreviator> notes{replica.connect(), "n"};
  std::vector<std::string> heard;
  const subscription listening = notes.on<abbreviator::text>(
      [&heard](const abbreviator::text& event) { heard.push_back(event.value()); });
  abbreviator::text note;
  note.set_value("\u00e9");
  EXPECT_EQ(notes.call(note).get().value().value(), "\xc3");
  EXPECT_EQ(heard, std::vector<std::string>{"\xc3"});
}

TEST(of, each_listener_gets_each_event_of_its_type_once) {
  local_replica replica{machine_registry{}.add<announcing>()};
  const of<announcing> ann{replica.connect(), "t"};
  const of<announcing> bob{replica.connect(), "t"};
  numbers first;
  numbers second;
  numbers of_bob;
  subscription leaving = collect(ann, first);
  const subscription staying = collect(ann, second);
  const subscription other = collect(bob, of_bob);
  const subscription moves = bob.on<Moved>([](const Moved&) { ADD_FAILURE(); });
  ASSERT_TRUE(bob.call(adding(1)).get().ok());
  leaving.cancel();
  ASSERT_TRUE(bob.call(adding(1)).get().ok());
  EXPECT_EQ(first, (numbers{1}));
  EXPECT_EQ(second, (numbers{1, 2}));
  EXPECT_EQ(of_bob, (numbers{1, 2}));
}

TEST(of, a_listener_goes_on_in_the_next_session_and_ends_with_its_resource) {
  local_replica replica{machine_registry{}.add<announcing>()};
  const auto session = replica.connect();
  const of<announcing> t{session, "t"};
  numbers sums;
  const subscription heard = collect(t, sums);
  replica.expire(session);
  replica.reopen(session);
  ASSERT_TRUE(t.call(adding(3)).get().ok());
  EXPECT_EQ(sums, (numbers{3}));
  ASSERT_TRUE(t.destroy().get().ok());
  EXPECT_FALSE(heard.is_active());
}

struct mistaken : announcing {
  static void apply(commit_context& c, const messages::Add& op) {
    if (op.delta() == 0) return c.publish(op);
    c.publish(c.session(), Changed{});
  }
};

TEST(of, an_event_can_be_for_one_session_and_must_be_in_the_list) {
  local_replica replica{machine_registry{}.add<mistaken>()};
  const of<mistaken> ann{replica.connect(), "t"};
  numbers of_ann;
  numbers of_bob;
  const subscription own = collect(ann, of_ann);
  const subscription other = collect(of<mistaken>{replica.connect(), "t"}, of_bob);
  ASSERT_TRUE(ann.call(adding(1)).get().ok());
  EXPECT_EQ(of_ann.size(), 1U);
  EXPECT_TRUE(of_bob.empty());
  const absl::Status refused = ann.call(adding(0)).get();
  EXPECT_TRUE(refused.ToString().contains("Add, which is not in its 'events'")) << refused;
}

batch_results run_at(machine_host& host, task_kind kind, std::string operation = {}) {
  const clock_mark at{index_t{1}, log_time{1}};
  const resources::task work{kind, at.index, session_id{7}, 1, shared_bytes{std::move(operation)}};
  return host.run({std::make_shared<const std::vector<clock_mark>>(1, at), {work}});
}

std::uint64_t hash_of_slices(const machine_host& host) {
  hashing_walk hash;
  state_position from;
  do {
    state_slice slice{hash, from, 1};
    host.walk_slice(slice);
    from = slice.next();
  } while (!from.empty());
  return hash.value();
}

TEST(of, listeners_are_saved_and_compared_and_leave_no_trace) {
  const typed_machine_host<announcing> fresh;
  typed_machine_host<announcing> host;
  run_at(host, task_kind::command, listener_command{true, 1ULL << 63U}.encode());
  EXPECT_EQ(host.state_shape(), fresh.state_shape());
  EXPECT_NE(host.state_hash(), fresh.state_hash());
  EXPECT_EQ(hash_of_slices(host), host.state_hash());

  typed_machine_host<announcing> loaded;
  ASSERT_TRUE(loaded.load(host.save().value_or("")));
  EXPECT_EQ(loaded.state_hash(), host.state_hash());
  const std::string add_nothing = encode_op<announcing::commands>(adding(0));
  EXPECT_EQ(run_at(loaded, task_kind::command, add_nothing).events.size(), 1U);
  run_at(loaded, task_kind::session_closed);
  EXPECT_EQ(loaded.save(), fresh.save());
  EXPECT_FALSE(typed_machine_host<announcing>{}.load(fresh.save().value_or("") + '\0'));
}

TEST(of, stored_bytes_keep_their_meaning) {
  using namespace std::string_literals;
  typed_machine_host<announcing> host;
  run_at(host, task_kind::command, "\xff\1\5\0\0\0\0\0\0\0"s);
  // The sum, no timers, and one session, 7, with one listener, 5.
  EXPECT_EQ(host.save(), "\0\0\1\7\1\5"s);
}

TEST(of, listening_needs_only_read_access_and_ending_it_creates_no_resource) {
  const typed_machine_host<announcing> host;
  const std::string listen = listener_command{true, 1}.encode();
  const std::string unlisten = listener_command{false, 1}.encode();
  EXPECT_TRUE(host.only_reads(listen) && !host.undoes(listen));
  EXPECT_TRUE(host.only_reads(unlisten) && host.undoes(unlisten));
  EXPECT_FALSE(host.only_reads(listener_command::unknown));
}

// It would be a feature of the release, and members of 0.13.0 would have to learn of it.
TEST(of, no_built_in_type_takes_these_listeners) {
  const machine_registry all = builtin_machines();
  for (const std::string& type : all.type_names())
    EXPECT_FALSE(all.make(type)->keeps_listeners()) << type;
}

}  // namespace
}  // namespace atomix::tally::of_test
