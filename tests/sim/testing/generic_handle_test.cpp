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
