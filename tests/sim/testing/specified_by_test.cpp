// SPDX-License-Identifier: Apache-2.0
// A user's specification finds bugs of logic, which are the same on all replicas.
#include "sim/checker/formats/edn.hpp"
#include "sim/testing/linearizability.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/testing/failures.hpp"
#include <google/protobuf/struct.pb.h>

namespace bank::specified_by_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

enum class mistake : std::uint8_t {
  none,
  sells_twice,
  refuses_at_times,
  refuses_as_invalid,
  wrong_code,
  wrong_answer,
  ends_late,
  silent_end,
  outlives_session
};

/// One session at a time holds a desk, for a while. Deposit takes it, and Total asks for its
/// holder.
template <mistake Mistake>
class desk {
 public:
  static constexpr std::string_view type_name = machine::type_name;
  using commands = op_list<proto::Deposit>;
  using queries = op_list<proto::Total>;
  using events = op_list<proto::Cents>;

  void apply(commit_context& c, const proto::Deposit& op) {
    if (holder_ && Mistake == mistake::wrong_code)
      return c.fail(absl::NotFoundError("It is taken."));
    if ((holder_ && Mistake != mistake::sells_twice)
        || (Mistake == mistake::refuses_at_times && c.index().value() % 4 == 0))
      return c.fail(absl::FailedPreconditionError("It is taken."));
    if (Mistake == mistake::refuses_as_invalid && c.index().value() % 4 == 0)
      return c.fail(absl::InvalidArgumentError("No."));
    holder_ = c.session();
    if (op.cents() % 2 == 0)
      c.schedule(0, atomix::later(c.now(), Mistake == mistake::ends_late ? 900 : 300));
    c.reply(proto::Cents{});
  }
  void query(query_context& c, const proto::Total& /*op*/) const {
    proto::Cents answer;
    answer.set_cents(holder_ && Mistake != mistake::wrong_answer ? 7001 : 7000);
    c.reply(answer);
  }
  void on_timer(commit_context& c, atomix::resources::timer_key /*key*/) {
    if (holder_ && Mistake != mistake::silent_end)
      c.publish(*holder_, encode_op<events>(proto::Cents{}));
    holder_.reset();
  }
  void on_session_closed(commit_context& c, atomix::session_id session) {
    if (holder_ != session || Mistake == mistake::outlives_session) return;
    holder_.reset();
    c.cancel(0);
  }
  auto state() { return std::tie(holder_); }

 private:
  std::optional<atomix::session_id> holder_;
};

simulated::options without_shrinking() {
  simulated::options how = seeds(10);
  how.shrink_runs = 0;
  how.directory = "";
  return how;
}

template <mistake Mistake>
std::string finding() {
  const auto r = simulated::check(
      simulated::linearizability_of<desk<Mistake>>(simulated::specified_by<desk<mistake::none>>{}),
      without_shrinking());
  return r.found ? r.found->claim + ": " + r.found->sentence : r.ok() ? "" : r.text();
}

TEST(specified_by, a_correct_machine_passes) {
  EXPECT_EQ(finding<mistake::none>(), "");
}

TEST(specified_by, a_machine_that_is_its_own_model_passes_with_a_bug_of_logic) {
  const auto r = simulated::check(
      simulated::linearizability_of<desk<mistake::sells_twice>>(), without_shrinking());
  EXPECT_TRUE(r.ok()) << r;
}

TEST(specified_by, a_failure_shows_the_call_and_both_answers) {
  EXPECT_THAT(finding<mistake::wrong_answer>(), ContainsRegex("Total.*7000.*7001"));
  EXPECT_THAT(
      finding<mistake::sells_twice>(), ContainsRegex("Deposit.*Cents .*FAILED_PRECONDITION"));
}

TEST(specified_by, refusals_must_be_equal) {
  EXPECT_THAT(finding<mistake::refuses_at_times>(), ContainsRegex("Deposit.*FAILED_PRECONDITION"));
  EXPECT_THAT(finding<mistake::wrong_code>(), ContainsRegex("NOT_FOUND.*FAILED_PRECONDITION"));
}

TEST(specified_by, events_time_and_the_ends_of_sessions_count) {
  EXPECT_THAT(finding<mistake::silent_end>(), HasSubstr("specification"));
  EXPECT_THAT(finding<mistake::ends_late>(), HasSubstr("specification"));
  EXPECT_THAT(finding<mistake::outlives_session>(), HasSubstr("specification"));
}

TEST(specified_by, a_specification_without_its_machine_is_refused) {
  const auto r = simulated::check(
      [] { return simulated::experiment{}.specified_by<machine>().program("transfer", transfer); },
      without_shrinking());
  EXPECT_FALSE(r.ok());
  EXPECT_THAT(r.text(), HasSubstr("has no machine"));
}

/// Its replies and events have a Protobuf `map`, whose entries have no order in memory.
class price_list {
 public:
  static constexpr std::string_view type_name = machine::type_name;
  using commands = op_list<proto::Deposit>;
  using queries = op_list<proto::Total>;
  using events = op_list<google::protobuf::Struct>;

  void apply(commit_context& c, const proto::Deposit& /*op*/) {
    ++price_;
    c.publish(c.session(), encode_op<events>(prices()));
    c.reply(prices());
  }
  void query(query_context& c, const proto::Total& /*op*/) const { c.reply(prices()); }
  auto state() { return std::tie(price_); }

 private:
  [[nodiscard]] google::protobuf::Struct prices() const {
    google::protobuf::Struct all;
    for (int day = 1; day <= 7; ++day)
      (*all.mutable_fields())[std::to_string(day)].set_string_value(std::to_string(price_));
    return all;
  }

  std::uint64_t price_ = 0;
};

