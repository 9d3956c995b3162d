// SPDX-License-Identifier: Apache-2.0
// Compares the check of transactions with a search through all orders of small, random histories.
#include "sim/checker/workload.hpp"

#include "raft/base/prng.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <numeric>

namespace atomix::checker::all_orders_test {
namespace {

constexpr std::size_t keys = 2;
using database = std::array<std::vector<value>, keys>;  // a register holds the end of its list

value content_of(const database& state, std::size_t key, bool has_lists) {
  if (has_lists) return value::of(state.at(key));
  return state.at(key).empty() ? value{} : state.at(key).back();
}

std::size_t key_of(const value& step) {
  return static_cast<std::size_t>(*step.items()->at(1).as<std::int64_t>());
}

bool is_read(const value& step) {
  return step.items()->front() == value::word("r");
}

void install(const operation& op, database& state) {
  for (const value& step : *op.argument.items())
    if (!is_read(step)) state.at(key_of(step)).push_back(step.items()->back());
}

// Returns the steps of a transaction with the results that its reads have in `state`.
value results_in(database state, const operation& op, bool has_lists) {
  std::vector<value> steps = *op.argument.items();
  for (value& step : steps) {
    const std::size_t key = key_of(step);
    if (is_read(step)) {
      step = value::of({value::word("r"), key, content_of(state, key, has_lists)});
    } else {
      state.at(key).push_back(step.items()->back());
    }
  }
  return value::of(std::move(steps));
}

/// A database whose transactions often commit out of order, and read from old or future states.
class careless_database {
 public:
  careless_database(unsigned seed, bool has_lists) : rng_(seed), has_lists_(has_lists) {}

  history draw() {
    draw_calls();
    std::vector<operation>& all = calls_.present().operations;
    std::vector<std::size_t> order(all.size());
    std::iota(order.begin(), order.end(), 0);
    std::swap(order[below(order.size())], order[below(order.size())]);
    std::vector<database> states{database{}};
    for (const std::size_t i : order) {
      states.push_back(states.back());
      const bool takes_effect =
          all[i].known == certainty::ok || below(all[i].known == certainty::failed ? 20 : 2) == 0;
      if (takes_effect) install(all[i], states.back());
    }
    for (std::size_t place = 0; place < order.size(); ++place) {
      database seen = states[below(3) == 0 ? below(place + 1) : place];
      if (below(8) == 0) seen.front() = states[below(states.size())].front();
      if (std::vector<value>& list = seen.back(); list.size() > 1 && below(8) == 0)
        list[below(list.size())] = list[below(list.size())];
      if (below(20) == 0) std::ranges::reverse(seen.back());
      operation& op = all[order[place]];
      if (op.known == certainty::ok) op.result = results_in(seen, op, has_lists_);
    }
    if (below(2) == 0) return calls_.take();
    const std::size_t last = begin(99, {step("r", 0, {}), step("r", 1, {})});
    calls_.end(last, certainty::ok, results_in(states.back(), all[last], has_lists_));
    return calls_.take();
  }

 private:
  std::size_t below(std::size_t bound) { return rng_.below(bound); }

  static value step(const char* f, std::size_t key, const value& content) {
    return value::of({value::word(f), key, content});
  }

  std::size_t begin(std::size_t process, std::vector<value> steps) {
    operation op;
    op.process = process;
    op.f = "txn";
    op.argument = value::of(std::move(steps));
    return calls_.begin(std::move(op));
  }

  std::vector<value> draw_steps() {
    std::vector<value> steps(1 + below(3));
    for (value& each : steps) {
      const std::size_t key = below(keys);
      each =
          below(2) == 0 ? step("r", key, {}) : step(has_lists_ ? "append" : "w", key, ++written_);
    }
    return steps;
  }

  void draw_calls() {
    std::array<std::size_t, 3> processes{0, 1, 2};
    std::map<std::size_t, std::size_t> open;  // by client
    for (std::size_t left = 2 + below(has_lists_ ? 4 : 5); left > 0 || !open.empty();) {
      const std::size_t client = below(processes.size());
      if (const auto call = open.extract(client)) {
        const std::size_t fate = below(10);
        if (fate == 0) processes.at(client) += processes.size();
        if (fate != 0) calls_.end(call.mapped(), fate == 1 ? certainty::failed : certainty::ok, {});
      } else if (left > 0) {
        open[client] = begin(processes.at(client), draw_steps());
        --left;
      }
    }
  }

  prng rng_;
  bool has_lists_;
  recorder calls_;
  std::size_t written_ = 0;
};

/// The definitions of the levels, tried on every order of commits.
class all_orders {
 public:
  all_orders(const history& h, bool has_lists, isolation level)
      : all_(h.operations), has_lists_(has_lists), level_(level) {}

  bool can_go_on() {
    bool is_complete = true;
    for (const operation& next : all_) {
      if (next.known == certainty::failed || std::ranges::contains(order_, &next)) continue;
      is_complete = is_complete && next.known != certainty::ok;
      if (!can_commit(next)) continue;
      order_.push_back(&next);
      states_.push_back(states_.back());
      install(next, states_.back());
      if (can_go_on()) return true;
      order_.pop_back();
      states_.pop_back();
    }
    return is_complete;
  }

