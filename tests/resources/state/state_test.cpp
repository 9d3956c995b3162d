// SPDX-License-Identifier: Apache-2.0
// State that was saved and loaded is the same state: of replicas besides their machines, and of
// whatever a user's machine may hold.
#include "resources/state/state.hpp"

#include "resources/host/directory.hpp"
#include "resources/host/session_table.hpp"
#include "resources/host/typed_machine_host.hpp"
#include "resources/machine/machine.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <cstdlib>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <google/protobuf/empty.pb.h>

namespace atomix::resources::state_test {
namespace {

// The same cases each time, unless the caller of the program wants others.
[[maybe_unused]] const int seeded = setenv("RC_PARAMS", "seed=20160301 max_success=300", 0);

enum class colour : std::uint8_t { red, green };

struct everything {
  bool yes = false;
  std::int64_t negative = 0;
  colour paint = colour::red;
  index_t place;
  std::string text;
  std::optional<std::string> maybe;
  std::map<std::string, std::vector<std::uint64_t>> lists;
  std::set<std::pair<std::uint64_t, index_t>> pairs;
  std::deque<std::optional<bool>> queue;
  std::uint64_t own = 0;
  std::size_t texts = 0;  // follows from the others

  auto state() {
    return std::tuple_cat(
        std::tie(yes, negative, paint, place, text, maybe, lists, pairs, queue),
        std::tuple{not_compared{own}});
  }
  void on_loaded() { texts = text.size(); }
};

TEST(state_reader, reads_input_that_comes_in_pieces_of_any_size) {
  const std::map<std::string, std::uint64_t> original{
      {"", 1}, {std::string(200, 'k'), 1ULL << 60U}};
  const std::string whole = saved(original);
  for (std::size_t size = 1; size <= whole.size(); ++size) {
    for (const std::string& input : {whole, whole + "x", whole.substr(0, 100)}) {
      std::string_view rest = input;
      state_reader from{[&] {
        const std::string_view piece = rest.substr(0, size);
        rest.remove_prefix(piece.size());
        return piece;
      }};
      std::map<std::string, std::uint64_t> loaded;
      load_state(loaded, from);
      ASSERT_EQ(from.ended_well(), input == whole) << size;
      ASSERT_TRUE(input != whole || loaded == original) << size;
    }
  }
}

TEST(state, is_the_same_after_saving_and_loading) {
  const everything before{
      true,
      -5,
      colour::green,
      index_t{300},
      "text",
      std::string{},
      {{"a", {1, 2}}, {"b", {}}},
      {{7, index_t{8}}},
      {true, std::nullopt},
      9,
      4};
  everything after;
  ASSERT_TRUE(load_from(saved(before), after));
  EXPECT_EQ(after.negative, -5);
  EXPECT_EQ(after.paint, colour::green);
  EXPECT_EQ(after.maybe, "");
  EXPECT_EQ(after.lists, before.lists);
  EXPECT_EQ(after.pairs, before.pairs);
  EXPECT_EQ(after.queue, before.queue);
  EXPECT_EQ(after.own, 9U);
  EXPECT_EQ(after.texts, 4U);
  EXPECT_EQ(saved(after), saved(before));
}

TEST(state, that_does_not_fit_is_refused) {
  std::uint8_t small = 0;
  EXPECT_FALSE(load_from(saved(std::uint64_t{256}), small));
  std::string text;
  EXPECT_FALSE(load_from(std::string_view{"\x05yes"}, text)) << "longer than there is";
  EXPECT_FALSE(load_from(saved(std::string{"yes"}) + "!", text)) << "something is left over";
  std::vector<std::uint64_t> many;
  EXPECT_FALSE(load_from(saved(~std::uint64_t{0}), many)) << "the end comes first";
}

// --- Sessions --------------------------------------------------------------------------------

/// Two tables are told the same; one of them is saved and loaded on the way.
class two_tables {
 public:
  void step(index_t index) {
    now_ = later(now_, *rc::gen::element<std::uint64_t>(0, 1, 100, 400));
    RC_ASSERT(one_.advance(now_) == other_.advance(now_));
    const session_id id{*rc::gen::inRange<std::uint64_t>(1, index.value() + 1)};
    const std::uint64_t sequence = one_.last_sequence(id) + *rc::gen::inRange<std::uint64_t>(0, 3);
    switch (*rc::gen::inRange(0, 9)) {
      case 0: {
        const auto token = *rc::gen::element<std::string>("", "a", "b");
        return same([&](auto& t) { return t.open(index, token, 500, now_); });
      }
      case 1:
        return same([&](auto& t) { return t.close(id); });
      case 2:
        return same([&](auto& t) { return t.let_expire(id); });
      case 3:
        return same([&](auto& t) { return t.grant_grace(now_), true; });
      case 4: {
        const auto seen = *rc::gen::inRange<std::uint64_t>(0, 5);
        return same([&](auto& t) { return t.keep_alive(id, seen, seen, now_); });
      }
      case 5:
        return same([&](auto& t) { return t.publish(id, index, "r", "event"); });
      default:
        return same([&](auto& t) {
          const admission verdict = t.admit(id, sequence, index, now_).verdict;
          if (verdict == admission::fresh) t.complete(id, {sequence, index, {}, {}, "done"});
          return verdict;
        });
    }
  }
  void save_and_load_one() {
    const std::string bytes = saved(one_);
    one_ = session_table{limits_};
    RC_ASSERT(load_from(bytes, one_));
    check();
  }
  void check() {
    RC_ASSERT(one_.state_hash() == other_.state_hash());
    RC_ASSERT(saved(one_) == saved(other_));
    RC_ASSERT(one_.next_deadline() == other_.next_deadline());
    RC_ASSERT(one_.overdue() == other_.overdue());
    RC_ASSERT(one_.overflowed() == other_.overflowed());
  }