TEST(specified_by, replies_and_events_may_have_maps) {
  const auto r = simulated::check(
      simulated::linearizability_of<price_list>(simulated::specified_by<price_list>{}),
      without_shrinking());
  EXPECT_TRUE(r.ok()) << r;
}

TEST(linearizability_of, a_handle_that_drops_a_field_is_found) {
  const auto drops = [](handle& h, const proto::Deposit& op) {
    return h.deposit(op.account(), 0);
  };
  const auto r =
      simulated::check(simulated::linearizability_of<machine, handle>(drops), without_shrinking());
  EXPECT_FALSE(r.ok());
  EXPECT_THAT(r.text(), HasSubstr("cents"));
}

/// It counts a transfer before it knows whether it refuses it.
struct hasty_bank : machine {
  using machine::apply;
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): a host calls it by its class
  void apply(commit_context& c, const proto::Transfer& op) {
    ++transfers;
    machine::apply(c, op);
  }
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): it includes that one
  auto state() { return std::tuple_cat(machine::state(), std::tie(transfers)); }
  std::uint64_t transfers = 0;
};

TEST(linearizability_of, a_refused_command_that_has_changed_the_state_is_found) {
  const auto r = simulated::check(simulated::linearizability_of<hasty_bank>(), without_shrinking());
  ASSERT_TRUE(r.found) << r;
  EXPECT_EQ(r.found->claim, "refusals change nothing");
  EXPECT_THAT(r.found->sentence, HasSubstr("refuses Transfer {"));
}

TEST(linearizability_of, most_numbers_are_small_and_some_are_the_boundaries_of_their_type) {
  using limits = std::numeric_limits<std::int64_t>;
  std::map<std::int64_t, int> counts;
  for (std::uint64_t seed = 0; seed < 1'000; ++seed)
    ++counts[simulated::operations<proto::Deposit>()(rc::Random{seed}).value().cents()];
  EXPECT_GT(counts[limits::min()], 10);
  EXPECT_GT(counts[limits::max()], 10);
  EXPECT_LT(counts[limits::min()] + counts[limits::max()], 100);
}

simulated::task<> pay_and_overdraw(simulated::client& c) {
  const auto savings = c.get<handle>("savings");
  static_cast<void>(co_await savings.deposit("alice", 7'654'321));
  static_cast<void>(co_await savings.transfer("bob", "alice", 5));
  c.require(false, "nobody overdraws");
}

TEST(shrunk_failure, shows_its_calls_with_their_answers) {
  const auto r = simulated::check(
      [] { return simulated::experiment{}.machine<machine>().program("pay", pay_and_overdraw); },
      {.runs = 5, .faults = "none", .shrink_runs = 100, .directory = ""});
  EXPECT_THAT(r.calls, HasSubstr(R"(deposit {:account "alice", :cents 7654321} returns 7654321)"));
  EXPECT_THAT(r.calls, ContainsRegex("transfer .*bob.* fails: Not enough money"));
  EXPECT_THAT(r.text(), HasSubstr(r.calls));
}

TEST(shrunk_failure, takes_few_runs_once_it_gains_nothing) {
  int runs = 0;
  const auto counted = [&runs] {
    ++runs;
    return simulated::experiment{}.machine<machine>().program("pay", pay_and_overdraw);
  };
  EXPECT_TRUE(simulated::check(counted, {.runs = 5, .directory = ""}).smallest);
  EXPECT_LT(runs, 300);
}

// Only the end of its session frees a desk that was taken with an odd number.
simulated::task<> take_for_a_session(simulated::client& c) {
  const std::string name = "desk/" + std::to_string(c.random().below(10));
  auto call =
      c.call(name, "deposit", atomix::checker::parse_value(R"({:account "a" :cents 1})").value());
  const auto taken = co_await c.get<handle>(name).deposit("a", 1);
  call.ended(taken.status(), 0);
  if (taken.ok() && c.random().chance(1, 2)) c.end_session();
}

template <mistake Mistake>
simulated::result with_model() {
  return simulated::check(
      [] {
        return simulated::experiment{}
            .machine<desk<Mistake>>()
            .program("take", take_for_a_session)
            .template linearizable_as<desk<mistake::none>>("desk/*");
      },
      without_shrinking());
}

simulated::task<> take_and_call_again(simulated::client& c) {
  const std::string name = "desk/" + std::to_string(c.random().next());
  auto call =
      c.call(name, "deposit", atomix::checker::parse_value(R"({:account "a" :cents 1})").value());
  call.ended((co_await c.get<handle>(name).deposit("a", 1)).status(), 0);
  static_cast<void>(co_await c.get<handle>(name).total());
}

TEST(linearizable_as, sees_a_refusal_that_the_next_call_follows_at_once) {
  const auto desks = [] {
    return simulated::experiment{}
        .machine<desk<mistake::refuses_as_invalid>>()
        .program("take", take_and_call_again)
        .linearizable_as<desk<mistake::none>>("desk/*");
  };
  EXPECT_THAT(
      simulated::check(desks, without_shrinking()).text(), HasSubstr("linearizability of desk"));
}

TEST(linearizable_as, sees_the_ends_of_sessions_and_refusals) {
  const auto correct = with_model<mistake::none>();
  EXPECT_TRUE(correct.ok()) << correct;
  EXPECT_THAT(with_model<mistake::refuses_at_times>().text(), HasSubstr("linearizability of desk"));
  EXPECT_THAT(
      with_model<mistake::refuses_as_invalid>().text(), HasSubstr("linearizability of desk"));
  EXPECT_THAT(with_model<mistake::outlives_session>().text(), HasSubstr("linearizability of desk"));
  EXPECT_THAT(with_model<mistake::sells_twice>().text(), HasSubstr("linearizability of desk"));
}

}  // namespace
}  // namespace bank::specified_by_test
