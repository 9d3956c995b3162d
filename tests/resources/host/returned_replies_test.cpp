// SPDX-License-Identifier: Apache-2.0
// What a client gets for each kind of result of `apply` and `query`.
#include "resources/host/machine_registry.hpp"
#include "resources/local/local_invoker.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <tuple>

#include "tests/resources/tally_versions.hpp"

namespace atomix::tally {
namespace {

// Each of these gives the number back, and refuses a negative one.
absl::Status refusal() {
  return absl::OutOfRangeError("negative");
}

struct by_context {
  static void answer(auto& c, std::int64_t number) {
    if (number < 0) return c.fail(refusal());
    c.reply(current(number));
  }
};
struct by_status {
  static absl::Status answer(auto& c, std::int64_t number) {
    if (number < 0) return refusal();
    c.reply(current(number));
    return absl::OkStatus();
  }
};
struct by_status_or {
  static absl::StatusOr<messages::Current> answer(auto& /*c*/, std::int64_t number) {
    if (number < 0) return refusal();
    return current(number);
  }
};
struct by_message {
  static messages::Current answer(auto& c, std::int64_t number) {
    if (number < 0) c.fail(refusal());
    return current(number);
  }
};

template <class Way>
struct echo {
  static constexpr std::string_view type_name = "tally";
  using commands = op_list<messages::Add>;
  using queries = op_list<messages::Get>;

  auto apply(commit_context& c, const messages::Add& op) {
    return Way::answer(c, last = op.delta());
  }
  auto query(query_context& c, const messages::Get&) const { return Way::answer(c, last); }
  auto state() { return std::tie(last); }

  std::int64_t last = 0;
};

template <class Way>
struct returned_replies : testing::Test {};
using ways = testing::Types<by_context, by_status, by_status_or, by_message>;
TYPED_TEST_SUITE(returned_replies, ways);

TYPED_TEST(returned_replies, reach_the_client_as_do_errors) {
  local_replica replica{machine_registry{}.add<echo<TypeParam>>()};
  const client_handle h{replica.connect(), "t"};
  EXPECT_EQ(h.add(42).get().value_or(0), 42);
  EXPECT_EQ(h.sum().get().value_or(0), 42);
  EXPECT_EQ(h.add(-1).get().status().code(), absl::StatusCode::kOutOfRange);
  EXPECT_EQ(h.sum().get().status().code(), absl::StatusCode::kOutOfRange);
}

}  // namespace
}  // namespace atomix::tally