 private:
  [[nodiscard]] bool must_see(const operation& later, const operation& earlier) const {
    return earlier.known == certainty::ok && earlier.ret < later.call
           && (level_.order == order_basis::real_time
               || (level_.order == order_basis::process && earlier.process == later.process));
  }

  static bool write_one_key(const operation& one, const operation& other) {
    std::array<database, 2> written;
    install(one, written[0]);
    install(other, written[1]);
    for (std::size_t key = 0; key < keys; ++key)
      if (!written[0].at(key).empty() && !written[1].at(key).empty()) return true;
    return false;
  }

  // Each read of a register sees its own write, or else any state that was committed before.
  [[nodiscard]] bool reads_committed(const operation& next) const {
    std::vector<std::vector<value>> views;
    views.reserve(states_.size());
    for (const database& state : states_)
      views.push_back(*results_in(state, next, has_lists_).items());
    for (std::size_t i = 0; i < views.front().size(); ++i) {
      const value& told = next.result.items()->at(i);
      if (std::ranges::none_of(views, [&](const auto& view) { return view[i] == told; }))
        return false;
    }
    return true;
  }

  [[nodiscard]] bool can_commit(const operation& next) const {
    if (level_.family == isolation_family::read_committed)
      return next.known != certainty::ok || reads_committed(next);
    for (const operation& other : all_)
      if (must_see(next, other) && !std::ranges::contains(order_, &other)) return false;
    for (std::size_t snapshot = order_.size();; --snapshot) {
      if (next.known != certainty::ok
          || results_in(states_[snapshot], next, has_lists_) == next.result)
        return true;
      if (snapshot == 0 || level_.family == isolation_family::serial) return false;
      const operation& unseen = *order_[snapshot - 1];
      if (must_see(next, unseen) || write_one_key(next, unseen)) return false;
    }
  }

  const std::vector<operation>& all_;
  bool has_lists_;
  isolation level_;
  std::vector<const operation*> order_;
  std::vector<database> states_{database{}};  // before each commit, and after the last
};

std::string text_of(const history& h) {
  std::string text;
  for (const operation& op : h.operations) {
    text += to_text(op.process) + " from " + std::to_string(op.call) + " to "
            + std::to_string(op.ret) + (op.known == certainty::failed ? " failed " : " ")
            + to_text(op.known == certainty::ok ? op.result : op.argument) + "\n";
  }
  return text;
}

struct outcomes {
  std::size_t wrong = 0;     // the pairs of a history and a level that have no order
  std::size_t inferred = 0;  // those of them that only the search for an order of writes finds
  std::size_t right = 0;
  std::map<std::string, std::size_t> anomalies;
};

bool is_inferred(const anomaly& found) {
  return std::ranges::any_of(
      found.sentences, [](const std::string& sentence) { return sentence.contains(" would "); });
}

void compare_at(const isolation& level, const history& h, bool has_lists, outcomes& sums) {
  const auto report =
      workload::make(has_lists ? "list-append" : "rw-register", level.name())->check(h);
  ASSERT_TRUE(report.ok()) << report.status();
  if (report->answer == verdict::unknown) {
    ASSERT_NE(report->notes.front().find("nothing to judge"), std::string::npos) << text_of(h);
  }
  const bool has_order = all_orders{h, has_lists, level}.can_go_on();
  ASSERT_NE(has_order, report->answer == verdict::invalid)
      << "this is " << (has_order ? "" : "not ") << level.name() << "\n"
      << text_of(h);
  ++(has_order ? sums.right : sums.wrong);
  for (const anomaly& each : report->anomalies) {
    ++sums.anomalies[each.name];
    sums.inferred += is_inferred(each) ? 1U : 0U;
  }
}

void compare(bool has_lists, outcomes& sums) {
  const auto weakest = has_lists ? isolation_family::snapshot : isolation_family::read_committed;
  for (unsigned seed = 0, left = 10'000; left > 0 && !testing::Test::HasFailure(); ++seed) {
    const history h = careless_database{seed, has_lists}.draw();
    if (!std::ranges::contains(h.operations, certainty::ok, &operation::known)) continue;
    --left;
    for (const isolation& level : isolation_levels)
      if (level.family >= weakest) compare_at(level, h, has_lists, sums);
  }
}

TEST(all_orders, lists_get_the_same_verdicts) {
  outcomes sums;
  compare(true, sums);
  EXPECT_GT(sums.right, 10'000U);
  EXPECT_GT(sums.wrong, 10'000U);
  for (const char* name :
       {"G1a", "G1c", "G-single", "G2-item", "G-single-process", "G0-realtime", "lost-update"})
    EXPECT_GT(sums.anomalies[name], 0U) << name;
}

TEST(all_orders, registers_get_the_same_verdicts) {
  outcomes sums;
  compare(false, sums);
  EXPECT_GT(sums.right, 10'000U);
  EXPECT_GT(sums.wrong, 10'000U);
  EXPECT_GT(sums.inferred, 500U);
}

}  // namespace
}  // namespace atomix::checker::all_orders_test
