// SPDX-License-Identifier: Apache-2.0
/// \file The fixture for tests of handles: a replica in this process, and two sessions with it.
#pragma once

#include "resources/local/local_invoker.hpp"

#include <gtest/gtest.h>

#include <memory>

namespace atomix {

struct handle_fixture : testing::Test {
  /// The result of a call that must have succeeded by now.
  template <class T>
  static T ok(const future<T>& f) {
    EXPECT_TRUE(f.is_ready());
    const absl::StatusOr<T> result = f.get();
    EXPECT_TRUE(result.ok()) << result.status();
    return result.value_or(T{});
  }
  static void ok(const future<void>& f) {
    EXPECT_TRUE(f.is_ready());
    EXPECT_TRUE(f.get().ok()) << f.get();
  }

  local_replica replica;
  std::shared_ptr<local_invoker> mine = replica.connect();
  std::shared_ptr<local_invoker> yours = replica.connect();
};

}  // namespace atomix
