// SPDX-License-Identifier: Apache-2.0
// Generated tests listen to a machine, so that its events are compared with a specification.
#include "sim/testing/rapidcheck.hpp"

#include <gtest/gtest.h>

#include "tests/resources/tally_versions.hpp"

namespace atomix::tally::generic_handle_test {
namespace {

struct announces_too_early : announcing {
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): it replaces that command
  absl::StatusOr<messages::Current> apply(commit_context& c, const messages::Add& op) {
    if (op.delta() < 0 || op.delta() > 1000) return absl::OutOfRangeError("not in [0, 1000]");
    messages::Changed event;
    event.set_new_value(sum);
    c.publish(event);
    return current(sum += op.delta());
  }
};

struct forgets_its_double {
  static constexpr std::string_view type_name = "tally";
  using commands = op_list<messages::Add>;
  using queries = op_list<messages::Get>;
  void apply(commit_context&, const messages::Add&) { twice = 2 * ++count; }
  [[nodiscard]] messages::Current query(query_context&, const messages::Get&) const {
    return current(twice);
  }
  auto state() { return std::tie(count); }
  void on_loaded() { twice = count; }

  std::int64_t count = 0;
  std::int64_t twice = 0;
};

TEST(reloading, shows_a_wrong_on_loaded_in_one_run_without_faults) {
  const testing::result r = testing::check(
      testing::linearizability_of<forgets_its_double>(),
      {.runs = 1, .faults = "none", .shrink_runs = 0});
  EXPECT_TRUE(r.text().contains("after a snapshot: Current {value: ")) << r;
}

template <class Machine>
testing::result check_against_announcing() {
  return testing::check(
      testing::linearizability_of<Machine>(testing::specified_by<announcing>{}),
      {.runs = 10, .shrink_runs = 0});
}

TEST(generated_listeners, survive_faults) {
  const testing::result r = check_against_announcing<announcing>();
  EXPECT_TRUE(r.ok()) << r;
}

TEST(generated_listeners, show_a_wrong_event) {
  const testing::result r = check_against_announcing<announces_too_early>();
  EXPECT_TRUE(r.text().contains("publishes to session")) << r;
}

}  // namespace
}  // namespace atomix::tally::generic_handle_test