 private:
  template <class Call>
  void same(const Call& call) {
    RC_ASSERT(call(one_) == call(other_));
  }

  static constexpr session_limits limits_{4, 3, 1'000, 100};
  session_table one_{limits_};
  session_table other_{limits_};
  log_time now_;
};

TEST(state, of_sessions_goes_on_after_loading) {
  EXPECT_TRUE(rc::check([] {
    two_tables tables;
    const auto steps = *rc::gen::inRange<std::uint64_t>(1, 60);
    const auto loaded_at = *rc::gen::inRange<std::uint64_t>(0, steps);
    for (std::uint64_t i = 0; i < steps; ++i) {
      if (i == loaded_at) tables.save_and_load_one();
      tables.step(index_t{i + 1});
      tables.check();
    }
  }));
}

// --- The directory ---------------------------------------------------------------------------

TEST(state, of_the_directory_goes_on_after_loading) {
  EXPECT_TRUE(rc::check([] {
    directory one;
    directory other;
    const auto both = [&](const auto& call) {
      call(one);
      call(other);
    };
    const auto steps = *rc::gen::inRange(1, 40);
    const auto loaded_at = *rc::gen::inRange(0, steps);
    for (int i = 0; i < steps; ++i) {
      if (i == loaded_at) {
        const std::string bytes = saved(one);
        one = {};
        RC_ASSERT(load_from(bytes, one));
      }
      const auto name = *rc::gen::element<std::string>("a", "b", "c");
      const session_id session{*rc::gen::inRange<std::uint64_t>(1, 4)};
      const auto number = one.find(name);
      const int kind = *rc::gen::inRange(0, 6);
      if (kind == 0) {
        RC_ASSERT(one.end_session(session) == other.end_session(session));
      } else if (!number) {
        both([&](directory& d) { d.add(name, "lock"); });
      } else if (kind == 1) {
        both([&](directory& d) { d.remove(*number); });
      } else {
        both([&](directory& d) { d.note_use(*number, session); });
      }
      RC_ASSERT(saved(one) == saved(other));
      RC_ASSERT(one.names() == other.names());
    }
  }));
}

// --- Machines from before there was a state --------------------------------------------------

struct walking_machine {
  static constexpr std::string_view type_name = "walking";
  using commands = op_list<google::protobuf::Empty>;
  using queries = op_list<google::protobuf::Empty>;
  using events = op_list<>;
  void apply(commit_context&, const google::protobuf::Empty&) {}
  void query(query_context&, const google::protobuf::Empty&) const {}
  void on_session_closed(commit_context&, session_id) {}
  void on_timer(commit_context&, timer_key) {}
  void walk(state_walk& walk) const { walk.number(7); }
};

TEST(state, of_a_machine_that_only_walks_is_compared_and_cannot_be_saved) {
  static_assert(replicated_machine<walking_machine>);
  typed_machine_host<walking_machine> host;
  EXPECT_NE(host.state_hash(), 0U);
  EXPECT_EQ(host.save(), std::nullopt);
  EXPECT_FALSE(host.load(""));
}

}  // namespace
}  // namespace atomix::resources::state_test
